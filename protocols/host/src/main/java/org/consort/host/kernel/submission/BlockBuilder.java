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
 * Packs the waiting submissions of one delivery level into slabs, from which they are taken as blocks. Guarded by the
 * lock of the {@link SubmissionQueue}.
 */
final class BlockBuilder {

    /** A slab to which entries are appended at the end, while blocks are taken from its beginning. */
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

    /**
     * A slab that was borrowed from the pool, and the sequence number of the last submission in it. That number is not
     * set while the slab is the newest.
     */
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
     * Makes room for an entry. Returns false if no slab is free.
     *
     * @param mayUseSpare whether the entry may use the pool's last slab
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

    /** Returns true if the next appended entry will be the first of a block. */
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

    /**
     * Appends slabs that each hold one complete entry, and fills in the sequence numbers. Returns the sequence number
     * of the last entry.
     */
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

    /** Closes the open slab, so that the next entry goes into a new slab and thus into another block. */
    void closeOpen() {
        Segment open = segments.peekLast();
        if (open != null) {
            open.closed = true;
        }
    }

    /** Holds back all entries that are appended from now on, until {@code release} is called. */
    void hold() {
        closeOpen();
        lastToTake = nextSeq - 1;
    }

    void release() {
        lastToTake = Long.MAX_VALUE;
    }

    /** Returns true if a hold is in effect, and all entries before it have been taken. */
    boolean isHeld() {
        return handedSeq >= lastToTake;
    }

    /**
     * Records that all submissions up to the given sequence number are delivered. Their slabs no longer count towards
     * the pool's limit, so any code that still holds them has to bound that memory itself.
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

    /** Returns the last sequence number that was handed to the protocol. */
    long handedSeq() {
        return handedSeq;
    }

    /**
     * Takes the pending entries of the oldest slab as a block, up to and including the entry that reaches
     * {@code maxBytes}, which must be positive. Must be called on the group's thread.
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

    /** Returns all slabs to the pool. Must be called on the group's thread. */
    void clear() {
        segments.forEach(segment -> segment.slab.release());
        segments.clear();
        lent.clear();
        waitingEntries = 0;
        waitingBytes = 0;
    }

    /**
     * A block that was taken, and whether it is the last block of its slab, so that the caller has to release the slab.
     */
    record Taken(@Nullable Block block, boolean last) {
        static final Taken NONE = new Taken(null, false);
    }
}
