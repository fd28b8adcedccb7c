package org.consort.internal.osgi;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.consort.internal.ByteOrderMark;
import org.consort.spi.Settings;
import org.jspecify.annotations.Nullable;

/**
 * The text of a {@code .cfg} or {@code .config} file. This is Consort's only reader of such files.
 *
 * <p>In a container, Felix File Install passes the file to Config Admin. It silently drops a repeated key, replaces an
 * unset variable with nothing, and takes quotes and comments for part of a value. This class reads the same syntax, and
 * finds these {@linkplain #mistake mistakes}. The launcher's jar has a copy of this class, so reading must need no
 * other class than those that its {@code pom.xml} lists.
 */
public final class ConfigurationText {

    private static final Pattern VARIABLE = Pattern.compile("\\$\\{([^${}]*?)(?::([-+])([^${}]*))?}");

    /** Stands for a variable without a value during the substitution, because a default may still discard it. */
    private static final Pattern UNSET = Pattern.compile("\0([^\0]*)\0");

    /** If all values have this form, File Install removes their type codes, brackets and quotes. */
    private static final Pattern TYPED = Pattern.compile("[TILFDXSCBilfdxscb]?(\\[.*]|\\(.*\\)|\".*\")");

    private static final Pattern TYPED_ITEM = Pattern.compile("\"([^\"]*)\"");
    private static final Pattern QUOTED = Pattern.compile("[\"'\\p{Pi}\\p{Pf}\u201e].*[\"'\\p{Pi}\\p{Pf}]");

    /**
     * Matches the syntax that is ignored when values are compared: type codes, quotes, brackets, escapes and spaces.
     */
    private static final Pattern SYNTAX = Pattern.compile("^[A-Za-z](?=[\"\\[(])|,(?=[\\s\\])]*$)|[\"\\[\\]()\\\\\\s]");

    /**
     * The maximum number of substitution passes. The limit is needed because variables can refer to each other in a
     * cycle.
     */
    private static final int MAX_DEPTH = 8;

    private final String text;
    private final List<ConfigurationLine> lines;
    private final Map<String, String> written = new HashMap<>();
    private final boolean isTyped;
    private final Function<String, @Nullable String> framework;

    /**
     * Parses the text. Mistakes in it cause no exception.
     *
     * @param framework returns the value of a variable. A variable {@code env:NAME} for which it returns null is taken
     *     from the environment
     */
    public ConfigurationText(String text, Function<String, @Nullable String> framework) {
        this.text = text;
        this.framework = framework;
        lines = ConfigurationLine.split(text);
        lines.stream().filter(line -> !line.key().isEmpty()).forEach(line -> written.put(line.key(), line.value()));
        isTyped = lines.stream().allMatch(line -> TYPED.matcher(line.value()).matches());
    }

    /** Returns the settings as they are written, with their variables and quotes. */
    public Map<String, String> written() {
        return Map.copyOf(written);
    }

    /** Returns the settings that File Install would read, even if the text has a mistake. Lists are comma-separated. */
    public Map<String, String> values() {
        Map<String, String> values = new TreeMap<>(written);
        values.replaceAll((key, value) -> {
            String resolved = resolve(value);
            return isTyped
                    ? TYPED_ITEM
                            .matcher(resolved)
                            .results()
                            .map(item -> item.group(1))
                            .collect(Collectors.joining(","))
                    : resolved;
        });
        return values;
    }

    /**
     * Describes the first mistake, and how to correct it. The description continues a sentence that begins with the
     * name of the file.
     */
    public Optional<String> mistake() {
        return encodingMistake().or(this::firstLineMistake).map(why -> "can't be read: " + why);
    }

    private Optional<String> encodingMistake() {
        if (text.indexOf('\0') >= 0) {
            return Optional.of("it is not UTF-8 text, but perhaps UTF-16: save it as UTF-8");
        }
        return ByteOrderMark.begins(text)
                ? Optional.of("it begins with a byte order mark: save it as UTF-8 without one")
                : Optional.empty();
    }

