package org.consort.benchmarks.features;

import org.consort.benchmarks.Options;

/**
 * The sizes from which all rows derive their inputs.
 *
 * @param smallBytes a small value or message
 * @param largeBytes a large value or message
 * @param rows the entries of a large table or map
 * @param batch the entries of a small table or map, and the operations of a burst
 * @param listeners the listeners in the rows that measure fan-out
 * @param regionBytes a large region of shared memory, or the large state of a service
 * @param callers the threads in the rows with many callers
 */
record Sizes(int smallBytes, int largeBytes, int rows, int batch, int listeners, int regionBytes, int callers) {

    /** The upper limits keep every derived size within an {@code int}, also after it has grown. */
    static Sizes of(Options options) {
        return new Sizes(
                options.number("small", 100, 8, 1_000_000),
                options.number("large", 1_000_000, 1000, 20_000_000),
                options.number("rows", 100_000, 100, 50_000_000),
                options.number("batch", 1000, 10, 1_000_000),
                options.number("listeners", 1000, 1, 100_000),
                options.number("region", 16_000_000, 4096, 200_000_000),
                options.number("callers", 48, 2, 1000));
    }
}
