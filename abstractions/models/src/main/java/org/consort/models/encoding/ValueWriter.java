package org.consort.models.encoding;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.Spliterator;
import org.consort.models.ByteStreamWriter;
import org.consort.spi.ByteWriter;
import org.jspecify.annotations.Nullable;

/** Writes values to a stream, and limits the depth of nested values. */
final class ValueWriter {

    static final int DEPTH = 64;

    /** What the bytes are for. */
    enum Purpose {
        /** They are compared with those of equal values, so all sets and maps are sorted. */
        STORAGE,
        /** They are passed on, so sets and maps keep their order if they have one. */
        TRANSFER,
        /**
         * They are only hashed. Logs hold such hashes, also of DTOs that have more fields than their declared class.
         */
        HASH
    }

    /** What the writers of a value and of its parts share. */
    private static final class Shared {
        final Purpose purpose;
        final @Nullable UnknownParts unknown;
        boolean isCanonical = true;

        Shared(Purpose purpose, @Nullable UnknownParts unknown) {
            this.purpose = purpose;
            this.unknown = unknown;
        }
    }

    private final ByteStreamWriter out;
    private final Components selected;
    private final Shared shared;
    private int depth;

    private ValueWriter(OutputStream out, Components selected, Shared shared) {
        this.shared = shared;
        this.out = new ByteStreamWriter(out);
        this.selected = selected;
    }

    /**
     * Encodes one value to the stream, and leaves no bytes in the writer's buffer.
     *
     * @return false if a set or map has kept its order, so that an equal value may have other bytes
     */
    static boolean write(
            Shape shape,
            @Nullable Object value,
            OutputStream stream,
            Components selected,
            @Nullable UnknownParts unknown,
            Purpose purpose)
            throws IOException {
        ValueWriter writer = new ValueWriter(stream, selected, new Shared(purpose, unknown));
        shape.write(value, writer);
        writer.out.drain();
        return writer.shared.isCanonical;
    }

    Purpose purpose() {
        return shared.purpose;
    }

    /** Sorts the encoded elements of a set, unless the set has an order that is to be kept. */
    <T> void arrange(Set<?> set, List<T> encoded, Comparator<T> canonical) {
        if (shared.purpose == Purpose.TRANSFER
                && encoded.size() > 1
                && set.spliterator().hasCharacteristics(Spliterator.ORDERED)) {
            shared.isCanonical = false;
        } else {
            encoded.sort(canonical);
        }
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
        ValueWriter nested = new ValueWriter(bytes, within, shared);
        nested.depth = depth;
        shape.write(value, nested);
        nested.out.drain();
        return bytes.toByteArray();
    }

    @Nullable
    UnknownParts unknown() {
        return shared.unknown;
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
