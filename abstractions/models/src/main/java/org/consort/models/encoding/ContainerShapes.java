package org.consort.models.encoding;

import java.io.IOException;
import java.lang.reflect.Array;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The encodings of values that contain a variable number of elements: lists, sets, maps, arrays and optionals. */
final class ContainerShapes {

    /** The names under which {@link Components} refers to the keys and to the values of a map. */
    static final String KEY = "<key>";

    static final String VALUE = "<value>";

    private ContainerShapes() {}

    static Shape list(Shape part) {
        return new ScalarShapes.Boxed(new ListShape(part));
    }

    static Shape set(Shape part) {
        return new ScalarShapes.Boxed(new SetShape(part));
    }

    static Shape map(Shape key, Shape value) {
        return new ScalarShapes.Boxed(new MapShape(key, value));
    }

    static Shape array(Class<?> type, Shape part) {
        return new ScalarShapes.Boxed(new ArrayShape(type, part));
    }

    static Shape optional(Shape part) {
        return new ScalarShapes.Boxed(new OptionalShape(part));
    }

    private record OptionalShape(Shape part) implements Shape {
        @Override
        public void write(@Nullable Object value, ValueWriter out) throws IOException {
            Optional<?> optional = (Optional<?>) required(value);
            out.fields().putByte(optional.isPresent() ? 1 : 0);
            if (optional.isPresent()) {
                part.write(optional.get(), out);
            }
        }

        @Override
        public Object read(ValueReader in) {
            return ScalarShapes.Boxed.readIsPresent(in) ? Optional.ofNullable(part.read(in)) : Optional.empty();
        }

        @Override
        public void check(Set<Type> seen) {
            part.check(seen);
        }
    }

    private record ListShape(Shape part) implements Shape {
        @Override
        public void write(@Nullable Object value, ValueWriter out) throws IOException {
            out.enter();
            Collection<?> list = (Collection<?>) required(value);
            out.fields().putInt(list.size());
            for (Object each : list) {
                part.write(each, out);
            }
            out.leave();
        }

        @Override
        public Object read(ValueReader in) {
            in.enter();
            int count = in.count(1);
            List<@Nullable Object> list = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                list.add(part.read(in));
            }
            in.leave();
            return list;
        }

        @Override
        public void check(Set<Type> seen) {
            part.check(seen);
        }
    }

    private record SetShape(Shape part) implements Shape {
        @Override
        public void write(@Nullable Object value, ValueWriter out) throws IOException {
            out.enter();
            Set<?> set = (Set<?>) required(value);
            List<byte[]> parts = new ArrayList<>(set.size());
            for (Object each : set) {
                parts.add(out.encode(part, each));
            }
            out.arrange(set, parts, Arrays::compareUnsigned);
            out.fields().putInt(parts.size());
            for (byte[] each : parts) {
                out.raw(each);
            }
            out.leave();
        }

        @Override
        public Object read(ValueReader in) {
            in.enter();
            int count = in.count(1);
            Set<@Nullable Object> set = new LinkedHashSet<>();
            for (int i = 0; i < count; i++) {
                set.add(part.read(in));
            }
            in.leave();
            return set;
        }

        @Override
        public void check(Set<Type> seen) {
            part.check(seen);
        }
    }

    private record MapShape(Shape key, Shape value) implements Shape {

        private record Pair(byte[] key, byte[] value) {}

        @Override
        public void write(@Nullable Object given, ValueWriter out) throws IOException {
            out.enter();
            Map<?, ?> map = (Map<?, ?>) required(given);
            List<Pair> pairs = new ArrayList<>(map.size());
            for (Map.Entry<?, ?> each : map.entrySet()) {
                pairs.add(new Pair(
                        out.encode(key, each.getKey(), out.selected().require(KEY)),
                        out.encode(value, each.getValue(), out.selected().require(VALUE))));
            }
            out.arrange(map.entrySet(), pairs, (a, b) -> Arrays.compareUnsigned(a.key(), b.key()));
            out.fields().putInt(pairs.size());
            for (Pair each : pairs) {
                out.raw(each.key());
                out.raw(each.value());
            }
            out.leave();
        }

        @Override
        public Object read(ValueReader in) {
            in.enter();
            int count = in.count(2);
            Map<@Nullable Object, @Nullable Object> map = new LinkedHashMap<>();
            for (int i = 0; i < count; i++) {
                map.put(
                        in.read(key, in.selected().require(KEY)),
                        in.read(value, in.selected().require(VALUE)));
            }
            if (map.size() < count) {
                throw new IllegalArgumentException(
                        "two keys of a map are equal here: their record must not lose a component");
            }
            in.leave();
            return map;
        }

        @Override
        public void check(Set<Type> seen) {
            key.check(seen);
            value.check(seen);
        }
    }

    private record ArrayShape(Class<?> type, Shape part) implements Shape {
        @Override
        public void write(@Nullable Object value, ValueWriter out) throws IOException {
            out.enter();
            Object array = required(value);
            int length = Array.getLength(array);
            out.fields().putInt(length);
            for (int i = 0; i < length; i++) {
                part.write(Array.get(array, i), out);
            }
            out.leave();
        }

        @Override
        public Object read(ValueReader in) {
            in.enter();
            // The count is checked against the remaining input, at one byte per element. That bounds the allocation,
            // because an element takes at most the memory of a long or a reference.
            Object array = Array.newInstance(type, in.count(1));
            for (int i = 0; i < Array.getLength(array); i++) {
                Array.set(array, i, part.read(in));
            }
            in.leave();
            return array;
        }

        @Override
        public void check(Set<Type> seen) {
            part.check(seen);
        }
    }

    private static Object required(@Nullable Object value) {
        if (value == null) {
            throw new IllegalArgumentException("null where a value is required");
        }
        return value;
    }
}
