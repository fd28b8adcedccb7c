package org.consort.benchmarks;

import org.HdrHistogram.Histogram;

/** Counts one thread's round trips or bytes within a time interval. */
final class RawMeter {

    private static final long MAX_NANOS = 10_000_000_000L;

    private final Histogram latency = new Histogram(MAX_NANOS, 3);
    private final long from;
    private final long until;
    private long bytes;

    RawMeter(long from, long until) {
        this.from = from;
        this.until = until;
    }

    boolean isOver() {
        return System.nanoTime() >= until;
    }

    /** Records a round trip. */
    void trip(long sentNanos) {
        long now = System.nanoTime();
        if (sentNanos >= from && now < until) {
            latency.recordValue(Math.min(now - sentNanos, MAX_NANOS));
        }
    }

    /** Records received bytes of a stream. */
    void bytes(int count) {
        long now = System.nanoTime();
        if (now >= from && now < until) {
            bytes += count;
        }
    }

    /** Adds another thread's counts for the same interval. */
    void add(RawMeter other) {
        latency.add(other.latency);
        bytes += other.bytes;
    }

    ResultLine trips() {
        return new ResultLine()
                .add("msgs_s", latency.getTotalCount() * 1e9 / (until - from), 0)
                .add("p50_us", latency.getValueAtPercentile(50) / 1e3, 1)
                .add("p99_us", latency.getValueAtPercentile(99) / 1e3, 1)
                .add("p999_us", latency.getValueAtPercentile(99.9) / 1e3, 1);
    }

    ResultLine stream(int size) {
        double perSecond = bytes * 1e9 / (until - from);
        return new ResultLine().add("msgs_s", perSecond / size, 0).add("mb_s", perSecond / 1e6, 1);
    }
}
