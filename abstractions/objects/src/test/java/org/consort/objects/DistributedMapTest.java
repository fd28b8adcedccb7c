package org.consort.objects;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.consort.Group;
import org.consort.database.Database;
import org.consort.internal.Utf8;
import org.consort.junit.ConsortExtension;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;

@OnEachKindOfThread
class DistributedMapTest {

    @RegisterExtension
    final ConsortExtension consort = ConsortExtension.withMembers(3);

    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

    private record Point(int x, List<String> tags) {}

    private DistributedMap<String, Long> map(String member) {
        return DistributedMap.of(consort.group(member), "m", String.class, Long.class);
    }

    @Test
    void concurrent_merge_calls_lose_no_write() {
        Caller.onAll(consort.groups(), 2, group -> () -> {
            Map<String, Long> map = DistributedMap.of(group, "m", String.class, long.class);
            IntStream.range(0, 50).forEach(i -> map.merge("n", 1L, Long::sum));
            return 0;
        });
        assertEquals(Optional.of(300L), map("a").getLinearizable("n"));
    }

    @Test
    void compute_merge_and_replace_keep_the_components_that_their_release_does_not_know() {
        record Old(int x) {}
        var current = DistributedMap.of(consort.group("a"), "p", String.class, Point.class);
        var old = DistributedMap.of(consort.group("b"), "p", String.class, Old.class);
        current.put("k", new Point(0, List.of("kept")));

        old.compute("k", (key, point) -> new Old(point.x() + 1));
        old.merge("k", new Old(1), (one, other) -> new Old(one.x() + other.x()));
        assertEquals(new Old(2), old.replace("k", new Old(3)));
        assertTrue(old.replace("k", new Old(3), new Old(4)));

        old.entrySet().forEach(entry -> entry.setValue(new Old(entry.getValue().x() + 1)));

        assertEquals(new Point(5, List.of("kept")), current.get("k"));
    }

    @Test
    void compute_function_that_writes_its_own_key_is_refused() {
        var map = map("a");

        assertThrows(IllegalStateException.class, () -> map.compute("k", (key, old) -> map.put(key, 1L)));

        assertEquals(Map.of(), map);
    }

    @Test
    void compute_function_may_mutate_and_return_the_old_value() {
        Map<String, byte[]> map = DistributedMap.of(consort.group("a"), "b", String.class, byte[].class);
        map.put("k", new byte[1]);
        map.compute("k", (key, old) -> {
            old[0]++;
            return old;
        });
        assertTrue(map.values().contains(new byte[] {1}));
    }

    @Test
    void remove_if_keeps_a_value_that_was_replaced_after_the_predicate_tested_it() {
        map("a").put("k", 1L);
        assertFalse(map("a").values().removeIf(value -> map("b").put("k", 2L) != null));
        assertEquals(2, map("a").get("k"));
    }

    @Test
    void a_listener_sees_writes_removals_and_expiry_and_may_use_the_map() throws InterruptedException {
        DistributedMap<String, Long> b = map("b");
        b.listen(new DistributedMap.Listener<>() {
            @Override
            public void changed(String key, Optional<Long> value) {
                b.getLinearizable(key);
                events.add(key + "=" + value);
                throw new IllegalStateException("planted");
            }

            @Override
            public void expired(String key) {
                events.add(key + " expired");
            }
        });
        map("a").put("k", 1L);
        map("c").remove("k");
        map("a").put("t", 2L, Duration.ofMillis(50));

        for (String expected : List.of("k=Optional[1]", "k=Optional.empty", "t=Optional[2]", "t expired")) {
            assertEquals(expected, Caller.next(events));
        }
        assertTrue(b.isEmpty());
    }

