package org.consort.benchmarks;

import org.HdrHistogram.Histogram;

/**
 * How long one thread's operations took, in nanoseconds, of those that ended while it was measured. The others are recorded as
 * well, but elsewhere: were nothing recorded before, the JVM would throw away the compiled code of every member in the very
 * moment when the measurement begins.
 */
final class Latencies {

    private static final long MAX_NANOS = 60_000_000_000L;

    private final Histogram measured = histogram();
    private final Histogram others = histogram();
    private volatile Histogram current = others;

    /** An empty one that takes all that these take. */
    static Histogram histogram() {
        return new Histogram(MAX_NANOS, 3);
    }

    /** Starts or stops counting them. */
    void measure(boolean count) {
        current = count ? measured : others;
    }

    void record(long nanos) {
        current.recordValue(Math.min(Math.max(0, nanos), MAX_NANOS));
    }

    /** To be read when a later write of the recording thread has been seen. */
    Histogram measured() {
        return measured;
    }
}
