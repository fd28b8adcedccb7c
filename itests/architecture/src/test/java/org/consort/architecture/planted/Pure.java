package org.consort.architecture.planted;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * A class that passes the purity rules: it only updates a counter, and runs its callbacks on an executor that the
 * caller provides.
 */
public final class Pure {

    private long total;

    public CompletableFuture<Long> add(long value, Executor callbacks) {
        total += value;
        return CompletableFuture.completedFuture(total).thenApplyAsync(sum -> sum + 1, callbacks);
    }

    /** Restores the interrupt flag for code that runs later on this thread, which the state machine does not own. */
    public void interrupted() {
        Thread.currentThread().interrupt();
    }
}
