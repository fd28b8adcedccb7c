package org.consort.models.encoding;

import java.io.IOException;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.consort.PlainText;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.replication.TypeArguments;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a record, bean or DTO, part by part. It looks up the shapes of the parts lazily, because a record may contain
 * itself.
 *
 * <p>The parts are stored in the order of their names, so a record may reorder its components. In an evolving encoding,
 * the number of parts comes first, and each part is {@code name | outline of its type (4 bytes) | length (4 bytes) |
 * value}. A reader can therefore skip unknown parts.
 */
final class RecordShape implements UnknownParts.Compound {

    private final Type generic;
    private final Struct struct;
    /** The positions of the parts, in the order of their names. */
    private final int[] order;

    private final Shapes lookup;
    private final Map<String, Integer> positions = new HashMap<>();
    private final int[] outlines;

    /** The encoded name of each part, with which a reader recognizes the part without decoding its name. */
    private final byte[][] names;

    private volatile @Nullable List<Shape> shapes;

    RecordShape(Type generic, Shapes lookup) {
        this.lookup = lookup;
        this.generic = generic;
        this.struct = new Struct(generic);
        this.order = IntStream.range(0, struct.parts().size())
                .boxed()
                .sorted(Comparator.comparing(i -> struct.parts().get(i).name()))
                .mapToInt(i -> i)
                .toArray();
        this.outlines = struct.parts().stream()
                .mapToInt(part -> lookup.outline(part.type()))
                .toArray();
        this.names = struct.parts().stream()
                .map(part -> new ByteWriter().putText(part.name()).toBytes())
                .toArray(byte[][]::new);
        struct.parts().forEach(part -> positions.put(part.name(), positions.size()));
    }

    private List<Shape> shapes() {
        List<Shape> known = shapes;
        if (known == null) {
            known = struct.parts().stream().map(this::shapeOf).toList();
            shapes = known;
        }
        return known;
    }

    private Shape shapeOf(Struct.Part part) {
        try {
            return lookup.of(part.type());
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "'" + part.name() + "' of " + generic.getTypeName() + ": " + e.getMessage(), e);
        }
    }

    @Override
    public void check(Set<Type> seen) {
        if (seen.add(generic)) {
            shapes().forEach(shape -> shape.check(seen));
        }
    }

    @Override
    public void write(@Nullable Object value, ValueWriter out) throws IOException {
        out.fields().putByte(value == null ? 0 : 1);
        if (value == null) {
            return;
        }

        if (struct.isBean() || out.purpose() != ValueWriter.Purpose.HASH) {
            struct.checkClassOf(value);
        }
        out.enter();
        List<Shape> all = shapes();
        if (lookup.isEvolving()) {
            writeByName(value, out);
        } else {
            for (int i : order) {
                all.get(i).write(struct.get(value, struct.parts().get(i)), out);
            }
        }
        out.leave();
    }

    private void writeByName(Object value, ValueWriter out) throws IOException {
        int count = 0;
        for (Struct.Part part : struct.parts()) {
            count += out.selected().within(part.name()) == null ? 0 : 1;
        }
        out.fields().putInt(count);
        for (int i : order) {
            Struct.Part part = struct.parts().get(i);
            Components within = out.selected().within(part.name());
            if (within != null) {
                out.fields().putRaw(names[i]).putInt(outlines[i]);
                out.bytes(out.encode(shapes().get(i), struct.get(value, part), within));
            }
        }
    }

    @Override
    public @Nullable Object read(ValueReader in) {
        if (!ScalarShapes.Boxed.readIsPresent(in)) {
            return null;
        }

        in.enter();
        @Nullable Object[] values = new @Nullable Object[order.length];
        if (lookup.isEvolving()) {
            readByName(in, values);
        } else {
            for (int i : order) {
                values[i] = shapes().get(i).read(in);
            }
        }
        in.leave();
        return struct.create(values);
    }

    private void readByName(ValueReader in, @Nullable Object[] values) {
        BitSet found = new BitSet();
        int count = in.count(2 * Integer.BYTES);
        for (int at = 0; at < count; at++) {
            boolean isExpected = at < order.length && skipIfNext(in.fields, names[order[at]]);
            String name = isExpected ? struct.parts().get(order[at]).name() : in.fields.getText();
            int outline = in.fields.getInt();
            int length = in.count(1);
            int i = isExpected ? order[at] : positions.getOrDefault(name, -1);
            Components within = in.selected().within(name);
            if (i < 0 || within == null) {
                skip(in, name, outline, length);
            } else if (outline != outlines[i]) {
                throw new IllegalArgumentException("the component '" + name + "' of " + generic.getTypeName()
                        + " was written with another type: give the changed component a new name");
            } else {
                int end = in.fields.position() + length;
                values[i] = in.read(shapes().get(i), within);
                in.fields.check(in.fields.position() == end, "a component with a wrong length");
                found.set(i);
            }
        }
        if (found.isEmpty() && count > 0 && values.length > 0) {
            throw new IllegalArgumentException("the value has none of the components of " + generic.getTypeName());
        }
        for (int i = found.nextClearBit(0); i < values.length; i = found.nextClearBit(i + 1)) {
            values[i] = Defaults.of(
                    lookup.encodedAs(TypeArguments.raw(struct.parts().get(i).type())));
        }
    }

    private static boolean skipIfNext(ByteReader in, byte[] expected) {
        if (in.remaining() < expected.length) {
            return false;
        }
        for (int i = 0; i < expected.length; i++) {
            if (in.buffer().get(in.position() + i) != expected[i]) {
                return false;
            }
        }
        in.skip(expected.length);
        return true;
    }

    private void skip(ValueReader in, String name, int outline, int length) {
        if (!in.isWhole()) {
            in.fields.skip(length);
        } else if (!Defaults.isDefault(
                in.fields.getRawView(length), outline, lookup.fallback().isPresent())) {
            throw new IllegalArgumentException("not all replicas know the component '" + PlainText.line(name) + "' of "
                    + generic.getTypeName() + ", so its value would be lost: update all of them first");
        }
    }

    @Override
    public byte[] keepUnknown(byte[] stored, byte[] written) {
        SortedMap<String, byte[]> parts = split(stored);
        parts.keySet().removeAll(positions.keySet());
        parts.putAll(split(written));
        ByteWriter out = new ByteWriter().putByte(1).putInt(parts.size());
        parts.values().forEach(out::putRaw);
        return out.toBytes();
    }

    /** Returns the parts of an encoded record, each with its name, outline and length. */
    private static SortedMap<String, byte[]> split(byte[] record) {
        SortedMap<String, byte[]> parts = new TreeMap<>();
        ByteReader in = ByteReader.of(record);
        in.skip(1 + Integer.BYTES);
        while (in.hasRemaining()) {
            int start = in.position();
            String name = in.getText();
            in.skip(Integer.BYTES);
            in.skip(in.getInt());
            parts.put(name, Arrays.copyOfRange(record, start, in.position()));
        }
        return parts;
    }

    @Override
    public String typeName() {
        return generic.getTypeName();
    }
}
