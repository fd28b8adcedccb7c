package org.consort.database.machine;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.consort.Receipt;
import org.consort.database.Key;
import org.consort.database.LockHandle;

/**
 * Reads what {@link RequestWriter} wrote. Checks each length before it allocates memory. Throws {@link MalformedException}
 * if the bytes are invalid.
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

    long i64(long least, long most) {
        long value = i64();
        if (value < least || value > most) {
            throw new MalformedException(value + " is not from " + least + " to " + most);
        }
        return value;
    }

    /** A view of the name of a table, which is preceded by its length in bytes. */
    ByteBuffer name() {
        int length = u8();
        if (length == 0 || length > Limits.NAME_BYTES) {
            throw new MalformedException("a name of " + length + " bytes");
        }
        need(length);
        ByteBuffer name = bytes.slice(bytes.position(), length);
        bytes.position(bytes.position() + length);
        return name;
    }

    byte[] key(int leastBytes) {
        need(2);
        int length = bytes.getShort() & 0xffff;
        if (length < leastBytes || length > Key.LIMIT) {
            throw new MalformedException("a key of " + length + " bytes");
        }
        return take(length);
    }

    /** The end of a range; an empty key means that it has no end. */
    Optional<byte[]> end() {
        byte[] key = key(0);
        return key.length == 0 ? Optional.empty() : Optional.of(key);
    }

    byte[] array(int limitBytes) {
        return take(i32(0, limitBytes));
    }

    byte[] rest(int limitBytes) {
        if (bytes.remaining() > limitBytes) {
            throw new MalformedException(bytes.remaining() + " bytes, more than " + limitBytes);
        }
        return take(bytes.remaining());
    }

    String text(int limitBytes) {
        return new String(array(limitBytes), StandardCharsets.UTF_8);
    }

    LockHandle grant() {
        long lock = i64();
        return new LockHandle(lock, new Receipt(i64(), i64()));
    }

    boolean hasMore() {
        return bytes.hasRemaining();
    }

    void done() {
        if (bytes.hasRemaining()) {
            throw new MalformedException(bytes.remaining() + " bytes too many");
        }
    }

    private byte[] take(int length) {
        need(length);
        byte[] copy = new byte[length];
        bytes.get(copy);
        return copy;
    }

    private void need(int count) {
        if (bytes.remaining() < count) {
            throw new MalformedException("needs " + count + " more bytes, has " + bytes.remaining());
        }
    }
}
