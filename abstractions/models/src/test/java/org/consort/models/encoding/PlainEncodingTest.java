package org.consort.models.encoding;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.consort.testkit.sim.SeededRandom;
import org.junit.jupiter.api.Test;

/** Values are equal after encoding and decoding; invalid bytes are refused. */
class PlainEncodingTest {

    private final PlainEncoding encoding = new PlainEncoding();

    enum Colour {
        RED,
        GREEN
    }

    record Pair<A, B>(A first, B second) {}

    record Tree(String name, List<Tree> branches) {}

    record All(
            boolean flag,
            byte b,
            short s,
            char c,
            int i,
            long l,
            float f,
            double d,
            String text,
            Integer boxed,
            Colour colour,
            Optional<String> maybe,
            Set<Long> set,
            Map<String, List<Integer>> map,
            Instant instant,
            Duration duration,
            LocalDate date,
            Pair<String, Colour> pair,
            Tree tree) {}

    private static final All ALL = new All(
            true,
            (byte) -1,
            (short) 300,
            'ä',
            -5,
            1L << 40,
            1.5f,
            -2.25,
            "grüße",
            null,
            Colour.GREEN,
            Optional.of("x"),
            Set.of(3L, 1L, 2L),
            Map.of("a", List.of(1, 2), "b", List.of()),
            Instant.ofEpochSecond(1_700_000_000L, 5),
            Duration.ofMillis(1234),
            LocalDate.of(2026, 11, 24),
            new Pair<>("p", Colour.RED),
            new Tree("root", List.of(new Tree("leaf", List.of()))));

    private byte[] bytes(Object value, Type type) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        encoding.write(value, type, out);
        return out.toByteArray();
    }

    @Test
    void values_of_all_supported_types_survive_a_round_trip() throws IOException {
        encoding.check(All.class);
        ByteBuffer in = ByteBuffer.wrap(bytes(ALL, All.class));
        assertEquals(ALL, encoding.read(in, All.class));
        assertEquals(0, in.remaining());
    }

    @Test
    void arrays_and_null_survive_a_round_trip() throws IOException {
        assertArrayEquals(new byte[] {1, 2}, (byte[]) encoding.read(
                ByteBuffer.wrap(bytes(new byte[] {1, 2}, byte[].class)), byte[].class));
        assertArrayEquals(new String[] {"a", null}, (String[]) encoding.read(
                ByteBuffer.wrap(bytes(new String[] {"a", null}, String[].class)), String[].class));
        assertArrayEquals(new long[] {7}, (long[])
                encoding.read(ByteBuffer.wrap(bytes(new long[] {7}, long[].class)), long[].class));
        assertEquals(null, encoding.read(ByteBuffer.wrap(bytes(null, String.class)), String.class));
        assertEquals(0, bytes(null, void.class).length);
    }

    record Nested<T>(Pair<List<T>, T[]> pair, List<? extends T> more) {}

    record OfTexts(Nested<String> texts) {}

    @Test
    void type_variables_nested_in_other_generic_types_are_resolved() throws IOException {
        encoding.check(OfTexts.class);
        OfTexts given = new OfTexts(new Nested<>(new Pair<>(List.of("a"), new String[] {"b"}), List.of("c")));
        OfTexts back = (OfTexts) encoding.read(ByteBuffer.wrap(bytes(given, OfTexts.class)), OfTexts.class);
        assertEquals(List.of("a"), back.texts().pair().first());
        assertArrayEquals(new String[] {"b"}, back.texts().pair().second());
        assertEquals(List.of("c"), back.texts().more());
    }

    record Bag(Set<String> set, Map<String, String> map) {}

    @Test
    void equal_sets_and_maps_encode_to_the_same_bytes_regardless_of_insertion_order() throws IOException {
        Set<String> one = new LinkedHashSet<>(List.of("a", "b", "c"));
        Set<String> two = new LinkedHashSet<>(List.of("c", "a", "b"));
        Map<String, String> first = new LinkedHashMap<>(Map.of("k", "v"));
        first.put("a", "w");
        Map<String, String> second = new LinkedHashMap<>(Map.of("a", "w"));
        second.put("k", "v");
        assertArrayEquals(bytes(new Bag(one, first), Bag.class), bytes(new Bag(two, second), Bag.class));
    }

    record Open(Object anything) {}

    record Half(Pair<String, String> good, Pair<String, Object> bad) {}

    @Test
    void unsupported_types_are_rejected_and_named_in_the_error() {
        IllegalArgumentException e = assertThrows(IllegalArgumentException.class, () -> encoding.check(Open.class));
        assertTrue(e.getMessage().contains("java.lang.Object"), e.getMessage());
        assertThrows(IllegalArgumentException.class, () -> encoding.check(Half.class));
        assertThrows(IllegalArgumentException.class, () -> encoding.check(List.class));
        assertThrows(IllegalArgumentException.class, () -> encoding.check(Runnable.class));
    }

    @Test
    void corrupt_bytes_either_decode_or_fail_with_an_illegal_argument_exception() throws IOException {
        byte[] good = bytes(ALL, All.class);
        SeededRandom random = new SeededRandom(3);
        for (int i = 0; i < 2_000; i++) {
            byte[] hostile = random.chance(0.5) ? good.clone() : Arrays.copyOf(good, random.below(good.length));
            for (int j = 0; j < 4 && hostile.length > 0; j++) {
                hostile[random.below(hostile.length)] = (byte) (random.chance(0.3) ? 0x7f : random.any());
            }
            try {
                encoding.read(ByteBuffer.wrap(hostile), All.class);
            } catch (IllegalArgumentException expected) {
                assertTrue(expected.getMessage() != null);
            }
        }
    }

    @Test
    void value_with_a_reference_cycle_is_rejected() {
        List<Tree> branches = new java.util.ArrayList<>();
        Tree tree = new Tree("endless", branches);
        branches.add(tree);
        assertThrows(IllegalArgumentException.class, () -> bytes(tree, Tree.class));
    }

    @Test
    void a_string_with_an_unpaired_surrogate_is_refused() {
        assertThrows(
                IllegalArgumentException.class,
                () -> new PlainEncoding().write("a\ud83d", String.class, new ByteArrayOutputStream()));
    }

    @Test
    void encoded_long_array_is_rejected_when_read_as_a_double_array() throws IOException {
        ByteBuffer in = ByteBuffer.wrap(bytes(new long[] {7}, long[].class));

        assertTrue(assertThrows(IllegalArgumentException.class, () -> encoding.read(in, double[].class))
                .toString()
                .contains("double[]"));
    }
}
