/**
 * Runs the same workload on Consort and on other products, as processes on one machine, and prints one line of
 * {@code key=value} pairs for each run. Start with {@link org.consort.benchmarks.Bench}. Each product has a
 * {@code ProductAdapter} and is listed in {@code Product}.
 *
 * <p>The driver uses only its main thread. In a member, one thread sends, and the product's threads deliver messages
 * one at a time.
 */
@NullMarked
package org.consort.benchmarks;

import org.jspecify.annotations.NullMarked;
