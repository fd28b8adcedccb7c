package org.consort.commands;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.cli.DefaultParser;
import org.apache.commons.cli.MissingArgumentException;
import org.apache.commons.cli.Option;
import org.apache.commons.cli.Options;
import org.apache.commons.cli.ParseException;
import org.apache.commons.cli.UnrecognizedOptionException;
import org.consort.internal.NameSuggestions;
import org.consort.internal.Quantities;

/**
 * A parsed command line. Words after {@code --} are never treated as options. Invalid input causes an
 * {@link IllegalArgumentException} with a message for the user.
 */
public final class CommandLine {

    private static final Pattern OPTION = Pattern.compile("(--[a-z-]+)(?: ([^]\\[ ]+)])?");

    /**
     * Replaces a leading dash, so that Commons CLI does not parse {@code -1} or {@code -l} as a short option. No
     * argument can contain this character.
     */
    private static final String ESCAPE = "\0";

    private final org.apache.commons.cli.CommandLine parsed;

    /**
     * Parses the words, accepting the options that the usage string declares as {@code [--name]} or {@code [--name
     * VALUE]}.
     */
    public CommandLine(String usage, List<String> words) {
        Options known = new Options();
        for (Map.Entry<String, String> option : options(usage).entrySet()) {
            known.addOption(new Option(
                    null, option.getKey().substring(2), !option.getValue().isEmpty(), ""));
        }
        String[] escaped = words.toArray(new String[0]);
        for (int i = 0; i < escaped.length; i++) {
            escaped[i] = escaped[i].replaceFirst("^-(?!-)", ESCAPE);
        }
        try {
            parsed = DefaultParser.builder()
                    .setAllowPartialMatching(false)
                    .setStripLeadingAndTrailingQuotes(false)
                    .build()
                    .parse(known, escaped);
        } catch (UnrecognizedOptionException e) {
            throw unknown("option", e.getOption(), options(usage).keySet());
        } catch (MissingArgumentException e) {
            throw new IllegalArgumentException("--" + e.getOption().getLongOpt() + " requires a value", e);
        } catch (ParseException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /**
     * Returns the options in a usage string, each mapped to the name of its value, or to an empty string for a flag.
     */
    public static Map<String, String> options(String usage) {
        Map<String, String> options = new LinkedHashMap<>();
        for (Matcher option = OPTION.matcher(usage); option.find(); ) {
            options.put(option.group(1), Objects.toString(option.group(2), ""));
        }
        return options;
    }

    /** Returns true if the words contain a help flag. */
    public static boolean wantsHelp(List<String> words) {
        return hasFlag(words, "--help") || hasFlag(words, "-h");
    }

    static boolean hasFlag(List<String> words, String flag) {
        return (words.contains("--") ? words.subList(0, words.indexOf("--")) : words).contains(flag);
    }

    /** Returns the exception for an unknown name. Its message suggests the closest known name. */
    public static IllegalArgumentException unknown(String kind, String name, Collection<String> known) {
        return new IllegalArgumentException("unknown " + kind + " '" + name + "'"
                + (known.isEmpty()
                        ? ""
                        : "; closest match: " + NameSuggestions.to(name, known).get(0)));
    }

    /** Returns true if the option was given. */
    public boolean has(String option) {
        return parsed.hasOption(option);
    }

    /** Returns all values of a repeatable option. */
    public List<String> values(String option) {
        return unescape(Objects.requireNonNullElse(parsed.getOptionValues(option), new String[0]));
    }

    /** Returns the last value of an option, or empty if the option was not given. */
    public Optional<String> value(String option) {
        List<String> values = values(option);
        return values.isEmpty() ? Optional.empty() : Optional.of(values.get(values.size() - 1));
    }

    /** Returns the value of an option, which must be an integer in the given range. */
    public Optional<Integer> number(String option, int least, int most) {
        return value(option).map(text -> {
            if (text.matches("\\d{1,9}") && Integer.parseInt(text) >= least && Integer.parseInt(text) <= most) {
                return Integer.parseInt(text);
            }
            throw new IllegalArgumentException(
                    option + " must be an integer from " + least + " to " + most + ", not '" + text + "'");
        });
    }

    /** Returns the value of an option, which must be a number with a time unit. */
    public Optional<Duration> duration(String option) {
        return value(option).map(text -> Duration.ofMillis(millis(option, text)));
    }

    /**
     * Returns how long to wait for a node to start. Unlike other durations, this {@code --wait} also accepts a bare
     * number of seconds, because start scripts pass such a number.
     */
    public Duration startupWait(int defaultSeconds) {
        String text = value("--wait").orElse(defaultSeconds + "s");
        return Duration.ofMillis(millis("--wait", text.matches("\\d+") ? text + "s" : text));
    }

    /** Returns the words that are not options. Fails if there are more than {@code most}. */
    public List<String> operands(int most) {
        List<String> operands = unescape(parsed.getArgs());
        if (operands.size() > most) {
            throw new IllegalArgumentException("unexpected argument '" + operands.get(most)
                    + "'; put quotes around an argument that contains spaces");
        }
        return operands;
    }

    static long millis(String name, String text) {
        long millis = quantity(name, text, Quantities.MILLIS);
        if (millis > TimeUnit.DAYS.toMillis(36_500)) {
            throw new IllegalArgumentException(name + " must be at most 36500d, not '" + text + "'");
        }
        return millis;
    }

    static long bytes(String name, String text) {
        return quantity(name, text, Quantities.BYTES);
    }

    private static long quantity(String name, String text, Quantities kind) {
        try {
            return kind.parse(text)
                    .orElseThrow(() ->
                            new IllegalArgumentException(name + " must be " + kind.form() + ", not '" + text + "'"));
        } catch (ArithmeticException e) {
            throw new IllegalArgumentException(name + " is too large or too precise: '" + text + "'", e);
        }
    }

    private static List<String> unescape(String[] words) {
        List<String> plain = new ArrayList<>();
        for (String word : words) {
            plain.add(word.startsWith(ESCAPE) ? "-" + word.substring(1) : word);
        }
        return plain;
    }
}
