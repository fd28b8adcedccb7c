package org.consort.host.osgi;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The text of a {@code .cfg} file. Changes affect only the lines that they must: comments, order and all other lines
 * stay as they are.
 */
final class CfgFile {

    private static final Pattern SPECIAL_IN_KEY = Pattern.compile("[^!-~]|[=:#!\\\\]");
    private static final Pattern SPECIAL_IN_VALUE = Pattern.compile("[^ -~]|^ | $");

    private CfgFile() {}

    /**
     * Sets and removes keys.
     *
     * @param lines of the file; a backslash at the end of a line continues the value in the next one
     * @param set values by key; one that the file has already keeps its line
     * @param remove keys that are to go; one that is set stays
     */
    static List<String> changed(List<String> lines, Map<String, String> set, Predicate<String> remove) {
        List<String> result = new ArrayList<>();
        Map<String, String> escaped = new TreeMap<>();
        set.forEach((key, value) -> escaped.put(escape(key, SPECIAL_IN_KEY), escapeValue(value)));
        Map<String, String> missing = new TreeMap<>(escaped);
        for (int at = 0; at < lines.size(); ) {
            int end = endOfEntry(lines, at);
            List<String> entry = lines.subList(at, end);
            at = end;
            String key = key(entry.get(0));
            if (escaped.containsKey(key)) {
                String value = missing.remove(key);
                if (value != null) {
                    result.addAll(value(entry).equals(value) ? entry : List.of(line(key, value)));
                }
            } else if (key.isEmpty() || !remove.test(key)) {
                result.addAll(entry);
            }
        }
        missing.forEach((key, value) -> result.add(line(key, value)));
        return result;
    }

    private static int endOfEntry(List<String> lines, int at) {
        int end = at + 1;
        if (!key(lines.get(at)).isEmpty()) {
            while (end < lines.size() && isContinued(lines.get(end - 1))) {
                end++;
            }
        }
        return end;
    }

    private static boolean isContinued(String line) {
        int backslashes = 0;
        while (backslashes < line.length() && line.charAt(line.length() - 1 - backslashes) == '\\') {
            backslashes++;
        }
        return backslashes % 2 == 1;
    }

    /** The key of a line; empty for a comment or an empty line. */
    private static String key(String line) {
        String text = line.strip();
        if (text.isEmpty() || text.charAt(0) == '#' || text.charAt(0) == '!') {
            return "";
        }
        int end = 0;
        while (end < text.length() && "=: \t".indexOf(text.charAt(end)) < 0) {
            end++;
        }
        return text.substring(0, end);
    }

    private static String value(List<String> entry) {
        StringBuilder all = new StringBuilder();
        for (int i = 0; i < entry.size(); i++) {
            String line = i == 0 ? entry.get(0) : entry.get(i).stripLeading();
            all.append(isContinued(line) ? line.substring(0, line.length() - 1) : line);
        }
        String text =
                all.toString().strip().substring(key(entry.get(0)).length()).stripLeading();
        return text.isEmpty() || "=:".indexOf(text.charAt(0)) < 0
                ? text
                : text.substring(1).strip();
    }

    private static String line(String key, String value) {
        return key + " = " + value;
    }

    /** Felix File Install removes backslashes twice: when it parses the file, and when it substitutes variables. */
    private static String escapeValue(String value) {
        String literal = value.replace("\\", "\\\\").replace("{", "\\{").replace("}", "\\}");
        return escape(literal.replace("\\", "\\\\"), SPECIAL_IN_VALUE);
    }

    private static String escape(String text, Pattern special) {
        return special.matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(found.group()
                        .chars()
                        .mapToObj(each -> String.format("\\u%04x", each))
                        .collect(Collectors.joining())));
    }
}
