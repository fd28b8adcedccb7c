package org.consort.host.base.runtime;

import java.util.Comparator;
import java.util.PriorityQueue;

/**
 * The timers that models have set, ordered by expiry time and then by the order in which they were set. Used only on
 * the group's thread.
 */
public final class TimerQueue {

    /** Notifies a model that its timer has expired. */
    public interface TimerHandler {
        void expired(int slot, long token);
    }

    private record Timer(long atNanos, long order, int slot, long token) {}

    private final PriorityQueue<Timer> queue =
            new PriorityQueue<>(Comparator.comparingLong(Timer::atNanos).thenComparingLong(Timer::order));
    private long order;

    public void add(long atNanos, int slot, long token) {
        queue.add(new Timer(atNanos, order++, slot, token));
    }

    /** Returns the expiry time of the next timer, or {@link Long#MAX_VALUE} if no timer is set. */
    public long next() {
        Timer first = queue.peek();
        return first == null ? Long.MAX_VALUE : first.atNanos();
    }

    /** Runs the timers that are due. */
    public void fireDue(long nowNanos, TimerHandler handler) {
        while (next() <= nowNanos) {
            Timer due = queue.remove();
            handler.expired(due.slot(), due.token());
        }
    }

    /** Removes the timers of one model, whose state machine has stopped. */
    public void clear(int slot) {
        queue.removeIf(alarm -> alarm.slot() == slot);
    }

    public void clear() {
        queue.clear();
    }
}
