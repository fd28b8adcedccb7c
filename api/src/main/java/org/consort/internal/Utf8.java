package org.consort.internal;

import java.nio.charset.StandardCharsets;

/**
 * Encodes user-supplied strings without loss. {@link String#getBytes} replaces an unpaired surrogate with {@code ?},
 * which makes different strings equal.
 */
public final class Utf8 {

    private Utf8() {}

    /**
     * The UTF-8 bytes of a text.
     *
     * @throws IllegalArgumentException if it has an unpaired surrogate
     */
    public static byte[] encode(String text) {
        int at = 0;
        while (at < text.length()) {
            int point = text.codePointAt(at);
            if (point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE) {
                throw new IllegalArgumentException("a string has an unpaired surrogate at index " + at
                        + ", which UTF-8 can't represent: split strings between code points, or use bytes");
            }
            at += Character.charCount(point);
        }
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
