package org.consort.objects;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.consort.Group;
import org.consort.OutcomeUnknownException;
import org.consort.RejectedException;
import org.consort.database.Database;
import org.consort.database.DatabaseError;
import org.consort.database.ExtendedDatabase;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.LockHandle;
import org.consort.database.LockRequest;
import org.consort.database.RowEvent;
import org.consort.database.Transaction;
import org.consort.database.Watch;
import org.consort.database.WatchListener;
import org.consort.junit.ConsortExtension;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests {@code putAll}, {@code clear}, {@code replaceAll}, {@code removeIf}, and the deletion of distributed objects.
 */
class BulkWritesTest {

    @RegisterExtension
    final ConsortExtension consort = ConsortExtension.withMembers(1);

    private Group group;
    private Database database;
    private DistributedMap<String, Integer> map;

    @BeforeEach
    void set_up() {
        group = consort.group("a");
        database = group.get(Database.class);
        map = DistributedMap.of(group, "m", String.class, Integer.class);
    }

    private static Map<String, Integer> entries(int count) {
        Map<String, Integer> entries = new TreeMap<>();
        IntStream.range(0, count).forEach(i -> entries.put(String.valueOf(10_000 + i), i));
        return entries;
    }

    private long commits() {
        return database.statistics().number("database.history.writes");
    }

    private long logIndex() {
        return group.readPoint().join().index();
    }

    @Test
    void put_all_and_clear_write_thousands_of_entries_in_a_few_batches() {
        map.put("10000", -1);
        Set<Long> revisions = ConcurrentHashMap.newKeySet();
        database.watch(Watch.of("map.m", KeyRange.all()), new WatchListener() {
            @Override
            public void changed(long revision, List<RowEvent> events) {
                revisions.add(revision);
            }

            @Override
            public void compacted(long after, long to) {}
        });

        map.putAll(entries(5_000));
        assertEquals(entries(5_000), new HashMap<>(map));
        map.clear();

        assertEquals(0, map.size());
        database.watchProgress().join();
        assertEquals(6, revisions.size());
    }

    @Test
    void replace_all_and_remove_if_write_thousands_of_entries_in_a_few_batches() {
        map.putAll(entries(3_000));
        var other =
                DistributedMap.of(group, "other", String.class, Integer.class).local();
        long before = commits();

        map.replaceAll((key, value) -> value + 1);
        assertTrue(map.values().removeIf(value -> value > 1));
        assertFalse(map.keySet().removeIf(key -> false));

        assertEquals(Map.of("10000", 1), new HashMap<>(map));
        assertEquals(6, commits() - before);

        map.putAll(entries(1_000));
        before = commits();
        map.keySet().removeIf(key -> !other.containsKey(key));
        assertEquals(1, commits() - before, "reading another map does not end a batch");
    }

    @Test
    void remove_all_and_retain_all_of_each_view_write_one_batch() {
        Map<String, Integer> half = entries(300);
        Map<String, Integer> more = entries(1_000);
        List<Predicate<Map<String, Integer>>> calls = List.of(
                any -> any.keySet().removeAll(half.keySet()),
                any -> any.keySet().removeAll(more.keySet()),
                any -> any.keySet().removeAll(List.of("10001", "absent", "10001", "10002")),
                any -> any.keySet().retainAll(half.keySet()),
                any -> any.entrySet().removeAll(half.entrySet()),
                any -> any.entrySet().removeAll(more.entrySet()),
                any -> any.entrySet().removeAll(Map.of("10001", 1, "10002", -1).entrySet()),
                any -> any.entrySet().retainAll(half.entrySet()),
                any -> any.values().removeAll(half.values()),
                any -> any.values().retainAll(half.values()));
        for (var call : calls) {
            Map<String, Integer> expected = entries(600);
            map.putAll(expected);
            long before = commits();

            assertEquals(call.test(expected), call.test(map));
            assertFalse(call.test(map));

            assertEquals(expected, new HashMap<>(map));
            assertEquals(1, commits() - before);
        }
    }

    @Test
    void clear_waits_for_the_turn_of_a_row_inside_a_batch() {
        map.putAll(entries(9));
        LockHandle turn = ExtendedDatabase.of(database)
                .acquireTurn(LockRequest.exclusive("map.m", Key.of("10004")))
                .join();

        var clear = Caller.start(() -> {
            map.clear();
            return map.size();
        });

        Caller.awaitRows(group, "map.m", 5);
        assertEquals(4, map.get("10004"));
        database.unlock(turn).join();
        assertEquals(0, clear.join());
    }

    @Test
    void remove_all_skips_elements_that_cannot_be_keys() {
        map.putAll(entries(10));

        map.keySet().removeAll(List.<Object>of("10001", 1, "x".repeat(9_000), "10002"));

        assertEquals(8, map.size());
    }

    @Test
    void remove_all_of_a_few_keys_does_not_read_the_other_entries() {
        map.putAll(entries(10));
        Set<String> keys = new TreeSet<>(Set.of("10001")) {
            @Override
            public boolean contains(Object key) {
                throw new AssertionError("the entry of " + key + " was read");
            }
        };

        assertTrue(map.keySet().removeAll(keys));
    }

