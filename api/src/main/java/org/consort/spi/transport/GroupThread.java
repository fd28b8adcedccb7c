package org.consort.spi.transport;

/**
 * The single thread on which a group runs, together with its clock and its timer. A transport runs it as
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

    /** Returns true if the calling thread is this group thread. */
    boolean isCurrent();

    /**
     * Returns the current time, in nanoseconds from an arbitrary origin. The clock is monotonic, and is the same for
     * all channels of a process. In a JVM, it is {@link System#nanoTime}.
     */
    long nowNanos();

    /**
     * Sets the timer: {@link ChannelHandler#deadline} is called once at this time. This replaces the previous time;
     * {@link Long#MAX_VALUE} cancels the timer.
     */
    void wakeAt(long nanos);

    /**
     * Abandons this thread because it is stuck. The caller must be on another thread, and must guarantee that this
     * thread will never return from its current handler or task. Before this method returns, every channel of the
     * thread is notified that it has {@linkplain ChannelHandler#threadLost lost its thread}. Later channels get another
     * thread.
     *
     * @throws UnsupportedOperationException if the transport can't replace a thread
     */
    default void abandon() {
        throw new UnsupportedOperationException("this transport can't replace a thread");
    }
}
