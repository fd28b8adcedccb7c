package org.consort.models.encoding;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import org.consort.models.ByteStreamWriter;
import org.consort.spi.ByteWriter;
import org.jspecify.annotations.Nullable;

/** Writes values to a stream, and limits the depth of nested values. */
final class ValueWriter {

    static final int DEPTH = 64;

    private final ByteStreamWriter out;
    private final Components selected;
    private final @Nullable UnknownParts unknown;
    private int depth;

    private ValueWriter(OutputStream out, Components selected, @Nullable UnknownParts unknown) {
        this.unknown = unknown;
        this.out = new ByteStreamWriter(out);
        this.selected = selected;
    }

    /** Encodes one value to the stream, and leaves no bytes in the writer's buffer. */
    static void write(
            Shape shape,
            @Nullable Object value,
            OutputStream stream,
            Components selected,
            @Nullable UnknownParts unknown)
            throws IOException {
        ValueWriter writer = new ValueWriter(stream, selected, unknown);
        shape.write(value, writer);
        writer.out.drain();
    }

    /** The parts of the current value that are to be written. */
    Components selected() {
        return selected;
    }

    /** Encodes an element of the current value into a separate array. */
    byte[] encode(Shape shape, @Nullable Object value) throws IOException {
        return encode(shape, value, selected);
    }

    /** Encodes a nested value into its own array. Only the parts selected by {@code within} are written. */
    byte[] encode(Shape shape, @Nullable Object value, Components within) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        ValueWriter nested = new ValueWriter(bytes, within, unknown);
        nested.depth = depth;
        shape.write(value, nested);
        nested.out.drain();
        return bytes.toByteArray();
    }

    @Nullable
    UnknownParts unknown() {
        return unknown;
    }

    /** Returns true if the current value is not part of a record or collection. */
    boolean isOutermost() {
        return depth == 0;
    }

    void enter() {
        if (++depth > DEPTH) {
            throw new IllegalArgumentException(
                    "a value is more than " + DEPTH + " levels deep: does it contain itself?");
        }
    }

    void leave() {
        depth--;
    }

    ByteWriter fields() throws IOException {
        return out.fields();
    }

    void bytes(byte[] bytes) throws IOException {
        out.putBytes(bytes);
    }

    void raw(byte[] bytes) throws IOException {
        out.putRaw(bytes, 0, bytes.length);
    }
}
