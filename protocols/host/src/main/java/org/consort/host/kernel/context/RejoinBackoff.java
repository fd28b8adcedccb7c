package org.consort.host.kernel.context;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * An exponential back-off that makes a member which keeps dropping out and rejoining wait longer each time before it is
 * admitted again. The first rejoin is immediate, and the wait then doubles. For each period of five times the initial
 * wait that the member stays in the view, one failure is forgiven. A member's history is dropped after ten times the
 * longest wait without a failure.
 */
public final class RejoinBackoff {

    private static final int REMEMBERED = 256;

    private static final long STABLE_FACTOR = 5;

    /**
     * The failure history of one member.
     *
     * @param returnNanos when the member was back in the view; {@link Long#MAX_VALUE} if it has not returned
     */
    private record Failure(int times, long atNanos, long returnNanos) {}

    private final Map<String, Failure> failures = new HashMap<>();
    private final long firstWaitNanos;
    private final long longestWaitNanos;

    /** Creates a backoff without any history. */
    public RejoinBackoff(long firstWaitNanos, long longestWaitNanos) {
        this.firstWaitNanos = firstWaitNanos;
        this.longestWaitNanos = longestWaitNanos;
    }

    /** Records that a member was removed from the view involuntarily. */
    public void recordFailure(String name, long nowNanos) {
        Failure last = failures.get(name);
        int times = last == null || isExpired(last, nowNanos)
                ? 1
                : Math.max(1, last.times() + 1 - stablePeriods(last, nowNanos));
        for (Map.Entry<String, Failure> each : List.copyOf(failures.entrySet())) {
            if (isExpired(each.getValue(), nowNanos)) {
                failures.remove(each.getKey());
            }
        }
        if (failures.size() < REMEMBERED) {
            failures.put(name, new Failure(times, nowNanos, Long.MAX_VALUE));
        }
    }

    /** Records that a member with the given name is in the view, so that its stable time starts to count. */
    public void recordReturn(String name, long nowNanos) {
        failures.computeIfPresent(
                name,
                (same, last) -> new Failure(last.times(), last.atNanos(), Math.min(last.returnNanos(), nowNanos)));
    }

    private int stablePeriods(Failure failure, long nowNanos) {
        long stayedNanos = failure.returnNanos() < nowNanos ? nowNanos - failure.returnNanos() : 0;
        return (int) Math.min(failure.times(), stayedNanos / Math.max(1, STABLE_FACTOR * firstWaitNanos));
    }

    /** Returns how long a member with the given name still has to wait, in nanoseconds, or 0 if it may join now. */
    public long waitNanos(String name, long nowNanos) {
        Failure last = failures.get(name);
        if (last == null || last.times() < 2) {
            return 0;
        }
        int doublings = Math.min(last.times() - 2, 20);
        long wait = Math.min(longestWaitNanos, firstWaitNanos << doublings);
        return Math.max(0, last.atNanos() + wait - nowNanos);
    }

    private boolean isExpired(Failure failure, long nowNanos) {
        return nowNanos - failure.atNanos() > 10 * longestWaitNanos;
    }
}
