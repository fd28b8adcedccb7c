package org.consort.models.encoding;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.consort.spi.replication.TypeArguments;
import org.jspecify.annotations.Nullable;

/**
 * The shape of a record, component by component. It looks up the components' shapes when it needs them first, because a record may contain itself.
 */
final class RecordShape implements Shape {

    private record Part(Method accessor, Shape shape) {}

    private final Type generic;
    private final Class<?> type;
    private volatile List<Part> parts = List.of();
    private volatile boolean ready;
    private volatile @Nullable Constructor<?> constructor;

    RecordShape(Type generic) {
        this.generic = generic;
        this.type = TypeArguments.raw(generic);
    }

    private List<Part> parts() {
        if (!ready) {
            List<Part> found = new ArrayList<>();
            TypeArguments arguments = TypeArguments.of(generic);
            for (RecordComponent component : type.getRecordComponents()) {
                Method accessor = component.getAccessor();
                accessor.setAccessible(true);
                found.add(new Part(accessor, Shapes.of(arguments.resolve(component.getGenericType()))));
            }
            parts = List.copyOf(found);
            ready = true;
        }
        return parts;
    }

    @Override
    public void check(Set<Type> seen) {
        if (seen.add(generic)) {
            parts().forEach(part -> part.shape().check(seen));
        }
    }

    @Override
    public void write(@Nullable Object value, ValueWriter out) throws IOException {
        out.fields().putByte(value == null ? 0 : 1);
        if (value == null) {
            return;
        }
        out.enter();
        for (Part part : parts()) {
            try {
                part.shape().write(part.accessor().invoke(value), out);
            } catch (IllegalAccessException | InvocationTargetException e) {
                throw new IllegalArgumentException(type.getName() + " can't be read: " + e, e);
            }
        }
        out.leave();
    }

    @Override
    public @Nullable Object read(ValueReader in) {
        if (!ScalarShapes.Boxed.isThere(in)) {
            return null;
        }
        in.enter();
        List<Part> all = parts();
        @Nullable Object[] values = new @Nullable Object[all.size()];
        for (int i = 0; i < values.length; i++) {
            values[i] = all.get(i).shape().read(in);
        }
        in.leave();
        return made(values);
    }

    private Constructor<?> constructor() throws NoSuchMethodException {
        Constructor<?> known = constructor;
        if (known == null) {
            known = type.getDeclaredConstructor(Arrays.stream(type.getRecordComponents())
                    .map(RecordComponent::getType)
                    .toArray(Class<?>[]::new));
            known.setAccessible(true);
            constructor = known;
        }
        return known;
    }

    private Object made(@Nullable Object[] values) {
        try {
            return constructor().newInstance(values);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(type.getName() + " can't be created from the received values: " + e, e);
        }
    }
}
