package org.consort.objects;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.consort.ConsortException;
import org.consort.Group;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.database.Database;
import org.consort.database.DatabaseError;
import org.consort.database.ExtendedDatabase;
import org.consort.database.Key;
import org.consort.database.LockHandle;
import org.consort.database.LockRequest;
import org.consort.database.Transaction;
import org.consort.junit.ConsortExtension;
import org.consort.spi.ThreadRole;
import org.consort.testkit.transport.Await;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class AsyncWritesTest {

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

    /** Makes all later asynchronous writes to the map wait, until the returned future is completed. */
    private CompletableFuture<Void> holdBackWrites() {
        map.put("first", 0);
        CompletableFuture<Void> gate = new CompletableFuture<>();
        Table table = Table.of(group, "map.m");
        Key key = Key.of("first");
        var write = new WriteBatch.Write(
                key, Transaction.builder().get(table.name(), key).delete(table.name(), key), 0);
        submitAfter(gate, table, write);
        return gate;
    }

    private static void submitAfter(CompletableFuture<?> gate, Table table, WriteBatch.Write write) {
        table.session()
                .asyncWrites()
                .submitTentative(
                        table,
                        write,
                        same -> gate.thenApply(open -> same).join(),
                        row -> new WriteResult.Known<>(() -> row));
    }

    @Test
    void writes_take_effect_in_order_and_listeners_see_every_value() throws InterruptedException {
        BlockingQueue<Optional<Integer>> seen = new LinkedBlockingQueue<>();
        map.listen((key, value) -> {
            if (key.equals("k0")) {
                seen.add(value);
            }
        });

        // The table does not exist yet, so the first writes fail and are retried.
        var futures = IntStream.range(0, 1_000)
                .mapToObj(i -> map.putAsync("k" + i % 10, i))
                .toList();
        assertEquals(Optional.of(990), map.removeAsync("k0").join());

        for (int i = 0; i < 1_000; i++) {
            assertEquals(
                    i < 10 ? Optional.empty() : Optional.of(i - 10),
                    futures.get(i).join());
        }
        for (int i = 0; i < 1_000; i += 10) {
            assertEquals(Optional.of(i), Caller.next(seen));
        }
        assertEquals(Optional.empty(), Caller.next(seen));
    }

    @Test
    void queued_writes_are_batched_into_one_log_entry() {
        var gate = holdBackWrites();
        var futures =
                IntStream.range(0, 100).mapToObj(i -> map.putAsync("k" + i, i)).toList();
        gate.complete(null);
        futures.forEach(CompletableFuture::join);

        long revisions = IntStream.range(0, 100)
                .mapToLong(i ->
                        database.get("map.m", Key.of("k" + i)).orElseThrow().revision())
                .distinct()
                .count();
        // Some of the writes may have been batched with the write that holds the others back.
        assertTrue(revisions <= 2, revisions + " revisions");
    }

    @Test
    void writes_to_a_key_reserved_by_a_transaction_stay_in_order_and_do_not_delay_other_keys() throws Exception {
        map.put("k", 0);
        LockHandle turn = ExtendedDatabase.of(database)
                .acquireTurn(LockRequest.exclusive("map.m", Key.of("k")))
                .join();
        List<CompletableFuture<Optional<Integer>>> waiting = new ArrayList<>();
        for (int i = 1; i <= 20; i++) {
            waiting.add(map.putAsync("k", i));
            map.putAsync("other", i);
        }

        assertEquals(Optional.of(20), map.removeAsync("other").get(30, TimeUnit.SECONDS));
        assertEquals(0, map.local().get("k"));

        database.unlock(turn).join();
        IntStream.rangeClosed(21, 40).forEach(i -> waiting.add(map.putAsync("k", i)));
        assertEquals(
                IntStream.range(0, 40).mapToObj(Optional::of).toList(),
                waiting.stream().map(CompletableFuture::join).toList());
    }

    @Test
    void each_batched_addition_gets_its_own_result_and_an_overflow_fails_only_that_addition() {
        DistributedCounter counter = DistributedCounter.of(group, "n");
        counter.setAsync(10);
        List<CompletableFuture<Long>> futures = new ArrayList<>();
        IntStream.range(0, 100).forEach(i -> futures.add(counter.incrementAndGetAsync()));
        CompletableFuture<Long> overflow = counter.addAndGetAsync(Long.MAX_VALUE);
        IntStream.range(0, 100).forEach(i -> futures.add(counter.incrementAndGetAsync()));

        assertEquals(
                LongStream.rangeClosed(11, 210).boxed().toList(),
                futures.stream().map(CompletableFuture::join).toList());
        assertTrue(Outcome.of(overflow).join().isRejected(DatabaseError.CONFLICT));
        assertEquals(210, counter.get());
    }

    @Test
    void each_batched_write_keeps_the_fence_time_to_live_and_key_type_of_its_map_view() {
        DistributedLock lock = DistributedLock.of(group, "x");
        map.put("kept", 0);
        var gate = Caller.start(this::holdBackWrites).join();
        lock.lock();
        var fenced = map.putAsync("fenced", 1);
        var otherKey = DistributedMap.of(group, "m", Long.class, Integer.class).putAsync(1L, 2);
        var expiring = map.unfenced().withTimeToLive(Duration.ofMillis(1)).putAsync("expiring", 3);
        database.unlock(lock.grant().handle()).join();
        assertThrows(LockLostException.class, lock::unlock);

        gate.complete(null);

        assertTrue(Outcome.of(fenced).join().isRejected(DatabaseError.STALE_TOKEN));
        assertInstanceOf(IllegalArgumentException.class, Caller.failureOf(otherKey));
        expiring.join();
        Caller.awaitRows(group, "map.m", 1);
        assertEquals(Map.of("kept", 0), map);
    }

    /** Runs a call whose asynchronous writes are held back until the call has returned or waits. */
    private <T> T withSlowWrites(Callable<T> call) {
        var gate = holdBackWrites();
        Caller<T> caller = Caller.start(call);
        Await.real(30_000)
                .until(
                        "it waits",
                        () -> caller.result().isDone()
                                || Stream.of(caller.thread().getStackTrace())
                                                .anyMatch(frame ->
                                                        frame.getMethodName().matches("awaitWrites|release"))
                                        && caller.thread().getState() != Thread.State.RUNNABLE);
        gate.complete(null);
        return caller.join();
    }

    @Test
    void later_reads_and_blocking_writes_follow_an_asynchronous_write() {
        List<Callable<Object>> calls = List.of(
                () -> map.get("k"),
                () -> map.put("k", 0),
                () -> map.merge("k", 0, Integer::sum),
                () -> map.values().stream().reduce(0, Integer::sum),
                () -> {
                    DistributedCounter.of(group, "ready").set(1);
                    return map.local().get("k");
                },
                () -> {
                    Topic.of(group, "done", String.class).publish("k");
                    return map.local().get("k");
                });
        for (int i = 0; i < calls.size(); i++) {
            int value = i + 1;
            assertEquals(value, withSlowWrites(() -> {
                map.putAsync("k", value);
                return calls.get(value - 1).call();
            }));
        }
    }

    @Test
    void lock_is_released_after_the_asynchronous_writes_under_it_also_those_of_other_threads() {
        DistributedLock lock = DistributedLock.of(group, "x");

        Map<String, Integer> afterUnlock = withSlowWrites(() -> {
            lock.lock();
            var fenced = map.fencedBy(lock.grant());
            map.unfenced().putAsync("own", 1);
            Caller.start(() -> fenced.putAsync("other", 2)).join();
            lock.unlock();
            return Map.copyOf(map.local());
        });

        assertEquals(Map.of("own", 1, "other", 2), afterUnlock);
    }

    @Test
    void node_leaves_after_its_asynchronous_writes() {
        Group b = consort.start("b");
        consort.awaitView("a", "b");
        var gate = holdBackWrites();
        map.putAsync("k", 1);

        CompletableFuture<Void> left = group.leave();
        b.readPoint().join();
        gate.complete(null);
        left.join();

        assertEquals(Map.of("k", 1), DistributedMap.of(b, "m", String.class, Integer.class));
    }

    @Test
    void leaders_writes_take_effect_when_its_node_leaves() {
        Group b = consort.start("b");
        consort.awaitView("a", "b");
        var gate = holdBackWrites();
        CompletableFuture<Thread> leader = new CompletableFuture<>();
        LeaderElection.of(group, "e").run(grant -> {
            map.putAsync("k", 1);
            leader.complete(Thread.currentThread());
        });
        leader.join();

        CompletableFuture<Void> left = group.leave();
        Await.real(30_000)
                .until(
                        "the task has ended",
                        () -> LeaderElection.of(b, "e").leader().isEmpty());
        gate.complete(null);
        left.join();

        assertEquals(Map.of("k", 1), DistributedMap.of(b, "m", String.class, Integer.class));
    }

    @Test
    void loop_over_one_key_waits_when_it_is_too_many_round_trips_ahead() {
        var gate = holdBackWrites();
        AtomicInteger accepted = new AtomicInteger();
        var loop = Caller.start(() -> {
            IntStream.range(0, 2 * AsyncWrites.REPEATS_LIMIT).forEach(i -> {
                map.putAsync("k", i);
                accepted.incrementAndGet();
            });
            return map.get("k");
        });
        Await.real(30_000).until("it waits", () -> loop.thread().getState() == Thread.State.TIMED_WAITING);

        assertEquals(1 + AsyncWrites.REPEATS_LIMIT, accepted.get());
        gate.complete(null);
        assertEquals(2 * AsyncWrites.REPEATS_LIMIT - 1, loop.join());
    }

    @Test
    void completion_callback_can_wait_for_a_later_write_of_the_same_batch() {
        var gate = holdBackWrites();
        var futures =
                IntStream.range(0, 16).mapToObj(i -> map.putAsync("k" + i, i)).toList();
        var stage = futures.get(14).thenApply(previous -> {
            futures.get(15).join();
            return map.putAsync("k0", -1).join();
        });

        gate.complete(null);

        assertEquals(Optional.of(0), stage.join());
    }

    @Test
    void more_stages_than_threads_can_each_wait_for_a_write_of_their_own() {
        int count = ListenerPool.MAX_THREADS + 500;
        var gate = holdBackWrites();
        var stages = IntStream.range(0, count)
                .mapToObj(i -> map.putAsync("outer" + i, i)
                        .thenRun(() -> map.putAsync("inner" + i, i).join()))
                .toList();

        gate.complete(null);
        stages.forEach(CompletableFuture::join);

        assertEquals(2 * count, map.size());
    }

    @Test
    void full_write_queue_blocks_a_normal_thread_and_rejects_a_group_callback_as_busy() {
        var large = DistributedMap.of(group, "m", String.class, byte[].class);
        byte[] value = new byte[AsyncWrites.LIMIT_BYTES / 16];
        var gate = holdBackWrites();
        IntStream.range(0, 15).forEach(i -> large.putAsync("k" + i, value));

        List<CompletableFuture<?>> inCallback = new ArrayList<>();
        ThreadRole.CALLBACK.run(() -> inCallback.add(large.putAsync("refused", value)));
        var waiter = Caller.start(() -> large.putAsync("last", value));
        Await.real(30_000).until("it waits", () -> waiter.thread().getState() == Thread.State.TIMED_WAITING);

        assertEquals(
                Outcome.Reason.BUSY,
                assertInstanceOf(NotExecutedException.class, Caller.failureOf(inCallback.get(0)))
                        .reason());
        assertFalse(waiter.result().isDone());
        gate.complete(null);
        waiter.join().join();
        assertEquals(16, large.size());
    }

    @Test
    void messages_are_sent_without_waiting_for_each_other_and_only_the_memory_limits_them() {
        Table table = Table.of(group, Topic.TABLE);
        Key key = Key.of("permanent");
        table.commit(Transaction.builder().put(table.name(), key, new byte[1]));
        long before = database.statistics().number("database.history.writes");
        CompletableFuture<Void> gate = new CompletableFuture<>();
        var first = new WriteBatch.Write(key, Transaction.builder().put(table.name(), key, new byte[1]), 1);
        var messages = Collections.nCopies(100, first);

        assertEquals(100, MessageBatch.send(table, messages).size());
        assertEquals(before + 100, database.statistics().number("database.history.writes"));

        submitAfter(gate, table, first);
        Topic<byte[]> topic = Topic.of(group, "t", byte[].class);
        IntStream.range(0, 2 * AsyncWrites.REPEATS_LIMIT).forEach(i -> topic.publishAsync(new byte[1]));
        byte[] large = new byte[AsyncWrites.LIMIT_BYTES / 16];
        IntStream.range(0, 15).forEach(i -> topic.publishAsync(large));
        var waiter = Caller.start(() -> topic.publishAsync(large));
        Await.real(30_000).until("it waits", () -> waiter.thread().getState() == Thread.State.TIMED_WAITING);
        assertFalse(waiter.result().isDone());
        gate.complete(null);
        waiter.join().join();
    }

    @Test
    void queued_and_later_asynchronous_writes_fail_when_the_node_is_killed() {
        map.put("k", 0);
        ExtendedDatabase.of(database)
                .acquireTurn(LockRequest.exclusive("map.m", Key.of("k")))
                .join();
        var waiting = map.putAsync("k", 1);

        consort.kill("a");

        Stream.of(waiting, map.putAsync("k", 2))
                .forEach(future -> assertInstanceOf(ConsortException.class, Caller.failureOf(future)));
    }
}
