package org.consort.commands;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;

/**
 * Bytes in the content of a response, which are encoded only while the response is written. The content of a large
 * response thus takes no memory before the server has found room for it.
 *
 * @param bytes must never change
 * @param isText whether they are valid UTF-8. Otherwise they are written as base64
 */
record StoredBytes(ByteBuffer bytes, boolean isText) {

    private static final int PIECE_CHARS = 1024;

    static StoredBytes of(ByteBuffer bytes) {
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        ByteBuffer rest = bytes.duplicate();
        CharBuffer piece = CharBuffer.allocate(Math.min(PIECE_CHARS, rest.remaining() + 2));
        CoderResult result;
        do {
            result = decoder.decode(rest, piece.clear(), true);
        } while (result.isOverflow());
        return new StoredBytes(bytes, !result.isError());
    }

    /** Returns the name of the field for these bytes, as {@link Json#putBytes} chooses it. */
    String field() {
        return isText ? "text" : "base64";
    }

    void write(JsonGenerator out) throws IOException {
        byte[] copy = new byte[bytes.remaining()];
        bytes.duplicate().get(copy);
        if (isText) {
            out.writeUTF8String(copy, 0, copy.length);
        } else {
            out.writeBinary(copy);
        }
    }
}
