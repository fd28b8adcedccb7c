package org.consort.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses the text format of Prometheus, version 0.0.4, as strictly as its specification allows, and applies the rules
 * of {@code promtool check metrics}.
 *
 * @param types the types of all metrics, by name
 * @param samples the sample values, by name and labels
 */
record PrometheusText(Map<String, String> types, Map<String, Double> samples) {

    private static final Pattern SAMPLE =
            Pattern.compile("([a-zA-Z_][a-zA-Z0-9_]*)(?:\\{((?:[a-z_]+=\"(?:[^\"\\\\]|\\\\.)*\",?)*)})? (\\S+)");
    private static final Pattern NO_BASE_UNIT = Pattern.compile(
            ".*_(ms|us|ns|sec|secs|millis|milliseconds|microseconds|nanoseconds|minutes|hours|kb|mb|kilobytes|megabytes|bits|percent)(_.*|$)");
    private static final Pattern PARTS = Pattern.compile("_(bucket|sum|count)$");

    static PrometheusText read(String text) {
        Map<String, String> helps = new TreeMap<>();
        PrometheusText read = new PrometheusText(new TreeMap<>(), new LinkedHashMap<>());
        String current = "";
        for (String line : text.split("\n")) {
            String[] words = line.split(" ", 4);
            if (line.startsWith("# HELP ")) {
                assertEquals(null, helps.put(words[2], words[3]), "HELP twice: " + line);
                assertTrue(words[3].endsWith("."), "no sentence: " + line);
                current = words[2];
            } else if (line.startsWith("# TYPE ")) {
                assertEquals(current, words[2], "TYPE follows HELP: " + line);
                assertEquals(null, read.types.put(words[2], words[3]), "TYPE twice: " + line);
                lint(words[2], words[3]);
            } else {
                read.sample(line, current);
            }
        }
        assertEquals(helps.keySet(), read.types.keySet());
        return read;
    }

    private void sample(String line, String current) {
        Matcher sample = SAMPLE.matcher(line);
        assertTrue(sample.matches(), "no sample: " + line);
        String name = sample.group(1);
        String type = types.get(current);
        assertNotNull(type, line);
        boolean hasParts = type.equals("histogram") || type.equals("summary");
        assertEquals(current, hasParts ? PARTS.matcher(name).replaceFirst("") : name, "in its family: " + line);
        String labels = sample.group(2) == null ? "" : sample.group(2);
        assertEquals(hasParts && name.endsWith("_bucket"), labels.contains("le=\""), line);
        double value = Double.parseDouble(sample.group(3).replace("+Inf", "Infinity"));
        assertEquals(null, samples.put(name + "{" + labels + "}", value), "twice: " + line);
    }

    private static void lint(String name, String type) {
        assertEquals(type.equals("counter"), name.endsWith("_total"), name + " is a " + type);
        assertEquals(name, name.toLowerCase(java.util.Locale.ROOT));
        assertFalse(NO_BASE_UNIT.matcher(name).matches(), name + " is in no base unit");
        assertFalse(name.matches(".*_(gauge|counter|histogram|summary)(_.*|$)"), name + " names its type");
        assertFalse(name.matches(".*_(count|sum|bucket)$"), name + " looks like a part of a histogram");
    }

    /** Returns the value of the first sample of the metric whose labels contain the given text. */
    double value(String name, String label) {
        return samples.entrySet().stream()
                .filter(each ->
                        each.getKey().startsWith(name + "{") && each.getKey().contains(label))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no " + name + " with " + label + " in " + samples.keySet()))
                .getValue();
    }
}
