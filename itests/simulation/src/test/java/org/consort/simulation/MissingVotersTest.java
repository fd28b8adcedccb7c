package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.consort.Group;
import org.consort.Group.Condition.Kind;
import org.consort.GroupListener;
import org.consort.ProtocolStack;
import org.consort.VoterId;
import org.consort.testkit.sim.Fault;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a node of a durable group reports ready only when it is safe to stop another voter. Even random seeds use
 * the static policy.
 */
class MissingVotersTest {
    private static final List<String> NODES = List.of("a", "b", "c");
    private static final long FOREVER = 3_600_000;

    /** Checks that a node's status reports the voter c as missing, although the view has a member named c. */
    private static DurableScenario missesC(DurableScenario scenario, String node) {
        return scenario.check(node, process -> {
            Group.Status status = process.group().status();
            assertTrue(status.view().orElseThrow().member("c").isPresent(), status::toString);
            assertEquals(
                    List.of("c"),
                    status.missingVoters().stream().map(VoterId::name).toList());
            assertTrue(status.has(Kind.VOTER_MISSING), status::toString);
            assertEquals(0, status.failureTolerance());
            assertEquals(!node.equals("c"), status.isReady(), status::toString);
        });
    }

    private static DurableScenario missesC(DurableScenario scenario) {
        NODES.forEach(node -> missesC(scenario, node));
        return scenario;
    }

    private static DurableScenario missesNobody(DurableScenario scenario) {
        NODES.forEach(node -> scenario.check(node, process -> {
            Group.Status status = process.group().status();
            assertTrue(status.isHealthy() && status.failureTolerance() == 1, status::toString);
        }));
        return scenario;
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void voter_that_has_caught_up_is_reported_as_missing_until_its_snapshot_is_on_disk(long seed) {
        DurableScenario scenario = new DurableScenario(seed, 3)
                .withSetting("storage.log.bytes", "100000000")
                .withSetting("quorum.log.bytes", "65536")
                .withLoadEvery(10)
                .kill("c")
                .pause(300)
                .then(new Fault.SnapshotsSlow("c", 1_500, FOREVER), 1)
                .start("c")
                .servesWithin("c", 200);
        missesNobody(missesC(scenario).pause(1_200)).run();
    }

    @Test
    void voter_is_reported_as_missing_only_while_its_disk_is_full() {
        DurableScenario scenario = new DurableScenario(1, 3).then(new Fault.DiskFull("c", 1_500), 1_200);
        missesNobody(missesC(scenario).pause(2_000)).run();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void a_node_with_a_new_disk_is_not_ready_until_it_has_its_vote_back(long seed) {
        DurableScenario scenario =
                new DurableScenario(seed, 3).then(new Fault.Kill("c", true, Fault.DiskFate.EMPTIED, 10));
        missesNobody(missesC(scenario).changes("a", "c", "c")).run();
    }

    @Test
    void a_new_node_is_not_ready_before_it_gets_its_vote() {
        new DurableScenario(1, 2)
                .then(new Fault.SnapshotsSlow("c", 1_500, FOREVER), 1)
                .start("c")
                .has("c", status -> status.state() == Group.State.ACTIVE && !status.isReady())
                .pause(500)
                .has("c", Group.Status::isHealthy)
                .run();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void learner_that_does_not_replace_a_voter_is_ready(long seed) {
        new DurableScenario(seed, 3)
                .then(new Fault.SnapshotsSlow("d", 1_500, FOREVER), 1)
                .start("d")
                .has("d", Group.Status::isHealthy)
                .run();
    }

    /** The nodes also compact their logs continuously during this test. */
    @Test
    void stack_change_with_healthy_disks_reports_no_missing_voter() {
        List<String> warnings = new ArrayList<>();
        GroupListener listener = new GroupListener() {
            @Override
            public void onState(Group.State state, String why) {
                warnings.add(why);
            }
        };
        DurableScenario scenario = new DurableScenario(1, 3).pause(200);
        NODES.forEach(node -> scenario.check(node, process -> process.group().listen(listener))
                .then(new Fault.SnapshotsSlow(node, 60, FOREVER), 1));
        scenario.then(new Fault.ChangeStack("a", ProtocolStack.of("quorum").with("storage", "durable")))
                .check("a", process -> assertEquals(2, process.group().epoch()));
        missesNobody(scenario).run();

        assertEquals(
                List.of(), warnings.stream().filter(why -> why.contains("vote")).toList());
    }
}
