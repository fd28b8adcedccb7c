package org.consort.models.encoding;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import org.consort.spi.ByteReader;
import org.jspecify.annotations.Nullable;

/**
 * A stored value that is being replaced, with the parts that its reader does not know.
 *
 * <p>The outermost record keeps its unknown components. Those of a record within it follow the decoded object, wherever
 * the new value has it. Equality would not do, because two records may differ only in what the reader can't see. If
 * that object is gone and a new one of its type has appeared, the new one may be a changed copy, or another thing
 * altogether, so the components can be neither kept nor dropped. Not thread-safe.
 */
public final class UnknownParts {

    /** The shape of a record, or of a value of the fallback encoding. */
    interface Compound extends Shape {

        /** Returns {@code written}, with the parts of {@code stored} that this shape does not know. */
        byte[] keepUnknown(byte[] stored, byte[] written);

        String typeName();
    }

    /** Reads and writes like the given shape, and reports to the {@code UnknownParts} if there are any. */
    record Tracked(Compound shape) implements Shape {
        @Override
        public void write(@Nullable Object value, ValueWriter out) throws IOException {
            UnknownParts unknown = out.unknown();
            if (unknown == null || value == null) {
                shape.write(value, out);
            } else {
                unknown.write(shape, value, out);
            }
        }

        @Override
        public @Nullable Object read(ValueReader in) {
            int start = in.fields.position();
            Object value = shape.read(in);
            UnknownParts unknown = in.unknown();
            if (unknown != null && value != null) {
                unknown.read(value, new Stored(shape, start, in.fields.position()), in.isOutermost());
            }
            return value;
        }

        @Override
        public void check(Set<Type> seen) {
            shape.check(seen);
        }
    }

    /** The position of a record in the stored value. */
    private record Stored(Compound shape, int start, int end) {}

    private final Shape whole;
    private final byte[] stored;
    private final Map<Object, Stored> inner = new IdentityHashMap<>();
    private @Nullable Stored outermost;
    private @Nullable Object decoded;
    private boolean mayExist;

    /** The inner records with unknown components that have not been written yet. */
    private final Set<Stored> atRisk = new HashSet<>();

    private final Set<Compound> withNewObjects = new HashSet<>();

    private UnknownParts(Shape whole, byte[] stored) {
        this.whole = whole;
        this.stored = stored;
    }

    static UnknownParts of(Shape shape, byte[] stored) throws IOException {
        UnknownParts parts = new UnknownParts(shape, stored);
        parts.decoded = shape.read(new ValueReader(ByteReader.of(stored), Components.ALL, parts, false));
        // The objects are examined now, because the application may modify them.
        parts.mayExist = (parts.outermost != null || !parts.inner.isEmpty())
                && !Arrays.equals(stored, encode(shape, parts.decoded, null));
        if (parts.mayExist) {
            for (Map.Entry<Object, Stored> each : parts.inner.entrySet()) {
                byte[] known = encode(each.getValue().shape(), each.getKey(), null);
                if (!Arrays.equals(known, parts.keep(each.getValue(), known))) {
                    parts.atRisk.add(each.getValue());
                }
            }
        }
        return parts;
    }

    /** Returns the stored value, as far as the reader knows it. */
    public @Nullable Object value() {
        return decoded;
    }

    /**
     * Encodes the value that replaces the stored one. May be called once.
     *
     * @throws IllegalArgumentException if that would lose unknown components of a record that may have been changed
     */
    public byte[] replaceWith(Object value) throws IOException {
        byte[] written = encode(whole, value, mayExist ? this : null);
        for (Stored lost : atRisk) {
            if (withNewObjects.contains(lost.shape())) {
                throw new IllegalArgumentException(
                        "the stored value contains a " + lost.shape().typeName()
                                + " with components that this release does not know, and the change would lose them."
                                + " Make it in a release that knows them, or discard them with put");
            }
        }
        return written;
    }

    private static byte[] encode(Shape shape, @Nullable Object value, @Nullable UnknownParts unknown)
            throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        ValueWriter.write(shape, value, bytes, Components.ALL, unknown, ValueWriter.Purpose.STORAGE);
        return bytes.toByteArray();
    }

    private byte[] keep(Stored old, byte[] written) {
        return old.shape().keepUnknown(Arrays.copyOfRange(stored, old.start(), old.end()), written);
    }

    private void read(Object value, Stored at, boolean isOutermost) {
        if (isOutermost) {
            outermost = at;
        } else {
            inner.put(value, at);
        }
    }

    private void write(Compound shape, Object value, ValueWriter out) throws IOException {
        Stored old = out.isOutermost() ? outermost : inner.get(value);
        if (old != null && old.shape().equals(shape)) {
            atRisk.remove(old);
            out.raw(keep(old, out.encode(shape, value)));
        } else {
            withNewObjects.add(shape);
            shape.write(value, out);
        }
    }
}
