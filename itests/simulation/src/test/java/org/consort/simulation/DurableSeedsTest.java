package org.consort.simulation;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consort.ProtocolStack;
import org.consort.quorum.QuorumFactory;
import org.consort.ring.RingFactory;
import org.consort.testkit.sim.ClusterSim;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Groups with logs on disk: all processes are killed, disks are full, slow, fail and flip bits; nothing acknowledged is
 * lost.
 */
class DurableSeedsTest {

    @FixedSeeds(500)
    void durable_groups_survive_a_crash_of_all_processes(Seeds.Chunk seeds) {
        seeds.forEach(QuorumRuns.DURABLE::pass);
    }

    @FixedSeeds(300)
    void durable_groups_survive_slow_disks_and_crashes_during_stack_changes(Seeds.Chunk seeds) {
        seeds.forEach(QuorumRuns.DURABLE_SLOW::pass);
    }

    /**
     * A batch that was in two segments; a view with a member that had only an old log; an incarnation used twice; a
     * flipped header; a member that admits nobody; what a leader's disk never got; a tail probe that never found room.
     */
    @ParameterizedTest
    @ValueSource(longs = {55, 84, 339, 342, 357, 412, 1012, 1423, 10299, 61000416, 61005819})
    void seeds_that_failed_in_the_past_pass(long seed) {
        QuorumRuns.DURABLE.pass(seed);
    }

    @FixedSeeds(300)
    void durable_logs_continue_after_a_transport_migration(Seeds.Chunk seeds) {
        seeds.forEach(QuorumRuns.DURABLE_TRANSPORTS::pass);
    }

    /**
     * A closed port that was reported while the group was moving there, so that it was false evidence (199, 531); one
     * where a peer had only been looked for (1308); a snapshot that was dropped while the next incarnation read it
     * (2432); a join request that was answered later, at the address of another transport (2021).
     */
    @ParameterizedTest
    @ValueSource(longs = {199, 531, 1308, 2021, 2432})
    void seeds_that_failed_in_the_past_during_transport_migrations_pass(long seed) {
        QuorumRuns.DURABLE_TRANSPORTS.pass(seed);
    }

    /**
     * The configuration of a node is what a bootstrap node would begin with. It says nothing about what the group had
     * last.
     */
    @Test
    void group_switched_to_durable_storage_survives_a_full_crash_despite_its_configured_stack() {
        ProtocolStack durable = new ProtocolStack("quorum", Map.of("storage", "durable"));
        for (int seed = 1; seed <= Seeds.scaled(20); seed++) {
            Schedule schedule = Schedule.quiet(seed, 3)
                    .load(new Schedule.Load(2_500, 20_000, 100, 1))
                    .faults(
                            Schedule.at(200, new Fault.ChangeStack("b", durable)),
                            Schedule.at(1_500, new Fault.KillAll(seed % 2 == 0, 100)));
            ClusterSim.run(
                            new ClusterSim.Plan(
                                    List.of(new RingFactory(), new QuorumFactory()),
                                    List.of(),
                                    Map.of(),
                                    Optional.empty(),
                                    true),
                            schedule)
                    .orThrow("seed " + seed);
        }
    }

    @Test
    @Tag("full")
    void durable_groups_survive_a_crash_of_all_processes_with_fresh_seeds() {
        Seeds.fresh("quorum DURABLE", 40).forEach(QuorumRuns.DURABLE::pass);
    }
}
