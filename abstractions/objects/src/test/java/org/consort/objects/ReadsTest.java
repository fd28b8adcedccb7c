package org.consort.objects;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.Message;
import org.consort.database.Database;
import org.consort.junit.ConsortExtension;
import org.consort.spi.ThreadRole;
import org.consort.testkit.transport.Await;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ReadsTest {

    @RegisterExtension
    final ConsortExtension consort = ConsortExtension.withMembers(3);

    private DistributedMap<String, Integer> map(String member) {
        return DistributedMap.of(consort.group(member), "m", String.class, Integer.class);
    }

    /** Starts a call, and returns when it waits for the group. */
    private static Caller<Object> waiting(Supplier<Object> call) {
        Caller<Object> caller = Caller.start(call::get);
        Await.real(30_000)
                .until(
                        "it waits",
                        () -> caller.result().isDone() || caller.thread().getState() == Thread.State.TIMED_WAITING);
        return caller;
    }

    @Test
    void only_local_views_and_callbacks_read_stale_data_at_a_member_that_is_cut_off() {
        Group c = consort.group("c");
        var map = map("c");
        map.put("k", 1);
        DistributedCounter.of(c, "n").set(1);
        consort.cut("c");
        map("a").remove("k");
        DistributedCounter.of(consort.group("a"), "n").set(2);

        assertEquals(Map.of("k", 1), map.local());
        assertEquals(1, DistributedCounter.of(c, "n").local().get());
        ThreadRole.CALLBACK.run(() -> assertEquals(Map.of("k", 1), Map.copyOf(map)));
        List<Caller<Object>> reads = List.of(
                waiting(() -> map.getOrDefault("k", -1)),
                waiting(() -> map.containsKey("k")),
                waiting(() -> map.containsValue(1)),
                waiting(map::size),
                waiting(() -> map.keySet().iterator().hasNext()),
                waiting(() -> map.entrySet().contains(Map.entry("k", 1))),
                waiting(() -> map.computeIfPresent("k", (key, stale) -> stale / (stale - 1)) == null),
                waiting(DistributedCounter.of(c, "n")::get));
        consort.heal();

        assertEquals(
                List.of(-1, false, false, 0, false, false, true, 2L),
                reads.stream().map(Caller::join).toList());
    }

    @Test
    void read_does_not_wait_for_a_listener_of_the_group() {
        Group a = consort.group("a");
        map("a").put("k", 1);
        CompletableFuture<Void> entered = new CompletableFuture<>();
        CompletableFuture<Void> read = new CompletableFuture<>();
        a.listen(new GroupListener() {
            @Override
            public void onMessage(Message message) {
                entered.complete(null);
                read.join();
            }
        });
        a.submit(ByteBuffer.allocate(1));
        entered.join();

        try {
            assertEquals(1, map("a").get("k"));
        } finally {
            read.complete(null);
        }
    }

    @Test
    void iterator_shows_the_map_as_it_was_and_continues_if_the_history_is_compacted() {
        var map = map("a");
        Map<String, Integer> zeros = IntStream.range(0, 400).boxed().collect(Collectors.toMap(i -> "k" + i, i -> 0));
        map.putAll(zeros);
        Iterator<Integer> before = map.values().iterator();
        Iterator<String> overtaken = map.keySet().iterator();

        zeros.replaceAll((key, zero) -> 1);
        map.putAll(zeros);

        before.forEachRemaining(value -> assertEquals(0, value));
        Database database = consort.group("a").get(Database.class);
        database.compact(database.revision()).join();
        List<String> keys = new ArrayList<>();
        overtaken.forEachRemaining(keys::add);
        assertEquals(400, keys.size());
    }
}
