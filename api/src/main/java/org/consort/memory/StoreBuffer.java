package org.consort.memory;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consort.Outcome;
import org.consort.spi.memory.AtomicOperation;
import org.consort.spi.memory.ReleasedWrites;

/**
 * The writes of a session that it can't read from the replica yet: those that wait for a release, and those that were
 * published and are pending. Newer writes hide older ones: first those that wait, then those published last. Writes
 * that were applied, or whose outcome is unknown, are read from the replica.
 */
final class StoreBuffer {

    private final Deque<PendingRelease> inFlight;
    private WriteSet waiting;

    /** The size of an entry with all pending writes. */
    private long inFlightCost;

    StoreBuffer() {
        this(new WriteSet(), new ArrayDeque<>());
    }

    private StoreBuffer(WriteSet waiting, Collection<PendingRelease> inFlight) {
        this.waiting = waiting;
        this.inFlight = new ArrayDeque<>(inFlight);
    }

    boolean isEmpty() {
        return waiting.isEmpty() && inFlight.isEmpty();
    }

    WriteSet waiting() {
        return waiting;
    }

    /** The approximate size of an entry with all undecided writes: all of them may have to wait for a release again. */
    long cost() {
        return waiting.cost() + inFlightCost;
    }

    /** Discards the writes that wait for a release. */
    void discard() {
        waiting = new WriteSet();
    }

    /** Publishes all writes that wait. */
    PendingRelease publish(Optional<AtomicOperation> atomic) {
        PendingRelease pending = new PendingRelease(waiting, atomic);
        inFlightCost += waiting.cost();
        waiting = new WriteSet();
        inFlight.addLast(pending);
        return pending;
    }

    /** The outcomes of the pending publications that have writes, newest first. */
    List<CompletableFuture<Outcome<Long>>> pendingReplies() {
        List<CompletableFuture<Outcome<Long>>> replies = new ArrayList<>();
        inFlight.descendingIterator().forEachRemaining(pending -> {
            if (!pending.writes().isEmpty()) {
                pending.reply().ifPresent(replies::add);
            }
        });
        return replies;
    }

    /**
     * Processes publications that are settled. Writes that were returned wait again, except for bytes that were
     * overwritten since.
     */
    void absorb() {
        while (!inFlight.isEmpty() && inFlight.getFirst().fate() != ReleasedWrites.Fate.OPEN) {
            PendingRelease first = inFlight.removeFirst();
            inFlightCost -= first.writes().cost();
            if (first.fate() == ReleasedWrites.Fate.RETURNED) {
                WriteSet back = first.writes();
                for (PendingRelease newer : inFlight) {
                    back = back.without(newer.writes());
                }
                waiting = back.under(waiting);
            }
        }
    }

    /** The current writes in a range. The state of pending publications is evaluated only when the result is used. */
    StoreBuffer part(long region, long offset, long length) {
        return new StoreBuffer(waiting.part(region, offset, length), inFlight);
    }

    /** A number as the session sees it, given its bits in the replica. */
    long over(long region, long offset, int width, long replica) {
        long decided = waiting.mask(region, offset, width);
        long own = decided;
        long bits = waiting.bits(region, offset, width);
        for (Iterator<PendingRelease> newest = inFlight.descendingIterator(); newest.hasNext(); ) {
            PendingRelease pending = newest.next();
            long more = pending.writes().mask(region, offset, width) & ~decided;
            decided |= more;
            if (isOwn(pending)) {
                own |= more;
                bits |= pending.writes().bits(region, offset, width) & more;
            }
        }
        return replica & ~own | bits;
    }

    /** The same for bytes, in place. */
    void over(long region, long offset, byte[] replica) {
        boolean[] decided = new boolean[replica.length];
        waiting.over(region, offset, replica, decided);
        for (Iterator<PendingRelease> newest = inFlight.descendingIterator(); newest.hasNext(); ) {
            PendingRelease pending = newest.next();
            if (isOwn(pending)) {
                pending.writes().over(region, offset, replica, decided);
            } else {
                pending.writes().decide(region, offset, decided);
            }
        }
    }

    private static boolean isOwn(PendingRelease pending) {
        return pending.fate() == ReleasedWrites.Fate.OPEN || pending.fate() == ReleasedWrites.Fate.RETURNED;
    }
}
