package org.consort.services.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consort.Group.Condition.Kind;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.Registration;
import org.consort.VoterId;
import org.consort.service.ServiceInfo;
import org.consort.service.ServiceSpec;
import org.consort.service.Services;
import org.consort.services.machine.Inventory.Warehouse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests upgrades to a stricter release of a service, which accepts only smaller orders. The orders that the first
 * release accepted must be preserved.
 */
class ReleasesTest extends InventoryFixture {

    private final Warehouse stricter = new Warehouse(5);

    @Test
    void rolling_upgrade_to_a_new_release_does_not_re_execute_any_call() {
        startAll();
        reserve(10, 10);

        for (int step = 0; step < 3; step++) {
            cluster.leave(0);
            cluster.join();
            Warehouse next = new Warehouse(5);
            start(2, next);

            assertReserved(100);
            assertEquals(0, next.executed);
        }
        assertHealthy();
    }

    @Test
    void a_new_object_gets_a_fresh_checkpoint_from_a_serving_replica() {
        start(0, new Warehouse(100));
        reserve(10, 10);

        start(1, stricter);

        assertEquals(100, stricter.reserved);
        assertEquals(0, stricter.executed);
    }

    @Test
    void the_only_object_saves_its_state_before_its_registration_is_closed() {
        Warehouse first = new Warehouse(100);
        Registration registration = start(0, first);
        reserve(10, 10);

        registration.close();
        first.reserved = -1;
        start(0, stricter);

        assertReserved(100);
        assertEquals(0, stricter.executed);
    }

    @Test
    void most_recent_checkpoint_wins_when_all_objects_are_withdrawn_at_once() {
        List<Registration> registrations = List.of(start(0, new Warehouse(100)), start(1, new Warehouse(100)));
        reserve(1, 10);
        CompletableFuture<Boolean> last = proxy(0).reserve(10);
        // Only the first member's object runs.
        while (cluster.orderNext()) {
            cluster.nodes.get(0).settle();
        }
        assertTrue(last.join());

        registrations.get(1).close();
        registrations.get(0).close();
        start(2, stricter);

        assertReserved(20);
        assertEquals(0, stricter.executed);
    }

    @Test
    void call_that_is_made_while_the_last_replica_leaves_waits_for_the_next_release() {
        start(0, new Warehouse(100));
        reserve(10, 10);

        cluster.settled(cluster.nodes.get(0).machine.prepareToLeave());
        CompletableFuture<Boolean> late = proxy(1).reserve(10);
        cluster.tick(1);
        cluster.crash(0);
        start(0, stricter);
        cluster.tick(1);

        assertFalse(cluster.settled(late));
        assertReserved(100);
        assertEquals(1, stricter.executed);
    }

    @Test
    void calls_continue_while_one_of_several_replicas_leaves() {
        startAll();
        reserve(1, 10);

        cluster.settled(cluster.nodes.get(0).machine.prepareToLeave());

        assertTrue(cluster.settled(proxy(1).reserve(10)));
    }

    /**
     * Stops two of the three voters, and then submits an order. The order can still reach the log, because the last
     * voter to leave may help to commit entries just after the view that removes it.
     */
    private CompletableFuture<Boolean> orderAfterTheMajorityHasLeft() {
        cluster.voters =
                cluster.nodes.stream().map(node -> VoterId.of(node.member)).toList();
        startAll();
        reserve(1, 10);
        cluster.leave(0);
        cluster.leave(0);
        CompletableFuture<Boolean> order = proxy(0).reserve(1);
        cluster.settle();
        return order;
    }

    @Test
    void next_release_has_the_effects_of_all_confirmed_calls_after_the_voters_were_stopped_one_by_one() {
        orderAfterTheMajorityHasLeft();

        cluster.restart();
        cluster.voters = List.of(VoterId.of(cluster.nodes.get(0).member));
        start(0, stricter);
        cluster.tick(1);

        assertReserved(10);
    }

    @Test
    void replica_resumes_confirming_calls_when_its_view_has_a_majority_of_the_voters_again() {
        CompletableFuture<Boolean> order = orderAfterTheMajorityHasLeft();
        cluster.tick(3);
        assertFalse(order.isDone());

        cluster.voters = List.of(VoterId.of(cluster.nodes.get(0).member));
        cluster.tick(1);

        assertTrue(cluster.settled(order));
    }

    @Test
    void calls_stay_rejected_while_one_voter_prepares_to_leave_and_a_second_has_already_left() {
        cluster.voters =
                cluster.nodes.stream().map(node -> VoterId.of(node.member)).toList();
        startAll();
        cluster.settled(cluster.nodes.get(0).machine.prepareToLeave());

        cluster.leave(1);

        CompletableFuture<Boolean> order = proxy(1).reserve(10);
        cluster.tick(3);
        assertFalse(order.isDone());
        cluster.nodes.get(1).advanceClocks(Services.DEFAULT_TIMEOUT);
        cluster.tick(1);
        assertEquals(
                Outcome.Reason.BUSY,
                assertInstanceOf(NotExecutedException.class, cluster.failure(order))
                        .reason());
    }

