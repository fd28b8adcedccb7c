package org.consort.host.base.wire;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Concatenates several byte streams of unknown length, called parts, into one stream. Each part is a sequence of
 * length-prefixed pieces, and ends with a length of 0.
 */
public final class StreamFraming {

    private static final int PIECE_BYTES = 1 << 16;

    private StreamFraming() {}

    /** Returns a stream that writes the next part. Closing it ends the part, and leaves the underlying stream open. */
    public static OutputStream to(OutputStream out) {
        return new Writing(out);
    }

    /** Writes the given bytes to the stream as one complete part. */
    public static void write(OutputStream out, byte[] content) throws IOException {
        try (OutputStream part = to(out)) {
            part.write(content);
        }
    }

    /**
     * Returns a stream that reads the next part. Call {@link #skip} on it when done, so that the following part can be
     * read.
     */
    public static InputStream from(InputStream in) {
        return new Reading(in);
    }

    /** Reads and discards the remaining bytes of the given part of a stream. */
    public static void skip(InputStream part) throws IOException {
        part.transferTo(OutputStream.nullOutputStream());
    }

    private static byte[] int32(int value) {
        return ByteBuffer.allocate(4)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(value)
                .array();
    }

    private static int readInt32(InputStream in) throws IOException {
        byte[] bytes = in.readNBytes(4);
        if (bytes.length < 4) {
            throw new EOFException("the snapshot is truncated");
        }
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).getInt();
    }

    /** Writes one part, and buffers small writes into pieces. */
    private static final class Writing extends OutputStream {
        private final OutputStream out;
        private final byte[] piece = new byte[PIECE_BYTES];
        private int used;
        private boolean closed;

        Writing(OutputStream out) {
            this.out = out;
        }

        @Override
        public void write(int value) throws IOException {
            if (used == piece.length) {
                flushPiece();
            }
            piece[used++] = (byte) value;
        }

        @Override
        public void write(byte[] source, int offset, int length) throws IOException {
            if (length >= PIECE_BYTES / 2) {
                writeDirectly(source, offset, length);
                return;
            }
            for (int at = 0; at < length; ) {
                if (used == piece.length) {
                    flushPiece();
                }
                int some = Math.min(length - at, piece.length - used);
                System.arraycopy(source, offset + at, piece, used, some);
                used += some;
                at += some;
            }
        }

        private void writeDirectly(byte[] source, int offset, int length) throws IOException {
            flushPiece();
            for (int at = 0; at < length; ) {
                int some = Math.min(length - at, PIECE_BYTES);
                out.write(int32(some));
                out.write(source, offset + at, some);
                at += some;
            }
        }

        private void flushPiece() throws IOException {
            if (used > 0) {
                out.write(int32(used));
                out.write(piece, 0, used);
                used = 0;
            }
        }

        @Override
        public void close() throws IOException {
            // Closing is idempotent, because a model may already have closed its part.
            if (!closed) {
                closed = true;
                flushPiece();
                out.write(int32(0));
            }
        }
    }

    /** Reads one part, and reports the end of the stream at the end of that part. */
    private static final class Reading extends InputStream {
        private final InputStream in;
        private int left;
        private boolean over;

        Reading(InputStream in) {
            this.in = in;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            if (length == 0) {
                return 0;
            }
            if (!hasMore()) {
                return -1;
            }
            int some = in.read(into, offset, Math.min(length, left));
            if (some < 0) {
                throw new EOFException("the snapshot ends in the middle of a part");
            }
            left -= some;
            return some;
        }

        private boolean hasMore() throws IOException {
            if (left == 0 && !over) {
                left = readInt32(in);
                over = left == 0;
                if (left < 0 || left > PIECE_BYTES) {
                    throw new IOException("a piece of " + left + " bytes in the snapshot");
                }
            }
            return !over;
        }
    }
}
