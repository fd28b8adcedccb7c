package org.consort.models;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import org.consort.spi.ByteWriter;

/**
 * Writes to a stream through a {@link ByteWriter}, so that large data is never in memory twice.
 * {@link ByteStreamReader} reads it.
 */
public final class ByteStreamWriter {

    private static final int FIRST_BYTES = 64;
    private static final int BUFFER_BYTES = 1 << 15;

    private final OutputStream out;
    private final ByteWriter fields = new ByteWriter(FIRST_BYTES);

    /** Creates a writer. Call {@link #drain} at the end. */
    public ByteStreamWriter(OutputStream out) {
        this.out = out;
    }

    /**
     * Returns the buffer to which the caller appends the next few small fields. If the buffer is full, it is first
     * written to the stream.
     */
    public ByteWriter fields() throws IOException {
        if (fields.length() >= BUFFER_BYTES) {
            drain();
        }
        return fields;
    }

    /** Writes a byte array, preceded by its 4-byte length. */
    public void putBytes(byte[] bytes) throws IOException {
        fields().putInt(bytes.length);
        putRaw(bytes, 0, bytes.length);
    }

    /** Writes the remaining bytes of a buffer from {@link ByteWriter#buffer}, preceded by their 4-byte length. */
    public void putSection(ByteBuffer section) throws IOException {
        fields().putInt(section.remaining());
        putRaw(section.array(), section.arrayOffset() + section.position(), section.remaining());
    }

    /** Writes a range of an array without its length. */
    public void putRaw(byte[] bytes, int offset, int length) throws IOException {
        if (length < BUFFER_BYTES) {
            fields().room(length).put(bytes, offset, length);
        } else {
            drain();
            out.write(bytes, offset, length);
        }
    }

    /** Writes the buffered bytes to the stream. */
    public void drain() throws IOException {
        fields.drainTo(out);
    }
}
