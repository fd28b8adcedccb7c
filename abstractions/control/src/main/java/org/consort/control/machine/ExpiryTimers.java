package org.consort.control.machine;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.consort.spi.model.StateMachineContext;

/**
 * The local deadlines of the open changes. The host's timers can't be cancelled, so one timer for each change would
 * stay in memory for the whole time limit after the decision. Only the earliest deadline therefore has a timer. Runs on
 * the group's thread.
 */
final class ExpiryTimers {

    /** The token of this class's timers. The other tokens of the model are not negative. */
    static final long ALARM = -1;

    private record Deadline(long atNanos, long change) {}

    private final StateMachineContext context;
    private final Map<Long, Deadline> byChange = new HashMap<>();
    private final TreeSet<Deadline> deadlines =
            new TreeSet<>(Comparator.comparingLong(Deadline::atNanos).thenComparingLong(Deadline::change));

    /** The times at which the host's timers will fire. */
    private final TreeSet<Long> alarms = new TreeSet<>();

    ExpiryTimers(StateMachineContext context) {
        this.context = context;
    }

    /** Sets or replaces the deadline of the change with this log index. */
    void start(long change, long delayNanos) {
        cancel(change);
        Deadline deadline = new Deadline(context.nanoTime() + delayNanos, change);
        byChange.put(change, deadline);
        deadlines.add(deadline);
        setAlarm();
    }

    void cancel(long change) {
        Deadline deadline = byChange.remove(change);
        if (deadline != null) {
            deadlines.remove(deadline);
        }
    }

    /** Handles a timer of the host. Removes the deadlines that have passed, and returns their changes. */
    List<Long> alarm() {
        long nowNanos = Math.max(context.nanoTime(), alarms.first());
        alarms.pollFirst();
        List<Long> due = new ArrayList<>();
        deadlines.headSet(new Deadline(nowNanos, Long.MAX_VALUE)).forEach(deadline -> due.add(deadline.change()));
        due.forEach(this::cancel);
        setAlarm();
        return due;
    }

    private void setAlarm() {
        if (!deadlines.isEmpty() && (alarms.isEmpty() || deadlines.first().atNanos() < alarms.first())) {
            long atNanos = deadlines.first().atNanos();
            alarms.add(atNanos);
            context.callAfter(atNanos - context.nanoTime(), ALARM);
        }
    }
}
