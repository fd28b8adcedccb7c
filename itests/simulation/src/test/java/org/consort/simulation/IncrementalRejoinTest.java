package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.consort.Group;
import org.consort.View;
import org.consort.quorum.QuorumFactory;
import org.consort.ring.RingFactory;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.testkit.sim.Application;
import org.consort.testkit.sim.ClusterSim;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.RandomSchedules;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.Seeds;
import org.consort.testkit.sim.Trace;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Nodes that still have their state receive only what they have missed, and then have the same state as the others. */
class IncrementalRejoinTest {

    private static final long SEEDS = Seeds.scaled(3, 3);

    private static final Schedule.Load LOAD = new Schedule.Load(2_500, 20_000, 100, 0.8);

    /** Counts the transfers of a run. */
    private static final class Transfers implements Application {
        final List<Group> groups = new ArrayList<>();

        @Override
        public void started(Process process) {
            groups.add(process.group());
        }

        long count(String statistic) {
            return groups.stream()
                    .mapToLong(group -> group.statistics().number(statistic, 0))
                    .sum();
        }
    }

    @ParameterizedTest
    @CsvSource({"ring, ''", "quorum, memory"})
    void after_a_partition_and_after_a_pause(String protocol, String storage) {
        for (long seed = 1; seed <= SEEDS; seed++) {
            Schedule schedule = schedule(seed, storage)
                    .faults(
                            Schedule.at(200, new Fault.Split(Set.of(node(seed)), 700)),
                            Schedule.at(1_500, new Fault.Pause(node(seed / 2), 700)));

            Transfers transfers = pass(protocol.equals("ring") ? new RingFactory() : new QuorumFactory(), schedule);

            assertEquals(2, transfers.count("transfers.incremental.received"), "seed " + seed);
        }
    }

    /**
     * Without resilience, a member delivers entries that the others never receive. They order other entries at those
     * indexes.
     */
    @Test
    void not_if_the_node_has_entries_that_the_group_lacks() {
        long full = 0;
        for (long seed = 1; seed <= SEEDS; seed++) {
            Schedule schedule = Schedule.quiet(seed, 3)
                    .policy(View.Policy.LAST_SURVIVOR)
                    .settings(Map.of("resilience", "0"))
                    .load(new Schedule.Load(1_200, 2_000, 100, 1))
                    .faults(
                            Schedule.at(200, new Fault.Split(Set.of(node(seed)), 100)),
                            Schedule.at(250, new Fault.Pause(node(seed), 700)));

            full += 1 - pass(new RingFactory(), schedule).count("transfers.incremental.received");
        }
        assertTrue(full > 0, "no node had other entries");
    }

    private static Schedule schedule(long seed, String storage) {
        return Schedule.quiet(seed, 3)
                .settings(storage.isEmpty() ? Map.of() : Map.of("storage", storage))
                .load(LOAD);
    }

    private static String node(long number) {
        return RandomSchedules.name((int) (number % 3));
    }

    private static Transfers pass(ProtocolFactory protocol, Schedule schedule) {
        ClusterSim.Plan plan = new ClusterSim.Plan(
                List.of(protocol),
                List.of(new ConsistencyChecker.Factory()),
                Map.of("recent.log.limit.bytes", "6000000"),
                Optional.of(left -> false));
        Transfers transfers = new Transfers();
        ClusterSim.runOnce(plan, schedule, Trace.none(), transfers).orThrow("IncrementalRejoinTest");
        return transfers;
    }
}
