package org.consort.links;

import java.util.concurrent.TimeUnit;

/**
 * Tells the dialling end of a link that its data arrives, so that its {@link StallDetector} stays quiet. Every read is
 * followed by a report, but there is at most one report per interval. Belongs to the link's event loop.
 */
public final class ProgressReporter {

    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final LinkEventLoop loop;
    private final Runnable send;
    private final Runnable report = this::report;

    private long dueNanos = System.nanoTime();
    private boolean isScheduled;

    /**
     * Creates a reporter.
     *
     * @param send sends one report; must do nothing once the link is closing
     */
    public ProgressReporter(LinkEventLoop loop, Runnable send) {
        this.loop = loop;
        this.send = send;
    }

    /** Data was read from the link. */
    public void received() {
        if (isScheduled) {
            return;
        }
        long waitNanos = dueNanos - System.nanoTime();
        if (waitNanos <= 0) {
            report();
        } else {
            isScheduled = true;
            loop.schedule(report, waitNanos);
        }
    }

    private void report() {
        isScheduled = false;
        dueNanos = System.nanoTime() + INTERVAL_NANOS;
        send.run();
    }
}