    private Optional<String> firstLineMistake() {
        // Config Admin ignores the letter case of keys.
        Map<String, ConfigurationLine> byKey = new HashMap<>();
        for (int i = 0; i < lines.size(); i++) {
            ConfigurationLine line = lines.get(i);
            if (i > 0 && line.continuesListOf(lines.get(i - 1))) {
                return Optional.of("line " + line.number() + " seems to continue '"
                        + lines.get(i - 1).key()
                        + "': join the lines, or make a backslash the last character of the line before it");
            }
            ConfigurationLine first = byKey.computeIfAbsent(line.key().toLowerCase(Locale.ROOT), key -> line);
            Optional<String> mistake =
                    line.mistake().or(() -> repetition(first, line)).or(() -> valueMistake(line));
            if (mistake.isPresent()) {
                return Optional.of("line " + line.number() + " " + mistake.get());
            }
        }
        return Optional.empty();
    }

    private static Optional<String> repetition(ConfigurationLine first, ConfigurationLine line) {
        return first.key().equals(line.key()) && first.value().equals(line.value())
                ? Optional.empty()
                : Optional.of(
                        "repeats the key '" + first.key() + "' of line " + first.number() + ": keep only one of them");
    }

    private Optional<String> valueMistake(ConfigurationLine line) {
        String value = substitute(line.value());
        Matcher unset = UNSET.matcher(value);
        if (unset.find()) {
            String name = unset.group(1);
            return Optional.of("takes '" + line.key() + "' from ${" + name + "}, which is not set or is empty: set that"
                    + " variable, or give a default, as in ${" + name + ":-VALUE}");
        } else if (value.contains("${")) {
            return Optional.of("has a variable in '" + line.key() + "' that lacks its '}', or refers to itself");
        }
        return !isTyped && QUOTED.matcher(value).matches()
                ? Optional.of("has quotes around the value of '" + line.key() + "': remove them")
                : Optional.empty();
    }

    /**
     * Returns true if File Install would produce the given settings from this text, with the current values of the
     * variables. File Install does not export its parser, so the comparison ignores the details of the syntax.
     */
    boolean yields(Map<String, String> settings) {
        Map<String, String> own = new TreeMap<>(written);
        own.replaceAll((key, value) -> resolve(value));
        own.keySet().removeIf(Settings::isContainerKey);
        return withoutSyntax(own).equals(withoutSyntax(settings));
    }

    private static Map<String, String> withoutSyntax(Map<String, String> settings) {
        Map<String, String> bare = new TreeMap<>(settings);
        bare.replaceAll((key, value) -> SYNTAX.matcher(value).replaceAll(""));
        return bare;
    }

    private String resolve(String value) {
        return UNSET.matcher(substitute(value))
                .replaceAll("")
                .replaceAll("\\\\([{}\\\\])", "$1")
                .trim();
    }

    private String substitute(String value) {
        String result = value;
        for (int depth = 0; depth < MAX_DEPTH; depth++) {
            result = VARIABLE.matcher(result).replaceAll(variable -> Matcher.quoteReplacement(expand(variable)));
        }
        return result;
    }

    private String expand(MatchResult variable) {
        String name = variable.group(1);
        if (name.indexOf('\0') >= 0) {
            // The name itself depends on a variable without a value.
            return UNSET.matcher(name).results().map(MatchResult::group).collect(Collectors.joining());
        }
        String value = written.getOrDefault(name, name.isEmpty() ? "" : outside(name));
        if (variable.group(2) == null) {
            return value.isEmpty() ? "\0" + name + "\0" : value;
        }
        return (value.isEmpty() ? "-" : "+").equals(variable.group(2)) ? variable.group(3) : value;
    }

    private String outside(String name) {
        String value = framework.apply(name);
        return Objects.toString(
                value == null && name.startsWith("env:") ? System.getenv(name.substring("env:".length())) : value, "");
    }
}
