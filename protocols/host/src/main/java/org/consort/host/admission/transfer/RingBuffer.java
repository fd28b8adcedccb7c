package org.consort.host.admission.transfer;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.consort.host.base.network.CongestionWindow;

/**
 * A ring buffer that holds the most recent bytes of a stream, addressed by their offset in the stream. Memory is
 * allocated on first use, so a short stream needs little. One thread may write while another reads. The caller has to
 * track which offsets are valid, and to publish them safely to the reader.
 */
final class RingBuffer {

    static final int PIECE_BYTES = CongestionWindow.CHUNK_LIMIT_BYTES;

    private final Map<Long, byte[]> pieces = new ConcurrentHashMap<>();
    private final long count;

    /**
     * Creates a buffer in which a byte stays readable at least until {@code capacityBytes} later bytes have been
     * written.
     */
    RingBuffer(long capacityBytes) {
        this.count = capacityBytes / PIECE_BYTES + 1;
    }

    /** Stores the remaining bytes of a buffer at an offset. */
    void put(long offset, ByteBuffer bytes) {
        for (long at = offset; bytes.hasRemaining(); ) {
            ByteBuffer target = view(at, bytes.remaining());
            bytes.get(target.array(), target.position(), target.remaining());
            at += target.remaining();
        }
    }

    /**
     * Returns a view of the bytes from the given offset on, without copying. It has {@code most} bytes, or fewer if it
     * reaches the end of one of the underlying arrays.
     */
    ByteBuffer view(long offset, long most) {
        byte[] piece = pieces.computeIfAbsent(offset / PIECE_BYTES % count, number -> new byte[PIECE_BYTES]);
        int in = (int) (offset % PIECE_BYTES);
        return ByteBuffer.wrap(piece, in, (int) Math.min(most, PIECE_BYTES - in));
    }

    /** Discards the buffer's content, and frees its memory. */
    void clear() {
        pieces.clear();
    }
}
