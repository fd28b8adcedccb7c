package org.consort.benchmarks.features;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

/** Lets a caller wait until all events that its operation causes have arrived, on any threads. */
final class Arrivals {

    private static final long LIMIT_SECONDS = 60;

    private final AtomicLong events = new AtomicLong();
    private final Semaphore completed = new Semaphore(0);
    private final long eventsPerOperation;

    Arrivals(long eventsPerOperation) {
        this.eventsPerOperation = eventsPerOperation;
    }

    void arrive() {
        if (events.incrementAndGet() % eventsPerOperation == 0) {
            completed.release();
        }
    }

    void await() throws InterruptedException, TimeoutException {
        if (!completed.tryAcquire(LIMIT_SECONDS, TimeUnit.SECONDS)) {
            throw new TimeoutException(
                    "only " + events.get() % eventsPerOperation + " of " + eventsPerOperation + " events arrived");
        }
    }
}
