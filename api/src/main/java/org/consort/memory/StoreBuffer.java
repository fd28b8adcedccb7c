package org.consort.memory;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consort.Outcome;
import org.consort.spi.memory.AtomicOperation;
import org.consort.spi.memory.ReleasedWrites;
import org.consort.spi.memory.WrittenRange;

/**
 * Holds the writes of a session that are not in the replica yet, so that the session can read its own writes. These are
 * the unreleased writes, and the writes of pending releases. Newer writes take precedence over older writes: the
 * unreleased writes come first, followed by the pending releases from newest to oldest. Writes that were applied, or
 * whose outcome is unknown, are read from the replica.
 */
final class StoreBuffer {

    /** The pending releases that contain writes, oldest first. */
    private final Deque<PendingRelease> inFlight = new ArrayDeque<>(1);

    private final WrittenPages pages = new WrittenPages();
    private WriteSet waiting = new WriteSet();

    /** The total size that the writes of all pending releases occupy in log entries, in bytes. */
    private long inFlightCost;

    boolean isEmpty() {
        return waiting.isEmpty() && inFlight.isEmpty();
    }

    /** Returns the unreleased writes. The caller must not modify them. */
    WriteSet waiting() {
        return waiting;
    }

    /** Returns the pages that the buffered writes may touch. The caller must not modify them. */
    WrittenPages pages() {
        return pages;
    }

    void put(long region, long offset, int width, long bits) {
        pages.add(region, offset, width);
        waiting.put(region, offset, width, bits);
    }

    /**
     * Writes an aligned word if it lies in the line that was written last, whose place is already recorded. Otherwise
     * returns false.
     */
    boolean putInLastLine(long region, long offset, long bits) {
        return waiting.putInLastLine(region, offset, bits);
    }

    void put(long region, long offset, byte[] bytes) {
        pages.add(region, offset, bytes.length);
        waiting.put(region, offset, bytes);
    }

    /**
     * Returns the approximate size of a log entry with all unreleased and pending writes. Pending writes are included,
     * because they become unreleased again if their release fails.
     */
    long cost() {
        return waiting.cost() + inFlightCost;
    }

    /** Discards the buffered writes that have not been released to the log yet. */
    void discard() {
        waiting = new WriteSet();
    }

    /** Moves all unreleased writes into a new pending release, and returns that release. */
    PendingRelease publish(Optional<AtomicOperation> atomic) {
        PendingRelease pending = new PendingRelease(waiting, atomic);
        if (!waiting.isEmpty()) {
            inFlightCost += waiting.cost();
            inFlight.addLast(pending);
            pages.released();
        }
        waiting = new WriteSet();
        return pending;
    }

    /** Returns the futures of the outcomes of the pending releases that contain writes, newest first. */
    List<CompletableFuture<Outcome<Long>>> pendingReplies() {
        List<CompletableFuture<Outcome<Long>>> replies = new ArrayList<>();
        inFlight.descendingIterator()
                .forEachRemaining(pending -> pending.reply().ifPresent(replies::add));
        return replies;
    }

    /**
     * Removes the settled releases from the head of the queue. The writes of a release that had no effect become
     * unreleased again, except for bytes that the session has overwritten since.
     */
    void absorb() {
        while (!inFlight.isEmpty() && inFlight.getFirst().fate() != ReleasedWrites.Fate.OPEN) {
            PendingRelease first = inFlight.removeFirst();
            inFlightCost -= first.writes().cost();
            pages.removeOldest();
            if (first.fate() == ReleasedWrites.Fate.RETURNED) {
                takeBack(first.writes());
            }
        }
        if (isEmpty()) {
            pages.clear();
        }
    }

    private void takeBack(WriteSet returned) {
        WriteSet back = returned.without(waiting);
        for (PendingRelease newer : inFlight) {
            back = back.without(newer.writes());
        }
        for (WrittenRange run : back.runs()) {
            put(run.region(), run.offset(), run.bytes());
        }
    }

    /**
     * Returns a copy of this buffer for reading the given range later. The copy shares the pending releases, so their
     * outcomes are evaluated when the copy is read, and not now.
     */
    StoreBuffer part(long region, long offset, int length) {
        StoreBuffer part = new StoreBuffer();
        if (pages.mayOverlap(region, offset, length)) {
            part.waiting = waiting.part(region, offset, length);
            part.inFlight.addAll(inFlight);
        }
        return part;
    }

    /**
     * Overlays the session's own writes on the bits of a number that were read from the replica, and returns the
     * result.
     */
    long over(long region, long offset, int width, long replica) {
        long all = -1L >>> Long.SIZE - 8 * width;
        long decided = waiting.mask(region, offset, width);
        long own = decided;
        long bits = own == 0 ? 0 : waiting.bits(region, offset, width) & own;
        for (Iterator<PendingRelease> newest = inFlight.descendingIterator(); decided != all && newest.hasNext(); ) {
            PendingRelease pending = newest.next();
            long more = pending.writes().mask(region, offset, width) & ~decided;
            decided |= more;
            if (more != 0 && isOwn(pending)) {
                own |= more;
                bits |= pending.writes().bits(region, offset, width) & more;
            }
        }
        return replica & ~own | bits;
    }

    /** Overlays the session's own writes, in place, on bytes that were read from the replica. */
    void over(long region, long offset, byte[] replica) {
        long[] decided = new long[replica.length / DirtyLines.LINE_BYTES + 2];
        waiting.over(region, offset, replica, decided);
        for (Iterator<PendingRelease> newest = inFlight.descendingIterator(); newest.hasNext(); ) {
            PendingRelease pending = newest.next();
            if (isOwn(pending)) {
                pending.writes().over(region, offset, replica, decided);
            } else {
                pending.writes().decide(region, offset, replica, decided);
            }
        }
    }

    private static boolean isOwn(PendingRelease pending) {
        return pending.fate() == ReleasedWrites.Fate.OPEN || pending.fate() == ReleasedWrites.Fate.RETURNED;
    }
}
