package org.consort.vertx;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.vertx.core.Vertx;
import io.vertx.core.spi.cluster.NodeInfo;
import io.vertx.core.spi.cluster.NodeListener;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.consort.Group;
import org.consort.junit.ConsortExtension;
import org.consort.objects.DistributedLock;
import org.consort.objects.DistributedMap;
import org.consort.objects.HeldLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class FailoverTest {

    @RegisterExtension
    final ConsortExtension consort = ConsortExtension.withMembers(1);

    private final Vertx vertx = Vertx.vertx();

    private record Seen(List<String> nodes, Set<String> entries, boolean isTurnFree) {}

    @AfterEach
    void close() {
        vertx.close().await();
    }

    private Nodes join(String id) {
        Nodes node = new Nodes(consort.group("a"), id);
        node.announce(new NodeInfo("host", 1, null)).join();
        return node;
    }

    @Test
    void failover_excludes_other_failovers_and_does_not_see_a_node_that_joins_meanwhile() throws Exception {
        Group group = consort.group("a");
        Nodes survivor = join("survivor");
        Nodes failed = join("failed");
        Failover failover = new Failover(group, survivor, vertx);
        Map<String, String> entries = failover.open();
        DistributedMap<String, String> stored = DistributedMap.of(group, "vertx_ha", String.class, String.class);
        stored.put("failed", "{}");
        CompletableFuture<Seen> seen = new CompletableFuture<>();
        survivor.listen(failover.inTurns(new NodeListener() {
            @Override
            public void nodeAdded(String id) {}

            @Override
            public void nodeLeft(String id) {
                stored.put(join("new").self(), "{}");
                boolean isTurnFree = CompletableFuture.supplyAsync(DistributedLock.of(group, "vertx_failover")::tryLock)
                        .join();
                seen.complete(new Seen(survivor.all(), Set.copyOf(entries.keySet()), isTurnFree));
            }
        }));

        failed.close().join();

        assertEquals(new Seen(List.of("survivor"), Set.of("failed"), false), seen.get(30, TimeUnit.SECONDS));
        assertEquals(List.of("new", "survivor"), survivor.all());
    }

    @Test
    void node_that_is_back_before_its_failover_begins_keeps_its_verticles() throws Exception {
        Group group = consort.group("a");
        Nodes survivor = join("survivor");
        Nodes excluded = join("excluded");
        Failover failover = new Failover(group, survivor, vertx);
        Map<String, String> entries = failover.open();
        DistributedMap.of(group, "vertx_ha", String.class, String.class).put("excluded", "{}");
        CompletableFuture<Boolean> isTakenOver = new CompletableFuture<>();
        survivor.listen(failover.inTurns(new NodeListener() {
            @Override
            public void nodeAdded(String id) {}

            @Override
            public void nodeLeft(String id) {
                isTakenOver.complete(entries.get(id) != null);
            }
        }));
        HeldLock turn = DistributedLock.of(group, "vertx_failover").lockAsync().join();

        excluded.close().join();
        join("excluded");
        turn.close();

        assertFalse(isTakenOver.get(30, TimeUnit.SECONDS));
    }
}
