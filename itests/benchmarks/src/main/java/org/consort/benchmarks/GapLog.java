package org.consort.benchmarks;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;

/** Records when deliveries paused, and for how long. Only one thread may write at a time. */
final class GapLog {

    /** The shortest gap that is recorded. Shorter gaps are too frequent to record. */
    static final long MIN_NANOS = 100_000;

    private final AtomicInteger count = new AtomicInteger();
    private long[] begin = new long[1 << 12];
    private long[] end = new long[1 << 12];
    private long last;

    /** Records a delivery. */
    void delivered(long nowNanos) {
        long before = last;
        last = nowNanos;
        if (before != 0 && nowNanos - before >= MIN_NANOS) {
            add(before, nowNanos);
        }
    }

    private void add(long from, long until) {
        int next = count.get();
        if (next == begin.length) {
            begin = Arrays.copyOf(begin, 2 * next);
            end = Arrays.copyOf(end, 2 * next);
        }
        begin[next] = from;
        end[next] = until;
        count.set(next + 1);
    }

    /**
     * Returns the full length of the longest gap that overlaps this interval, or 0 if all gaps were shorter than
     * {@link #MIN_NANOS}.
     */
    long longest(long from, long until) {
        int known = count.get();
        long longest = 0;
        for (int i = 0; i < known; i++) {
            if (end[i] > from && begin[i] < until) {
                longest = Math.max(longest, end[i] - begin[i]);
            }
        }
        return longest;
    }
}
