package org.consort.benchmarks;

import org.HdrHistogram.Histogram;

/**
 * The latencies of one thread's operations that ended during the measurement, in nanoseconds. Other operations go to a
 * separate histogram: if nothing were recorded during the warm-up, the JVM would deoptimize every member just as the
 * measurement begins.
 */
final class Latencies {

    private static final long MAX_NANOS = 60_000_000_000L;

    private final Histogram measured = histogram();
    private final Histogram others = histogram();
    private volatile Histogram current = others;

    /** Returns an empty histogram with the range and precision that this class uses. */
    static Histogram histogram() {
        return new Histogram(MAX_NANOS, 3);
    }

    /** Starts a new measurement if {@code count} is true, and otherwise stops the current measurement. */
    void measure(boolean count) {
        if (count) {
            measured.reset();
        }
        current = count ? measured : others;
    }

    void record(long nanos) {
        current.recordValue(Math.min(Math.max(0, nanos), MAX_NANOS));
    }

    /**
     * Returns the histogram of the measured operations. To see its contents, the caller must first read a volatile
     * value that the recording thread wrote afterwards.
     */
    Histogram measured() {
        return measured;
    }
}
