package org.consort.models;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.consort.spi.ByteReader;
import org.consort.spi.MalformedException;

/**
 * Reads an untrusted stream in pieces, for {@link ByteReader}. It allocates memory as bytes arrive, whatever length was
 * announced. It throws {@link MalformedException} if the bytes are invalid or end too soon.
 */
public final class ByteStreamReader {

    private static final int FIELDS_BYTES = 64;
    private static final int BUFFER_BYTES = 1 << 16;

    private final InputStream in;
    private final ByteBuffer fields = ByteBuffer.allocate(FIELDS_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    private final byte[] buffer = new byte[BUFFER_BYTES];
    private int position;
    private int end;

    /** Creates a reader. It buffers, so it may take more from the stream than it returns. */
    public ByteStreamReader(InputStream in) {
        this.in = in;
    }

    /**
     * A reader of the next small fields, which have this many bytes together, at most 64. It is valid until the next
     * call.
     */
    public ByteReader fields(int length) throws IOException {
        getRaw(fields.array(), length);
        return ByteReader.of(fields.limit(length));
    }

    /** A count or length of 4 bytes, from 0 to the limit. */
    public int count(int limit) throws IOException {
        return fields(Integer.BYTES).getInt(0, limit);
    }

    /** Bytes that begin with their length in 4 bytes. The length must be within the limit. */
    public byte[] getBytes(int limit) throws IOException {
        return getRaw(count(limit));
    }

    /** A reader of the bytes that {@link #getBytes} returns. */
    public ByteReader getSection(int limitBytes) throws IOException {
        return ByteReader.of(getBytes(limitBytes));
    }

    /** The next bytes, which have no length before them. */
    public byte[] getRaw(int length) throws IOException {
        byte[] bytes = new byte[Math.min(length, BUFFER_BYTES)];
        read(bytes, 0, bytes.length);
        while (bytes.length < length) {
            int filled = bytes.length;
            bytes = Arrays.copyOf(bytes, (int) Math.min(length, 4L * filled));
            read(bytes, filled, bytes.length);
        }
        return bytes;
    }

    /** Reads the next bytes into the start of an array. */
    public void getRaw(byte[] target, int length) throws IOException {
        read(target, 0, length);
    }

    private void read(byte[] target, int from, int to) throws IOException {
        for (int at = from; at < to; ) {
            if (position == end) {
                position = 0;
                end = Math.max(0, in.read(buffer));
                check(end > 0, "it is truncated");
            }
            int part = Math.min(to - at, end - position);
            System.arraycopy(buffer, position, target, at, part);
            position += part;
            at += part;
        }
    }

    /** Throws {@link MalformedException} with this message if the condition is false. */
    public void check(boolean holds, String otherwise) {
        if (!holds) {
            throw new MalformedException(otherwise);
        }
    }
}
