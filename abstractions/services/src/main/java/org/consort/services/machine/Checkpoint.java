package org.consort.services.machine;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.consort.models.ByteStreamReader;
import org.consort.models.ByteStreamWriter;
import org.consort.spi.ByteReader;

/**
 * The state that an object has saved at one position of the log. Immutable.
 *
 * @param through the log index up to which the checkpoint includes the service's operations; it includes no later
 *     operation
 * @param history the {@link ServiceOperation#history()} of the last included operation
 * @param digest the {@link ServiceOperation#digest()} of the last included call
 * @param sizeBytes the number of bytes that the object wrote
 */
record Checkpoint(long through, long history, long digest, long sizeBytes, List<Chunk> chunks) {

    static Checkpoint of(long through, long history, long digest, List<Chunk> chunks) {
        long sizeBytes = 0;
        for (Chunk chunk : chunks) {
            sizeBytes += chunk.length();
        }
        return new Checkpoint(through, history, digest, sizeBytes, List.copyOf(chunks));
    }

    /** Returns a stream of the bytes that the object wrote. */
    InputStream open() {
        return new ChunkStream(chunks.iterator(), sizeBytes);
    }

    void writeTo(ByteStreamWriter out) throws IOException {
        out.fields().putLong(through).putLong(history).putLong(digest);
        Chunk.write(out, chunks);
    }

    static Checkpoint read(ByteStreamReader in) throws IOException {
        ByteReader fields = in.fields(3 * Long.BYTES);
        return of(fields.getLong(), fields.getLong(), fields.getLong(), Chunk.read(in));
    }

    /** Behaves like a stream over one array: reads are never short, and {@link #available} is exact. */
    private static final class ChunkStream extends InputStream {
        private final Iterator<Chunk> chunks;
        private ByteBuffer current = ByteBuffer.allocate(0);
        private long leftBytes;

        ChunkStream(Iterator<Chunk> chunks, long sizeBytes) {
            this.chunks = chunks;
            this.leftBytes = sizeBytes;
        }

        private ByteBuffer next() throws IOException {
            while (!current.hasRemaining()) {
                current = ByteBuffer.wrap(chunks.next().bytes());
            }
            return current;
        }

        @Override
        public int read() throws IOException {
            if (leftBytes == 0) {
                return -1;
            }
            leftBytes--;
            return next().get() & 0xff;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            Objects.checkFromIndexSize(offset, length, into.length);
            int total = (int) Math.min(length, leftBytes);
            for (int done = 0; done < total; ) {
                int part = Math.min(total - done, next().remaining());
                current.get(into, offset + done, part);
                done += part;
            }
            leftBytes -= total;
            return total == 0 && length > 0 ? -1 : total;
        }

        @Override
        public int available() {
            return (int) Math.min(Integer.MAX_VALUE, leftBytes);
        }
    }
}
