package org.consort.tcp;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.consort.links.LinkEventLoop;

/**
 * Adapts one of Netty's event loops to the {@code LinkEventLoop} interface. A task for the end of an iteration runs
 * after all tasks that were submitted before it.
 */
record NettyLinkEventLoop(EventLoop events) implements LinkEventLoop {

    @Override
    public void execute(Runnable task) {
        events.execute(task);
    }

    @Override
    public boolean isCurrent() {
        return events.inEventLoop();
    }

    @Override
    public ScheduledTask schedule(Runnable task, long inNanos) {
        Future<?> due = events.schedule(task, Math.max(0, inNanos), TimeUnit.NANOSECONDS);
        return () -> due.cancel(false);
    }

    @Override
    public void atEnd(Runnable end) {
        events.execute(end);
    }
}
