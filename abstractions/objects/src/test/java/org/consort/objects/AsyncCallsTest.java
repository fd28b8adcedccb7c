package org.consort.objects;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.Message;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.database.Database;
import org.consort.database.Key;
import org.consort.junit.ConsortExtension;
import org.consort.testkit.sim.Seeds;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the asynchronous reads and conditional writes, and the changes of maps. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class AsyncCallsTest {

    @RegisterExtension
    final ConsortExtension consort = ConsortExtension.withMembers(1);

    private Group group;
    private DistributedMap<String, Integer> map;

    private record Narrow(int items) {}

    private record Wide(int items, String owner) {}

    @BeforeEach
    void set_up() {
        group = consort.group("a");
        map = DistributedMap.of(group.nonBlocking(), "m", String.class, Integer.class);
    }

    static LongStream seeds() {
        return Seeds.fixedAndFresh("async-calls", 1, 1);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void unawaited_conditional_writes_give_the_results_of_a_local_map(long seed) {
        compareWithLocalMap(seed, Integer.class, number -> number);
        compareWithLocalMap(seed, Narrow.class, Narrow::new);
    }

    @Test
    void burst_of_writes_to_one_key_keeps_its_order_and_does_not_hold_up_other_keys() {
        List<CompletableFuture<Optional<Integer>>> burst = new ArrayList<>();
        CompletableFuture<CompletableFuture<?>> other = new CompletableFuture<>();
        // No write completes during a callback, so the whole burst is queued.
        group.listen(new GroupListener() {
            @Override
            public void onMessage(Message message) {
                for (int i = 0; i < 1_000; i++) {
                    burst.add(map.putAsync("hot", i));
                }
                other.complete(map.putAsync("other", 0));
            }
        });
        group.submit(ByteBuffer.allocate(1)).join();
        other.join().join();

        for (int i = 1; i < burst.size(); i++) {
            assertEquals(Optional.of(i - 1), burst.get(i).join());
        }
        Database database = group.get(Database.class);
        assertTrue(database.get("map.m", Key.of("other")).orElseThrow().revision()
                < database.get("map.m", Key.of("hot")).orElseThrow().revision());
    }

    @Test
    void unawaited_clear_keeps_its_place_among_writes_and_reads() {
        for (int round = 0; round < 20; round++) {
            for (int i = 0; i < 300; i++) {
                map.putAsync("old" + i, round);
            }
            CompletableFuture<Void> cleared = map.clearAsync();
            CompletableFuture<Optional<Integer>> read = map.getAsync("old299");
            map.putAsync("new" + round, round);

            assertEquals(List.of("new" + round), map.keysAsync().join());
            assertEquals(Optional.empty(), read.join());
            cleared.join();
        }
    }

    private <V> void compareWithLocalMap(long seed, Class<V> type, IntFunction<V> values) {
        Random random = new Random(seed);
        var shared = DistributedMap.of(group.nonBlocking(), type.getSimpleName(), String.class, type);
        Map<String, V> model = new TreeMap<>();
        List<Object> expected = new ArrayList<>();
        List<CompletableFuture<?>> results = new ArrayList<>();
        for (int i = 0; i < 600; i++) {
            String key = "k" + random.nextInt(8);
            V old = values.apply(random.nextInt(3));
            V value = values.apply(random.nextInt(3));
            int kind = random.nextInt(5);
            expected.add(
                    switch (kind) {
                        case 0 -> Optional.ofNullable(model.putIfAbsent(key, value));
                        case 1 -> Optional.ofNullable(model.replace(key, value));
                        case 2 -> model.replace(key, old, value);
                        case 3 -> model.remove(key, old);
                        default -> Optional.ofNullable(model.put(key, value));
                    });
            results.add(
                    switch (kind) {
                        case 0 -> shared.putIfAbsentAsync(key, value);
                        case 1 -> shared.replaceAsync(key, value);
                        case 2 -> shared.replaceAsync(key, old, value);
                        case 3 -> shared.removeAsync(key, old);
                        default -> shared.putAsync(key, value);
                    });
        }

        assertEquals(List.copyOf(model.entrySet()), shared.entriesAsync().join());
        assertEquals(expected, results.stream().map(CompletableFuture::join).toList());
    }

    @Test
    void conditional_writes_compare_decoded_values_and_keep_unknown_components_and_their_order() {
        var wide = DistributedMap.of(group, "c", String.class, Wide.class);
        var narrow = DistributedMap.of(group, "c", String.class, Narrow.class);
        wide.putAll(Map.of("k", new Wide(1, "ann"), "gone", new Wide(1, "bob")));

        var refused = narrow.replaceAsync("k", new Narrow(7), new Narrow(8));
        var swapped = narrow.replaceAsync("k", new Narrow(1), new Narrow(2));
        var replaced = narrow.replaceAsync("k", new Narrow(3));
        var removed = narrow.removeAsync("gone", new Narrow(1));
        var added = narrow.putIfAbsentAsync("gone", new Narrow(5));

        assertEquals(Optional.of(new Wide(3, "ann")), wide.getAsync("k").join());
        assertEquals(
                List.of(false, true, Optional.of(new Narrow(2)), true, Optional.empty()),
                List.of(refused.join(), swapped.join(), replaced.join(), removed.join(), added.join()));
    }

    @Test
    void replacements_from_several_members_each_return_another_previous_value() {
        var other = DistributedMap.of(consort.start("b"), "m", String.class, Integer.class);
        map.put("k", 0);

        var replaced = IntStream.rangeClosed(1, 100)
                .mapToObj(i -> (i % 2 == 0 ? map : other).replaceAsync("k", i))
                .toList();

        Set<Integer> seen = new HashSet<>();
        replaced.forEach(previous -> seen.add(previous.join().orElseThrow()));
        seen.add(map.get("k"));
        assertEquals(101, seen.size());
    }

    @Test
    void value_that_cannot_be_decoded_fails_only_its_own_call() {
        DistributedMap.of(group, "m", String.class, String.class).put("text", "tea");
        var narrow = DistributedMap.of(group, "m", String.class, Narrow.class);

        for (var call : List.of(
                map.getAsync("text"), map.replaceAsync("text", 1, 2), narrow.replaceAsync("text", new Narrow(1)))) {
            assertInstanceOf(IllegalArgumentException.class, Caller.failureOf(call));
        }
        assertInstanceOf(IllegalArgumentException.class, Caller.failureOf(map.replaceAsync("text", 1)));
        assertEquals(
                "tea", DistributedMap.of(group, "m", String.class, String.class).get("text"));
        assertEquals(Optional.empty(), map.putIfAbsentAsync("number", 1).join());
    }

    @Test
    void conditional_writes_share_entries_of_the_log() {
        IntStream.range(0, 5_000).forEach(i -> map.putIfAbsentAsync("k" + i, i));
        IntStream.range(0, 5_000).forEach(i -> map.replaceAsync("k" + i, -i));

        assertEquals(5_000, map.sizeAsync().join());
        Database database = group.get(Database.class);
        long entries = IntStream.range(0, 5_000)
                .mapToLong(i ->
                        database.get("map.m", Key.of("k" + i)).orElseThrow().revision())
                .distinct()
                .count();
        assertTrue(entries < 2_500, entries + " entries");
    }

    @Test
    void absent_counter_compares_as_zero_and_a_comparison_sees_earlier_additions() {
        DistributedCounter counter = DistributedCounter.of(group, "n");

        var results = List.of(
                counter.compareAndSetAsync(1, 2),
                counter.compareAndSetAsync(0, 5),
                counter.incrementAndGetAsync(),
                counter.compareAndSetAsync(5, 9),
                counter.compareAndSetAsync(6, 0),
                counter.compareAndSetAsync(0, 3),
                counter.incrementAndGetAsync(),
                counter.getAsync());

        assertEquals(
                List.of(false, true, 6L, false, true, true, 4L, 4L),
                results.stream().map(CompletableFuture::join).toList());
    }

    @Test
    void each_object_reads_asynchronously() throws InterruptedException {
        map.put("k", 1);
        WorkQueue<Long> queue = WorkQueue.of(group, "q", Long.class);
        queue.add(1L);
        DistributedCountDownLatch latch = DistributedCountDownLatch.of(group, "l", 3);
        latch.countDown();
        LeaderElection election = LeaderElection.of(group, "e");
        BlockingQueue<Object> leaders = new LinkedBlockingQueue<>();
        try (var unused =
                election.run(grant -> leaders.add(election.leaderAsync().join()))) {
            assertEquals(Optional.of(group.self()), Caller.next(leaders));
        }

        assertEquals(List.of("k"), map.keysAsync().join());
        assertTrue(map.containsKeyAsync("k").join() && map.containsValueAsync(1).join());
        assertFalse(
                map.containsKeyAsync("x").join() || map.containsValueAsync(2).join());
        assertEquals(1, queue.sizeAsync().join());
        assertEquals(2, latch.getCountAsync().join());
    }

    @Test
    void reads_of_a_member_that_is_cut_off_wait_within_a_limit_and_block_no_caller() {
        consort.start("b");
        var cutOff = DistributedMap.of(consort.start("c").nonBlocking(), "m", String.class, Integer.class);
        consort.awaitView("a", "b", "c");
        cutOff.put("k", 1);
        consort.cut("c");
        consort.awaitView("a", "b");
        map.put("k", 2);

        var reads = IntStream.range(0, Room.CALLS)
                .mapToObj(i -> cutOff.getAsync("k"))
                .toList();
        assertEquals(
                Outcome.Reason.BUSY,
                assertInstanceOf(NotExecutedException.class, Caller.failureOf(cutOff.getAsync("k")))
                        .reason());
        assertEquals(Optional.of(1), cutOff.local().getAsync("k").join());
        consort.heal();

        reads.forEach(read -> assertEquals(Optional.of(2), read.join()));
        assertEquals(Optional.of(2), cutOff.getAsync("k").join());
    }

    @Test
    void changes_have_their_kind_and_the_previous_value() throws InterruptedException {
        BlockingQueue<String> seen = new LinkedBlockingQueue<>();
        map.watch(change -> seen.add(change.kind() + " " + change.key() + " "
                + change.previous().orElse(0) + " " + change.value().orElse(0)));

        map.put("k", 1);
        map.put("k", 2);
        map.remove("k");
        map.put("brief", 3, Duration.ofMillis(1));

        for (String change :
                List.of("ADDED k 0 1", "UPDATED k 1 2", "REMOVED k 2 0", "ADDED brief 0 3", "EXPIRED brief 3 0")) {
            assertEquals(change, Caller.next(seen));
        }
    }
}
