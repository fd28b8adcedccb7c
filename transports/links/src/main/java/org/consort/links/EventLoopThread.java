package org.consort.links;

import java.util.concurrent.RejectedExecutionException;
import org.consort.spi.transport.GroupThread;
import org.jspecify.annotations.Nullable;

/**
 * Adapts an event loop to the {@code GroupThread} interface of one group. Tasks are passed directly to the loop, and
 * {@link Work#burstEnd} is called once after all the work that the loop does for the group in one iteration.
 */
final class EventLoopThread implements GroupThread {

    /** The callbacks that the thread runs for its group. None of these methods throws. */
    interface Work {
        void run(Runnable task);

        void burstEnd();

        void deadline(long nowNanos);

        /** Abandons the hung event loop. Unlike the other methods, this method is called on another thread. */
        void abandon();
    }

    private final LinkEventLoop loop;
    private final Work work;
    private final Runnable endBurst = this::endBurst;
    private volatile boolean stopped;
    private boolean burstOpen;
    private long wakeAtNanos = Long.MAX_VALUE;
    private long armedAtNanos = Long.MAX_VALUE;
    private LinkEventLoop.@Nullable ScheduledTask timer;

    EventLoopThread(LinkEventLoop loop, Work work) {
        this.loop = loop;
        this.work = work;
    }

    LinkEventLoop loop() {
        return loop;
    }

    @Override
    public void execute(Runnable task) {
        if (stopped) {
            throw new RejectedExecutionException("the transport of this group is closed");
        }
        loop.execute(() -> {
            work.run(task);
            scheduleBurstEnd();
        });
    }

    @Override
    public void abandon() {
        work.abandon();
    }

    /**
     * Rejects new tasks from now on, because a task that keeps resubmitting itself would prevent the loop from ending.
     * May be called from any thread.
     */
    void stop() {
        stopped = true;
    }

    @Override
    public boolean isCurrent() {
        return loop.isCurrent();
    }

    @Override
    public long nowNanos() {
        return System.nanoTime();
    }

    @Override
    public void wakeAt(long nanos) {
        wakeAtNanos = nanos;
        // A later deadline needs no new timer, because the current timer reschedules itself when it fires early.
        boolean sooner = timer == null || nanos - armedAtNanos < 0;
        if (nanos != Long.MAX_VALUE && sooner) {
            arm();
        }
    }

    /**
     * Must be called after any work for the group. Calls {@link Work#burstEnd} once, at the end of the loop's
     * iteration.
     */
    void scheduleBurstEnd() {
        if (!burstOpen) {
            loop.atEnd(endBurst);
            burstOpen = true;
        }
    }

    private void endBurst() {
        // Clear the flag only afterwards. Frames that burstEnd itself offers are sent as part of this burst, and need
        // no further call.
        try {
            work.burstEnd();
        } finally {
            burstOpen = false;
        }
    }

    private void arm() {
        if (timer != null) {
            timer.cancel();
            // If there is no memory for the next timer, the next call of wakeAt must not rely on this one.
            timer = null;
        }
        armedAtNanos = wakeAtNanos;
        timer = loop.schedule(this::onTimer, wakeAtNanos - nowNanos());
    }

    private void onTimer() {
        timer = null;
        if (wakeAtNanos == Long.MAX_VALUE) {
            return;
        }
        long now = nowNanos();
        if (now - wakeAtNanos < 0) {
            arm();
            return;
        }
        wakeAtNanos = Long.MAX_VALUE;
        work.deadline(now);
        scheduleBurstEnd();
    }
}
