package org.consort.host.direct;

import static java.util.Objects.requireNonNull;

import java.nio.ByteBuffer;
import org.consort.host.kernel.submission.SlabPool;
import org.consort.spi.Frame;
import org.consort.spi.Slab;
import org.jspecify.annotations.Nullable;

/**
 * Buffers the bytes of an outgoing stream until the other member has acknowledged them. One thread at a time appends,
 * while the group's thread concurrently reads and discards without a lock.
 */
final class SendBuffer {

    private static final int SEGMENT_BYTES = SlabPool.SLAB_BYTES;

    /** A fixed-size part of the stream. Segments begin at offsets that are multiples of their size. */
    private static final class Segment {
        final long start;
        final Slab slab;
        volatile @Nullable Segment next;

        Segment(long start, Slab slab) {
            this.start = start;
            this.slab = slab;
        }
    }

    private final SlabPool pool;

    /**
     * The segment in which the written bytes end; the next field is the segment in which the published bytes end. Only
     * the appending thread uses them.
     */
    private Segment last;

    private Segment lastPublished;
    private long written;
    private volatile long end;

    /** The oldest segment that is not discarded yet. Only the group's thread uses it. */
    private Segment first;

    SendBuffer(SlabPool pool) {
        this.pool = pool;
        // Most pairs of members never exchange a direct message, so the buffer starts with an empty segment.
        first = new Segment(-SEGMENT_BYTES, Slab.of(ByteBuffer.allocate(0)));
        last = first;
        lastPublished = first;
    }

    /** Returns the offset after the last published record. May be called from any thread. */
    long end() {
        return end;
    }

    /**
     * Writes a record after the last published record, without publishing it. Returns the offset after the new record,
     * or -1 if there is no memory for it.
     */
    long write(ByteBuffer header, ByteBuffer payload) {
        written = end;
        last = lastPublished;
        try {
            write(header);
            write(payload);
            return written;
        } catch (OutOfMemoryError e) {
            last = lastPublished;
            release(last.next);
            last.next = null;
            return -1;
        }
    }

    /** Makes the record that was just written available for sending. */
    void publish() {
        lastPublished = last;
        end = written;
    }

    private void write(ByteBuffer source) {
        int limit = source.limit();
        for (int from = source.position(); from < limit; ) {
            if (written == last.start + SEGMENT_BYTES) {
                last = after(last);
            }
            int at = (int) (written - last.start);
            int length = Math.min(limit - from, SEGMENT_BYTES - at);
            last.slab.bytes().put(at, source, from, length);
            from += length;
            written += length;
        }
    }

    private Segment after(Segment segment) {
        Segment next = segment.next;
        if (next == null) {
            // Prefers the pool's direct memory, which a transport can send without copying. If the pool is exhausted,
            // the rest of a large message waits on the heap.
            SlabPool.Loan loan = pool.lend();
            next = new Segment(
                    segment.start + SEGMENT_BYTES,
                    loan != null ? loan.slab : Slab.of(ByteBuffer.allocate(SEGMENT_BYTES)));
            segment.next = next;
        }
        return next;
    }

    /**
     * Adds bytes from an offset before {@link #end} to a frame, and returns their number, which is at least 1 and at
     * most {@code limit}.
     */
    int read(long offset, int limit, Frame frame) {
        Segment segment = first;
        while (offset >= segment.start + SEGMENT_BYTES) {
            segment = requireNonNull(segment.next);
        }
        int at = (int) (offset - segment.start);
        int length = (int) Math.min(Math.min(limit, end - offset), SEGMENT_BYTES - at);
        frame.putRange(segment.slab, at, length);
        return length;
    }

    /** Frees the segments that end before this offset. */
    void discard(long offset) {
        while (offset > first.start + SEGMENT_BYTES) {
            first.slab.release();
            first = requireNonNull(first.next);
        }
    }

    /** Frees all segments. No thread may append after this call. */
    void close() {
        release(first);
    }

    private static void release(@Nullable Segment from) {
        for (Segment segment = from; segment != null; segment = segment.next) {
            segment.slab.release();
        }
    }
}
