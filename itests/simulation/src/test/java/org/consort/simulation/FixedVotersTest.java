package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.consort.Group;
import org.consort.Group.Condition.Kind;
import org.consort.ProtocolStack;
import org.consort.testkit.sim.ClusterSim;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.RandomSchedules;
import org.consort.testkit.sim.SeededRandom;
import org.consort.testkit.sim.Seeds;
import org.consort.testkit.sim.Trace;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that a durable group serves requests with any majority of its voters, and never with a minority. Only an
 * operator can change the voters.
 */
class FixedVotersTest {

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Seeds.scaled(12, 2));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void voters_that_leave_one_after_another_are_still_voters_when_they_restart(long seed) {
        new DurableScenario(seed, 3)
                .then(new Fault.Leave("a"))
                .serves("c")
                .then(new Fault.Leave("b"))
                .doesNotServe("c")
                .kill("c")
                .start("a")
                .doesNotServe("a")
                .start("b")
                .serves("a")
                .hasVoters("b", "a b c")
                .run();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void lagging_voter_counts_towards_the_majority(long seed) {
        new DurableScenario(seed, 3)
                .kill("c")
                .serves("a")
                .kill("b")
                .start("c")
                .serves("a")
                .serves("c")
                .run();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void voter_that_missed_epochs_counts_towards_the_majority(long seed) {
        new DurableScenario(seed, 3)
                .kill("c")
                .then(new Fault.ChangeStack(
                        "a",
                        ProtocolStack.of("quorum").with("storage", "durable").with("window.bytes", "8192")))
                .then(new Fault.KillAll(true, 50))
                .serves("a")
                .kill("a")
                .start("c")
                .serves("c")
                .hasVoters("c", "a b c")
                .run();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void previously_partitioned_voter_counts_towards_the_majority(long seed) {
        new DurableScenario(seed, 3)
                .then(new Fault.Split(Set.of("c"), 1_200))
                .kill("b")
                .serves("c")
                .run();
    }

    @ParameterizedTest
    @CsvSource({"1, d, c", "2, c, d"})
    void voter_rejoins_although_its_link_with_a_learner_works_in_only_one_direction(long seed, String from, String to) {
        new DurableScenario(seed, 3)
                .start("d")
                .hasVoters("d", "a b c")
                .kill("c")
                .then(new Fault.Cut(from, to, 12_000))
                .start("c")
                .pause(3_000)
                .serves("c")
                .kill("b")
                .serves("a")
                .run();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void node_with_a_new_disk_cannot_vote_until_it_replaces_its_old_voter_entry(long seed) {
        new DurableScenario(seed, 3)
                .then(new Fault.Kill("c", true, Fault.DiskFate.EMPTIED, 10))
                .serves("c")
                .kill("b")
                .doesNotServe("a")
                .start("b")
                .serves("c")
                .isRefused("a", "", "c", "is a voter with another disk")
                .changes("a", "c", "c")
                .kill("b")
                .serves("a")
                .run();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void voters_can_grow_to_five_and_shrink_to_three_even_if_the_leader_is_removed(long seed) {
        new DurableScenario(seed, 3)
                .start("d")
                .start("e")
                .hasVoters("e", "a b c")
                .changes("b", "", "d e")
                .hasVoters("a", "a b c d e")
                .changes("c", "a b", "")
                .hasVoters("a", "c d e")
                .kill("a")
                .kill("b")
                .kill("c")
                .serves("d")
                .run();
    }

    @Test
    void voter_change_that_would_lose_the_majority_is_refused() {
        new DurableScenario(1, 3)
                .kill("c")
                .isRefused("a", "b", "", "have no majority without c")
                .isRefused("a", "a b c", "", "needs 1 to 255 voters")
                .isRefused("a", "x", "", "is not a voter")
                .isRefused("a", "c", "d", "is not a member")
                .changes("a", "c", "")
                .start("c")
                .serves("c")
                .hasVoters("c", "a b")
                .run();
    }

    @Test
    void status_reports_how_many_more_failures_the_group_tolerates() {
        new DurableScenario(2, 5)
                .has("a", status -> status.isHealthy() && status.failureTolerance() == 2)
                .kill("a")
                .has("b", status -> status.has(Kind.VOTER_MISSING) && status.failureTolerance() == 1)
                .has(
                        "c",
                        status -> status.view()
                                .orElseThrow()
                                .contains(status.leader().orElseThrow()))
                .then(new Fault.Kill("b", true, Fault.DiskFate.EMPTIED, 10))
                .has("b", status -> status.has(Kind.VOTER_MISSING) && status.failureTolerance() == 0)
                .changes("b", "a b", "b")
                .has("b", status -> status.isHealthy() && status.failureTolerance() == 1)
                .run();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void voter_with_a_full_disk_does_not_prevent_a_healthy_voter_from_rejoining(long seed) {
        new DurableScenario(seed, 3)
                .then(new Fault.DiskFull("b", 60_000), 1)
                .kill("c")
                .start("c")
                .pause(4_000)
                .serves("c")
                .run();
    }

    @Test
    void voter_change_that_too_few_disks_can_store_fails_without_blocking_the_group() {
        new DurableScenario(2, 3)
                .then(new Fault.DiskFull("c", 60_000))
                .expect(
                        "a",
                        "no change",
                        group -> group.admin().changeVoters(Set.of("b"), Set.of()),
                        outcome -> !outcome.isDone())
                .serves("a")
                .hasVoters("a", "a b c")
                .run();
    }

    @Test
    void group_that_switches_back_to_durable_storage_does_not_wait_for_its_original_voters() {
        ProtocolStack quorum = ProtocolStack.of("quorum");
        new DurableScenario(2, 3)
                .start("d")
                .start("e")
                .changes("c", "a b", "d e")
                .then(new Fault.Leave("a"))
                .then(new Fault.Leave("b"))
                .then(new Fault.ChangeStack("c", quorum.with("storage", "memory")))
                .then(new Fault.ChangeStack("c", quorum.with("storage", "durable")))
                .serves("c")
                .has("d", Group.Status::isHealthy)
                .run();
    }

    @Test
    void change_to_durable_storage_is_refused_if_a_member_has_no_disk_space() {
        ProtocolStack quorum = ProtocolStack.of("quorum");
        new DurableScenario(1, 2)
                .then(new Fault.ChangeStack("a", quorum.with("storage", "memory")))
                .then(new Fault.DiskSmall("b", 0))
                .expect(
                        "a",
                        "a refusal",
                        group -> group.admin().changeStack(quorum.with("storage", "durable")),
                        outcome -> outcome.toString().contains("free some space"))
                .serves("a")
                .run();
    }

    @Test
    void sole_voter_can_leave_and_rejoin_while_only_learners_remain() {
        new DurableScenario(2, 3)
                .changes("a", "b c", "")
                .then(new Fault.Leave("a"))
                .has("a", status -> status.state() == Group.State.LEFT)
                .start("a")
                .serves("b")
                .run();
    }

    @Test
    void no_write_is_acknowledged_before_all_configured_members_are_voters() {
        List<Integer> voters = new ArrayList<>();
        ClusterSim.runOnce(DurableScenario.PLAN, new DurableScenario(2, 5).schedule, Trace.none(), process -> {
                    Group group = process.group();
                    group.joined()
                            .thenCompose(view -> group.submit(ByteBuffer.allocate(1)))
                            .thenRun(() -> voters.add(group.status().voters().size()));
                })
                .orThrow("FixedVotersTest");
        assertEquals(List.of(5, 5, 5, 5, 5), voters);
    }

    /** The bootstrap node is the only voter in the first entries of its log. */
    @Test
    void a_bootstrap_node_that_has_lost_the_end_of_its_log_does_not_resume_alone() {
        for (long seed = 1; seed <= 12; seed++) {
            new DurableScenario(seed, 3)
                    .then(new Fault.Kill("b", true, Fault.DiskFate.KEPT, -1), 0)
                    .then(new Fault.Kill("c", true, Fault.DiskFate.KEPT, -1), 0)
                    .then(new Fault.Kill("a", true, Fault.DiskFate.ZEROED, 1))
                    .has("a", status -> status.view().isEmpty())
                    .kill("a")
                    .start("b")
                    .start("c")
                    .pause(500)
                    .run();
        }
    }

    @Test
    void restarted_voter_that_has_caught_up_completes_its_recovery_although_a_member_is_blocked() {
        new DurableScenario(2, 5)
                .kill("c")
                .pause(1_000)
                .then(new Fault.Pause("d", 4_000))
                .kill("b")
                .kill("e")
                .start("c")
                .pause(2_000)
                .serves("c")
                .run();
    }

    /** Voters crash and restart in quick succession. Whichever majority is running at the end must serve requests. */
    @FixedSeeds(50)
    void any_majority_of_voters_serves_requests(Seeds.Chunk seeds) {
        seeds.forEach(FixedVotersTest::churn);
    }

    static void churn(long seed) {
        SeededRandom random = new SeededRandom(seed);
        int size = seed % 2 == 0 && random.chance(0.5) ? 5 : 3;
        DurableScenario scenario = new DurableScenario(seed, size);
        List<String> running = new ArrayList<>(List.of("a", "b", "c", "d", "e").subList(0, size));
        for (long steps = random.between(2, 10); steps > 0 || running.size() != size / 2 + 1; steps--) {
            String who = RandomSchedules.name(random.below(size));
            long pauseMillis = random.between(1, 800) >> random.below(5);
            if (running.remove(who)) {
                scenario.then(new Fault.Kill(who, random.chance(0.5), Fault.DiskFate.KEPT, -1), pauseMillis + 1);
            } else {
                running.add(who);
                scenario.then(new Fault.Join(who), pauseMillis + 1);
            }
        }
        scenario.pause(3_000).serves(running.get(0)).run();
    }
}
