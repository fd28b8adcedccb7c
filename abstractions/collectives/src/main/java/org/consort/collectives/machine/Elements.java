package org.consort.collectives.machine;

import java.lang.reflect.Array;
import java.nio.Buffer;
import java.nio.ByteBuffer;
import org.consort.collectives.Reduction;

/**
 * An array of an operation's data, which this member owns. It has the type that the application uses, so it becomes the
 * result without another copy. Offsets and lengths are in bytes, and are multiples of the element's size.
 */
record Elements(ElementType type, Object array) {

    /** Copies an array, or the remaining elements of a buffer. */
    static Elements copyOf(ElementType type, Object data) {
        if (!(data instanceof Buffer buffer)) {
            return new Elements(type, type.copyOfRange(data, 0, Array.getLength(data)));
        }
        Elements copy = zeros(type, type.length(data));
        type.copy(buffer.duplicate(), type.wrap(copy.array));
        return copy;
    }

    static Elements zeros(ElementType type, int length) {
        return new Elements(type, Array.newInstance(type.element, length / type.bytes));
    }

    static Elements decode(ElementType type, ByteBuffer encoded) {
        Elements decoded = zeros(type, encoded.remaining());
        decoded.set(0, encoded);
        return decoded;
    }

    byte[] encode() {
        ByteBuffer encoded = ByteBuffer.allocate(length());
        appendTo(encoded, 0, length());
        return encoded.array();
    }

    int length() {
        return Array.getLength(array) * type.bytes;
    }

    /** Returns the array, or a buffer that wraps it. */
    Object as(boolean isBuffer) {
        return isBuffer ? type.wrap(array) : array;
    }

    Elements copyOfRange(int from, int until) {
        return new Elements(type, type.copyOfRange(array, from / type.bytes, until / type.bytes));
    }

    /** Encodes a range at the buffer's position, and advances the position. */
    void appendTo(ByteBuffer out, int offset, int length) {
        type.copy(range(offset, length), type.view(out));
        out.position(out.position() + length);
    }

    /** Overwrites the elements from an offset on. */
    void set(int offset, ByteBuffer encoded) {
        type.copy(type.view(encoded), range(offset, encoded.remaining()));
    }

    /** Replaces each element from an offset on by its reduction with the corresponding encoded element. */
    void combine(Reduction reduction, int offset, ByteBuffer encoded) {
        type.combine(reduction, encoded, array, offset / type.bytes);
    }

    private Buffer range(int offset, int length) {
        return type.wrap(array).slice(offset / type.bytes, length / type.bytes);
    }
}
