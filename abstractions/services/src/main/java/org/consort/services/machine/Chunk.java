package org.consort.services.machine;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.zip.Deflater;
import java.util.zip.InflaterInputStream;
import org.consort.models.ByteStreamReader;
import org.consort.models.ByteStreamWriter;
import org.consort.spi.replication.StateChange;

/**
 * A piece of a checkpoint. Every member keeps each checkpoint in memory and in its log, so a chunk is compressed if
 * that makes it smaller.
 *
 * @param length the number of bytes that the object wrote
 * @param stored the original bytes or, if the array is shorter than {@code length}, their DEFLATE-compressed form. The
 *     array is never modified
 */
record Chunk(int length, byte[] stored) {

    /** Compressing random bytes is slow and gains nothing, so a sample of this size is tried first. */
    private static final int SAMPLE_BYTES = 4 << 10;

    static Chunk uncompressed(byte[] bytes) {
        return new Chunk(bytes.length, bytes);
    }

    /** Creates a chunk, and compresses the bytes if that is worthwhile. Must not be called on the group's thread. */
    static Chunk of(byte[] bytes) {
        if (bytes.length < SAMPLE_BYTES || deflate(bytes, SAMPLE_BYTES).isEmpty()) {
            return uncompressed(bytes);
        }
        return new Chunk(bytes.length, deflate(bytes, bytes.length).orElse(bytes));
    }

    /** Compresses the first {@code length} bytes. Returns empty unless compression saves at least a quarter of them. */
    private static Optional<byte[]> deflate(byte[] bytes, int length) {
        Deflater deflater = new Deflater(Deflater.BEST_SPEED);
        try {
            deflater.setInput(bytes, 0, length);
            deflater.finish();
            byte[] out = new byte[length / 4 * 3];
            int size = deflater.deflate(out);
            return deflater.finished() ? Optional.of(Arrays.copyOf(out, size)) : Optional.empty();
        } finally {
            deflater.end();
        }
    }

    /** Returns the bytes that the object wrote, decompressed if necessary. Must not be called on the group's thread. */
    byte[] bytes() throws IOException {
        if (stored.length == length) {
            return stored;
        }
        try (InputStream in = new InflaterInputStream(new ByteArrayInputStream(stored))) {
            byte[] bytes = new byte[length];
            new DataInputStream(in).readFully(bytes);
            return bytes;
        }
    }

    static void write(ByteStreamWriter out, List<Chunk> chunks) throws IOException {
        out.fields().putInt(chunks.size());
        for (Chunk chunk : chunks) {
            out.fields().putInt(chunk.length);
            out.putBytes(chunk.stored);
        }
    }

    static List<Chunk> read(ByteStreamReader in) throws IOException {
        List<Chunk> chunks = new ArrayList<>();
        for (int left = in.count(Integer.MAX_VALUE); left > 0; left--) {
            int length = in.count(StateChange.MAX_BYTES);
            chunks.add(new Chunk(length, in.getBytes(length)));
        }
        return chunks;
    }
}
