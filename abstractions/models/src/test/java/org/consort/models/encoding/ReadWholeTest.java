package org.consort.models.encoding;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.invoke.MethodType;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.consort.spi.replication.TypeArguments;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests that {@link PlainEncoding#readWhole} skips a component only if nothing is lost. */
class ReadWholeTest {

    private final PlainEncoding encoding = PlainEncoding.evolving(Optional.empty());

    private enum Color {
        RED
    }

    private sealed interface Choice {}

    private record Nothing() implements Choice {}

    private record Old(int id) {}

    private record New<T>(int id, @Nullable T added) {}

    private record Outer<T>(T inner) {}

    private record Sample(Type type, @Nullable Object value, boolean isDefault) {}

    /** Values whose bytes are close to those of a default. */
    private static final List<Sample> SCALARS = scalars();

    private static List<Sample> scalars() {
        List<Sample> all = new ArrayList<>();
        for (Object zero : List.of(false, (byte) 0, (short) 0, (char) 0, 0, 0L, 0f, 0d)) {
            all.add(new Sample(primitive(zero), zero, true));
            all.add(new Sample(zero.getClass(), zero, false));
        }
        for (Object other : List.of(true, (byte) 1, (short) 1, (char) 1, 1, 256, 1L, Float.MIN_VALUE, -0f, -0d)) {
            all.add(new Sample(primitive(other), other, false));
        }
        for (Object other : List.of("", Color.RED, new Nothing(), new Old(0), BigDecimal.ZERO, Duration.ZERO)) {
            all.add(new Sample(other.getClass(), other, false));
        }
        all.add(new Sample(Choice.class, new Nothing(), false));
        all.add(new Sample(byte[].class, new byte[0], true));
        all.add(new Sample(byte[].class, new byte[1], false));
        all.add(new Sample(int[].class, new int[0], true));
        all.add(new Sample(int[].class, new int[1], false));
        return all;
    }

    private static Class<?> primitive(Object value) {
        return MethodType.methodType(value.getClass()).unwrap().returnType();
    }

    private static Type generic(Class<?> raw, Type... arguments) {
        return TypeArguments.parameterize(raw, Arrays.asList(arguments));
    }

    private static Sample sample(Random random, int depth) {
        if (depth == 0) {
            return SCALARS.get(random.nextInt(SCALARS.size()));
        }
        Sample inner = sample(random, depth - 1);
        Object value = inner.value();
        boolean isEmpty = value == null || random.nextBoolean();
        List<Object> elements = value == null || isEmpty ? List.of() : List.of(value);
        return switch (random.nextInt(5)) {
            case 0 ->
                new Sample(
                        generic(Optional.class, inner.type()), elements.stream().findAny(), isEmpty);
            case 1 -> new Sample(generic(List.class, inner.type()), elements, isEmpty);
            case 2 -> new Sample(generic(Set.class, inner.type()), Set.copyOf(elements), isEmpty);
            case 3 ->
                new Sample(
                        generic(Map.class, String.class, inner.type()),
                        isEmpty ? Map.of() : Map.of("", elements.get(0)),
                        isEmpty);
            default -> TypeArguments.raw(inner.type()).isPrimitive() ? inner : new Sample(inner.type(), null, true);
        };
    }

    private ByteBuffer bytes(Object value, Type type) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        encoding.write(value, type, out);
        return ByteBuffer.wrap(out.toByteArray());
    }

    @Test
    void skips_exactly_the_defaults_whether_the_component_is_unknown_or_not_selected() throws IOException {
        Set<Integer> known = new HashSet<>();
        Components.of("value", Old.class, known::add);
        for (int seed = 0; seed < 2000; seed++) {
            Random random = new Random(seed);
            Sample sample = seed < SCALARS.size() ? SCALARS.get(seed) : sample(random, 1 + random.nextInt(3));
            Type newer = generic(New.class, sample.type());
            ByteBuffer written = bytes(new New<>(7, sample.value()), newer);
            Components common = Components.of("value", newer, known::contains);
            String context = "seed " + seed + ": " + sample;

            assertEquals(sample.isDefault(), accepts(written, Old.class, Components.ALL), context);
            assertEquals(sample.isDefault(), accepts(written, newer, common), context);
            assertTrue(accepts(written, newer, Components.ALL), context);
            assertEquals(new Old(7), encoding.read(written, Old.class), context);
        }
    }

    private boolean accepts(ByteBuffer written, Type type, Components selected) {
        ByteBuffer in = written.duplicate();
        try {
            encoding.readWhole(in, type, selected);
        } catch (IllegalArgumentException e) {
            assertTrue(String.valueOf(e.getMessage()).contains("'added'"), e.toString());
            return false;
        }
        assertEquals(0, in.remaining());
        return true;
    }

    private static Type nested(Type inner) {
        return generic(Outer.class, generic(Map.class, String.class, generic(List.class, inner)));
    }

    @Test
    void checks_nested_records_and_names_the_one_that_would_lose_a_value() throws IOException {
        Type newer = nested(generic(New.class, boolean.class));
        ByteBuffer unset = bytes(new Outer<>(Map.of("a", List.of(new New<>(1, false)))), newer);
        ByteBuffer set = bytes(new Outer<>(Map.of("a", List.of(new New<>(1, false), new New<>(2, true)))), newer);

        assertEquals(
                new Outer<>(Map.of("a", List.of(new Old(1)))),
                encoding.readWhole(unset, nested(Old.class), Components.ALL));
        Exception refused = assertThrows(
                IllegalArgumentException.class, () -> encoding.readWhole(set, nested(Old.class), Components.ALL));
        assertTrue(String.valueOf(refused.getMessage()).contains("'added' of " + Old.class.getName()));
    }
}
