package org.consort.benchmarks.features;

/** A line of the table: a feature of Consort, and the peer or baseline that it is compared with. */
record Row(String feature, Input input, int callers, Side consort, Side other) {

    /** Returns the text by which patterns select this row, such as {@code db.put 100 B x48}. */
    String name() {
        return feature + " " + input.text() + " x" + callers;
    }
}
