package org.consort.equilibrium.machine;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import org.consort.MemberId;

/**
 * Reads what {@link RequestWriter} wrote. Checks each length before it allocates memory, and throws {@link MalformedException} if the bytes are
 * invalid.
 */
final class RequestReader {

    private final ByteBuffer bytes;

    /** Reads from the buffer's position, and advances it. */
    RequestReader(ByteBuffer bytes) {
        this.bytes = bytes.order(ByteOrder.LITTLE_ENDIAN);
    }

    int u8() {
        need(1);
        return bytes.get() & 0xff;
    }

    boolean flag() {
        int value = u8();
        if (value > 1) {
            throw new MalformedException(value + " is neither true nor false");
        }
        return value == 1;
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

    /** A number that is not negative. */
    long natural() {
        long value = i64();
        if (value < 0) {
            throw new MalformedException(value + " is less than 0");
        }
        return value;
    }

    /** A finite number. Negative zero is read as zero. */
    double f64() {
        need(8);
        double value = bytes.getDouble();
        if (!Double.isFinite(value)) {
            throw new MalformedException(value + " is not finite");
        }
        return value + 0.0;
    }

    /** The name of an agreement or a move function. */
    String name() {
        String name = text(Limits.NAME_CHARACTERS);
        if (!AgreementNames.isName(name)) {
            throw new MalformedException("no name");
        }
        return name;
    }

    /** A text in valid UTF-8, so that it has only one encoding. */
    String text(int mostBytes) {
        int length = i32(0, mostBytes);
        need(length);
        ByteBuffer text = bytes.slice(bytes.position(), length);
        bytes.position(bytes.position() + length);
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(text).toString();
        } catch (CharacterCodingException e) {
            throw new MalformedException("no text");
        }
    }

    MemberId member() {
        String name = text(MemberId.NAME_LIMIT);
        try {
            return new MemberId(name, i64());
        } catch (IllegalArgumentException e) {
            throw new MalformedException("no member: " + e.getMessage());
        }
    }

    /** All remaining bytes as a text. */
    String rest() {
        return StandardCharsets.UTF_8.decode(bytes).toString();
    }

    int left() {
        return bytes.remaining();
    }

    void done() {
        if (bytes.hasRemaining()) {
            throw new MalformedException(bytes.remaining() + " bytes too many");
        }
    }

    private void need(int count) {
        if (bytes.remaining() < count) {
            throw new MalformedException("needs " + count + " more bytes, has " + bytes.remaining());
        }
    }
}
