package org.consort.benchmarks.features;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.ToDoubleFunction;
import org.consort.benchmarks.Median;

/** The samples of one side of a row, or the reason why it has none. */
final class Series {

    private final List<Sample> samples = new ArrayList<>();
    private Optional<Meter> meter = Optional.empty();
    private Optional<String> problem = Optional.empty();
    private boolean hasFailed;

    private Series() {}

    /** Sets the side up and warms it up. A failure becomes the series' {@link #problem}. */
    static Series start(Side side, Trial trial, Timing timing) {
        Series series = new Series();
        try {
            Meter meter = side.setup().prepare(trial);
            meter.warmUp(timing);
            series.meter = Optional.of(meter);
        } catch (MissingProgramException e) {
            series.problem = Optional.of("not measured: " + e.getMessage());
        } catch (Exception | AssertionError e) {
            series.fail(e);
        }
        return series;
    }

    /** Adds a sample, unless the series has a problem. */
    void measure(Duration time) {
        try {
            if (meter.isPresent()) {
                samples.add(meter.get().measure(time));
            }
        } catch (Exception | AssertionError e) {
            fail(e);
        }
    }

    private void fail(Throwable failure) {
        failure.printStackTrace();
        Throwable cause = failure;
        while ((cause instanceof ExecutionException || cause instanceof CompletionException)
                && cause.getCause() != null) {
            cause = cause.getCause();
        }
        problem = Optional.of("failed: " + cause);
        hasFailed = true;
        meter = Optional.empty();
        samples.clear();
    }

    List<Sample> samples() {
        return List.copyOf(samples);
    }

    Optional<String> problem() {
        return problem;
    }

    boolean hasFailed() {
        return hasFailed;
    }

    /** Returns the median of a value of the samples, or NaN if there are none. */
    double median(ToDoubleFunction<Sample> value) {
        return samples.isEmpty()
                ? Double.NaN
                : Median.of(samples.stream().map(value::applyAsDouble).toList());
    }
}
