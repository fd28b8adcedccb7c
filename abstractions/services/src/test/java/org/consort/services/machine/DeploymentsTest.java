package org.consort.services.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.util.List;
import java.util.stream.IntStream;
import org.consort.Group.Condition.Kind;
import org.consort.NotExecutedException;
import org.consort.VoterId;
import org.consort.service.ServiceInfo;
import org.consort.service.ServiceInfo.Role;
import org.consort.service.ServiceSpec;
import org.consort.services.machine.Inventory.Warehouse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that only a deployment or an operator replaces the serving release. */
class DeploymentsTest extends InventoryFixture {

    private static final String NONE = "none";

    private void run(int at, String name) {
        cluster.at(at)
                .replicateWith(Inventory.class, NAME, () -> new Warehouse(100))
                .release(name)
                .using(algorithm);
        cluster.settle();
    }

    private void runAll(int nodes, String name) {
        while (cluster.nodes.size() < nodes) {
            cluster.join();
        }
        IntStream.range(0, nodes).forEach(at -> run(at, name));
    }

    private void restart(int at, String name) {
        cluster.settled(cluster.nodes.get(at).machine.prepareToLeave());
        cluster.crashAndRestart(at);
        run(at, name);
    }

    private void addPod(String name) {
        cluster.join();
        run(cluster.nodes.size() - 1, name);
    }

    private void assertServing(String name) {
        assertEquals(
                name,
                cluster.at(0).list().get(NAME).replicas().stream()
                        .filter(replica -> replica.role() == Role.READY)
                        .map(ServiceInfo.Replica::release)
                        .findFirst()
                        .orElse(NONE));
    }

    private void rollOutToHalf() {
        runAll(4, "old");
        restart(3, "new");
        assertServing("old");
        restart(2, "new");
        assertServing("new");
    }

    @ParameterizedTest
    @ValueSource(strings = {ServiceSpec.ACTIVE, ServiceSpec.HOT_STANDBY})
    void restarts_in_the_middle_of_a_rollout_do_not_bring_the_old_release_back(String replication) {
        algorithm = replication;
        rollOutToHalf();

        restart(0, "old");
        restart(1, "old");
        restart(2, "new");

        assertServing("new");
        assertHealthy();
    }

    @Test
    void old_pods_that_return_with_new_names_do_not_bring_the_old_release_back() {
        rollOutToHalf();

        for (int replaced = 0; replaced < 2; replaced++) {
            cluster.crash(0);
            addPod("old");
        }

        assertServing("new");
    }

    @ParameterizedTest
    @ValueSource(strings = {ServiceSpec.ACTIVE, ServiceSpec.HOT_STANDBY})
    void old_release_waits_for_a_command_if_the_new_one_is_gone(String replication) {
        algorithm = replication;
        rollOutToHalf();
        reserve(1, 10);

        cluster.leave(3);
        cluster.leave(2);
        cluster.tick(3);
        assertServing(NONE);
        assertCondition(0, Kind.MODEL_DEGRADED, "service promote");

        cluster.settled(cluster.at(0).promote(NAME));
        assertServing("old");
        assertReserved(10);
        assertHealthy();
    }

    @ParameterizedTest
    @ValueSource(strings = {ServiceSpec.ACTIVE, ServiceSpec.HOT_STANDBY})
    void deploying_the_old_release_again_rolls_back(String replication) {
        algorithm = replication;
        rollOutToHalf();

        restart(2, "old");

        assertServing("old");
    }

    @ParameterizedTest
    @ValueSource(strings = {ServiceSpec.ACTIVE, ServiceSpec.HOT_STANDBY})
    void successors_of_old_pods_wait_while_the_new_release_is_stopped(String replication) {
        algorithm = replication;
        rollOutToHalf();
        reserve(1, 10);
        for (int replaced = 0; replaced < 2; replaced++) {
            cluster.leave(0);
            addPod("old");
        }

        cluster.leave(0);
        assertServing("new");
        cluster.leave(0);
        assertServing(NONE);
        assertCondition(1, Kind.MODEL_FAILED, "no replica serves");
        addPod("new");

        assertServing("new");
        assertReserved(10);
    }

    @Test
    void old_code_does_not_come_back_by_restarting_with_the_parameters_of_the_new_release() {
        run(0, "0000000a-00000010");
        run(1, "0000000b-00000005");

        restart(0, "0000000a-00000005");
        assertServing("0000000b-00000005");
        addPod("0000000a-00000007");
        assertServing("0000000b-00000005");

        restart(0, "0000000b-00000007");
        assertServing("0000000b-00000007");
    }

