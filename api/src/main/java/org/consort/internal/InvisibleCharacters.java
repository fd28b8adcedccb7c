package org.consort.internal;

import java.util.Optional;
import java.util.regex.Pattern;

/** Finds the characters that text copied from a web page or a chat may contain, and that an editor does not show. */
public final class InvisibleCharacters {

    private static final String INVISIBLE = "[\\p{Z}\\p{Cf}\\p{Cc}&&[^ \\t\\f]]";

    /** Between two characters that are not ASCII, such a character may be part of a word or an emoji. */
    private static final Pattern STRAY =
            Pattern.compile("(?<!\\P{ASCII})" + INVISIBLE + "|" + INVISIBLE + "(?!\\P{ASCII})");

    private InvisibleCharacters() {}

    /** Describes the first such character in a line, for an error message that begins with "line N". */
    public static Optional<String> in(String line) {
        return STRAY.matcher(line)
                .results()
                .findFirst()
                .map(found -> line.codePointAt(found.start()))
                .map(code ->
                        "has the invisible character U+%04X, %s: delete it".formatted(code, Character.getName(code)));
    }
}
