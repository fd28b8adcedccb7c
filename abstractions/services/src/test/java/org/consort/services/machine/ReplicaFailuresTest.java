package org.consort.services.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.consort.Group.Condition.Kind;
import org.consort.NotExecutedException;
import org.consort.OutcomeUnknownException;
import org.consort.Registration;
import org.consort.service.ServiceInvocationException;
import org.consort.service.ServiceSpec;
import org.consort.services.machine.Inventory.Warehouse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests replicas that throw errors, return results that differ from the other replicas', or hang. */
class ReplicaFailuresTest extends InventoryFixture {

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void replica_that_throws_a_java_error_counts_as_failed_until_it_has_reloaded_the_state(int victim) {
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
    void call_that_throws_a_java_error_at_every_replica_changes_no_state_and_the_service_recovers(String with) {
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
    void diverged_replica_is_ejected_and_its_caller_gets_the_result_of_the_majority(int victim) {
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
    void if_two_replicas_disagree_the_result_of_the_longest_serving_replica_wins() {
        release = Optional.of("unchanged");
        start(0, new Warehouse(100));
        start(1, new Warehouse(5));

        assertTrue(cluster.settled(proxy(1).reserve(10)));

        assertCondition(1, Kind.MODEL_FAILED, "reserve(int)");
    }

    @Test
    void checkpoint_of_a_diverged_replica_never_reaches_the_log() {
        List<Warehouse> objects = startAll();
        reserve(1, 10);
        objects.get(0).reserved = 99;
        proxy(0).reserved();
        cluster.at(0).checkpoint(NAME);
        // The first replica saves its state before the other replicas have voted on the result of the call.
        while (cluster.orderNext()) {
            cluster.nodes.get(0).settle();
        }

        cluster.settle();
        cluster.restart();
        start(0, new Warehouse(100));

        assertReserved(10);
    }

    @Test
    void backoff_between_restarts_of_a_failing_object_grows() {
        start(0, new Warehouse(100));
        Warehouse broken = new Warehouse(100);
        broken.canLoad = false;
        start(1, broken);

        cluster.tick(126);

        assertEquals(7, cluster.at(1).statistics().number("services.failures"));
    }

    @Test
    void hanging_call_raises_a_condition_until_it_returns() {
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

    @ParameterizedTest
    @ValueSource(ints = {300, 360})
    void primary_is_replaced_after_six_minutes_and_only_its_call_fails(int duration) {
        algorithm = ServiceSpec.HOT_STANDBY;
        release = Optional.of("unchanged");
        Cluster.Node node = cluster.nodes.get(0);
        start(0, new Warehouse(100) {
            @Override
            public CompletableFuture<Boolean> reserve(int quantity) {
                for (int seconds = 0; quantity == 7 && seconds < duration; seconds++) {
                    node.fireTimers();
                }
                return super.reserve(quantity);
            }
        });
        start(1, new Warehouse(100));

        List<CompletableFuture<Boolean>> calls =
                Stream.of(1, 2, 7, 20).map(proxy(2)::reserve).toList();
        cluster.tick(3);

        boolean hangs = duration == 360;
        assertEquals(
                List.of(false, false, hangs, false),
                calls.stream().map(CompletableFuture::isCompletedExceptionally).toList());
        assertReserved(hangs ? 23 : 30);
        assertHealthy();
    }

    /** Runs everything except the worker threads of the first member. */
    private void settleWithoutFirstObject() {
        do {
            cluster.nodes.stream().skip(1).forEach(Cluster.Node::settle);
        } while (cluster.orderNext());
    }

    @Test
    void a_node_without_a_replica_gets_its_result_while_the_longest_serving_replica_hangs() {
        startAll();
        cluster.join();

        CompletableFuture<Boolean> order = proxy(3).reserve(1);
        settleWithoutFirstObject();

        assertTrue(order.getNow(false));
    }

    @Test
    void a_replica_whose_call_hangs_is_ejected_when_the_others_have_finished_the_call() {
        release = Optional.of("unchanged");
        Cluster.Node node = cluster.nodes.get(0);
        List<List<Kind>> seen = new ArrayList<>();
        start(0, new Warehouse(100) {
            @Override
            public CompletableFuture<Boolean> reserve(int quantity) {
                settleWithoutFirstObject();
                for (int seconds = 0; seconds < 30; seconds++) {
                    node.fireTimers();
                }
                seen.add(node.kinds());
                return super.reserve(quantity);
            }
        });
        start(1, new Warehouse(100));
        start(2, new Warehouse(100));

        reserve(1, 1);

        assertTrue(seen.get(0).contains(Kind.MODEL_FAILED), seen.toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"active", "hot-standby"})
    void exception_whose_get_message_throws_is_still_reported_to_the_caller(String with) {
        algorithm = with;
        start(0, new Warehouse(100) {
            @Override
            public CompletableFuture<Void> cancelAll() {
                throw new IllegalStateException() {
                    private static final long serialVersionUID = 1L;

                    @Override
                    public String getMessage() {
                        throw new UnsupportedOperationException();
                    }
                };
            }
        });

        assertInstanceOf(ServiceInvocationException.class, cluster.failure(proxy(1).cancelAll()));
        assertHealthy();
    }

    @Test
    void restart_backoff_stays_short_while_no_replica_serves() {
        Warehouse only = new Warehouse(100);
        only.fatalQuantity = 7;
        start(0, only);

        for (int failures = 0; failures < 8; failures++) {
            cluster.failure(proxy(1).reserve(7));
            cluster.tick(2);

            assertHealthy();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"active", "hot-standby"})
    void pending_calls_have_an_unknown_outcome_when_the_last_object_is_withdrawn_for_good(String with) {
        algorithm = with;
        Registration only = start(0, new Warehouse(100));
        CompletableFuture<Boolean> order = proxy(1).reserve(1);
        cluster.orderNext();

        only.close();
        cluster.settle();
        cluster.tick(1);

        assertInstanceOf(OutcomeUnknownException.class, cluster.failure(order));
    }

    @Test
    void call_waiting_for_a_still_loading_local_object_is_answered_once_another_replica_serves() {
        start(1, new Warehouse(100)).close();
        cluster.settle();
        cluster.at(0).replicate(Inventory.class, NAME, new Warehouse(100)).active();
        CompletableFuture<Boolean> order = proxy(0).reserve(1);

        cluster.at(1).replicate(Inventory.class, NAME, new Warehouse(100)).active();
        settleWithoutFirstObject();
        cluster.nodes.get(0).callbacks().forEach(Runnable::run);

        assertTrue(order.getNow(false));
    }

    @Test
    void failed_object_does_not_recreate_a_removed_service_from_its_damaged_state() {
        Warehouse only = new Warehouse(100);
        only.fatalQuantity = 7;
        start(0, only);
        cluster.failure(proxy(1).reserve(7));

        cluster.settled(cluster.at(1).remove(NAME));
        cluster.tick(5);

        assertCondition(0, Kind.MODEL_FAILED, "register a new object");
        assertInstanceOf(NotExecutedException.class, cluster.failure(proxy(1).reserved()));
    }
}
