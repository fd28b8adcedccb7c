package org.consort.models.encoding;

import org.consort.spi.ByteReader;

/** Reads what {@link ValueWriter} wrote, and limits the depth of nested values. */
final class ValueReader {

    final ByteReader fields;
    private int depth;

    ValueReader(ByteReader fields) {
        this.fields = fields;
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
