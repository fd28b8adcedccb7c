package org.consort.demo;

import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;

/**
 * Records the periods in which this member delivered nothing. The longest gaps show how long a fault delayed the group.
 * Written on the group's thread, and read on any thread.
 */
final class DeliveryGaps {

    /** The shortest gap between deliveries that is recorded. Shorter gaps are normal. */
    private static final long NOTEWORTHY_NANOS = 1_000_000;

    private static final int MOST = 10_000;

    private record Gap(long beginNanos, long endNanos) {}

    private final Queue<Gap> gaps = new ArrayBlockingQueue<>(MOST);
    private final long originNanos = System.nanoTime();
    private final long originMicros = System.currentTimeMillis() * 1000;
    private volatile boolean counting;
    private volatile long lastNanos;

    /** Records that a change was delivered at the given time. */
    void delivered(long nowNanos) {
        if (counting && nowNanos - lastNanos > NOTEWORTHY_NANOS) {
            Gap gap = new Gap(lastNanos, nowNanos);
            if (!gaps.offer(gap)) {
                gaps.poll();
                gaps.offer(gap);
            }
        }
        lastNanos = nowNanos;
        counting = true;
    }

    /**
     * Records that this member was not in the group, so that the time until the next delivery does not count as a gap.
     */
    void interrupted() {
        counting = false;
    }

    /** Returns the longest gap that overlaps a period of wall-clock time, in microseconds; 0 if all gaps were short. */
    long longestMicros(long fromMicros, long toMicros) {
        long longest = 0;
        for (Gap gap : gaps) {
            if (wall(gap.endNanos) >= fromMicros && wall(gap.beginNanos) <= toMicros) {
                longest = Math.max(longest, (gap.endNanos - gap.beginNanos) / 1000);
            }
        }
        return longest;
    }

    private long wall(long nanos) {
        return originMicros + (nanos - originNanos) / 1000;
    }
}