    @Test
    void compute_and_merge_keep_the_time_to_live_of_an_entry_but_put_clears_it() {
        DistributedMap<String, Long> map = map("a");
        DistributedMap<String, Long> expiring = map.withTimeToLive(Duration.ofMillis(100));
        expiring.putAll(Map.of("put", 1L, "merged", 1L, "renewed", 1L));
        map.put("put", 2L);
        map.withTimeToLive(Duration.ofDays(1)).merge("renewed", 1L, Long::sum);

        // Each merge adds 1 to the value, so the result is 1 only after the entry has expired.
        Caller.awaitAt(consort.group("a"), () -> Long.valueOf(1).equals(map.merge("merged", 1L, Long::sum)));

        assertEquals(Set.of("put", "merged", "renewed"), map.keySet());
    }

    @Test
    void empty_string_keys_record_keys_and_custom_codec_values_are_read_back_unchanged() {
        Codec<Instant> seconds = Codec.of(
                time -> Utf8.encode(String.valueOf(time.getEpochSecond())),
                bytes -> Instant.ofEpochSecond(Long.parseLong(new String(bytes, StandardCharsets.UTF_8))));
        Map<Point, Instant> times = DistributedMap.of(consort.group("a"), "t", Codec.of(Point.class), seconds);
        times.put(new Point(1, List.of("x")), Instant.EPOCH);
        assertEquals(Map.of(new Point(1, List.of("x")), Instant.EPOCH), new HashMap<>(times));

        Map<String, Long> odd = Map.of("", 1L, "\0", 2L, "\0\0", 3L);
        map("a").putAll(odd);
        assertEquals(odd, new HashMap<>(map("a")));
        assertThrows(IllegalArgumentException.class, () -> Codec.of(Thread.class));
    }

    @Test
    void put_over_a_value_of_another_type_stores_the_new_value_but_throws_naming_the_key() {
        map("a").put("k", 1L);
        Map<String, Point> points = DistributedMap.of(consort.group("a"), "m", String.class, Point.class);
        Point point = new Point(1, List.of());
        String message = assertThrows(IllegalArgumentException.class, () -> points.put("k", point))
                .getMessage();
        assertTrue(message.matches(".*key k in table 'map.m'.*has taken effect.*Point.*"), message);
        assertEquals(point, points.get("k"));
    }

    @Test
    void slow_compute_is_not_starved_by_fast_writers_and_runs_on_the_calling_thread() {
        var slow = DistributedMap.of(consort.group("a"), "totals", String.class, Long.class);
        var fast = DistributedMap.of(consort.group("b"), "totals", String.class, Long.class);
        Thread caller = Thread.currentThread();
        List<Caller<?>> waiting = new ArrayList<>();
        Database database = consort.group("a").get(Database.class);
        LongSupplier refused = () -> database.statistics().number("database.refused");

        Long result = slow.compute("k", (key, old) -> {
            assertEquals(caller, Thread.currentThread());
            if (old == null) {
                fast.put("k", 1L);
                return -1L;
            }
            long before = refused.getAsLong();
            waiting.add(Caller.start(() -> fast.merge("k", 100L, Long::sum)));
            waiting.add(Caller.start(() -> fast.put("k", 100L)));
            Caller.awaitAt(consort.group("a"), () -> refused.getAsLong() >= before + 2);
            return old + 1;
        });

        assertEquals(2L, result);
        waiting.forEach(Caller::join);
    }

    @Test
    void reordered_record_components_are_read_by_name_and_renamed_components_are_rejected() {
        record Old(String from, String to) {}
        record Reordered(String to, String from) {}
        record Renamed(String payee, String payer) {}
        Group group = consort.group("a");
        DistributedMap.of(group, "r", Old.class, Old.class).put(new Old("a", "b"), new Old("c", "d"));

        assertEquals(
                new Reordered("d", "c"),
                DistributedMap.of(group, "r", Reordered.class, Reordered.class).get(new Reordered("b", "a")));
        var otherKeys = DistributedMap.of(group, "r", Renamed.class, Old.class);
        for (Executable call : List.<Executable>of(
                () -> DistributedMap.of(group, "r", Old.class, Renamed.class).get(new Old("a", "b")),
                () -> otherKeys.get(new Renamed("b", "a")),
                () -> otherKeys.put(new Renamed("b", "a"), new Old("", "")))) {
            assertTrue(assertThrows(IllegalArgumentException.class, call)
                    .toString()
                    .contains("Renamed"));
        }
    }

