package org.consort.etcd;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Limits the events that the watches of a server hold. A watch that finds no room drops its events, and reads them from
 * the history later. Event loop.
 */
final class EventBudget {

    /** A revision with more events is huge. */
    static final int HUGE_EVENTS = 4096;

    /** The memory for listing one event while its revision is sent. */
    private static final int LISTED_BYTES = 32;

    private final long limitBytes;
    private final Set<Runnable> waiting = new LinkedHashSet<>();
    private long keptBytes;
    private long listedBytes;

    /** @param limitBytes for kept events, and again for the lists of huge revisions */
    EventBudget(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    /** Counts events that wait for their client. Returns false if there is no room. */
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
     * Counts a huge revision until {@link #endSending}. If too many are being sent, it returns false, and runs the task
     * later.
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

    /** Also called once a second, because a watch may not use its turn. */
    void wakeOne() {
        if (listedBytes < limitBytes && !waiting.isEmpty()) {
            Runnable first = waiting.iterator().next();
            waiting.remove(first);
            first.run();
        }
    }
}
