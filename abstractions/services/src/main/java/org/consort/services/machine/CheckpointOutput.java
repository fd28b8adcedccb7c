package org.consort.services.machine;

import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.zip.CRC32C;

/** Collects what an object saves in pieces of one {@link Chunk}, so that a large state needs no large array. */
final class CheckpointOutput extends OutputStream {

    private static final int FIRST_BYTES = 256;

    /**
     * The number of bytes beyond the limit up to which an oversized state is still measured before saving is aborted.
     */
    private static final long MEASURED_BYTES = 1L << 30;

    private final long limitBytes;
    private boolean keepsBytes;
    private final Deque<byte[]> pieces = new ArrayDeque<>();
    private final CRC32C checksum = new CRC32C();
    private byte[] buffer = new byte[FIRST_BYTES];
    private int filled;
    private long sizeBytes;

    /**
     * Creates an empty output.
     *
     * @param keepsBytes false to discard the bytes and only check whether the state is within the limit
     */
    CheckpointOutput(long limitBytes, boolean keepsBytes) {
        this.limitBytes = limitBytes;
        this.keepsBytes = keepsBytes;
    }

    @Override
    public void write(int value) throws IOException {
        count(1);
        makeRoom();
        buffer[filled++] = (byte) value;
    }

    @Override
    public void write(byte[] from, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, from.length);
        count(length);
        for (int done = 0; done < length; ) {
            makeRoom();
            int part = Math.min(length - done, buffer.length - filled);
            System.arraycopy(from, offset + done, buffer, filled, part);
            filled += part;
            done += part;
        }
    }

    /**
     * Counts written bytes. Above the limit, the bytes are discarded but still counted, because the total size shows
     * how fast the state grows.
     */
    private void count(int moreBytes) throws TooLarge {
        sizeBytes += moreBytes;
        if (sizeBytes > limitBytes) {
            keepsBytes = false;
            pieces.clear();
            if (sizeBytes - limitBytes > MEASURED_BYTES) {
                throw new TooLarge(sizeBytes, limitBytes);
            }
        }
    }

    private void makeRoom() {
        if (filled < buffer.length) {
            return;
        } else if (filled < Limits.CHUNK_BYTES) {
            buffer = Arrays.copyOf(buffer, Math.min(4 * filled, Limits.CHUNK_BYTES));
            return;
        } else if (keepsBytes) {
            add(buffer);
            buffer = new byte[Limits.CHUNK_BYTES];
        }
        filled = 0;
    }

    private void add(byte[] piece) {
        checksum.update(piece);
        pieces.add(piece);
    }

    long sizeBytes() {
        return sizeBytes;
    }

    /** Returns the written state, which always has at least one piece. */
    SavedState finish() throws TooLarge {
        if (sizeBytes > limitBytes) {
            throw new TooLarge(sizeBytes, limitBytes);
        }
        add(Arrays.copyOf(buffer, filled));
        return new SavedState(pieces, (int) checksum.getValue());
    }

    /** Thrown when the state exceeds the memory budget. */
    static final class TooLarge extends IOException {
        private static final long serialVersionUID = 1L;

        final long sizeBytes;

        TooLarge(long sizeBytes, long limitBytes) {
            super("the state has " + (sizeBytes >> 20) + " MiB, but the memory budget leaves only " + (limitBytes >> 20)
                    + " MiB for it: delete data, or raise -Xmx on all nodes");
            this.sizeBytes = sizeBytes;
        }
    }

    /**
     * An object's state that is not in the log yet.
     *
     * @param pieces the bytes of the state; the receiver owns the queue, and removes the pieces as it processes them
     */
    record SavedState(Deque<byte[]> pieces, int checksum) {

        /** Removes all pieces, and returns them as chunks. */
        List<Chunk> takeChunks(boolean compresses) {
            List<Chunk> chunks = new ArrayList<>();
            while (!pieces.isEmpty()) {
                chunks.add(compresses ? Chunk.of(pieces.remove()) : Chunk.uncompressed(pieces.remove()));
            }
            return chunks;
        }
    }
}
