package org.consort.models.encoding;

import java.io.IOException;
import java.lang.invoke.MethodType;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;
import org.consort.internal.Utf8;
import org.jspecify.annotations.Nullable;

/**
 * The encodings of values that are not containers. All types except the primitives begin with a byte that indicates
 * whether the value is null.
 */
final class ScalarShapes {

    /** Writes a value that is not null. */
    private interface Put {
        void write(Object value, ValueWriter out) throws IOException;
    }

    private record Plain(Put put, Function<ValueReader, Object> take) implements Shape {
        @Override
        public void write(@Nullable Object value, ValueWriter out) throws IOException {
            if (value == null) {
                throw new IllegalArgumentException("null where a value is required");
            }
            put.write(value, out);
        }

        @Override
        public Object read(ValueReader in) {
            return take.apply(in);
        }
    }

    /** The encoding of a nullable value: a presence byte, followed by the value unless it is null. */
    record Boxed(Shape shape) implements Shape {
        @Override
        public void write(@Nullable Object value, ValueWriter out) throws IOException {
            out.fields().putByte(value == null ? 0 : 1);
            if (value != null) {
                shape.write(value, out);
            }
        }

        @Override
        public @Nullable Object read(ValueReader in) {
            return readIsPresent(in) ? shape.read(in) : null;
        }

        @Override
        public void check(Set<Type> seen) {
            shape.check(seen);
        }

        static boolean readIsPresent(ValueReader in) {
            return in.fields.getFlag();
        }
    }

    private record Nothing() implements Shape {
        @Override
        public void write(@Nullable Object value, ValueWriter out) {}

        @Override
        public @Nullable Object read(ValueReader in) {
            return null;
        }
    }

    private static final Map<Class<?>, Function<String, Object>> PARSERS = parsers();
    private static final Map<Class<?>, Shape> ALL = all();

    private ScalarShapes() {}

    static Optional<Shape> of(Class<?> type) {
        if (type.isEnum()) {
            return parser(type).map(parser -> constant(type, parser));
        }
        return Optional.ofNullable(ALL.get(type))
                .or(() -> parser(type).map(parser -> text(value -> format(type.cast(value)), parser)));
    }

    /** Returns the JDK's types that have a shape here, apart from enums. */
    static Stream<Class<?>> types() {
        return Stream.concat(ALL.keySet().stream(), PARSERS.keySet().stream());
    }

    /** Returns the text that the {@link #parser} of the value's type accepts. */
    static String format(Object value) {
        return value instanceof Date date ? Dates.format(date) : value.toString();
    }

    /** Returns the parser for a type whose values are encoded as text, or empty for any other type. */
    static Optional<Function<String, Object>> parser(Class<?> type) {
        if (type.isEnum()) {
            Map<String, Object> constants = new TreeMap<>();
            for (Object constant : type.getEnumConstants()) {
                constants.put(((Enum<?>) constant).name(), constant);
            }
            return Optional.of(name -> Optional.ofNullable(constants.get(name))
                    .orElseThrow(() -> new IllegalArgumentException(
                            type.getName() + " has no constant of this name, only " + constants.keySet())));
        } else if (type.getName().equals("org.osgi.framework.Version")) {
            // Use reflection, because the class is not available outside an OSGi framework.
            return Optional.of(text -> {
                try {
                    return type.getConstructor(String.class).newInstance(text);
                } catch (ReflectiveOperationException e) {
                    throw new IllegalArgumentException("invalid version", e);
                }
            });
        }
        return Optional.ofNullable(PARSERS.get(type));
    }

    private static Shape constant(Class<?> type, Function<String, Object> parser) {
        return new Boxed(new Plain((value, out) -> out.bytes(Utf8.encode(((Enum<?>) type.cast(value)).name())), in -> {
            Enum<?> constant = (Enum<?>) parser.apply(in.fields.getText(Integer.MAX_VALUE));
            in.selected().require(constant.name());
            return constant;
        }));
    }

    private static Shape text(Function<Object, String> put, Function<String, Object> take) {
        return new Boxed(new Plain(
                (value, out) -> out.bytes(Utf8.encode(put.apply(value))),
                in -> take.apply(in.fields.getText(Integer.MAX_VALUE))));
    }

    private static Map<Class<?>, Shape> all() {
        Map<Class<?>, Shape> all = new HashMap<>();
        numbers(all);
        all.put(
                byte[].class,
                new Boxed(new Plain((v, out) -> out.bytes((byte[]) v), in -> in.fields.getBytes(Integer.MAX_VALUE))));
        all.put(void.class, new Nothing());
        all.put(Void.class, new Nothing());
        return Map.copyOf(all);
    }

    private static void numbers(Map<Class<?>, Shape> all) {
        all.put(boolean.class, new Plain((v, o) -> o.fields().putFlag((Boolean) v), Boxed::readIsPresent));
        all.put(byte.class, new Plain((v, o) -> o.fields().putByte((Byte) v), r -> (byte) r.fields.getByte()));
        all.put(short.class, new Plain((v, o) -> o.fields().putShort((Short) v), r -> (short) r.fields.getShort()));
        all.put(char.class, new Plain((v, o) -> o.fields().putShort((Character) v), r -> (char) r.fields.getShort()));
        all.put(int.class, new Plain((v, o) -> o.fields().putInt((Integer) v), r -> r.fields.getInt()));
        all.put(long.class, new Plain((v, o) -> o.fields().putLong((Long) v), r -> r.fields.getLong()));
        all.put(
                float.class,
                new Plain(
                        (v, o) -> o.fields().putInt(Float.floatToIntBits((Float) v)),
                        r -> Float.intBitsToFloat(r.fields.getInt())));
        all.put(
                double.class,
                new Plain(
                        (v, o) -> o.fields().putDouble((Double) v), r -> Double.longBitsToDouble(r.fields.getLong())));
        List.copyOf(all.entrySet())
                .forEach(each ->
                        all.put(MethodType.methodType(each.getKey()).wrap().returnType(), new Boxed(each.getValue())));
    }

    private static Map<Class<?>, Function<String, Object>> parsers() {
        Map<Class<?>, Function<String, Object>> all = new HashMap<>();
        all.put(String.class, text -> text);
        all.put(BigInteger.class, BigInteger::new);
        all.put(BigDecimal.class, BigDecimal::new);
        all.put(UUID.class, UUID::fromString);
        all.put(Instant.class, Instant::parse);
        all.put(Duration.class, Duration::parse);
        all.put(Period.class, Period::parse);
        all.put(LocalDate.class, LocalDate::parse);
        all.put(LocalTime.class, LocalTime::parse);
        all.put(LocalDateTime.class, LocalDateTime::parse);
        all.put(OffsetDateTime.class, OffsetDateTime::parse);
        all.put(ZonedDateTime.class, ZonedDateTime::parse);
        all.put(ZoneId.class, ZoneId::of);
        all.put(Date.class, Dates::parse);
        all.put(URI.class, URI::create);
        return Map.copyOf(all);
    }
}
