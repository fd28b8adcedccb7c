package org.consort.etcd;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Limits the memory of the events that a server's watches hold. A watch whose events do not fit drops them, and later
 * reads them again from the history. Runs on the event loop.
 */
final class EventBudget {

    /** A revision counts as huge if it has more than this number of events. */
    static final int HUGE_EVENTS = 4096;

    /** The memory that each event takes in the list of a revision's events while that revision is being sent. */
    private static final int LISTED_BYTES = 32;

    private final long limitBytes;
    private final Set<Runnable> waiting = new LinkedHashSet<>();
    private long keptBytes;
    private long listedBytes;

    /**
     * Creates an empty budget.
     *
     * @param limitBytes the limit for events that wait for their client; the event lists of huge revisions have a
     *     separate limit of the same size
     */
    EventBudget(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    /** Reserves memory for events that wait for their client to read. Returns false if they would exceed the limit. */
    boolean keep(long bytes) {
        if (keptBytes + bytes > limitBytes) {
            return false;
        }
        keptBytes += bytes;
        return true;
    }

    void forget(long bytes) {
        keptBytes -= bytes;
    }

    /**
     * Reserves memory for a huge revision until {@link #endSending}. If too many huge revisions are being sent, returns
     * false and runs {@code tryAgain} later.
     */
    boolean beginSending(int events, Runnable tryAgain) {
        if (listedBytes >= limitBytes) {
            waiting.add(tryAgain);
            return false;
        }
        listedBytes += (long) LISTED_BYTES * events;
        return true;
    }

    void endSending(int events) {
        listedBytes -= (long) LISTED_BYTES * events;
        wakeOne();
    }

    void stopWaiting(Runnable tryAgain) {
        waiting.remove(tryAgain);
    }

    /**
     * Wakes the watch that has waited longest, if there is room. This is also called once a second, because a woken
     * watch may send nothing and thus never wake the next one.
     */
    void wakeOne() {
        if (listedBytes < limitBytes && !waiting.isEmpty()) {
            Runnable first = waiting.iterator().next();
            waiting.remove(first);
            first.run();
        }
    }
}
