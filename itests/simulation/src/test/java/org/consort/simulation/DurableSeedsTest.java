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
 * Tests that durable groups lose nothing that was acknowledged, even if all processes are killed and disks fill up,
 * slow down, fail or flip bits.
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
     * These seeds exposed the following bugs: a batch that spanned two segments; a view with a member that had only an
     * old log; an incarnation that was used twice; a flipped bit in a header; a member that admitted no joiners;
     * entries that never reached a leader's disk; and a tail probe for which there was never room.
     */
    @ParameterizedTest
    @ValueSource(longs = {55, 84, 339, 342, 357, 412, 1012, 1423, 10299, 61000416, 61005819})
    void durable_group_keeps_its_guarantees_with_random_seeds_that_once_failed(long seed) {
        QuorumRuns.DURABLE.pass(seed);
    }

    @FixedSeeds(300)
    void durable_logs_continue_after_a_transport_migration(Seeds.Chunk seeds) {
        seeds.forEach(QuorumRuns.DURABLE_TRANSPORTS::pass);
    }

    /**
     * These seeds exposed the following bugs: a closed port that was reported while the group was moving to that
     * transport, and was false evidence of a crash (199, 531); a closed port at an address that had only been probed
     * for a peer (1308); a snapshot that was deleted while the next incarnation was reading it (2432); and a join
     * request that was answered late, at the address of another transport (2021).
     */
    @ParameterizedTest
    @ValueSource(longs = {199, 531, 1308, 2021, 2432})
    void durable_group_keeps_its_guarantees_during_transport_migrations_with_random_seeds_that_once_failed(long seed) {
        QuorumRuns.DURABLE_TRANSPORTS.pass(seed);
    }

    /**
     * A node's configuration defines only the stack with which a group is bootstrapped. It does not tell which stack
     * the group used last.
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
    void durable_groups_survive_a_crash_of_all_processes_with_fresh_random_seeds() {
        Seeds.fresh("quorum DURABLE", 40).forEach(QuorumRuns.DURABLE::pass);
    }
}
