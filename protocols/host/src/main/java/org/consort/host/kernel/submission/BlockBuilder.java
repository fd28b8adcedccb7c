package org.consort.host.kernel.submission;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import org.consort.Delivery;
import org.consort.host.base.wire.Entries;
import org.consort.spi.Slab;
import org.consort.spi.protocol.Block;
import org.jspecify.annotations.Nullable;

/**
 * Packs the waiting submissions of one level into the blocks that will contain them. Guarded by the lock of the
 * {@link SubmissionQueue}.
 */
final class BlockBuilder {

    /** A slab that is being filled at one end and taken from at the other. */
    private static final class Segment {
        final Slab slab;
        int taken;
        int filled;
        int entries;
        boolean closed;
        boolean isSpare;

        Segment(Slab slab) {
            this.slab = slab;
        }
    }

    /** A slab of the pool, and the last submission in it; there is no last one while the slab is the newest. */
    private static final class Lent {
        final SlabPool.Loan loan;
        long lastSeq = Long.MAX_VALUE;

        Lent(SlabPool.Loan loan) {
            this.loan = loan;
        }
    }

    final Delivery level;
    final PendingOutcomes outcomes = new PendingOutcomes();
    final QueueLimit limit = new QueueLimit();
    private final SlabPool pool;
    private final Deque<Segment> segments = new ArrayDeque<>();
    /** The slabs that still contain undelivered submissions, oldest first. */
    private final Deque<Lent> lent = new ArrayDeque<>();

    private long nextSeq = 1;
    private long handedSeq;
    private long waitingEntries;
    private long waitingBytes;
    private long lastToTake = Long.MAX_VALUE;

    BlockBuilder(Delivery level, SlabPool pool) {
        this.level = level;
        this.pool = pool;
    }

    /**
     * Makes room for an entry; false if no slab is free.
     *
     * @param mayUseSpare whether it may use the pool's last slab
     */
    boolean reserve(int length, boolean mayUseSpare) {
        Segment open = segments.peekLast();
        if (!mayUseSpare && open != null && open.isSpare && pool.free() == 0) {
            return false;
        }
        if (open != null && !open.closed && SlabPool.SLAB_BYTES - open.filled >= length) {
            return true;
        }
        SlabPool.Loan loan = mayUseSpare || pool.free() > 1 ? pool.lend() : null;
        if (loan == null) {
            return false;
        }
        closeOpen();
        segments.addLast(new Segment(loan.slab));
        segments.getLast().isSpare = mayUseSpare && pool.free() == 0;
        if (!lent.isEmpty()) {
            lent.getLast().lastSeq = nextSeq - 1;
        }
        lent.addLast(new Lent(loan));
        return true;
    }

    /** Whether the entry that is appended next is the first of a block. */
    boolean beginsBlock() {
        return segments.getLast().entries == 0;
    }

    /** Appends an entry for which room was made; returns its sequence number. */
    long append(int kind, int target, ByteBuffer payload) {
        Segment open = segments.getLast();
        ByteBuffer bytes = open.slab.bytes();
        int length = payload.remaining();
        Entries.length(bytes, open.filled, length);
        Entries.address(bytes, open.filled, kind, target);
        bytes.put(open.filled + Entries.HEADER, payload, payload.position(), length);
        return appended(open, Entries.HEADER + length);
    }

    /** Appends a message as fragments for which room was made; returns the sequence number of the last. */
    long appendFragments(int target, ByteBuffer payload, int partBytes) {
        Segment open = segments.getLast();
        for (int offset = 0; offset < payload.remaining(); offset += partBytes) {
            int part = Math.min(partBytes, payload.remaining() - offset);
            Fragmenter.write(open.slab.bytes(), open.filled, target, payload, offset, part);
            appended(open, Fragmenter.OVERHEAD_BYTES + part);
        }
        return nextSeq - 1;
    }

    private long appended(Segment open, int length) {
        Entries.seq(open.slab.bytes(), open.filled, nextSeq);
        open.filled += length;
        open.entries++;
        waitingEntries++;
        waitingBytes += length;
        return nextSeq++;
    }

    /** Appends whole slabs of one entry each, that only lack their sequence numbers; returns that of the last. */
    long appendWhole(Slab[] slabs) {
        closeOpen();
        for (Slab slab : slabs) {
            Segment segment = new Segment(slab);
            segment.filled = slab.bytes().capacity();
            segment.entries = 1;
            waitingBytes += segment.filled;
            segment.closed = true;
            Entries.seq(slab.bytes(), 0, nextSeq++);
            segments.addLast(segment);
        }
        waitingEntries += slabs.length;
        return nextSeq - 1;
    }

    /** Ends the open block: what comes next goes into another one. */
    void closeOpen() {
        Segment open = segments.peekLast();
        if (open != null) {
            open.closed = true;
        }
    }

    /** Whatever is appended from now on must not be taken. */
    void hold() {
        closeOpen();
        lastToTake = nextSeq - 1;
    }

    void release() {
        lastToTake = Long.MAX_VALUE;
    }

    /** Whether all entries before the hold have been taken. */
    boolean isHeld() {
        return handedSeq >= lastToTake;
    }

    /**
     * All submissions up to this sequence number are delivered: whoever still holds their slabs has to limit that
     * memory.
     */
    void delivered(long upTo) {
        while (!lent.isEmpty() && lent.getFirst().lastSeq <= upTo) {
            lent.removeFirst().loan.settle();
        }
    }

    boolean isEmpty() {
        return waitingEntries == 0;
    }

    long waitingEntries() {
        return waitingEntries;
    }

    long waitingBytes() {
        return waitingBytes;
    }

    /** The last sequence number that went to the protocol. */
    long handedSeq() {
        return handedSeq;
    }

    /**
     * Takes the pending entries of the oldest slab, up to the entry that reaches this positive size. On the group's
     * thread.
     */
    Taken take(int origin, int maxBytes) {
        while (true) {
            Segment first = segments.peekFirst();
            if (first == null) {
                return Taken.NONE;
            }
            if (first.taken < first.filled) {
                return take(first, origin, maxBytes);
            }
            if (!first.closed) {
                return Taken.NONE;
            }
            segments.removeFirst();
            first.slab.release();
        }
    }

    private Taken take(Segment first, int origin, int maxBytes) {
        int entries = first.entries;
        int length = first.filled - first.taken;
        if (length > maxBytes) {
            for (entries = 0, length = 0; length < maxBytes; entries++) {
                length += Entries.HEADER + Entries.length(first.slab.bytes(), first.taken + length);
            }
        }
        Block block = new Block(origin, level, entries, first.slab, first.taken, length);
        handedSeq += entries;
        waitingEntries -= entries;
        waitingBytes -= length;
        first.taken += length;
        first.entries -= entries;
        if (first.closed && first.entries == 0) {
            segments.removeFirst();
            return new Taken(block, true);
        }
        return new Taken(block, false);
    }

    /** Returns all slabs to the pool. On the group's thread. */
    void clear() {
        segments.forEach(segment -> segment.slab.release());
        segments.clear();
        lent.clear();
        waitingEntries = 0;
        waitingBytes = 0;
    }

    /** A block that was taken, and whether its slab is the taker's to release. */
    record Taken(@Nullable Block block, boolean last) {
        static final Taken NONE = new Taken(null, false);
    }
}
