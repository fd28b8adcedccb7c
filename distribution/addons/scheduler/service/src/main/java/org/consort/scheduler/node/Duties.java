package org.consort.scheduler.node;

import java.util.Optional;
import java.util.concurrent.Executor;
import org.consort.internal.FullHeap;
import org.consort.internal.PlainTextLogger;
import org.slf4j.Logger;

/**
 * Keeps the lasting tasks of a scheduler running through a full heap, and remembers one that has failed. Thread-safe.
 */
final class Duties {

    private static final Logger LOG = PlainTextLogger.of(Duties.class);

    private final Executor workers;
    private volatile Optional<String> failure = Optional.empty();

    Duties(Executor workers) {
        this.workers = workers;
    }

    /** Runs a loop on a worker, and starts it again whenever it runs out of memory. */
    void start(String name, Runnable loop) {
        Runnable lasting = FullHeap.retrying(loop);
        workers.execute(() -> {
            try {
                lasting.run();
            } catch (RuntimeException | Error e) {
                failed(name, e);
            }
        });
    }

    /** Records that a task no longer works, for example because a class ran out of memory at its first use. */
    void failed(String name, Throwable cause) {
        if (failure.isEmpty()) {
            failure = Optional.of(name + " has failed (" + cause + "): restart this node");
            LOG.error("in the scheduler, {} has failed", name, cause);
        }
    }

    Optional<String> failure() {
        return failure;
    }
}
