/**
 * Runs the same workload on Consort and on other products, as processes of one machine, and prints one line of
 * {@code key=value} for each run. Start with {@link org.consort.benchmarks.Bench}; a product is a
 * {@code ProductAdapter}, named in {@code Product}.
 *
 * <p>The driver uses only its main thread. In a member, deliveries come on the product's threads, one after the other,
 * and one thread sends.
 */
@NullMarked
package org.consort.benchmarks;

import org.jspecify.annotations.NullMarked;
