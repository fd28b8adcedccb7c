package org.consort.benchmarks.features;

import java.util.List;

/** Rows that share the running products. The products are stopped after the last of these rows. */
record Section(Stack stack, List<Row> rows) {}
