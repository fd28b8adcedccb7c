/**
 * Times every feature of Consort beside a peer or a baseline, and prints one table. Start with
 * {@link org.consort.benchmarks.features.FeatureBench}. A {@code Row} has two {@code Side}s, which {@code Comparison}
 * measures in turns. The classes whose names end in {@code Rows} define the rows, and {@code Catalog} lists them.
 *
 * <p>The main thread sets rows up, one at a time. Each caller of a row has its own thread.
 */
@NullMarked
package org.consort.benchmarks.features;

import org.jspecify.annotations.NullMarked;
