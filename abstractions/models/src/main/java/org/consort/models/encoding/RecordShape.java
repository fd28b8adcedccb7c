package org.consort.models.encoding;

import java.io.IOException;
import java.lang.reflect.Type;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The shape of a record or DTO, part by part. It looks up the parts' shapes when it needs them first, because a record may contain itself.
 *
 * <p>The parts are stored in the order of their names, so a record may reorder its components.
 */
final class RecordShape implements Shape {

    private final Type generic;
    private final Struct struct;
    /** The positions of the parts, in the order of their names. */
    private final int[] order;

    private volatile @Nullable List<Shape> shapes;

    RecordShape(Type generic) {
        this.generic = generic;
        this.struct = new Struct(generic);
        this.order = IntStream.range(0, struct.parts().size())
                .boxed()
                .sorted(Comparator.comparing(i -> struct.parts().get(i).name()))
                .mapToInt(i -> i)
                .toArray();
    }

    private List<Shape> shapes() {
        List<Shape> known = shapes;
        if (known == null) {
            known = struct.parts().stream().map(part -> Shapes.of(part.type())).toList();
            shapes = known;
        }
        return known;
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

        out.enter();
        List<Shape> all = shapes();
        for (int i : order) {
            all.get(i).write(struct.get(value, struct.parts().get(i)), out);
        }
        out.leave();
    }

    @Override
    public @Nullable Object read(ValueReader in) {
        if (!ScalarShapes.Boxed.readIsPresent(in)) {
            return null;
        }

        in.enter();
        List<Shape> all = shapes();
        @Nullable Object[] values = new @Nullable Object[all.size()];
        for (int i : order) {
            values[i] = all.get(i).read(in);
        }
        in.leave();
        return struct.create(values);
    }
}
