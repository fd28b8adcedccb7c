package org.consort.models.encoding;

import org.consort.spi.ByteReader;
import org.jspecify.annotations.Nullable;

/** Reads what {@link ValueWriter} wrote, and limits the depth of nested values. */
final class ValueReader {

    final ByteReader fields;
    private Components selected;
    private final @Nullable UnknownParts unknown;
    private final boolean isWhole;
    private int depth;

    ValueReader(ByteReader fields, Components selected, @Nullable UnknownParts unknown, boolean isWhole) {
        this.isWhole = isWhole;
        this.unknown = unknown;
        this.fields = fields;
        this.selected = selected;
    }

    /** The parts of the current value that are to be read. */
    Components selected() {
        return selected;
    }

    /** Reads a nested value, such as a record's component. Only the parts selected by {@code within} are read. */
    @Nullable
    Object read(Shape shape, Components within) {
        Components outer = selected;
        selected = within;
        Object value = shape.read(this);
        selected = outer;
        return value;
    }

    @Nullable
    UnknownParts unknown() {
        return unknown;
    }

    /** Returns true if a component may be skipped only if it has its default value. */
    boolean isWhole() {
        return isWhole;
    }

    /** Returns true if the current value is not part of a record or collection. */
    boolean isOutermost() {
        return depth == 0;
    }

    void enter() {
        if (++depth > ValueWriter.DEPTH) {
            throw new IllegalArgumentException("a value is more than " + ValueWriter.DEPTH + " levels deep");
        }
    }

    void leave() {
        depth--;
    }

    int count(int bytesEach) {
        return fields.count(Integer.MAX_VALUE, bytesEach);
    }
}
