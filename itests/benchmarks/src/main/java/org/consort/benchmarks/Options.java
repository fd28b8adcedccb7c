package org.consort.benchmarks;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The {@code key=value} arguments of a command line.
 *
 * @param words the values by key, in command-line order
 */
public record Options(Map<String, String> words) {

    /**
     * Parses arguments.
     *
     * @throws IllegalArgumentException if an argument has no {@code =}
     */
    public static Options of(Collection<String> arguments) {
        Map<String, String> words = new LinkedHashMap<>();
        for (String argument : arguments) {
            int at = argument.indexOf('=');
            if (at < 1) {
                throw new IllegalArgumentException("'" + argument + "' is not of the form key=value");
            }
            words.put(argument.substring(0, at), argument.substring(at + 1));
        }
        return new Options(words);
    }

    /**
     * Checks that only the given keys are used, and returns these options.
     *
     * @throws IllegalArgumentException if an option has any other key
     */
    public Options only(String... keys) {
        for (String key : words.keySet()) {
            if (!List.of(keys).contains(key)) {
                throw new IllegalArgumentException(
                        "unknown option " + key + ": one of " + String.join(", ", keys) + " is needed");
            }
        }
        return this;
    }

    public String text(String key, String whenAbsent) {
        return words.getOrDefault(key, whenAbsent);
    }

    /** Returns the option's value as a non-negative number, or the default if the option is absent. */
    long number(String key, long whenAbsent) {
        String text = words.get(key);
        if (text == null) {
            return whenAbsent;
        }
        try {
            return Long.parseUnsignedLong(text);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(key + "=" + text + ": a number is needed", e);
        }
    }

    /** Returns the option's value as a number within the given limits, or the default if the option is absent. */
    public int number(String key, int whenAbsent, int least, int most) {
        long value = number(key, whenAbsent);
        if (value < least || value > most) {
            throw new IllegalArgumentException(
                    key + "=" + words.get(key) + ": a number between " + least + " and " + most + " is needed");
        }
        return (int) value;
    }

    /** Returns true if the option is {@code yes}, and false if it is {@code no} or absent. */
    public boolean isSet(String key) {
        String text = text(key, "no");
        if (!text.matches("yes|no")) {
            throw new IllegalArgumentException(key + "=" + text + ": yes or no is needed");
        }
        return text.equals("yes");
    }

    List<String> toArguments() {
        return words.entrySet().stream()
                .map(word -> word.getKey() + "=" + word.getValue())
                .toList();
    }
}
