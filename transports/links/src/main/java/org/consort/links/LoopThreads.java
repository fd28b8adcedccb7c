package org.consort.links;

import java.util.List;
import org.consort.internal.PlainTextLogger;
import org.slf4j.Logger;

/** Waits for the threads of a transport's event loops. */
public final class LoopThreads {
    /** How long a thread may take to end. */
    public static final long END_MILLIS = 5000;

    private static final Logger LOG = PlainTextLogger.of(LoopThreads.class);

    private LoopThreads() {}

    /** Waits until the threads have ended, and logs those that do not end in time. */
    public static void join(List<Thread> threads) {
        boolean interrupted = false;
        for (Thread thread : threads) {
            try {
                thread.join(END_MILLIS);
                if (thread.isAlive()) {
                    LOG.error(
                            "CONSORT-T201 {} did not stop within {} ms: a handler of one of its groups is blocked",
                            thread.getName(),
                            END_MILLIS);
                }
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
