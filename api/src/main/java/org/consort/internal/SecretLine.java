package org.consort.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A line {@code NAME = VALUE} in a file of secrets or tokens. The value is taken literally, and may contain spaces and
 * punctuation. A value that was evidently written for another syntax is refused: quotes or a comment would silently
 * become part of it, and the text of a variable would be a secret that anybody can guess.
 *
 * @param number the line's number, counted from 1
 * @param name empty if the line has only a value
 */
public record SecretLine(int number, String name, String value) {

    /** The minimum length of a value. A shorter secret could be guessed offline by anybody who has seen a handshake. */
    private static final int MIN_CHARACTERS = 32;

    /** Matches a line without a name. A base64 value may end in {@code =}. */
    private static final Pattern BARE = Pattern.compile("[^=]*|[^=]{16,}(?<!\\s)=+");

    private record Mistake(Pattern inValue, String description) {
        Mistake(String inValue, String description) {
            this(Pattern.compile(inValue), description);
        }
    }

    private static final List<Mistake> MISTAKES = List.of(
            new Mistake(
                    "^\\S{16,}\\s+(#|;|//)|\\s#(\\s|$)",
                    "has a comment after its value: put the comment on a line of its own"),
            new Mistake(
                    "\\$\\{[A-Za-z_][\\w.]*(:[^}]*)?}|^(\\$\\(.*\\)|\\$[A-Z_][A-Z\\d_]*|%[A-Z_][A-Z\\d_]*%|\\{\\{.*}})$",
                    "has a variable, but variables are not replaced in this file: write the value itself"),
            new Mistake(
                    "^([\"'`]).*\\1[,;]?$|^[\\p{Pi}\\p{Pf}\u201e\u201a].*[\\p{Pi}\\p{Pf}]$",
                    "has quotes around its value: remove them"));

    /**
     * Returns the lines of a file, except blank lines and comments. Each has a name.
     *
     * @param kind what the values are, {@code SECRET} or {@code TOKEN}, for error messages
     * @throws IllegalArgumentException if a line is invalid, or there is none. The message continues a sentence that
     *     names the file, and contains no value
     */
    public static List<SecretLine> named(String text, String kind) {
        List<SecretLine> lines = all(text, kind);
        for (SecretLine line : lines) {
            if (line.name.isEmpty()) {
                throw line.invalid("is not NAME = " + kind + ": write a name and '=' before the value, as in 'k1 = '");
            } else if (line.value.length() < MIN_CHARACTERS) {
                throw line.invalid("has a value of " + line.value.length() + " characters; at least " + MIN_CHARACTERS
                        + " random characters are required: 'openssl rand -hex 32' generates them");
            }
        }
        return lines;
    }

    /** Like {@link #named}, but a line may consist of only a value, of any length. */
    static List<SecretLine> all(String text, String kind) {
        if (text.indexOf('\0') >= 0) {
            throw new IllegalArgumentException("is not UTF-8 text, but perhaps UTF-16: save it as UTF-8");
        }
        List<SecretLine> found = new ArrayList<>();
        int number = 0;
        for (String line : text.lines().map(String::trim).toList()) {
            number++;
            if (!line.isBlank() && !line.startsWith("#")) {
                int at = BARE.matcher(line).matches() ? -1 : line.indexOf('=');
                SecretLine parsed = new SecretLine(
                        number,
                        line.substring(0, Math.max(0, at)).trim(),
                        line.substring(at + 1).trim());
                parsed.check(line);
                found.add(parsed);
            }
        }
        if (found.isEmpty()) {
            throw new IllegalArgumentException("has no line NAME = " + kind);
        }
        return found;
    }

    private void check(String line) {
        InvisibleCharacters.in(line).ifPresent(why -> {
            throw invalid(why);
        });
        // Otherwise, a token that was meant to be revoked would stay valid under a strange name.
        if (name.matches("(;|!|//).*")) {
            throw invalid("looks like a comment, but a comment must begin with '#'");
        }
        for (Mistake mistake : MISTAKES) {
            if (mistake.inValue.matcher(value).find()) {
                throw invalid(mistake.description);
            }
        }
    }

    /** Returns the exception for a mistake in this line. Its message continues a sentence that names the file. */
    public IllegalArgumentException invalid(String why) {
        return new IllegalArgumentException("is invalid: line " + number + " " + why);
    }

    @Override
    public String toString() {
        return "line " + number;
    }
}
