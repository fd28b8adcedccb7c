package org.consort.services.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.consort.Group.Condition.Kind;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.Registration;
import org.consort.service.ServiceInfo;
import org.consort.services.machine.Inventory.Warehouse;
import org.consort.services.replication.ActiveAlgorithm;
import org.consort.spi.ThreadRole;
import org.consort.spi.replication.Replication;
import org.consort.spi.replication.ReplicationAlgorithm;
import org.consort.spi.replication.ReplicationContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the handover between releases of a service. Only one release executes calls at a time, so changed business
 * logic cannot alter the state unnoticed.
 */
class HandoverTest extends InventoryFixture {

    private final Warehouse stricter = new Warehouse(5);

    private void reserveSilently(int quantity) {
        cluster.settled(proxy(0).reserveSilently(quantity));
    }

    private void startWithOneStandby() {
        start(0, new Warehouse(100));
        start(1, new Warehouse(100));
        start(2, stricter);
    }

    private CompletableFuture<ServiceInfo> register(int at, Warehouse object) {
        cluster.at(at).replicate(Inventory.class, NAME, object).active();
        return cluster.at(at).ready(NAME);
    }

    private void step() {
        cluster.nodes.forEach(Cluster.Node::settle);
        cluster.orderNext();
    }

    private void stepUntil(BooleanSupplier isReached) {
        for (int steps = 0; !isReached.getAsBoolean(); steps++) {
            assertTrue(steps < 1000, "the cluster makes no progress");
            cluster.nodes.forEach(Cluster.Node::settle);
            if (!isReached.getAsBoolean()) {
                cluster.orderNext();
            }
        }
    }

    private Outcome.Reason refusal(CompletableFuture<?> call) {
        return assertInstanceOf(NotExecutedException.class, cluster.failure(call))
                .reason();
    }

    @Test
    void different_release_refuses_to_replay_after_a_crash_even_if_the_only_call_returned_void() {
        startAll();
        reserveSilently(10);
        cluster.restart();

        start(0, stricter);

        assertCondition(0, Kind.MODEL_FAILED, "has stopped without a checkpoint");
        assertInstanceOf(
                IllegalStateException.class, cluster.failure(cluster.at(0).ready(NAME)));
        assertEquals(Outcome.Reason.NO_SUCH_TARGET, refusal(proxy(1).reserved()));

        start(1, new Warehouse(100)).close();

        cluster.settled(cluster.at(0).ready(NAME));
        assertEquals(10, stricter.reserved);
        assertEquals(0, stricter.executed);
        assertHealthy();
    }

    @Test
    void next_release_does_not_replay_calls_if_the_checkpoint_of_a_graceful_stop_failed() {
        Warehouse first = new Warehouse(100);
        start(0, first);
        reserveSilently(10);
        first.canSave = false;
        cluster.leave(0);

        start(0, stricter);

        assertTrue(cluster.nodes.get(0).kinds().contains(Kind.MODEL_FAILED));
        assertEquals(0, stricter.executed);
    }

    @Test
    void operator_can_allow_a_different_release_to_replay_the_logged_calls() {
        startAll();
        reserve(1, 3);
        cluster.restart();
        start(0, stricter);
        start(1, new Warehouse(5));

        cluster.settled(cluster.at(0).acceptReplay(NAME));

        assertReserved(3);
        assertHealthy();
    }

    @Test
    void original_release_recovers_the_service_after_a_replay_allowed_for_another_release_diverged() {
        startAll();
        reserve(1, 10);
        cluster.restart();
        start(0, stricter);

        cluster.failure(cluster.at(0).acceptReplay(NAME));
        assertCondition(0, Kind.MODEL_FAILED, "differs");
        start(1, new Warehouse(100));
        cluster.tick(3);

        assertReserved(10);
        assertCondition(0, Kind.MODEL_DEGRADED, "no failure can be tolerated");
    }

    @Test
    void rolling_upgrade_switches_releases_at_a_single_point_even_if_old_nodes_are_killed() {
        startAll();
        for (int step = 0; step < 3; step++) {
            cluster.crash(0);
            cluster.join();
            cluster.settled(register(2, new Warehouse(5)));

            reserveSilently(10);

            // Only the first order is accepted, because only then does the old release still have more replicas than
            // the stricter new release.
            assertReserved(10);
            assertHealthy();
        }
        assertEquals(0, cluster.at(0).list().get(NAME).mismatches());
    }