    @Test
    void rollback_with_new_pod_names_stops_before_the_last_replica_until_it_is_confirmed() {
        runAll(3, "old");
        for (int at = 0; at < 3; at++) {
            restart(at, "new");
        }
        reserve(1, 10);

        addPod("old");
        assertHealthy();
        cluster.leave(0);
        addPod("old");
        restart(3, "old");
        cluster.leave(0);

        assertServing("new");
        assertEquals(List.of(), cluster.nodes.get(1).kinds());
        assertCondition(2, Kind.MODEL_FAILED, "confirm the rollback");
        assertInstanceOf(
                IllegalStateException.class, cluster.failure(cluster.at(2).ready(NAME)));

        cluster.settled(cluster.at(2).promote(NAME));
        assertServing("old");
        assertReserved(10);
        assertHealthy();
    }

    @Test
    void successors_of_a_release_that_was_replaced_at_level_1_take_over_only_until_the_raise() {
        for (boolean isRaised : List.of(false, true)) {
            Cluster old = new Cluster(4, Levels.DEPLOYMENTS);
            for (int at = 0; at < 4; at++) {
                if (at == 2 && isRaised) {
                    old.raiseLevel();
                }
                old.at(at)
                        .replicate(Inventory.class, NAME, new Warehouse(100))
                        .release(at == 1 ? "new" : "old")
                        .active();
                old.settle();
            }

            assertEquals(
                    isRaised ? Role.READY : Role.STANDBY,
                    old.at(0).list().get(NAME).replicas().stream()
                            .filter(replica -> replica.release().equals("new"))
                            .findFirst()
                            .orElseThrow()
                            .role());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {ServiceSpec.ACTIVE, ServiceSpec.HOT_STANDBY})
    void canary_is_not_promoted_by_crashes_and_restarts(String replication) {
        algorithm = replication;
        runAll(3, "old");
        restart(2, "new");

        cluster.crashAndRestart(0);
        assertCondition(2, Kind.MODEL_DEGRADED, "no failure can be tolerated");
        restart(2, "new");
        assertServing("old");
        cluster.crashAndRestart(1);
        assertServing(NONE);
        run(0, "old");
        run(1, "old");

        assertServing("old");
        assertHealthy();
    }

    @Test
    void canary_is_not_promoted_by_stopping_a_durable_group() {
        cluster.voters =
                cluster.nodes.stream().map(node -> VoterId.of(node.member)).toList();
        runAll(3, "old");
        restart(2, "new");

        cluster.leave(0);
        cluster.leave(0);

        assertServing(NONE);
    }

    @ParameterizedTest
    @ValueSource(strings = {ServiceSpec.ACTIVE, ServiceSpec.HOT_STANDBY})
    void operator_promotes_a_canary(String replication) {
        algorithm = replication;
        runAll(3, "old");
        restart(2, "new");
        reserve(1, 10);

        assertInstanceOf(
                NotExecutedException.class, cluster.failure(cluster.at(0).promote(NAME)));
        cluster.settled(cluster.at(2).promote(NAME));

        assertServing("new");
        assertReserved(10);
    }

    @Test
    void broken_release_of_the_only_node_is_undone_by_starting_the_old_one() {
        run(0, "old");
        reserve(1, 10);
        cluster.settled(cluster.nodes.get(0).machine.prepareToLeave());
        cluster.crashAndRestart(0);
        Warehouse broken = new Warehouse(5);
        broken.canLoad = false;
        start(0, broken);

        restart(0, "old");

        assertReserved(10);
    }

    @Test
    void rollout_that_began_at_level_0_is_not_undone_by_a_restart_after_the_raise() {
        Cluster old = new Cluster(2, 0);
        for (int at = 0; at < 2; at++) {
            old.at(at)
                    .replicate(Inventory.class, NAME, new Warehouse(100))
                    .release("r" + at)
                    .active();
            old.settle();
        }
        old.raiseLevel();

        old.crashAndRestart(0);
        old.at(0)
                .replicate(Inventory.class, NAME, new Warehouse(100))
                .release("r0")
                .active();

        assertEquals("r1", old.settled(old.at(0).ready(NAME)).replicas().get(0).release());
    }

    @Test
    void canary_with_hot_standby_takes_over_when_the_old_nodes_are_stopped() {
        algorithm = ServiceSpec.HOT_STANDBY;
        runAll(3, "old");
        restart(2, "new");
        reserve(1, 10);

        cluster.leave(0);
        cluster.leave(0);

        assertServing("new");
        assertReserved(10);
    }

    @Test
    void replicas_with_hot_standby_learn_their_release_when_the_level_is_raised() {
        Cluster old = new Cluster(2, 0);
        for (int at = 0; at < 2; at++) {
            old.at(at).replicate(Inventory.class, NAME, new Warehouse(100 + at)).hotStandby();
            old.settle();
        }
        old.raiseLevel();
        old.settle();

        old.crashAndRestart(0);
        old.at(0).replicate(Inventory.class, NAME, new Warehouse(7)).hotStandby();

        List<ServiceInfo.Replica> replicas = old.settled(old.at(0).ready(NAME)).replicas();
        assertEquals(
                List.of(Role.READY, Role.READY),
                replicas.stream().map(ServiceInfo.Replica::role).toList());
        assertNotEquals("", replicas.get(0).release());
    }
}
