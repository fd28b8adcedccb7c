package org.consort.links;

import java.util.concurrent.TimeUnit;

/**
 * Sends progress reports to the dialling end of a link to confirm that its data is arriving, so that the
 * {@link StallDetector} at that end does not replace the link. Every read is followed by a report, but at most one
 * report is sent per interval. Must be used only on the link's event loop.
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

    /** Records that data was read from the link, and sends or schedules a report. */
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