    private static final class V1 {
        record Line(String product) {}

        record Cart(String owner, int items, List<Line> lines) {}
    }

    private static final class V2 {
        record Line(String product, long cents) {}

        record Cart(int items, List<Line> lines, Optional<String> coupon, Set<String> tags) {}
    }

    @Test
    void records_may_gain_or_lose_components_and_conditional_writes_compare_decoded_values() {
        var before = DistributedMap.of(consort.group("a"), "c", String.class, V1.Cart.class);
        var after = DistributedMap.of(consort.group("a"), "c", String.class, V2.Cart.class);
        before.put("k", new V1.Cart("ann", 1, List.of(new V1.Line("tea"))));
        V2.Cart read = new V2.Cart(1, List.of(new V2.Line("tea", 0)), Optional.empty(), Set.of());
        V2.Cart next = new V2.Cart(2, List.of(), Optional.of("x"), Set.of("new"));

        assertEquals(read, after.get("k"));
        assertTrue(after.containsValue(read) && after.entrySet().contains(Map.entry("k", read)));
        assertFalse(after.replace("k", next, next));
        assertTrue(after.replace("k", read, next));
        assertFalse(before.remove("k", new V1.Cart("ann", 1, List.of())));
        assertTrue(before.remove("k", new V1.Cart("ann", 2, List.of())));
    }

    @Test
    void replace_is_rejected_for_a_value_that_decodes_differently_each_time() {
        record Stamped(String product, UUID id) {
            Stamped {
                id = id == null ? UUID.randomUUID() : id;
            }
        }
        DistributedMap.of(consort.group("a"), "s", String.class, V1.Line.class).put("k", new V1.Line("tea"));
        var map = DistributedMap.of(consort.group("a"), "s", String.class, Stamped.class);

        assertThrows(IllegalArgumentException.class, () -> map.replace("k", map.get("k"), new Stamped("tea", null)));
    }

    @Test
    void changing_the_type_of_a_value_component_or_adding_a_key_component_is_rejected() {
        record Wider(String owner, long items) {}
        Group group = consort.group("a");
        DistributedMap.of(group, "c", V1.Line.class, V1.Cart.class)
                .put(new V1.Line("k"), new V1.Cart("ann", 1, List.of()));

        var wider = DistributedMap.of(group, "c", V1.Line.class, Wider.class);
        String message = assertThrows(IllegalArgumentException.class, () -> wider.get(new V1.Line("k")))
                .getMessage();
        assertTrue(message.matches(".*component 'items' of .*Wider.*"), message);
        var otherKeys = DistributedMap.of(group, "c", V2.Line.class, V1.Cart.class);
        assertThrows(IllegalArgumentException.class, () -> otherKeys.get(new V2.Line("k", 0)));
    }

    @Test
    void accessing_a_map_of_longs_with_another_key_or_value_type_is_rejected() {
        Group group = consort.group("a");
        DistributedMap.of(group, "n", Long.class, Long.class).put(1L, 2L);

        for (Class<?> other : List.of(Double.class, String.class)) {
            assertThrows(
                    IllegalArgumentException.class,
                    () -> DistributedMap.of(group, "n", Long.class, other).get(1L));
        }
        assertThrows(
                IllegalArgumentException.class,
                () -> DistributedMap.of(group, "n", Integer.class, Long.class).get(1));
        assertThrows(
                IllegalArgumentException.class,
                () -> DistributedMap.of(group, "n", String.class, Long.class).put("1", 2L));
    }
}
