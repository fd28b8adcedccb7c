package org.consort.spi.transport;

/**
 * The only thread of a group, with its clock and its timer. A transport runs it as
 * {@link org.consort.spi.ThreadRole#EVENT_LOOP}, so that user code can't block it by waiting for a request.
 */
public interface GroupThread {

    /**
     * Runs the task soon, after all earlier tasks, and then calls {@link ChannelHandler#burstEnd}. May be called from
     * any thread. Tasks still run after the channel was closed, until the transport is closed.
     *
     * @throws java.util.concurrent.RejectedExecutionException if the transport is closed
     */
    void execute(Runnable task);

    /** True if the caller is on this thread. */
    boolean isCurrent();

    /**
     * The clock, in nanoseconds from an arbitrary origin. It never goes back, and is the same for all channels of a
     * process. In a JVM it is {@link System#nanoTime}.
     */
    long nowNanos();

    /**
     * Sets the timer: {@link ChannelHandler#deadline} is called once at this time. This replaces the previous time;
     * {@link Long#MAX_VALUE} cancels the timer.
     */
    void wakeAt(long nanos);

    /**
     * Gives up this thread, which will never return from the handler or task that it is in. The caller guarantees that,
     * and is on another thread. Before this returns, every channel of the thread has
     * {@linkplain ChannelHandler#threadLost lost it}. Later channels get another thread.
     *
     * @throws UnsupportedOperationException if the transport can't replace a thread
     */
    default void abandon() {
        throw new UnsupportedOperationException("this transport can't replace a thread");
    }
}
