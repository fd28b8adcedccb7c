package org.consort.benchmarks.features;

import java.util.DoubleSummaryStatistics;
import java.util.stream.IntStream;

/** The measurements of both sides of a row, at one size. */
record Comparison(Series consort, Series other) {

    /** Warms up both sides, and then measures them in turns, so that a disturbance of the machine affects both. */
    static Comparison measure(Row row, Trial trial, Timing timing) {
        try (trial) {
            Series consort = Series.start(row.consort(), trial, timing);
            Series other = Series.start(row.other(), trial, timing);
            for (int run = 0; run < timing.runs(); run++) {
                consort.measure(timing.measurement());
                other.measure(timing.measurement());
            }
            return new Comparison(consort, other);
        }
    }

    boolean hasFailed() {
        return consort.hasFailed() || other.hasFailed();
    }

    /** Returns Consort's median cost divided by that of the other side, or NaN unless both were measured. */
    double ratio() {
        return consort.median(Sample::cost) / other.median(Sample::cost);
    }

    /** Returns the ratios of the single turns. Both sides must have been measured. */
    DoubleSummaryStatistics ratios() {
        return IntStream.range(0, consort.samples().size())
                .mapToDouble(run -> consort.samples().get(run).cost()
                        / other.samples().get(run).cost())
                .summaryStatistics();
    }
}
