package org.consort.models.encoding;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.consort.spi.ByteReader;
import org.jspecify.annotations.Nullable;

/**
 * Carries the parts of a stored value that its reader does not know into the value that replaces it.
 *
 * <p>The outermost record keeps its unknown components. A record within it keeps its stored bytes if the new value
 * contains an equal record, wherever that is. If it does not, the record was removed or changed. A changed record may
 * be another thing altogether, such as a new address, so its unknown components can be neither kept nor dropped.
 */
final class UnknownParts {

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
                unknown.found.add(new Stored(shape, value, start, in.fields.position(), in.isOutermost()));
            }
            return value;
        }

        @Override
        public void check(Set<Type> seen) {
            shape.check(seen);
        }
    }

    /** A record in the stored value, and its position there. */
    private record Stored(Compound shape, Object value, int start, int end, boolean isOutermost) {}

    /** A record as its reader knows it. */
    private record Known(Compound shape, ByteBuffer bytes) {}

    private final byte[] stored;
    private final List<Stored> found = new ArrayList<>();
    private final Map<Known, Deque<Stored>> inner = new HashMap<>();
    private final List<Stored> withUnknownParts = new ArrayList<>();
    private final Set<Compound> changed = new HashSet<>();

    /** The positions of the stored bytes that the new value contains. */
    private final BitSet kept = new BitSet();

    private UnknownParts(byte[] stored) {
        this.stored = stored;
    }

    /** See {@link PlainEncoding#rewrite}. */
    static byte[] rewrite(Shape shape, byte[] stored, Object value) throws IOException {
        UnknownParts unknown = new UnknownParts(stored);
        Object old = shape.read(new ValueReader(ByteReader.of(stored), Components.ALL, unknown));
        if (unknown.found.isEmpty() || Arrays.equals(stored, encode(shape, old, null))) {
            return encode(shape, value, null);
        }
        unknown.index();
        byte[] written = encode(shape, value, unknown);
        unknown.checkNoneIsLost();
        return written;
    }

    private static byte[] encode(Shape shape, @Nullable Object value, @Nullable UnknownParts unknown)
            throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        ValueWriter.write(shape, value, bytes, Components.ALL, unknown);
        return bytes.toByteArray();
    }

    private byte[] bytesOf(Stored record) {
        return Arrays.copyOfRange(stored, record.start(), record.end());
    }

    private void index() throws IOException {
        for (Stored each : found) {
            if (!each.isOutermost()) {
                byte[] known = encode(each.shape(), each.value(), null);
                inner.computeIfAbsent(new Known(each.shape(), ByteBuffer.wrap(known)), same -> new ArrayDeque<>())
                        .add(each);
                if (!Arrays.equals(known, each.shape().keepUnknown(bytesOf(each), known))) {
                    withUnknownParts.add(each);
                }
            }
        }
    }

    private void write(Compound shape, Object value, ValueWriter out) throws IOException {
        if (out.isOutermost()) {
            byte[] written = out.encode(shape, value);
            Stored old = found.get(found.size() - 1);
            out.raw(
                    old.isOutermost() && old.shape().equals(shape)
                            ? shape.keepUnknown(bytesOf(old), written)
                            : written);
            return;
        }
        Deque<Stored> equal = inner.get(new Known(shape, ByteBuffer.wrap(encode(shape, value, null))));
        while (equal != null && !equal.isEmpty()) {
            Stored same = equal.removeFirst();
            if (!kept.get(same.start())) {
                kept.set(same.start(), same.end());
                out.raw(bytesOf(same));
                return;
            }
        }
        changed.add(shape);
        shape.write(value, out);
    }

    private void checkNoneIsLost() {
        for (Stored each : withUnknownParts) {
            if (!kept.get(each.start()) && changed.contains(each.shape())) {
                throw new IllegalArgumentException(
                        "the stored value contains a " + each.shape().typeName()
                                + " with components that this release does not know, and the change would lose them."
                                + " Make it in a release that knows them, or discard them with put");
            }
        }
    }
}