    @Test
    void asynchronous_calls_wait_through_a_handover() {
        start(0, new Warehouse(100));
        CompletableFuture<ServiceInfo> ready = register(1, stricter);
        List<CompletableFuture<Boolean>> calls = new ArrayList<>();
        for (int i = 0; i < 1000 && !ready.isDone(); i++) {
            Inventory proxy = proxy(i % 3);
            // Another thread would get BUSY during the pause, and the host would make it wait.
            ThreadRole.CALLBACK.run(() -> calls.add(proxy.reserve(1)));
            step();
            step();
        }
        cluster.settled(ready);

        assertFalse(calls.stream().allMatch(CompletableFuture::isDone));
        cluster.tick(1);
        calls.forEach(call -> assertTrue(cluster.settled(call)));
        assertEquals(calls.size(), stricter.reserved);
    }

    @Test
    void the_old_release_continues_if_the_new_release_crashes_at_any_step_before_it_serves() {
        start(0, new Warehouse(100));
        for (int steps = 1; ; steps++) {
            register(2, new Warehouse(5));
            for (int i = 0; i < steps; i++) {
                step();
            }
            if (cluster.nodes
                    .get(0)
                    .machine
                    .service(NAME)
                    .orElseThrow()
                    .serving()
                    .contains(cluster.nodes.get(2).member.id())) {
                assertTrue(steps > 3, "steps: " + steps);
                return;
            }
            cluster.crash(2);
            cluster.join();
            cluster.settle();

            reserve(1, 10);

            assertReserved(10 * steps);
            assertHealthy();
        }
    }

    @Test
    void a_standby_replica_takes_over_when_the_last_serving_replica_leaves() {
        startWithOneStandby();
        cluster.crash(0);
        reserveSilently(10);

        cluster.leave(0);
        cluster.settle();

        assertReserved(10);
        assertEquals(0, stricter.executed);
    }

    @Test
    void a_standby_replica_makes_its_node_unready_when_the_last_serving_replica_crashes() {
        startWithOneStandby();
        reserveSilently(10);

        cluster.crash(0);
        cluster.crash(0);

        assertCondition(0, Kind.MODEL_FAILED, "has stopped without a checkpoint");
    }

    @Test
    void unfinished_rollout_raises_a_condition_after_ten_minutes() {
        startWithOneStandby();
        cluster.tick(1190);
        assertHealthy();
        assertTrue(cluster.at(2).list().get(NAME).detail().contains("stands by"));

        cluster.tick(10);

        assertCondition(2, Kind.MODEL_DEGRADED, "finish the rollout");
    }

    @Test
    void constructor_parameter_that_differs_at_every_node_raises_a_condition_immediately() {
        for (int at = 0; at < 3; at++) {
            start(at, new Warehouse(at));
        }

        assertCondition(0, Kind.MODEL_DEGRADED, "transient");
    }

    @Test
    void a_release_that_can_not_save_the_state_does_not_take_over() {
        start(0, new Warehouse(100));
        stricter.canSave = false;

        start(1, stricter);

        assertCondition(1, Kind.MODEL_FAILED, "save is broken");
        reserve(1, 10);
    }

    @Test
    void the_old_release_keeps_serving_until_it_can_write_a_checkpoint() {
        Warehouse first = new Warehouse(100);
        start(0, first);
        reserve(1, 10);
        first.canSave = false;

        start(1, stricter);

        assertTrue(cluster.nodes.get(1).messages().contains("can't take over"));
        reserve(1, 10);

        first.canSave = true;
        cluster.tick(60);

        assertEquals(20, stricter.reserved);
        assertHealthy();
    }

    @Test
    void a_release_whose_state_exceeds_the_memory_budget_does_not_take_over() {
        cluster.stateLimitBytes = 4 << 20;
        start(0, new Warehouse(100));
        reserve(1, 10);
        stricter.bytesPerPiece = 1 << 20;

        start(1, stricter);

        assertCondition(1, Kind.MODEL_FAILED, "memory budget");
    }

    @Test
    void an_old_replica_that_hangs_does_not_prevent_the_handover() {
        for (int at = 3; at < 6; at++) {
            cluster.join();
        }
        startAll();
        proxy(1).reserveSilently(10);
        register(3, new Warehouse(5));
        register(4, new Warehouse(5));
        register(5, stricter);

        cluster.tickWithoutWorkers(0, 60);
        CompletableFuture<Integer> reserved = proxy(5).reserved();
        cluster.tickWithoutWorkers(0, 1);

        assertEquals(10, reserved.getNow(0));
    }