    @Test
    void retain_all_tests_an_entry_again_that_is_written_after_its_test() {
        map.putAll(entries(3));
        Set<Integer> kept = new TreeSet<>(Set.of(2)) {
            @Override
            public boolean contains(Object value) {
                if (value.equals(2)
                        && Caller.start(() -> map.replace("10000", 0, 7)).join()) {
                    Caller.start(() -> map.put("10001", 2)).join();
                }
                return super.contains(value);
            }
        };

        assertTrue(map.values().retainAll(kept));

        assertEquals(Map.of("10001", 2, "10002", 2), new HashMap<>(map));
    }

    @Test
    void remove_if_keeps_an_entry_that_is_written_after_its_test() {
        map.putAll(entries(3));

        assertTrue(map.values().removeIf(value -> {
            if (value == 2) {
                Caller.start(() -> map.put("10001", 1)).join();
            }
            return true;
        }));

        assertEquals(Map.of("10001", 1), new HashMap<>(map));
        assertFalse(map.keySet()
                .removeIf(key -> Caller.start(() -> map.put(key, 7)).join() != null));
    }

    @Test
    void replace_all_repeats_the_function_only_for_entries_that_were_written_meanwhile() {
        map.putAll(entries(4));
        List<Integer> calls = new ArrayList<>();

        map.replaceAll((key, value) -> {
            calls.add(value);
            if (value == 2) {
                Caller.start(() -> List.of(map.remove("10000"), map.put("10001", 10), map.put("10003", 30)))
                        .join();
            }
            return value + 1;
        });

        assertEquals(List.of(0, 1, 2, 30, 10), calls);
        assertEquals(Map.of("10001", 11, "10002", 3, "10003", 31), new HashMap<>(map));
    }

    @Test
    void function_of_a_bulk_write_sees_its_earlier_results() {
        map.putAll(entries(10));

        map.keySet().removeIf(key -> map.size() > 7);
        assertEquals(7, map.size());
        map.keySet().removeIf(key -> map.local().size() > 4);
        map.replaceAll((key, value) -> map.local().getOrDefault(String.valueOf(10_000 + value - 1), 0) + value);

        assertEquals(List.of(6, 13, 21, 30), List.copyOf(map.values()));
    }

    @Test
    void write_of_the_function_follows_its_earlier_results() {
        map.putAll(entries(3));

        map.replaceAll((key, value) -> {
            if (value == 1) {
                map.put("10000", 100);
            } else if (value == 2) {
                map.putAsync("10001", 200).join();
            }
            return -1;
        });

        assertEquals(List.of(100, 200, -1), List.copyOf(map.values()));
        assertThrows(IllegalStateException.class, () -> map.replaceAll((key, value) -> map.put(key, 0)));
    }

    @Test
    void results_before_an_exception_of_the_function_take_effect() {
        map.putAll(entries(4));

        assertThrows(ArithmeticException.class, () -> map.replaceAll((key, value) -> 10 / (2 - value)));

        assertEquals(List.of(5, 10, 2, 3), List.copyOf(map.values()));
    }

    @Test
    void failed_batch_is_reported_even_if_the_function_catches_its_exception() {
        map.putAll(entries(3));
        database.lock(LockRequest.exclusive("map.m", Key.of("10001"))).join();

        RejectedException locked = assertThrows(
                RejectedException.class,
                () -> map.values().removeIf(value -> {
                    if (value == 2) {
                        assertThrows(RejectedException.class, map::size);
                    }
                    return true;
                }));

        assertEquals(DatabaseError.LOCKED, locked.errorCode());
        assertTrue(locked.detail().contains("The first 1 writes"), locked.detail());
        assertEquals(List.of(1, 2), List.copyOf(map.values()));
    }

    @Test
    void longest_key_can_be_replaced_and_removed() {
        map.put("k".repeat(Key.LIMIT - 1), 1);

        map.replaceAll((key, value) -> 2);

        assertTrue(map.values().removeIf(value -> value == 2));
    }

    @Test
    void large_values_and_long_keys_are_split_into_batches_that_fit() {
        var large = DistributedMap.of(group, "large", String.class, byte[].class);
        Map<String, byte[]> entries = new HashMap<>();
        IntStream.range(0, 3).forEach(i -> entries.put("large" + i, new byte[Transaction.MAX_VALUE_BYTES]));
        IntStream.range(0, 1_000).forEach(i -> entries.put("k".repeat(8_000) + i, new byte[0]));

        large.putAll(entries);
        large.replaceAll((key, value) -> value);
        assertEquals(entries.size(), large.size());
        large.clear();
        assertEquals(0, large.size());
    }

    @Nested
    class WithSmallMessages {

        @RegisterExtension
        final ConsortExtension limited =
                ConsortExtension.withMembers(1).settings(settings -> settings.with("message.limit.bytes", "4096"));

