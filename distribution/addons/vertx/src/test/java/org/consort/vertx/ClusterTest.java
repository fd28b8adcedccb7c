package org.consort.vertx;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.Context;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.VertxException;
import io.vertx.core.VertxOptions;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import io.vertx.core.shareddata.AsyncMap;
import io.vertx.core.shareddata.Counter;
import io.vertx.core.shareddata.Lock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.consort.Group;
import org.consort.RejectedException;
import org.consort.database.DatabaseError;
import org.consort.junit.ConsortExtension;
import org.consort.objects.Codec;
import org.consort.objects.DistributedMap;
import org.consort.processes.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What Vert.x's own suites in {@code itests/vertx} do not check. */
class ClusterTest {

    @RegisterExtension
    final ConsortExtension consort = ConsortExtension.withMembers(3)
            .settings(settings -> settings.with("suspicion.timeout.ms", "1000").with("database.lock.delay.ms", "0"));

    private final List<Vertx> started = new ArrayList<>();

    public static final class Idle extends VerticleBase {}

    @AfterEach
    void close() {
        started.forEach(vertx -> vertx.close().await());
    }

    private Vertx start(String member) {
        return start(new ConsortClusterProvider(consort.group(member)));
    }

    private Vertx start(ConsortClusterProvider provider) {
        VertxOptions options = new VertxOptions().setHAEnabled(true);
        options.getEventBusOptions().setHost("127.0.0.1");
        Vertx vertx = Vertx.builder()
                .with(options)
                .withClusterManager(provider)
                .buildClustered()
                .await();
        started.add(vertx);
        return vertx;
    }

    private static AsyncMap<String, String> map(Vertx vertx) {
        return vertx.sharedData().<String, String>getAsyncMap("my map").await();
    }

    private static boolean hasNoConsumer(Vertx vertx, String address) {
        return vertx.eventBus()
                .sender(address)
                .write("")
                .transform(sent -> Future.succeededFuture(
                        sent.cause() instanceof ReplyException e && e.failureType() == ReplyFailure.NO_HANDLERS))
                .await();
    }

    @Test
    void excluded_node_returns_with_its_id_and_consumers_but_without_its_locks_and_ha_verticles() {
        ConsortClusterProvider first = new ConsortClusterProvider(consort.group("a"));
        Vertx a = start(first);
        Vertx c = start("c");
        Await.until("both nodes", () -> first.getNodes().size() == 2);
        List<String> nodes = first.getNodes();
        c.eventBus()
                .consumer("echo", message -> message.reply("c"))
                .completion()
                .await();
        c.deployVerticle(Idle.class.getName(), new DeploymentOptions().setHa(true))
                .await();
        Future<Lock> lost = c.sharedData().getLock("account");
        lost.await();
        Counter counter = c.sharedData().getCounter("deposits").await();
        map(c).put("owner", "c").await();
        assertEquals("c", a.eventBus().request("echo", "").await().body());

        consort.pause("c");
        a.sharedData().getLock("account").await();
        map(a).put("owner", "a").await();
        Await.until("the failover", () -> a.deploymentIDs().size() == 1);
        Await.until("the end of the consumer", () -> hasNoConsumer(a, "echo"));
        assertEquals(List.of(first.getNodeId()), first.getNodes());
        consort.resume("c");
        consort.awaitView("a", "b", "c");

        Await.until("the node", () -> first.getNodes().equals(nodes));
        Await.until("the consumer", () -> !hasNoConsumer(a, "echo"));
        assertEquals("c", a.eventBus().request("echo", "").await().body());
        Await.until("the end of the old verticle", () -> c.deploymentIDs().isEmpty());
        assertEquals(1, a.deploymentIDs().size());
        Future<Long> onContext = lost.compose(lock -> counter.incrementAndGet());
        for (Future<?> write : List.of(map(c).put("owner", "c"), map(c).clear(), onContext)) {
            assertEquals(
                    DatabaseError.STALE_TOKEN,
                    assertThrows(RejectedException.class, write::await).errorCode());
        }
        assertEquals("a", map(c).get("owner").await());
        lost.await().release();
        assertEquals(1, counter.incrementAndGet().await());
    }