    @Test
    void standby_replica_raises_a_condition_when_the_new_release_hangs_while_loading_the_state() {
        start(0, new Warehouse(100));
        register(1, stricter);
        stepUntil(() -> cluster.at(0).list().get(NAME).detail().contains("stands by"));

        cluster.tickWithoutWorkers(1, 61);

        assertCondition(0, Kind.MODEL_DEGRADED, "no replica serves");
    }

    @Test
    void replacing_the_model_bundle_at_a_standby_replica_does_not_change_the_serving_release() {
        Warehouse first = new Warehouse(100);
        start(0, first);
        start(1, stricter);

        cluster.replace(
                0,
                node -> node.services().replicate(Inventory.class, NAME, first).active());
        cluster.tick(10);

        assertFalse(cluster.settled(proxy(0).reserve(10)));
    }

    @Test
    void object_closed_right_after_its_first_reply_includes_that_call_in_its_checkpoint() {
        Registration first = start(0, new Warehouse(100));
        CompletableFuture<Void> call = proxy(1).reserveSilently(10);
        first.close();
        cluster.settle();
        Registration second = cluster.at(1)
                .replicate(Inventory.class, NAME, new Warehouse(100))
                .active();
        stepUntil(call::isDone);

        second.close();
        start(0, stricter);

        assertReserved(10);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void leaving_replica_checkpoints_every_call_it_confirms_while_the_other_replica_closes(boolean mayLeaveAlready) {
        start(0, new Warehouse(100));
        Registration other = start(1, new Warehouse(100));
        start(2, stricter);
        reserve(1, 10);
        CompletableFuture<?> mayLeave = cluster.nodes.get(0).machine.prepareToLeave();
        cluster.nodes.get(0).settle();
        stepUntil(() -> !mayLeaveAlready || mayLeave.isDone());
        CompletableFuture<Void> call = proxy(2).reserveSilently(1);

        other.close();
        cluster.settled(mayLeave);
        cluster.crash(0);

        cluster.settled(call);
        assertReserved(11);
    }

    @Test
    void custom_active_algorithm_also_lets_only_one_release_execute_calls() {
        algorithm = "custom";
        ReplicationAlgorithm custom = new ReplicationAlgorithm() {
            @Override
            public String name() {
                return algorithm;
            }

            @Override
            public boolean isActive() {
                return true;
            }

            @Override
            public Replication create(ReplicationContext context) {
                return new ActiveAlgorithm().create(context);
            }
        };
        cluster.nodes.forEach(node -> node.services().install(custom));
        Registration first = start(0, new Warehouse(100));
        reserveSilently(10);

        first.close();
        start(0, stricter);

        assertReserved(10);
    }

    @Test
    void replacement_of_the_model_bundle_waits_for_the_checkpoint_of_a_just_closed_object() {
        Registration first = start(0, new Warehouse(100));
        reserveSilently(10);

        first.close();
        stepUntil(() -> !cluster.nodes.get(0).machine.isAwaited());

        assertEquals(0, state(0).operationCount());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 5})
    void object_closed_while_the_model_bundle_is_being_replaced_leaves_no_call_to_replay(int stepsPerCall) {
        start(0, new Warehouse(100));
        reserveSilently(10);
        ServicesStateMachine updated = cluster.nodes.get(0).machine;
        List<CompletableFuture<Void>> calls = new ArrayList<>();

        updated.prepareToUpdate();
        for (int steps = 0; updated.isAwaited() || steps < 20; steps++) {
            assertTrue(steps < 1000, "the update waits for ever");
            if (steps % stepsPerCall == 0) {
                calls.add(proxy(1).reserveSilently(10));
            }
            step();
        }
        cluster.settle();
        long acknowledged = calls.stream().filter(CompletableFuture::isDone).count();
        cluster.replace(0, withoutTheObject -> {});
        start(0, stricter);

        assertReserved(10 * (1 + (int) acknowledged));
        assertHealthy();
    }

    @Test
    void object_does_not_inherit_the_serving_role_of_another_release_after_a_bundle_replacement() {
        start(0, new Warehouse(100));
        start(1, new Warehouse(100));
        Cluster.Node old = cluster.nodes.get(2);
        old.holds = true;
        start(2, new Warehouse(100)).close();
        cluster.replace(2, node -> {
            node.holds = true;
            node.services().replicate(Inventory.class, NAME, stricter).active();
        });
        cluster.settle();

        old.release();
        cluster.nodes.get(2).holds = false;
        cluster.nodes.get(2).release();
        cluster.settle();
        reserveSilently(10);

        assertEquals(0, stricter.executed);
        assertHealthy();
    }
}