        @Test
        void put_all_splits_a_batch_that_exceeds_the_message_size_limit() {
            var small = DistributedMap.of(limited.group("a"), "m", String.class, Integer.class);
            small.putAll(entries(500));
            assertEquals(500, small.size());
        }
    }

    @Test
    void put_all_and_delete_respect_the_time_to_live_and_the_fence_of_a_map_view() {
        DistributedLock lock = DistributedLock.of(group, "x");
        lock.lock();
        DistributedMap<String, Integer> fenced = map.fencedBy(lock.grant());
        fenced.withTimeToLive(Duration.ofMillis(1)).putAll(entries(3_000));
        Caller.awaitRows(group, "map.m", 0);
        fenced.putAll(entries(2));
        lock.unlock();

        for (Runnable late : List.<Runnable>of(() -> fenced.putAll(entries(5)), fenced::delete)) {
            assertEquals(
                    DatabaseError.STALE_TOKEN,
                    assertThrows(RejectedException.class, late::run).errorCode());
        }
        assertEquals(entries(2), new HashMap<>(map));
    }

    @Test
    void rejected_put_all_reports_how_many_entries_it_has_written() {
        database.create("map.m", 1_000).join();

        RejectedException full = assertThrows(RejectedException.class, () -> map.putAll(entries(100)));

        assertEquals(DatabaseError.QUOTA, full.errorCode());
        assertTrue(full.detail().contains("The first " + map.size() + " writes"), full.detail());
        assertEquals(entries(map.size()), new HashMap<>(map));
    }

    @Test
    void put_all_that_fails_after_writing_a_batch_has_an_unknown_outcome() {
        Map<String, Integer> stopsTheNode = new AbstractMap<>() {
            @Override
            public Set<Entry<String, Integer>> entrySet() {
                return new AbstractSet<>() {
                    @Override
                    public Iterator<Entry<String, Integer>> iterator() {
                        return entries(size()).entrySet().stream()
                                .peek(entry -> {
                                    if (entry.getValue() == size() - 1) {
                                        consort.stop("a");
                                    }
                                })
                                .iterator();
                    }

                    @Override
                    public int size() {
                        return 3_000;
                    }
                };
            }
        };

        assertThrows(OutcomeUnknownException.class, () -> map.putAll(stopsTheNode));
    }

    @Test
    void put_all_waits_for_a_key_that_a_transaction_has_reserved() {
        map.put("10005", -1);
        LockHandle turn = ExtendedDatabase.of(database)
                .acquireTurn(LockRequest.exclusive("map.m", Key.of("10005")))
                .join();
        Caller<?> writer = Caller.start(Executors.callable(() -> map.putAll(entries(10))));
        Caller.awaitRows(group, "map.m", 6);
        assertEquals(-1, map.get("10005"));

        database.unlock(turn).join();

        writer.join();
        assertEquals(entries(10), new HashMap<>(map));
    }

    @Test
    void deleting_a_map_drops_its_table_and_its_listener_misses_no_event() throws InterruptedException {
        BlockingQueue<String> events = new LinkedBlockingQueue<>();
        map.listen(new DistributedMap.Listener<>() {
            @Override
            public void changed(String key, Optional<Integer> value) {
                events.add(key + "=" + value.orElse(null));
            }

            @Override
            public void missed() {
                events.add("missed");
            }
        });
        map.put("old", 1);

        map.delete();
        map.delete();

        assertFalse(database.tables().containsKey("map.m"));
        map.put("new", 2);
        for (String expected : List.of("old=1", "old=null", "new=2")) {
            assertEquals(expected, Caller.next(events));
        }
    }

    @Test
    void deleting_a_queue_removes_all_items_and_waiting_workers_receive_later_items() throws InterruptedException {
        WorkQueue<Integer> queue = WorkQueue.of(group, "q", Integer.class);
        WorkQueue<Integer> other = WorkQueue.of(group, "qq", Integer.class);
        other.add(0);
        queue.add(1);
        queue.add(2);
        var acknowledged = queue.take();
        var closed = queue.take();
        long before = logIndex();
        var worker = Caller.start(queue::take);
        // Wait until the worker has tried to claim an item twice: once before it started its watch, and once after.
        Caller.awaitAt(group, () -> logIndex() >= before + 2);

        queue.delete();

        assertFalse(acknowledged.ack());
        closed.close();
        assertEquals(List.of(0L, 1L), List.of(queue.size(), other.size()));
        queue.add(3);
        assertEquals(3, worker.join().value());
        assertTrue(worker.join().ack());
    }

    @Test
    void deleting_a_topic_removes_its_database_row_but_subscribers_still_get_later_messages()
            throws InterruptedException {
        BlockingQueue<Integer> received = new LinkedBlockingQueue<>();
        Topic<Integer> topic = Topic.of(group, "t", Integer.class);
        topic.subscribe(received::add);
        topic.publish(1);

        topic.delete();

        assertEquals(0, requireNonNull(database.tables().get("objects.topics")).rows());
        topic.publish(2);
        assertEquals(List.of(1, 2), List.of(Caller.next(received), Caller.next(received)));
    }
}
