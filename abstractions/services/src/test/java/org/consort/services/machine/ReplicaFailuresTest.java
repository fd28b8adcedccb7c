package org.consort.services.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consort.Group.Condition.Kind;
import org.consort.services.machine.Inventory.Warehouse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replicas that throw errors, compute other results, or hang. */
class ReplicaFailuresTest extends InventoryFixture {

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void an_error_fails_the_replica_until_it_has_the_state_of_the_others(int victim) {
        List<Warehouse> objects = startAll();
        objects.get(victim).fatalQuantity = 7;

        assertTrue(cluster.settled(proxy(victim).reserve(7)));

        assertCondition(victim, Kind.MODEL_FAILED, "OutOfMemoryError");
        reserve(3, 1);
        cluster.tick(3);
        assertHealthy();
        assertEquals(10, objects.get(victim).reserved);
    }

    @ParameterizedTest
    @ValueSource(strings = {"active", "hot-standby"})
    void a_call_that_fails_every_object_has_no_effect_and_the_service_recovers(String with) {
        algorithm = with;
        startAll().forEach(object -> object.fatalQuantity = 7);
        reserve(1, 10);

        Throwable failure = cluster.failure(proxy(1).reserve(7));
        cluster.tick(3);

        assertTrue(failure.getMessage().contains("OutOfMemoryError"), failure.toString());
        assertReserved(10);
        assertHealthy();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void a_replica_that_differs_is_ejected_and_its_caller_gets_the_result_of_the_majority(int victim) {
        List<Warehouse> objects = startAll();
        reserve(1, 10);
        objects.get(victim).reserved = 99;

        assertEquals(10, cluster.settled(proxy(victim).reserved()));

        assertCondition(victim, Kind.MODEL_FAILED, "ejected");
        assertEquals(1, cluster.at(0).list().get(NAME).mismatches());
        cluster.tick(3);
        assertEquals(10, objects.get(victim).reserved);
        assertHealthy();
    }

    @Test
    void the_longest_serving_of_two_replicas_decides() {
        start(0, new Warehouse(100));
        start(1, new Warehouse(5));

        assertTrue(cluster.settled(proxy(1).reserve(10)));

        assertCondition(1, Kind.MODEL_FAILED, "reserve(int)");
    }

    @Test
    void the_checkpoint_of_a_replica_that_differs_never_reaches_the_log() {
        List<Warehouse> objects = startAll();
        reserve(1, 10);
        objects.get(0).reserved = 99;
        proxy(0).reserved();
        cluster.at(0).checkpoint(NAME);
        // The first replica saves its state before the others have voted.
        while (cluster.orderNext()) {
            cluster.nodes.get(0).settle();
        }

        cluster.settle();
        cluster.restart();
        start(0, new Warehouse(100));

        assertReserved(10);
    }

    @Test
    void the_pause_before_a_failed_object_starts_again_grows() {
        start(0, new Warehouse(100));
        Warehouse broken = new Warehouse(100);
        broken.canLoad = false;
        start(1, broken);

        cluster.tick(126);

        assertEquals("7", cluster.at(1).statistics().get("services.failures"));
    }

    @Test
    void a_call_that_does_not_end_is_a_condition() {
        Cluster.Node node = cluster.nodes.get(0);
        List<List<Kind>> seen = new ArrayList<>();
        start(0, new Warehouse(100) {
            @Override
            public CompletableFuture<Boolean> reserve(int quantity) {
                for (int seconds = 0; seconds < 30; seconds++) {
                    node.fireTimers();
                }
                seen.add(node.kinds());
                return super.reserve(quantity);
            }
        });

        reserve(1, 1);
        cluster.tick(1);

        assertEquals(List.of(List.of(Kind.MODEL_DEGRADED)), seen);
        assertHealthy();
    }
}
