package org.consort.host.kernel.context;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Makes a member that keeps leaving and rejoining wait longer each time before it is admitted again. The first rejoin
 * is immediate, then the wait doubles. Each period of five times the first wait that it stays in the view cancels one
 * failure. The history is dropped after a quiet time of ten times the longest wait.
 */
public final class RejoinBackoff {

    private static final int REMEMBERED = 256;

    private static final long STABLE_FACTOR = 5;

    /** @param returnNanos when the member came back; {@link Long#MAX_VALUE} if it has not */
    private record Failure(int times, long atNanos, long returnNanos) {}

    private final Map<String, Failure> failures = new HashMap<>();
    private final long firstWaitNanos;
    private final long longestWaitNanos;

    /** Creates a backoff without any history. */
    public RejoinBackoff(long firstWaitNanos, long longestWaitNanos) {
        this.firstWaitNanos = firstWaitNanos;
        this.longestWaitNanos = longestWaitNanos;
    }

    /** A member has left a view, and not voluntarily. */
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

    /** A member of this name is in the view. */
    public void recordReturn(String name, long nowNanos) {
        failures.computeIfPresent(
                name,
                (same, last) -> new Failure(last.times(), last.atNanos(), Math.min(last.returnNanos(), nowNanos)));
    }

    private int stablePeriods(Failure failure, long nowNanos) {
        long stayedNanos = failure.returnNanos() < nowNanos ? nowNanos - failure.returnNanos() : 0;
        return (int) Math.min(failure.times(), stayedNanos / Math.max(1, STABLE_FACTOR * firstWaitNanos));
    }

    /** How long a member of this name still has to wait, in nanoseconds; 0 if it may join. */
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
