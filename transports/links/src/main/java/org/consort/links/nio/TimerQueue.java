package org.consort.links.nio;

import java.util.PriorityQueue;
import org.consort.links.LinkEventLoop;

/** A priority queue of an event loop's scheduled tasks, ordered by their due time. */
final class TimerQueue {

    /** A task that runs once. */
    static final class Timer implements Comparable<Timer>, LinkEventLoop.ScheduledTask {
        private final long atNanos;
        private final Runnable task;
        private boolean cancelled;

        private Timer(long atNanos, Runnable task) {
            this.atNanos = atNanos;
            this.task = task;
        }

        @Override
        public void cancel() {
            cancelled = true;
        }

        @Override
        public int compareTo(Timer other) {
            return Long.signum(atNanos - other.atNanos);
        }
    }

    private final PriorityQueue<Timer> waiting = new PriorityQueue<>();

    Timer add(long atNanos, Runnable task) {
        Timer made = new Timer(atNanos, task);
        waiting.add(made);
        return made;
    }

    /** Runs one task that is due; returns false if there is none. */
    boolean fire(long nowNanos) {
        Timer first = waiting.peek();
        while (first != null && first.cancelled) {
            waiting.poll();
            first = waiting.peek();
        }
        if (first == null || first.atNanos - nowNanos > 0) {
            return false;
        }
        waiting.poll();
        first.task.run();
        return true;
    }

    /** Returns the time at which the next task is due, but no later than {@code nowNanos + most}. */
    long next(long nowNanos, long most) {
        Timer first = waiting.peek();
        return first == null ? nowNanos + most : Math.min(first.atNanos - nowNanos, most) + nowNanos;
    }
}
