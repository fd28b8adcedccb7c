package org.consort;

import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Makes a user's or a peer's text safe to print. A character that could start a new line, control a terminal, reorder
 * the text around it or hide in it is replaced with its escape sequence, as in a Java or JSON string. Backslashes stay
 * as they are, so escaping a text twice does not change it again.
 */
@Provisional
public final class PlainText {

    /**
     * Control characters, line and paragraph separators, unpaired surrogates, Unicode's Bidi_Control, and spaces
     * without width. Joiners are not included, because Persian words and emoji need them.
     */
    private static final String UNSAFE = "\\p{Cc}\\p{Zl}\\p{Zp}\\p{Cs}"
            + "\\x{61c}\\x{200e}\\x{200f}\\x{202a}-\\x{202e}\\x{2066}-\\x{2069}\\x{200b}\\x{2060}\\x{feff}";

    private static final Pattern IN_LINE = Pattern.compile("[" + UNSAFE + "]");
    private static final Pattern IN_LINES = Pattern.compile("(?![\\n\\t])[" + UNSAFE + "]");

    private PlainText() {}

    /** Returns the text as one line, for a log, an error or a table. */
    public static String line(String text) {
        return escape(text, IN_LINE);
    }

    /** Like {@link #line}, but keeps line feeds and tabs, for a text that is meant to have several lines. */
    public static String lines(String text) {
        return escape(text, IN_LINES);
    }

    private static String escape(String text, Pattern unsafe) {
        return unsafe.matcher(text)
                .replaceAll(
                        found -> Matcher.quoteReplacement(escape(found.group().charAt(0))));
    }

    private static String escape(char unsafe) {
        return switch (unsafe) {
            case '\n' -> "\\n";
            case '\r' -> "\\r";
            case '\t' -> "\\t";
            default -> "\\u" + HexFormat.of().toHexDigits(unsafe);
        };
    }
}
