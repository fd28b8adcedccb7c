package org.consort.benchmarks;

import java.util.List;

/** Computes the median of measurements. */
public final class Median {

    private Median() {}

    /** Returns the middle value, or the mean of the two middle values. There must be at least one value. */
    public static double of(List<Double> values) {
        List<Double> sorted = values.stream().sorted().toList();
        return (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
    }
}
