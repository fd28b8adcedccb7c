package org.consort.services.machine;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads the content of log entries. Checks each length before it allocates memory, and throws {@link MalformedException} if the bytes are invalid.
 */
final class RequestReader {

    private final ByteBuffer bytes;

    RequestReader(ByteBuffer bytes) {
        this.bytes = bytes.slice().order(ByteOrder.BIG_ENDIAN);
    }

    int u8() {
        need(1);
        return bytes.get() & 0xff;
    }

    int i32(int least, int most) {
        need(4);
        int value = bytes.getInt();
        if (value < least || value > most) {
            throw new MalformedException(value + " is not from " + least + " to " + most);
        }
        return value;
    }

    long i64() {
        need(8);
        return bytes.getLong();
    }

    /** A text as {@code DataOutput.writeUTF} writes it. Only for texts without special characters, for which that format is UTF-8. */
    String text() {
        need(2);
        int length = bytes.getShort() & 0xffff;
        if (length > Limits.NAME_BYTES) {
            throw new MalformedException("a name of " + length + " bytes");
        }
        return new String(bytes(length), StandardCharsets.UTF_8);
    }

    /** A copy of the next bytes. */
    byte[] bytes(int length) {
        need(length);
        byte[] copy = new byte[length];
        bytes.get(copy);
        return copy;
    }

    List<String> texts(int most) {
        List<String> texts = new ArrayList<>();
        for (int left = i32(0, most); left > 0; left--) {
            texts.add(text());
        }
        return texts;
    }

    /** A view of the remaining bytes. */
    ByteBuffer rest() {
        return bytes.slice();
    }

    /** A copy of the remaining bytes. */
    byte[] copy(int most) {
        if (bytes.remaining() > most) {
            throw new MalformedException(bytes.remaining() + " bytes, more than " + most);
        }
        byte[] copy = new byte[bytes.remaining()];
        bytes.duplicate().get(copy);
        return copy;
    }

    private void need(int count) {
        if (bytes.remaining() < count) {
            throw new MalformedException("needs " + count + " more bytes, has " + bytes.remaining());
        }
    }
}