    @Test
    void neither_a_timeout_nor_closing_leaks_a_lock_or_a_consumer_and_the_group_stays_open() {
        Vertx a = start("a");
        Vertx b = start("b");
        Lock held = a.sharedData().getLock("one").await();
        b.sharedData().getLock("two").await();
        b.eventBus().consumer("echo", message -> {}).completion().await();

        assertThrows(VertxException.class, b.sharedData().getLockWithTimeout("one", 10)::await);
        held.release();
        a.sharedData().getLock("one").await();
        b.sharedData().getLockWithTimeout("one", Long.MAX_VALUE);
        b.close().await();

        a.sharedData().getLock("two").await();
        assertTrue(hasNoConsumer(a, "echo"));
        assertEquals(Group.State.ACTIVE, consort.group("b").state());
    }

    @Test
    void calls_return_while_the_group_is_silent_and_complete_on_their_context() throws Exception {
        Vertx a = start("a");
        AsyncMap<String, String> map = map(a);
        Counter counter = a.sharedData().getCounter("count").await();
        Context context = a.getOrCreateContext();
        CompletableFuture<List<Future<Context>>> calls = new CompletableFuture<>();

        consort.pause("a");
        context.runOnContext(none -> calls.complete(List.<Future<?>>of(
                        map.put("k", "v"),
                        map.get("k"),
                        map.replace("k", "w"),
                        map.clear(),
                        counter.incrementAndGet(),
                        a.sharedData().getLock("lock"),
                        a.eventBus().consumer("echo", message -> {}).completion())
                .stream()
                .map(call -> call.map(result -> Vertx.currentContext()))
                .toList()));
        List<Future<Context>> pending = calls.get(30, TimeUnit.SECONDS);
        assertFalse(pending.stream().anyMatch(Future::isComplete));
        consort.resume("a");

        pending.forEach(call -> assertSame(context, call.await()));
    }

    @Test
    void bad_input_fails_the_future_and_an_unreadable_value_can_be_overwritten() {
        Vertx a = start("a");
        DistributedMap.of(
                        consort.group("a"),
                        SharedMap.storedName("my map"),
                        Codec.of(byte[].class),
                        Codec.of(byte[].class))
                .put(new byte[] {1, 'k'}, new byte[] {99});

        for (Future<?> call : List.of(
                map(a).get("k"),
                map(a).put("k", "v", 0),
                a.sharedData().getLock(""),
                a.sharedData().getCounter(""))) {
            assertThrows(IllegalArgumentException.class, call::await);
        }
        assertNull(map(a).put("k", "v").await());
        assertEquals("v", map(a).get("k").await());
    }

    @Test
    void class_path_selects_the_provider_which_needs_seeds_only_for_a_clustered_vertx() {
        Vertx.vertx().close().await();

        Throwable failure = assertThrows(RuntimeException.class, Vertx.builder().buildClustered()::await);

        assertInstanceOf(IllegalArgumentException.class, failure);
        assertTrue(String.valueOf(failure.getMessage()).contains("consort.group.seeds"), failure::toString);
    }

    @Test
    void own_node_keeps_the_event_bus_on_loopback_and_closes_with_vertx() {
        ConsortClusterProvider provider = new ConsortClusterProvider(
                Optional.empty(), () -> new ClusterSettings(Map.of("CONSORT_LOCAL", "true"), Map.of()));

        Vertx vertx =
                Vertx.builder().withClusterManager(provider).buildClustered().await();
        started.add(vertx);

        assertEquals("127.0.0.1", provider.clusterHost());
        assertEquals(List.of(provider.getNodeId()), provider.getNodes());
        assertTrue(provider.isActive());
        vertx.close().await();
        assertFalse(provider.isActive());
        assertEquals(Group.State.LEFT, provider.group().state());
    }
}
