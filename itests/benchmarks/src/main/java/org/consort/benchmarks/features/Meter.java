package org.consort.benchmarks.features;

import java.time.Duration;

/** Measures one side of a row that has been set up. */
@FunctionalInterface
interface Meter {

    /** Measures for about this long. */
    Sample measure(Duration time) throws Exception;

    /** Prepares for the first measurement. A meter that starts new processes for each measurement does nothing. */
    default void warmUp(Timing timing) throws Exception {}
}
