package org.consort.models;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.consort.spi.ByteReader;
import org.consort.spi.MalformedException;

/**
 * Reads an untrusted stream in pieces, for {@link ByteReader}. It allocates memory only as bytes arrive, regardless of
 * the length that the stream declares. It throws {@link MalformedException} if the bytes are invalid or end too soon.
 */
public final class ByteStreamReader {

    private static final int FIELDS_BYTES = 64;
    private static final int BUFFER_BYTES = 1 << 16;

    private final InputStream in;
    private final ByteBuffer fields = ByteBuffer.allocate(FIELDS_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    private final byte[] buffer = new byte[BUFFER_BYTES];
    private int position;
    private int end;

    /** Creates a reader. The reader buffers its input, so it may consume more bytes from the stream than it returns. */
    public ByteStreamReader(InputStream in) {
        this.in = in;
    }

    /**
     * Reads the next {@code length} bytes, at most 64, and returns a reader for the small fields in them. The returned
     * reader is valid until the next call.
     */
    public ByteReader fields(int length) throws IOException {
        getRaw(fields.array(), length);
        return ByteReader.of(fields.limit(length));
    }

    /** Reads a 4-byte count or length, which must be between 0 and the limit. */
    public int count(int limit) throws IOException {
        return fields(Integer.BYTES).getInt(0, limit);
    }

    /** Reads a byte array that is preceded by its 4-byte length. The length must not exceed the limit. */
    public byte[] getBytes(int limit) throws IOException {
        return getRaw(count(limit));
    }

    /** Reads a byte array as {@link #getBytes} does, and returns a reader for it. */
    public ByteReader getSection(int limitBytes) throws IOException {
        return ByteReader.of(getBytes(limitBytes));
    }

    /** Reads the next {@code length} bytes, which have no length prefix. */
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
