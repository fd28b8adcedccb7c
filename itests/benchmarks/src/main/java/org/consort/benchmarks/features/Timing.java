package org.consort.benchmarks.features;

import java.time.Duration;
import org.consort.benchmarks.Options;

/**
 * How each side of a row is measured.
 *
 * @param warmUp the longest warm-up
 * @param measurement the length of one measurement
 * @param runs the number of measurements
 */
record Timing(Duration warmUp, Duration measurement, int runs) {

    static Timing of(Options options) {
        return new Timing(
                Duration.ofMillis(options.number("warm", 8000, 0, 3_600_000)),
                Duration.ofMillis(options.number("meas", 400, 1, 3_600_000)),
                options.number("runs", 3, 1, 1000));
    }
}
