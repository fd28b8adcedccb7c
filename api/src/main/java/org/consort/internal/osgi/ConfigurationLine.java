package org.consort.internal.osgi;

import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Pattern;
import org.consort.internal.InvisibleCharacters;

/**
 * One setting in a configuration file.
 *
 * @param number the number of its first line, counted from 1
 * @param text the setting as it is written, with its continuation lines joined
 * @param key empty if the text can't be parsed
 * @param value the value, before variables are replaced
 */
record ConfigurationLine(int number, String text, String key, String value) {

    private static final Pattern CONTINUED = Pattern.compile("(?<!\\\\)(\\\\\\\\)*\\\\$");
    private static final Pattern STRAY_BACKSLASH =
            Pattern.compile("(?<!\\\\)(\\\\\\\\)*\\\\(?!u\\p{XDigit}{4})[\\p{L}\\d]");
    private static final Pattern COMMENT = Pattern.compile("\\s(#|;|//\\s)");

    /** Splits a file as File Install does. Unlike {@link Properties}, it skips comments within a continued line. */
    static List<ConfigurationLine> split(String file) {
        List<ConfigurationLine> all = new ArrayList<>();
        List<String> lines = file.lines().toList();
        String joined = "";
        int first = 0;
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i).replaceFirst("^[ \\t\\f]+", "");
            if (!line.trim().isEmpty() && !line.startsWith("#") && !line.startsWith("!")) {
                first = joined.isEmpty() ? i + 1 : first;
                boolean continues = CONTINUED.matcher(line).find();
                joined += continues ? line.substring(0, line.length() - 1) : line;
                if (!continues) {
                    all.add(parse(first, joined));
                    joined = "";
                }
            }
        }
        if (!joined.isEmpty()) {
            all.add(new ConfigurationLine(first, joined + "\\", "", ""));
        }
        return all;
    }

    private static ConfigurationLine parse(int number, String text) {
        Properties one = new Properties();
        try {
            one.load(new StringReader(text));
        } catch (IOException | IllegalArgumentException e) {
            // The line has a malformed Unicode escape, which mistake() reports.
            return new ConfigurationLine(number, text, "", "");
        }
        String key = one.stringPropertyNames().stream().findFirst().orElse("");
        return new ConfigurationLine(number, text, key, one.getProperty(key, "").trim());
    }

    /** Describes why this line would not mean what its author intended. The text follows the words "line N". */
    Optional<String> mistake() {
        if (text.indexOf('\ufffd') >= 0) {
            return Optional.of("is not UTF-8: save it as UTF-8");
        } else if (STRAY_BACKSLASH.matcher(text).find()) {
            return Optional.of("has a single backslash: write each backslash as two backslashes");
        } else if (CONTINUED.matcher(text).find()) {
            return Optional.of("ends with a backslash, but no line follows: remove the backslash");
        } else if (COMMENT.matcher(text).find()) {
            return Optional.of("has a comment after the value of '" + key + "': put the comment on a line of its own,"
                    + " after '#'. If it is part of the value, write a backslash before its first character");
        }
        return InvisibleCharacters.in(text).or(this::missingPart);
    }

    private Optional<String> missingPart() {
        if (text.startsWith(";") || text.startsWith("//")) {
            return Optional.of("looks like a comment, but a comment must begin with '#'");
        }
        return key.isEmpty() || value.isEmpty() && !text.matches(".*[=:].*")
                ? Optional.of("is not KEY = VALUE")
                : Optional.empty();
    }

    /** Returns true if this line is evidently meant as the rest of the list in the previous line. */
    boolean continuesListOf(ConfigurationLine previous) {
        return !text.contains("=") && (previous.value.endsWith(",") || text.matches("[\\d,].*:\\d+.*|,.*"));
    }
}
