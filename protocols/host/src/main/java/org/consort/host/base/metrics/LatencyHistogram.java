package org.consort.host.base.metrics;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.consort.Statistics;

/**
 * A histogram of durations: how many fall into each bucket, and their sum. For rare events, it also keeps the latest
 * values and reports their percentiles. Adding a value allocates nothing. Thread-safe.
 */
public final class LatencyHistogram {

    private static final int[] PERCENTILES = {50, 90, 99};

    private final TimeUnit unit;
    private final List<Long> bounds;
    private final long[] boundsNanos;
    private final AtomicLongArray buckets;
    private final AtomicLong sumNanos = new AtomicLong();
    private final long[] latestNanos;
    private long kept;
    private long maxNanos;

    /**
     * Creates an empty histogram.
     *
     * @param keep how many of the latest values are kept; 0 on a hot path
     * @param unit of the bounds: microseconds or milliseconds
     * @param bounds the exclusive upper bounds of the buckets, ascending
     */
    LatencyHistogram(int keep, TimeUnit unit, long... bounds) {
        this.unit = unit;
        this.bounds = LongStream.of(bounds).boxed().toList();
        this.boundsNanos = LongStream.of(bounds).map(unit::toNanos).toArray();
        this.buckets = new AtomicLongArray(bounds.length + 1);
        this.latestNanos = new long[keep];
    }

    public void add(long nanos) {
        if (latestNanos.length > 0) {
            keep(nanos);
        }
        int bucket = 0;
        while (bucket < boundsNanos.length && nanos >= boundsNanos[bucket]) {
            bucket++;
        }
        sumNanos.getAndAdd(nanos);
        buckets.getAndIncrement(bucket);
    }

    private synchronized void keep(long nanos) {
        latestNanos[(int) (kept++ % latestNanos.length)] = nanos;
        maxNanos = Math.max(maxNanos, nanos);
    }

    /** Returns the number of values that were added. */
    public long count() {
        long count = 0;
        for (int bucket = 0; bucket < buckets.length(); bucket++) {
            count += buckets.get(bucket);
        }
        return count;
    }

    /** Returns the latest value, or 0 if no value is kept. */
    public synchronized long lastMicros() {
        return kept == 0 ? 0 : latestNanos[(int) ((kept - 1) % latestNanos.length)] / 1000;
    }

    /**
     * Adds the statistics {@code NAME.histogram} and {@code NAME.sum.us}. If values are kept, also adds the latest
     * value, the percentiles and the maximum.
     */
    void describe(String name, Statistics.Builder into) {
        List<Long> counts =
                IntStream.range(0, buckets.length()).mapToObj(buckets::get).toList();
        into.put(name + ".histogram", new Statistics.Histogram(unit, bounds, counts));
        into.put(name + ".sum.us", sumNanos.get() / 1000);
        describeLatest(name, into);
    }

    private synchronized void describeLatest(String name, Statistics.Builder into) {
        if (kept == 0) {
            return;
        }
        long[] sorted = Arrays.copyOf(latestNanos, (int) Math.min(kept, latestNanos.length));
        Arrays.sort(sorted);
        for (int percentile : PERCENTILES) {
            int rank = (sorted.length * percentile + 99) / 100;
            into.put(name + ".p" + percentile + ".us", sorted[rank - 1] / 1000);
        }
        into.put(name + ".last.us", lastMicros());
        into.put(name + ".max.us", maxNanos / 1000);
    }
}
