package org.consort.host.admission.transfer;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.consort.host.base.network.CongestionWindow;

/**
 * The most recent bytes of a stream, addressed by their offset in the stream. Memory is allocated when it is first
 * used, so a short stream needs little. One thread may write while another reads. The caller decides which offsets are
 * valid, and publishes them.
 */
final class RingBuffer {

    static final int PIECE_BYTES = CongestionWindow.CHUNK_LIMIT_BYTES;

    private final Map<Long, byte[]> pieces = new ConcurrentHashMap<>();
    private final long count;

    /** A byte stays readable at least until this many later ones are written. */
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

    /** The bytes from an offset on, without a copy: at most this many, and fewer where a piece ends. */
    ByteBuffer view(long offset, long most) {
        byte[] piece = pieces.computeIfAbsent(offset / PIECE_BYTES % count, number -> new byte[PIECE_BYTES]);
        int in = (int) (offset % PIECE_BYTES);
        return ByteBuffer.wrap(piece, in, (int) Math.min(most, PIECE_BYTES - in));
    }

    /** Frees the memory. */
    void clear() {
        pieces.clear();
    }
}
