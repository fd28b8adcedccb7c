package org.consort.simulation;

import java.util.HashMap;
import java.util.Map;
import org.consort.Outcome;
import org.consort.testkit.sim.Application;

/** Measures how long the clients of each node wait under a constant load of writes and reads. */
final class ClientWaits implements Application {

    private static final long MILLI = 1_000_000;

    /** A client's wait, with its duration and its end time, measured from the first request. */
    record Wait(long millis, String what, long endMillis) {}

    private final Map<String, Wait> longest = new HashMap<>();
    private final Map<String, Long> lastNanos = new HashMap<>();
    private long firstNanos = Long.MAX_VALUE;

    @Override
    public void started(Process process) {}

    /**
     * Records a wait. The time between two answers also counts as waiting, because a blocked node is sent no requests.
     * A failed request counts as an infinite wait.
     */
    @Override
    public void answered(Answer answer) {
        firstNanos = Math.min(firstNanos, answer.askedNanos());
        String what = answer.isRead() ? "read" : "write";
        Long before = lastNanos.put(answer.node() + what, answer.nowNanos());
        long sinceNanos = Math.min(answer.askedNanos(), before == null ? firstNanos : before);
        boolean done = answer.outcome() instanceof Outcome.Done<?>;
        long millis = done ? (answer.nowNanos() - sinceNanos) / MILLI : Long.MAX_VALUE;
        Wait wait =
                new Wait(millis, done ? what : what + " " + answer.outcome(), (answer.nowNanos() - firstNanos) / MILLI);
        longest.merge(answer.node(), wait, ClientWaits::longer);
    }

    /** Returns the longest wait at a node, given the total duration of the load. */
    Wait longest(String node, long loadMillis) {
        long last = Math.min(
                lastNanos.getOrDefault(node + "read", firstNanos), lastNanos.getOrDefault(node + "write", firstNanos));
        Wait atEnd = new Wait(loadMillis - (last - firstNanos) / MILLI, "no more answers", loadMillis);
        return longer(atEnd, longest.getOrDefault(node, atEnd));
    }

    private static Wait longer(Wait one, Wait other) {
        return other.millis() > one.millis() ? other : one;
    }
}
