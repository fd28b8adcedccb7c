package org.consort.models;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.consort.spi.ByteReader;
import org.consort.spi.MalformedException;

/**
 * Reads an untrusted stream in pieces, for {@link ByteReader}. It allocates memory as bytes arrive, whatever length was announced. It throws
 * {@link MalformedException} if the bytes are invalid or end too soon.
 */
public final class ByteStreamReader {

    private static final int FIELDS_BYTES = 64;

    private final InputStream in;
    private final ByteBuffer fields = ByteBuffer.allocate(FIELDS_BYTES).order(ByteOrder.LITTLE_ENDIAN);

    /** Creates a reader. It does not buffer. */
    public ByteStreamReader(InputStream in) {
        this.in = in;
    }

    /** A reader of the next small fields, which have this many bytes together, at most 64. It is valid until the next call. */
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
        byte[] bytes = in.readNBytes(length);
        check(bytes.length == length, "it is truncated");
        return bytes;
    }

    /** Reads the next bytes into the start of an array. */
    public void getRaw(byte[] target, int length) throws IOException {
        check(in.readNBytes(target, 0, length) == length, "it is truncated");
    }

    /** Throws {@link MalformedException} with this message if the condition is false. */
    public void check(boolean holds, String otherwise) {
        if (!holds) {
            throw new MalformedException(otherwise);
        }
    }
}