    @Test
    void no_call_before_a_requested_checkpoint_is_replayed_after_a_crash() {
        startAll();
        reserve(10, 10);

        cluster.settled(cluster.at(2).checkpoint(NAME));
        cluster.restart();
        start(0, stricter);

        assertReserved(100);
        assertEquals(0, stricter.executed);
    }

    @Test
    void checkpoint_request_is_rejected_if_no_replica_is_serving() {
        start(0, new Warehouse(100)).close();

        assertInstanceOf(
                NotExecutedException.class, cluster.failure(cluster.at(1).checkpoint(NAME)));
        assertInstanceOf(
                NotExecutedException.class, cluster.failure(cluster.at(1).checkpoint("unknown")));
    }

    /**
     * Places one order and then crashes the whole group, so that the log ends immediately after the caller has received
     * its result.
     */
    private void crashAfterOneOrder() {
        startAll();
        CompletableFuture<Boolean> order = proxy(0).reserve(10);
        while (!order.isDone() && cluster.orderNext()) {
            cluster.nodes.forEach(Cluster.Node::settle);
        }
        assertTrue(order.join());
        cluster.restart();
    }

    @Test
    void replay_that_reproduces_the_recorded_results_needs_no_operator_action() {
        crashAfterOneOrder();

        start(0, new Warehouse(100));

        assertReserved(10);
        assertHealthy();
    }

    @Test
    void replay_with_different_results_raises_a_condition_until_the_old_release_has_run() {
        release = Optional.of("unchanged");
        crashAfterOneOrder();

        start(0, stricter);
        cluster.tick(100);

        assertCondition(0, Kind.MODEL_FAILED, "the replay of the calls since the last checkpoint differs");
        assertInstanceOf(
                IllegalStateException.class, cluster.failure(cluster.at(0).ready(NAME)));
        assertInstanceOf(NotExecutedException.class, cluster.failure(proxy(0).reserved()));
        assertEquals(1, stricter.executed, "the replay is not repeated");

        start(1, new Warehouse(100));

        assertEquals(10, stricter.reserved);
        assertHealthy();
    }

    @Test
    void operator_can_accept_a_replay_whose_results_differ_from_the_recorded_results() {
        release = Optional.of("unchanged");
        crashAfterOneOrder();
        start(0, stricter);
        start(1, new Warehouse(5));
        assertInstanceOf(
                NotExecutedException.class, cluster.failure(cluster.at(2).acceptReplay(NAME)));

        cluster.settled(cluster.at(0).acceptReplay(NAME));
        cluster.tick(3);

        assertReserved(0);
        assertHealthy();
        assertEquals(2, cluster.at(0).list().get(NAME).replicas().size());
    }

    @Test
    void a_node_is_unready_until_its_object_has_loaded_the_state() {
        start(0, new Warehouse(100));

        cluster.at(1).replicate(Inventory.class, NAME, stricter).active();
        CompletableFuture<ServiceInfo> ready = cluster.at(1).ready(NAME);
        cluster.nodes.get(1).settle();
        while (cluster.orderNext()) {
            // The second member's worker threads do not run.
            cluster.nodes.get(0).settle();
        }

        assertCondition(1, Kind.MODEL_STARTING, "loading");
        assertFalse(ready.isDone());
        cluster.settled(ready);
        assertHealthy();
    }

    @Tag("full")
    @ParameterizedTest
    @ValueSource(strings = {"active", "hot-standby"})
    void node_whose_release_cannot_load_the_state_is_unready_but_keeps_its_copy_of_the_state(String with) {
        algorithm = with;
        start(0, new Warehouse(100));
        stricter.canLoad = false;

        Registration broken = start(1, stricter);
        reserve(5_000, 1);
        cluster.tick(10);

        assertCondition(1, Kind.MODEL_FAILED, "unknown format");
        assertInstanceOf(
                IOException.class,
                cluster.nodes.get(1).causeOf(NAME + " replica").orElseThrow());
        assertInstanceOf(
                IllegalStateException.class, cluster.failure(cluster.at(1).ready(NAME)));

        cluster.crash(0);
        broken.close();
        start(0, new Warehouse(100));

        assertReserved(5_000);
        assertHealthy();
    }

    @Test
    void object_rejected_for_using_a_different_algorithm_raises_model_failed_at_its_node() {
        start(0, new Warehouse(100));
        algorithm = ServiceSpec.HOT_STANDBY;

        start(1, stricter);

        assertCondition(1, Kind.MODEL_FAILED, "has algorithm 'active'");
    }

    @Test
    void object_rolled_back_from_a_newer_state_format_loads_a_fresh_checkpoint_from_a_serving_replica() {
        release = Optional.of("unchanged");
        start(0, new Warehouse(100));
        Registration newFormat = start(1, new Warehouse(100) {
            @Override
            public void save(OutputStream out) throws IOException {
                out.write(-1);
            }
        });
        reserve(1, 10);

        newFormat.close();
        cluster.settle();
        start(1, stricter);

        assertEquals(10, stricter.reserved);
        assertHealthy();
    }
}
