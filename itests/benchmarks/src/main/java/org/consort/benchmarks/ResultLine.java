package org.consort.benchmarks;

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/** Builds one line of {@code key=value} pairs. */
public final class ResultLine {

    private final Map<String, String> words = new LinkedHashMap<>();

    /** Parses a line, ignoring words without {@code =}. */
    public static ResultLine parse(String text) {
        ResultLine line = new ResultLine();
        for (String word : text.trim().split(" ")) {
            int at = word.indexOf('=');
            if (at > 0) {
                line.words.put(word.substring(0, at), word.substring(at + 1));
            }
        }
        return line;
    }

    /** Adds a key with its value. Whitespace in the value is replaced by underscores. */
    ResultLine add(String key, Object value) {
        words.put(key, value.toString().replaceAll("\\s+", "_"));
        return this;
    }

    ResultLine add(String key, double value, int decimals) {
        return add(key, String.format(Locale.ROOT, "%." + decimals + "f", value));
    }

    ResultLine addAll(ResultLine other) {
        words.putAll(other.words);
        return this;
    }

    boolean has(String key) {
        return words.containsKey(key);
    }

    String text(String key) {
        return words.getOrDefault(key, "");
    }

    long count(String key) {
        return Long.parseLong(text(key));
    }

    public double number(String key) {
        return Double.parseDouble(text(key));
    }

    Map<String, String> words() {
        return words;
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        words.forEach((key, value) ->
                text.append(text.isEmpty() ? "" : " ").append(key).append('=').append(value));
        return text.toString();
    }
}
