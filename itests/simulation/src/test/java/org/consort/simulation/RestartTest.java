package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.consort.Force;
import org.consort.Group;
import org.consort.Group.Condition.Kind;
import org.consort.Outcome;
import org.consort.ProtocolStack;
import org.consort.StackChangeResult;
import org.consort.spi.Timelines;
import org.consort.testkit.sim.Application.Process;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.RandomSchedules;
import org.consort.testkit.sim.SeededRandom;
import org.consort.testkit.sim.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a durable node restarts as in plain Raft, even on slow disks, and never discards its log. */
class RestartTest {
    private static final List<String> NODES = List.of("a", "b", "c");
    private static final ProtocolStack DURABLE = ProtocolStack.of("quorum").with("storage", "durable");
    private static final long FOREVER = 3_600_000;

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Seeds.scaled(12, 3));
    }

    private static String node(long number) {
        return NODES.get((int) (number % 3));
    }

    private static DurableScenario withoutCompaction(long seed) {
        return new DurableScenario(seed, 3)
                .withSetting("storage.log.bytes", "100000000")
                .pause(200);
    }

    static List<String> snapshots(Process process) {
        return process.files().keySet().stream()
                .filter(name -> name.contains(".snapshot"))
                .toList();
    }

    private static String statistic(Process process, String name) {
        return process.group().statistics().text(name, "");
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void restart_needs_no_new_snapshot_or_epoch_and_the_survivor_stays_a_member(long seed) {
        String first = node(seed);
        String second = node(seed + 1);
        String survivor = node(seed + 2);
        List<String> before = new ArrayList<>();
        withoutCompaction(seed)
                .check(first, process -> before.addAll(snapshots(process)))
                .then(new Fault.Leave(first))
                .start(first)
                .servesWithin(first, 200)
                .kill(first)
                .kill(second)
                .start(first)
                .servesWithin(first, 500)
                .check(survivor, process -> assertEquals("0", statistic(process, "rejoins")))
                .then(new Fault.KillAll(true, 50))
                .servesWithin(first, 500)
                .check(first, process -> assertEquals(before, snapshots(process)))
                .check(first, process -> assertEquals(1, process.group().epoch()))
                .run();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void partitioned_or_paused_member_rejoins_incrementally_with_its_own_state(long seed) {
        String who = node(seed);
        withoutCompaction(seed)
                .then(new Fault.Split(Set.of(who), 700), 1_500)
                .then(new Fault.Pause(who, 700))
                .servesWithin(who, 1_000)
                .check(who, process -> assertEquals("2", statistic(process, "transfers.incremental.received")))
                .check(who, process -> assertEquals("2", statistic(process, "rejoins")))
                .run();
    }

    @Test
    @Tag("full")
    void a_voter_catches_up_although_its_snapshot_takes_a_minute() {
        new DurableScenario(1, 3)
                .withLoadEvery(500)
                .kill("c")
                .then(new Fault.ChangeStack("a", DURABLE))
                .then(new Fault.SnapshotsSlow("c", 60_000, FOREVER))
                .start("c")
                .kill("b")
                .pause(55_000)
                .has(
                        "a",
                        status -> status.state() == Group.State.BLOCKED
                                && !status.conditions().toString().contains("--force"))
                .servesWithin("c", 6_000)
                .run();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void node_writes_its_undelivered_entries_to_a_file_before_a_snapshot_replaces_its_log(long seed) {
        new DurableScenario(seed, 3)
                .withLoadEvery(20)
                .then(new Fault.Split(Set.of("a"), 150), 100)
                .kill("a")
                .then(new Fault.ChangeStack("b", DURABLE))
                .start("a")
                .servesWithin("a", 1_000)
                .check("a", process -> assertTrue(process.files().containsKey("overwritten-000000001")))
                .run();
    }

    /**
     * Returns a scenario in which the leader, node a, is partitioned under load and killed. The other two nodes
     * continue without it.
     */
    private static DurableScenario leaderIsOverwritten(boolean doesAnotherRestart, boolean needsSnapshot) {
        DurableScenario scenario = withoutCompaction(1)
                .withLoadEvery(20)
                .check("a", process -> assertEquals("leader", statistic(process, "quorum.role")))
                .then(new Fault.Split(Set.of("a"), 150), 100)
                .then(new Fault.Kill("a", true, Fault.DiskFate.KEPT, -1), 1);
        if (doesAnotherRestart) {
            scenario.then(new Fault.Kill("b", true, Fault.DiskFate.KEPT, 10), 1);
        }
        scenario.pause(1_000);
        if (needsSnapshot) {
            scenario.then(new Fault.ChangeStack("c", DURABLE));
        }
        return scenario;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void entries_overwritten_after_a_leader_change_cause_no_warning(boolean needsSnapshot) {
        leaderIsOverwritten(false, needsSnapshot)
                .start("a")
                .servesWithin("a", 500)
                .check("a", process -> assertTrue(process.files().containsKey("overwritten-000000001")))
                .has("a", Group.Status::isHealthy)
                // The decision not to warn is final, even if another voter restarts later.
                .then(new Fault.Kill("b", true, Fault.DiskFate.KEPT, 10))
                .has("a", Group.Status::isHealthy)
                .run();
    }

    @Test
    void entries_overwritten_after_a_partition_cause_no_warning_even_if_two_voters_rejoin() {
        new DurableScenario(2, 5)
                .withSetting("storage.log.bytes", "100000000")
                .withLoadEvery(20)
                .pause(300)
                .then(new Fault.Split(Set.of("a", "b"), 1_000), 2_500)
                .check("a", process -> assertTrue(process.files().containsKey("overwritten-000000001")))
                .has("a", Group.Status::isHealthy)
                .has("b", Group.Status::isHealthy)
                .run();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void overwritten_entries_cause_a_warning_even_if_the_restarted_voter_has_left_again(boolean needsSnapshot) {
        leaderIsOverwritten(true, needsSnapshot)
                .then(new Fault.Leave("b"))
                .start("a")
                .pause(500)
                .has("a", status -> status.has(Kind.ENTRIES_OVERWRITTEN))
                .run();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void overwritten_entries_cause_a_persistent_warning_if_another_voter_has_restarted(boolean needsSnapshot) {
        leaderIsOverwritten(true, needsSnapshot)
                .start("a")
                .servesWithin("a", 500)
                .has("a", status -> status.has(Kind.ENTRIES_OVERWRITTEN) && status.isReady())
                .then(new Fault.Kill("a", true, Fault.DiskFate.KEPT, 10))
                .check(
                        "a",
                        process -> assertTrue(process.group().stateDetail().contains("overwritten-000000001.review")))
                .run();
    }

    /**
     * Returns a scenario in which node a has overwritten entries, and has not decided yet whether they need a review.
     */
    private static DurableScenario decisionIsPending() {
        return leaderIsOverwritten(false, false)
                .then(new Fault.Join("a"), 80)
                .check(
                        "a",
                        process -> assertTrue(
                                process.files().containsKey("overwritten-000000001.pending"),
                                process.files().keySet()::toString));
    }

    @ParameterizedTest
    @CsvSource({"false, overwritten-000000001", "true, overwritten-000000001.review"})
    void node_that_rejoins_before_deciding_on_overwritten_entries_warns_only_if_another_voter_has_restarted(
            boolean doesAnotherRestart, String file) {
        DurableScenario scenario = decisionIsPending()
                .then(new Fault.FalseEvidence("c", "a"), 1)
                .then(new Fault.FalseEvidence("b", "a"), 50);
        if (doesAnotherRestart) {
            scenario.then(new Fault.Kill("b", true, Fault.DiskFate.KEPT, 10), 1);
        }
        scenario.pause(2_000)
                .check(
                        "a",
                        process -> assertEquals(1, process.group().statistics().number("rejoins")))
                .check(
                        "a",
                        process -> assertTrue(
                                process.files().containsKey(file),
                                process.files().keySet()::toString))
                .has("a", status -> status.has(Kind.ENTRIES_OVERWRITTEN) == doesAnotherRestart)
                .run();
    }

    @Test
    void planned_stop_just_after_entries_were_overwritten_causes_no_warning() {
        decisionIsPending()
                .then(new Fault.Leave("a"), 500)
                .start("a")
                .servesWithin("a", 1_000)
                .has("a", Group.Status::isHealthy)
                .run();
    }

    @Test
    void node_that_cannot_rejoin_reports_its_overwritten_entries_until_it_has_rejoined() {
        decisionIsPending()
                .then(new Fault.FalseEvidence("c", "a"), 1)
                .then(new Fault.FalseEvidence("b", "a"), 15)
                .then(new Fault.Split(Set.of("a"), 10_000), 9_000)
                .has("a", status -> status.state() == Group.State.JOINING && status.has(Kind.ENTRIES_OVERWRITTEN))
                .pause(5_000)
                .has("a", Group.Status::isHealthy)
                .run();
    }

    @Test
    void overwritten_entries_cause_a_warning_if_the_node_crashes_before_deciding_whether_they_need_review() {
        decisionIsPending()
                .then(new Fault.Kill("a", true, Fault.DiskFate.KEPT, 10))
                .has("a", status -> status.has(Kind.ENTRIES_OVERWRITTEN))
                .run();
    }

    /** While the snapshot is written, the group writes more entries than it can retain for a slow node. */
    @ParameterizedTest
    @MethodSource("seeds")
    void joiner_keeps_up_with_the_log_and_stays_a_member_while_it_writes_its_first_snapshot(long seed) {
        String who = seed % 2 == 0 ? "c" : "d";
        new DurableScenario(seed, 3)
                .withSetting("storage.log.bytes", "100000000")
                .withSetting("quorum.log.bytes", "65536")
                .withLoadEvery(10)
                .kill("c")
                .pause(300)
                .then(new Fault.SnapshotsSlow(who, 2_000, FOREVER), 1)
                .then(new Fault.Join(who), 1_500)
                .servesWithin(who, 200)
                .pause(800)
                .servesWithin(who, 200)
                .check(who, process -> assertEquals("0", statistic(process, "rejoins")))
                // The node restores its own old snapshot, if it has one, and then a snapshot from another node.
                .check(
                        who,
                        process -> assertEquals(who.equals("c") ? "2" : "1", statistic(process, "transfers.received")))
                .run();
    }

    /**
     * Without throttling, the log would keep growing during the snapshot, and a restart would have to hold that log in
     * memory.
     */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void writes_are_throttled_only_while_the_log_grows_too_fast_for_a_snapshot_to_finish(boolean isSlow) {
        new DurableScenario(1, 3)
                .withHeap(4 << 20)
                .withLoadEvery(500)
                .then(new Fault.SnapshotsSlow("b", isSlow ? 2_000 : 0, 1_000), 10)
                .expect("a", "a receipt", group -> group.submit(ByteBuffer.allocate(8 << 10)), Outcome::isDone)
                .expect("a", "a receipt", RestartTest::writeLogShare, Outcome::isDone)
                .check("b", process -> assertEquals(isSlow ? "1" : "0", statistic(process, "transfer.throttles")))
                .pause(1_500)
                .expect("a", "the full speed", RestartTest::writeLogShare, Outcome::isDone)
                .run();
    }

    /**
     * Expects that the node can quickly write several times as much as the log may retain. With throttling, or at the
     * pace of the slow disk, this would take seconds.
     */
    private static DurableScenario writesAtFullSpeed(DurableScenario scenario, String node) {
        for (int round = 0; round < 4; round++) {
            scenario.expect(node, "the full speed", RestartTest::writeLogShare, Outcome::isDone);
        }
        return scenario;
    }

    @Test
    void follower_whose_snapshot_cannot_keep_up_with_writes_does_not_throttle_the_majority() {
        DurableScenario scenario = new DurableScenario(1, 3)
                .withHeap(4 << 20)
                .withLoadEvery(500)
                .check("c", process -> assertEquals("follower", statistic(process, "quorum.role")))
                .then(new Fault.SnapshotsSlow("c", 5_000, 5_000), 10)
                .check("a", process -> writeLogShare(process.group()))
                .pause(1_000);
        writesAtFullSpeed(scenario, "a")
                .has("a", status -> status.has(Kind.VOTER_MISSING))
                .pause(2_000)
                .has("c", Group.Status::isHealthy)
                .run();
    }

    @Test
    void a_restarted_follower_whose_disk_is_as_slow_as_the_others_stays_in_the_group() {
        DurableScenario scenario = new DurableScenario(1, 3)
                .withHeap(4 << 20)
                .withSetting("quorum.window.bytes", "32768")
                .withSetting("quorum.log.bytes", "262144")
                .withSetting("storage.log.bytes", "524288")
                .withSetting("storage.segment.bytes", "262144")
                .withLoadEvery(500);
        NODES.forEach(node -> scenario.then(new Fault.SnapshotsSlow(node, 1_200, FOREVER), 1));
        scenario.check("a", process -> writeSteadily(process, 450))
                .pause(3_000)
                .then(new Fault.Leave("c"), 1_500)
                .then(new Fault.Join("c"), 4_000)
                .check("c", process -> assertEquals("0", statistic(process, "rejoins")))
                .has("c", Group.Status::isReady)
                .run();
    }

    private static void writeSteadily(Process process, int writes) {
        if (writes > 0) {
            Outcome.of(process.group().submit(ByteBuffer.allocate(16 << 10)));
            process.after(20, () -> writeSteadily(process, writes - 1));
        }
    }

    @Test
    void follower_needed_for_the_majority_stays_and_throttles_writes_if_its_snapshot_cannot_keep_up() {
        new DurableScenario(1, 3)
                .withHeap(4 << 20)
                .withLoadEvery(500)
                .kill("b")
                .check("c", process -> assertEquals("follower", statistic(process, "quorum.role")))
                .then(new Fault.SnapshotsSlow("c", 2_000, 2_000), 10)
                .check("a", process -> writeLogShare(process.group()))
                .pause(1_000)
                .has("a", status -> status.has(Kind.WRITES_THROTTLED))
                .check("c", process -> assertEquals("0", statistic(process, "rejoins")))
                .run();
    }

    @Test
    void follower_with_a_slow_disk_does_not_slow_down_the_majority() {
        DurableScenario scenario = new DurableScenario(1, 3)
                .withSetting("storage.log.bytes", "100000000")
                .withSetting("quorum.window.bytes", "32768")
                .withSetting("quorum.log.bytes", "262144")
                .withLoadEvery(500)
                .check("c", process -> assertEquals("follower", statistic(process, "quorum.role")))
                .then(new Fault.DiskSlow("c", 80_000, 3_000), 10);
        writesAtFullSpeed(scenario, "a")
                .pause(1_000)
                .has("c", Group.Status::isHealthy)
                .run();
    }

    /** Writes a little more than an eighth of the simulated heap. */
    private static CompletableFuture<?> writeLogShare(Group group) {
        CompletableFuture<?> last = CompletableFuture.completedFuture(null);
        for (int count = 0; count < 36; count++) {
            last = last.thenCompose(receipt -> group.submit(ByteBuffer.allocate(16 << 10)));
        }
        return last;
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void node_does_not_become_a_voter_before_its_first_snapshot_is_on_disk(long seed) {
        new DurableScenario(2 * seed + 1, 1)
                .then(new Fault.SnapshotsSlow("b", 2_000, FOREVER), 1)
                .start("b")
                .servesWithin("b", 200)
                .hasVoters("a", "a")
                .pause(1_000)
                .hasVoters("a", "a b")
                .run();
    }

    /**
     * Sending the missed entries takes longer than the suspicion timeout, and the announcements are queued behind them.
     */
    @ParameterizedTest
    @ValueSource(longs = {60_000, 150_000, 400_000})
    void a_node_catches_up_over_a_slow_link(long bytesPerSecond) {
        withoutCompaction(1)
                .kill("c")
                .pause(8_000)
                .then(new Fault.Throttle("c", bytesPerSecond, FOREVER), 1)
                .start("c")
                .servesWithin("c", 5_000)
                .run();
    }

    /** The liveness check: the group has to serve while the disks are still slow. */
    @FixedSeeds(100)
    void group_serves_while_a_majority_of_its_disks_work_even_if_slowly(Seeds.Chunk seeds) {
        seeds.forEach(RestartTest::slowDisks);
    }

    /**
     * Regression test: under a steady load, nothing was committed while the leader's disk was behind the disk of its
     * only follower.
     */
    @Test
    void leader_commits_entries_up_to_the_position_of_its_own_disk() {
        slowDisks(103);
    }

    static void slowDisks(long seed) {
        SeededRandom random = new SeededRandom(seed);
        int first = random.below(3);
        String victim = node(first);
        String client = node(first + 1);
        DurableScenario scenario = new DurableScenario(seed, 3);
        switch ((int) (seed % 3)) {
            case 0 -> {
                // All nodes lose power while the log of one voter lags behind.
                scenario.kill(victim);
                NODES.forEach(node ->
                        scenario.then(new Fault.SnapshotsSlow(node, random.between(1_000, 60_000), FOREVER), 1));
                scenario.then(new Fault.KillAll(true, 100), random.between(110, 400))
                        .then(new Fault.Join(victim), 1)
                        .servesWithin(client, 1_000);
            }
            case 1 -> {
                long millis = random.between(200, 2_000) >> random.below(3);
                NODES.forEach(node -> scenario.then(
                        new Fault.DiskSlow(
                                node, 1_000 * (random.chance(0.5) ? millis : random.between(0, millis)), FOREVER),
                        1));
                // Allow for two elections and one entry. Each needs two consecutive disk writes, and each write may
                // have to wait for another write.
                scenario.withLoadEvery(millis).kill(victim).servesWithin(client, 1_000 + 12 * millis);
            }
            default ->
                scenario.withLoadEvery(200)
                        .then(new Fault.DiskHangs(victim, FOREVER), 7_000)
                        .check(
                                victim,
                                process -> assertTrue(process.group().status().has(Kind.DISK_FAILING)))
                        .check(victim, process -> assertEquals("follower", statistic(process, "quorum.role")))
                        .servesWithin(client, 500);
        }
        scenario.run();
    }

    /**
     * The load soon exceeds the log that the other nodes retain. Nodes are therefore killed while they send or receive
     * a snapshot, and while the voters change.
     */
    @FixedSeeds(40)
    void node_catches_up_even_if_the_catch_up_is_interrupted_at_any_point(Seeds.Chunk seeds) {
        seeds.forEach(RestartTest::interruptedCatchUp);
    }

    static void interruptedCatchUp(long seed) {
        SeededRandom random = new SeededRandom(seed);
        String behind = node(seed);
        DurableScenario scenario = new DurableScenario(seed, 3)
                .withSetting("quorum.log.bytes", "65536")
                .withLoadEvery(30)
                .then(new Fault.Join("d"), 1)
                .kill(behind)
                .pause(500)
                .check(node(seed + 1), process -> process.group().admin().changeVoters(Set.of(), Set.of("d")))
                .then(new Fault.Join(behind), random.between(1, 150));
        for (long more = random.between(1, 4); more > 0; more--) {
            String who = RandomSchedules.name(random.below(4));
            scenario.then(
                    random.chance(0.7)
                            ? new Fault.Crash(who, random.chance(0.5), random.between(1, 100))
                            : new Fault.Break(who, behind),
                    random.between(1, 150));
        }
        scenario.pause(100).servesWithin(behind, 1_500).run();
    }

    @Test
    @Tag("full")
    void election_finishes_even_if_every_disk_write_is_overdue() {
        DurableScenario scenario = new DurableScenario(1, 3).withLoadEvery(3_000);
        NODES.forEach(node -> scenario.then(new Fault.DiskSlow(node, 7_000_000, FOREVER), 1));
        scenario.kill("a").servesWithin("b", 84_000).run();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void nodes_started_from_copies_of_two_disks_do_not_disturb_the_original_group(long seed) {
        DurableScenario scenario = new DurableScenario(seed, 3)
                .withLoadEvery(seed % 2 == 0 ? 60 : FOREVER)
                .then(new Fault.DiskImage(node(seed)), 1)
                .then(new Fault.DiskImage(node(seed + 1)))
                .then(new Fault.StartCopies(List.of(node(seed), node(seed + 1))), 2_000);
        for (String node : NODES) {
            scenario.servesWithin(node, 100).check(node, process -> assertEquals("0", statistic(process, "rejoins")));
        }
        scenario.run();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void node_started_from_a_disk_copy_never_votes_in_place_of_the_original(long seed) {
        new DurableScenario(seed, 3)
                .then(new Fault.DiskImage("c"))
                .then(new Fault.StartCopies(List.of("c")))
                .then(new Fault.Pause("c", 700))
                .servesWithin("c", 1_000)
                .kill("b")
                .start("b")
                .has("b", Group.Status::isHealthy)
                .run();
    }

    @Test
    void hanging_disk_is_reported_in_the_status_even_after_its_member_was_excluded() {
        new DurableScenario(1, 3)
                .withLoadEvery(300)
                .then(new Fault.DiskHangs("b", FOREVER))
                .then(new Fault.Pause("b", 700), 7_000)
                .has("b", status -> status.has(Kind.DISK_FAILING))
                .run();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void node_forced_to_continue_alone_and_the_restarted_majority_stay_separate_groups_and_report_it(long seed) {
        new DurableScenario(seed, 3)
                .kill("a")
                .kill("b")
                .then(new Fault.Force("c", DURABLE, Force.IF_BLOCKED))
                .kill("c")
                .start("a")
                .start("b")
                .start("c")
                .serves("a")
                .has(
                        "a",
                        status -> status.has(Kind.OTHER_GROUP)
                                && Timelines.forces(status.view().orElseThrow().timeline()) == 0)
                .has("c", status -> status.has(Kind.OTHER_GROUP))
                .run();
    }

    @Test
    void other_reachable_nodes_stay_out_of_a_forced_durable_group() {
        List<Group.State> states = new ArrayList<>();
        DurableScenario scenario = new DurableScenario(1, 3)
                .then(new Fault.Force("c", DURABLE, Force.EVEN_IF_ORDERING))
                .then(new Fault.KillAll(true, 10));
        NODES.forEach(node ->
                scenario.check(node, process -> states.add(process.group().state())));
        scenario.run();
        assertEquals(2, Collections.frequency(states, Group.State.LEFT), states::toString);
    }

    @Test
    void second_force_is_refused_while_the_group_from_the_first_force_is_running() {
        DurableScenario scenario = new DurableScenario(1, 3)
                .kill("a")
                .kill("b")
                .then(new Fault.Force("c", DURABLE, Force.IF_BLOCKED))
                .start("a")
                .then(new Fault.Force("a", DURABLE, Force.IF_BLOCKED))
                .serves("c");
        scenario.run();
        assertTrue(scenario.forced.toString().contains("another ID is running at c"), scenario.forced::toString);
    }

    /** Returns a scenario in which only a and b of five voters are running, and a has the longest log. */
    private static DurableScenario withLongestLogAtA() {
        return new DurableScenario(2, 5)
                .withLoadEvery(100)
                .kill("e")
                .kill("b")
                .kill("d")
                .kill("c")
                .start("b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void a_force_reports_that_the_new_log_cannot_be_written(String asked) {
        DurableScenario scenario = withLongestLogAtA();
        scenario.then(new Fault.DiskFull("a", 1_000), 1)
                .then(new Fault.Force(asked, DURABLE, Force.IF_BLOCKED))
                .check(
                        "a",
                        process -> assertTrue(
                                scenario.forced.toString().contains("its disk is failing"), scenario.forced::toString))
                .servesWithin("a", 4_000)
                .run();
    }

    /** The other nodes receive the force request, but their responses are lost. */
    @ParameterizedTest
    @EnumSource(Force.class)
    void force_at_a_node_that_receives_nothing_does_not_stop_the_majority(Force how) {
        DurableScenario scenario = new DurableScenario(2, 3).withLoadEvery(100).kill("c");
        scenario.then(new Fault.PortFiltered("c", 12_000), 1)
                .start("c")
                .pause(4_000)
                .check("c", process -> assertFalse(process.group().stateDetail().contains("--force")))
                .then(new Fault.Force("c", DURABLE, how))
                .check(
                        "c",
                        process -> assertEquals(
                                how != Force.IF_BLOCKED, scenario.forced.get(0).isDone()))
                .serves("a")
                .serves("b")
                .run();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void force_is_refused_if_the_longest_log_is_on_a_failing_disk(String asked) {
        DurableScenario scenario =
                new DurableScenario(2, 5).withLoadEvery(100).kill("e").kill("b");
        scenario.then(new Fault.DiskFull("a", 12_000), 1_000)
                .kill("d")
                .kill("c")
                .start("b")
                .then(new Fault.Force(asked, DURABLE, Force.IF_BLOCKED))
                .check("b", process -> {
                    assertTrue(scenario.forced.toString().contains("or stop that node"), scenario.forced::toString);
                    assertNotEquals(Group.State.LEFT, process.group().state());
                })
                .start("c")
                .start("d")
                .servesWithin("b", 4_000)
                .run();
    }

    /** The longest log is either at the node where the force is requested, or at another node. */
    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void force_completes_only_when_the_new_log_is_on_disk(String asked) {
        DurableScenario scenario = withLongestLogAtA();
        List<Outcome<?>> outcomes = scenario.forced;
        scenario.then(new Fault.SnapshotsSlow("a", 2_000, FOREVER), 1)
                .then(new Fault.Force(asked, DURABLE, Force.IF_BLOCKED), 1_800)
                .check("a", process -> assertEquals(List.of(), outcomes))
                .check(
                        asked,
                        process -> assertFalse(process.group().stateDetail().contains("move their logs")))
                .pause(500)
                .check("a", process -> assertTrue(outcomes.get(0).isDone(), outcomes::toString))
                .check(
                        "a",
                        process -> assertEquals(
                                List.of("c", "d", "e"),
                                ((StackChangeResult) outcomes.get(0).orThrow()).missing()))
                .check(
                        "b",
                        process ->
                                assertEquals(Group.State.LEFT, process.group().state()))
                .run();
    }

    /**
     * After the power cut, the group is blocked for a moment, and the node with the small heap may have the longest
     * log.
     */
    @ParameterizedTest
    @MethodSource("seeds")
    void node_whose_heap_is_too_small_for_the_state_is_refused_unless_the_majority_needs_it(long seed) {
        String small = node(seed);
        String other = node(seed + 1);
        String third = node(seed + 2);
        Consumer<Process> isRefused = process -> assertTrue(
                process.group().stateDetail().contains("raise -Xmx"),
                process.group().stateDetail());
        DurableScenario scenario = new DurableScenario(seed, 3).withStateOf(1 << 30);
        scenario.start("d")
                .check("a", process -> scenario.smallNodes.addAll(List.of(small, "d")))
                .then(new Fault.KillAll(true, 50), 1_500)
                .servesWithin(other, 100)
                .has(other, status -> !status.has(Kind.STORE_NEARLY_FULL))
                .check(small, isRefused)
                .check("d", isRefused)
                .kill(third)
                .servesWithin(other, 2_000)
                .has(other, status -> status.has(Kind.STORE_NEARLY_FULL))
                .run();
    }

    @Test
    void voter_whose_heap_is_too_small_for_the_state_is_not_admitted_after_all_nodes_have_paused() {
        DurableScenario scenario =
                new DurableScenario(2, 5).withStateOf(1 << 30).withLoadEvery(200);
        scenario.check("a", process -> scenario.smallNodes.add("e"))
                .kill("e")
                .start("e")
                .pause(500);
        List.of("a", "b", "c", "d", "e").forEach(node -> scenario.then(new Fault.Pause(node, 700), 0));
        scenario.pause(3_000)
                .has("e", status -> status.state() == Group.State.JOINING)
                .check("a", process -> scenario.smallNodes.clear())
                .kill("e")
                .start("e")
                .run();
    }

    @Test
    void force_is_suggested_only_when_a_majority_stays_unreachable() {
        Consumer<Process> advises = process ->
                assertTrue(process.group().stateDetail().matches(".*Bring the missing nodes back.*--force.*"));
        Consumer<Process> doesNot =
                process -> assertFalse(process.group().stateDetail().contains("--force"));
        new DurableScenario(1, 3)
                .withLoadEvery(300)
                .kill("c")
                .then(new Fault.DiskHangs("b", 10_000), 9_000)
                .has("a", status -> status.state() == Group.State.BLOCKED)
                .check("a", doesNot)
                .check("b", doesNot)
                .kill("b")
                .check("a", doesNot)
                .pause(4_000)
                .check("a", advises)
                .kill("a")
                .start("a")
                .check("a", doesNot)
                .pause(4_000)
                .check("a", advises)
                .run();
    }
}
