package org.consort.commands;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;

/**
 * Bytes in the content of a response, which are encoded only while the response is written. The content of a large
 * response thus takes no memory before the server has found room for it.
 *
 * @param bytes must never change
 * @param isText whether they are valid UTF-8. Otherwise they are written as base64
 * @param jsonBytes the length of their JSON string, without its quotes
 */
record StoredBytes(ByteBuffer bytes, boolean isText, long jsonBytes) {

    /** A multiple of three, so that only the last piece of base64 has padding. */
    private static final int PIECE_BYTES = 3 << 10;

    /** How a JSON string has to write each byte of UTF-8. An empty array stands for the byte itself. */
    private static final byte[][] ESCAPES = new byte[256][];

    static {
        for (int each = 0; each < ESCAPES.length; each++) {
            int named = "\"\\\b\t\n\f\r".indexOf(each);
            String escape = named >= 0
                    ? "\\" + "\"\\btnfr".charAt(named)
                    : each < ' ' ? "\\u00" + HexFormat.of().withUpperCase().toHexDigits((byte) each) : "";
            ESCAPES[each] = escape.getBytes(StandardCharsets.US_ASCII);
        }
    }

    static StoredBytes of(ByteBuffer bytes) {
        long jsonBytes = bytes.remaining();
        boolean isValid = false;
        for (int at = bytes.position(); at < bytes.limit(); at++) {
            byte next = bytes.get(at);
            if (next < 0 && !isValid) {
                isValid = isUtf8(bytes.duplicate().position(at));
                if (!isValid) {
                    return new StoredBytes(bytes, false, (bytes.remaining() + 2L) / 3 * 4);
                }
            } else if (isEscaped(next)) {
                jsonBytes += ESCAPES[next].length - 1;
            }
        }
        return new StoredBytes(bytes, true, jsonBytes);
    }

    private static boolean isEscaped(byte each) {
        return ESCAPES[each & 0xff].length > 0;
    }

    private static boolean isUtf8(ByteBuffer rest) {
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        CharBuffer piece = CharBuffer.allocate(Math.min(PIECE_BYTES / 3, rest.remaining() + 2));
        CoderResult result;
        do {
            result = decoder.decode(rest, piece.clear(), true);
        } while (result.isOverflow());
        return !result.isError();
    }

    /** Returns the name of the field for these bytes. */
    String field() {
        return isText ? "text" : "base64";
    }

    /** Returns the value of that field. */
    String asString() {
        ByteBuffer text = isText ? bytes.duplicate() : Base64.getEncoder().encode(bytes.duplicate());
        return StandardCharsets.UTF_8.decode(text).toString();
    }

    /** Writes the JSON string without its quotes, in pieces, so that a slow reader holds no copy of it. */
    void write(OutputStream out) throws IOException {
        ByteBuffer rest = bytes.duplicate();
        byte[] piece = new byte[0];
        while (rest.hasRemaining()) {
            int length = Math.min(PIECE_BYTES, rest.remaining());
            piece = piece.length == length ? piece : new byte[length];
            rest.get(piece);
            out.write(isText ? escape(piece) : Base64.getEncoder().encode(piece));
        }
    }

    private byte[] escape(byte[] piece) {
        if (jsonBytes == bytes.remaining()) {
            return piece;
        }
        int length = 0;
        for (byte each : piece) {
            length += Math.max(1, ESCAPES[each & 0xff].length);
        }
        ByteBuffer escaped = ByteBuffer.allocate(length);
        for (byte each : piece) {
            if (isEscaped(each)) {
                escaped.put(ESCAPES[each]);
            } else {
                escaped.put(each);
            }
        }
        return escaped.array();
    }
}
