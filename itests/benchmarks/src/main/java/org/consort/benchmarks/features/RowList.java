package org.consort.benchmarks.features;

import java.util.ArrayList;
import java.util.List;

/** Collects the rows of one section. */
final class RowList {

    private final Sizes sizes;
    private final Stack stack;
    private final List<Row> rows = new ArrayList<>();

    RowList(Sizes sizes, Stack stack) {
        this.sizes = sizes;
        this.stack = stack;
    }

    Sizes sizes() {
        return sizes;
    }

    Stack stack() {
        return stack;
    }

    /** Adds a row with one caller. */
    void one(String feature, Input input, Side consort, Side other) {
        add(new Row(feature, input, 1, consort, other));
    }

    /** Adds a row with many callers. */
    void many(String feature, Input input, Side consort, Side other) {
        add(new Row(feature, input, sizes.callers(), consort, other));
    }

    /** Adds a row with many callers, and a row with one. The first warms the code up sooner than the second would. */
    void manyAndOne(String feature, Input input, Side consort, Side other) {
        many(feature, input, consort, other);
        one(feature, input, consort, other);
    }

    void add(Row row) {
        rows.add(row);
    }

    Section toSection() {
        return new Section(stack, List.copyOf(rows));
    }
}
