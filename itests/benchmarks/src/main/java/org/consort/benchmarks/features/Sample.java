package org.consort.benchmarks.features;

/**
 * One measurement. A value that was not measured is NaN.
 *
 * @param cost the measured quantity; less is better
 * @param cpuNanos the processor time of one operation, without that of the JIT compiler
 * @param compilerShare the JIT compiler's share of all processor time, from 0 to 1
 */
record Sample(double cost, Unit unit, double cpuNanos, double compilerShare) {

    /** The unit of a cost. */
    enum Unit {
        /** The elapsed time divided by the number of operations of all callers. */
        NANOS,
        BYTES,
        PERCENT_OF_CORE
    }

    /** A measurement of operations, from the total elapsed time and the total processor time. */
    static Sample timed(double operations, double nanos, double cpuNanos) {
        return new Sample(nanos / operations, Unit.NANOS, cpuNanos / operations, Double.NaN);
    }

    /** A measurement of something other than time. */
    static Sample of(double cost, Unit unit) {
        return new Sample(cost, unit, Double.NaN, Double.NaN);
    }
}
