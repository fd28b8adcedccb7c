package org.consort.benchmarks;

import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;

/** Records the send and delivery time of each message, to measure the effect of a failure. One writer at a time. */
final class FailureLog {

    private static final int LIMIT = 2_000_000;
    private static final int COLD = 2000;

    private final long[] at;
    private final long[] sent;
    private final AtomicInteger count = new AtomicInteger();

    /** Creates a log. If {@code used} is false, the log records nothing and takes no memory. */
    FailureLog(boolean used) {
        at = new long[used ? LIMIT : 0];
        sent = new long[used ? LIMIT : 0];
    }

    void add(long sentNanos) {
        int next = count.get();
        if (next < at.length) {
            at[next] = System.nanoTime();
            sent[next] = sentNanos;
            count.set(next + 1);
        }
    }

    /**
     * Returns the delivery time of the first message that was sent after the failure, if one has been delivered.
     *
     * @param gone the time at which the killed process was seen to have exited; messages sent earlier may still have
     *     passed through that process
     */
    OptionalLong recovered(long gone) {
        int known = count.get();
        for (int i = 0; i < known; i++) {
            if (sent[i] > gone) {
                return OptionalLong.of(at[i]);
            }
        }
        return OptionalLong.empty();
    }

    /** Returns the longest pause between deliveries that ended after the failure. */
    long gapNanos(long failedAt) {
        return longest(failedAt, Long.MAX_VALUE, 1);
    }

    /**
     * Returns the longest pause between deliveries from the end of the warm-up until the failure. Pauses up to this
     * length are noise.
     */
    long priorGapNanos(long failedAt) {
        return longest(Long.MIN_VALUE, failedAt, COLD);
    }

    private long longest(long after, long until, int from) {
        int known = count.get();
        long longest = 0;
        for (int i = from; i < known; i++) {
            if (at[i] > after && at[i] <= until) {
                longest = Math.max(longest, at[i] - at[i - 1]);
            }
        }
        return longest;
    }
}
