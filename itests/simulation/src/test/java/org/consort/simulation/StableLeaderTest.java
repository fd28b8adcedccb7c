package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.consort.Statistics;
import org.consort.simulation.SilentMemberTest.Stack;
import org.consort.testkit.sim.Application;
import org.consort.testkit.sim.ClusterSim;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.NetworkConditions;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.Trace;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that, with the default timeouts, the quorum protocol keeps a working leader even if the network, the disks or
 * the processes are slow.
 */
class StableLeaderTest {

    private static final long MILLI = 1_000_000;
    private static final long SEED = Long.getLong("consort.seed", 1);
    private static final List<String> NAMES = List.of("a", "b", "c");

    @Test
    void followers_do_not_count_their_own_pauses_as_silence_of_the_leader() {
        List<Schedule.Timed> faults = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            // First the whole machine stalls, then only the followers do.
            for (String name : i < 3 ? NAMES : NAMES.subList(1, 3)) {
                faults.add(Schedule.at(100 + 617 * i, new Fault.Pause(name, 140 + 100 * (i % 3))));
            }
        }

        assertEquals(0, elections(Stack.QUORUM, load(4_000, 100).withExtraFaults(faults)));
    }

    @ParameterizedTest
    @ValueSource(longs = {100, 300})
    void members_with_high_latency_need_only_one_election_to_replace_a_leader(long roundTripMillis) {
        long delay = roundTripMillis / 2 * MILLI;
        Schedule near = load(8_000, 100).faults(Schedule.at(3_000, new Fault.Pause("a", 1_500)));
        NetworkConditions far = new NetworkConditions(delay, delay + 10 * MILLI, 0, 0, 1 << 20);

        assertEquals(
                1,
                elections(
                        Stack.QUORUM, new Schedule(SEED, 3, near.policy(), Map.of(), far, near.load(), near.faults())));
    }

    @Test
    void members_with_slow_disks_elect_a_leader_and_keep_it() {
        Schedule schedule = load(8_000, 100)
                .faults(Schedule.at(1_000, new Fault.Pause("a", 1_500)))
                .withExtraFaults(everywhere(NAMES.stream().map(name -> new Fault.DiskSlow(name, 200_000, 8_000))));

        long elections = elections(Stack.DURABLE_QUORUM, schedule);

        assertTrue(elections >= 1 && elections <= 2, elections + " elections");
    }

    /** Sending a block of 256 KiB takes longer than the response timeout, so the members must adapt that timeout. */
    @Test
    void large_blocks_on_8_mbit_s_links_cause_at_most_two_elections() {
        Schedule schedule = Schedule.quiet(SEED, 3)
                .load(new Schedule.Load(20_000, 600_000, 1 << 18, 1))
                .withExtraFaults(everywhere(NAMES.stream().map(name -> new Fault.Throttle(name, 1_000_000, 30_000))));

        long elections = elections(Stack.QUORUM, schedule);

        assertTrue(elections <= 2, elections + " elections");
    }

    private static Schedule load(long millis, long gapMillis) {
        return Schedule.quiet(SEED, 3).load(new Schedule.Load(millis, 1_000 * gapMillis, 100, 1));
    }

    private static List<Schedule.Timed> everywhere(Stream<Fault> faults) {
        return faults.map(fault -> Schedule.at(0, fault)).toList();
    }

    /** Runs the schedule and returns the number of Raft terms after the first. Fails if any member was excluded. */
    private static long elections(Stack stack, Schedule schedule) {
        List<Application.Process> processes = new ArrayList<>();
        ClusterSim.runOnce(stack.plan, schedule, Trace.none(), processes::add).orThrow("StableLeaderTest");
        Statistics statistics = processes.get(0).group().statistics();
        assertEquals(3, statistics.number("view.number"));
        return statistics.number("quorum.term", 0) - 1;
    }
}
