package org.consort.host.direct;

import static java.util.Objects.requireNonNull;

import java.nio.ByteBuffer;
import org.consort.host.kernel.submission.SlabPool;
import org.consort.spi.Frame;
import org.consort.spi.Slab;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of a stream that the other member has not acknowledged yet. One thread at a time appends, and the group's
 * thread reads and discards at the same time without a lock.
 */
final class SendBuffer {

    private static final int SEGMENT_BYTES = SlabPool.SLAB_BYTES;

    /** A part of the stream. Segments begin at multiples of their size. */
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

    /** The segments in which the written and the published bytes end. Only the appending thread uses them. */
    private Segment last;

    private Segment lastPublished;
    private long written;
    private volatile long end;

    /** Only the group's thread uses it. */
    private Segment first;

    SendBuffer(SlabPool pool) {
        this.pool = pool;
        // Most members never exchange a message, so the stream starts without memory.
        first = new Segment(-SEGMENT_BYTES, Slab.of(ByteBuffer.allocate(0)));
        last = first;
        lastPublished = first;
    }

    /** The offset after the last complete record. Any thread. */
    long end() {
        return end;
    }

    /** Writes a record behind the last published one. Returns the offset after it, or -1 if there is no memory. */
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

    /** Adds the record that was just written to the stream. */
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
            // A transport sends the pool's direct memory without copying it. The rest of a large message waits on the
            // heap.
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

    /** Frees everything. No thread may append any more. */
    void close() {
        release(first);
    }

    private static void release(@Nullable Segment from) {
        for (Segment segment = from; segment != null; segment = segment.next) {
            segment.slab.release();
        }
    }
}
