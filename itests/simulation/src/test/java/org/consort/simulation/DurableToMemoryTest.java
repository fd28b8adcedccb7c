package org.consort.simulation;

import static org.consort.testkit.sim.Schedule.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.consort.Force;
import org.consort.Group;
import org.consort.Outcome;
import org.consort.ProtocolStack;
import org.consort.View;
import org.consort.quorum.QuorumFactory;
import org.consort.ring.RingFactory;
import org.consort.spi.Timelines;
import org.consort.testkit.check.Event;
import org.consort.testkit.check.History;
import org.consort.testkit.check.Property;
import org.consort.testkit.sim.Application;
import org.consort.testkit.sim.ClusterSim;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.SeededRandom;
import org.consort.testkit.sim.Seeds;
import org.consort.testkit.sim.SimResult;
import org.consort.testkit.sim.Trace;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that a durable group can change to an in-memory stack while its nodes crash. See ADR 55. */
class DurableToMemoryTest {

    private static final ProtocolStack RING = ProtocolStack.of("ring");
    private static final ProtocolStack QUORUM = ProtocolStack.of("quorum");
    private static final ProtocolStack MEMORY = QUORUM.with("storage", "memory");
    private static final ProtocolStack DURABLE = QUORUM.with("storage", "durable");
    private static final List<String> NODES = List.of("a", "b", "c");
    private static final long CHANGE_MILLIS = 400;

    /** Takes snapshots frequently, so that some are being written during the change. No node may stay blocked. */
    private static final ClusterSim.Plan PLAN = new ClusterSim.Plan(
            List.of(new QuorumFactory(), new RingFactory()),
            List.of(),
            Map.of("storage.log.bytes", "4096", "storage.segment.bytes", "4096"),
            Optional.of(left -> false));

    /** How a group continues after all its nodes were killed. */
    private enum Restart {
        RECOVERED,
        FORCED,
        EMPTY
    }

    @Test
    void durable_log_is_not_dropped_by_an_omitted_storage_setting_or_by_a_forced_change() {
        for (Fault mistake : List.of(
                new Fault.ChangeStack("b", QUORUM),
                new Fault.ChangeStack("b", RING),
                new Fault.Force("b", MEMORY, Force.EVEN_IF_ORDERING))) {
            History history = run(1, List.of(at(CHANGE_MILLIS, mistake), at(1_500, new Fault.KillAll(true, 100))));
            assertEquals(Restart.RECOVERED, restart(history), mistake.toString());
        }
    }

    @Test
    void all_logs_are_deleted_even_if_a_member_crashes_at_any_point_of_the_change() {
        for (long seed : seeds()) {
            List<Schedule.Timed> faults = changesAndOneCrash(seed);
            History history = run(seed, faults);
            assertTrue(hasReached(history, 3), "seed " + seed);

            faults.add(at(4_000, new Fault.KillAll(seed % 2 == 0, 100)));
            assertEquals(Restart.EMPTY, restart(run(seed, faults)), "seed " + seed);
        }
    }

    /** The new log may be started while the old log is still being deleted. */
    @Test
    void group_that_switches_back_to_durable_storage_keeps_its_new_log() {
        for (long seed : seeds()) {
            SeededRandom random = new SeededRandom(seed);
            History history = run(
                    seed,
                    List.of(
                            at(CHANGE_MILLIS, new Fault.ChangeStack("a", MEMORY)),
                            at(CHANGE_MILLIS, new Fault.DiskSlow("b", random.between(1, 20_000), 600)),
                            at(CHANGE_MILLIS + random.between(5, 300), new Fault.ChangeStack("b", DURABLE)),
                            at(1_200, new Fault.ChangeStack("c", DURABLE)),
                            at(2_000, new Fault.KillAll(true, 100))));
            assertEquals(Restart.RECOVERED, restart(history), "seed " + seed);
        }
    }

    @Test
    @Tag("full") // Runs all seeds, because a sample does not produce every kind of restart.
    void outdated_log_is_never_mistaken_for_the_current_state() {
        Set<Restart> seen = EnumSet.noneOf(Restart.class);
        for (long seed = 1; seed <= Seeds.scaled(60, 60); seed++) {
            seen.add(killAllDuringTheChange(seed));
        }
        Seeds.fresh("DurableToMemoryTest", 10).forEach(DurableToMemoryTest::killAllDuringTheChange);
        assertEquals(EnumSet.allOf(Restart.class), seen);
    }

    @Test
    void no_guarantee_is_violated_if_all_nodes_die_after_deleting_their_logs_before_any_new_entry() {
        killAllDuringTheChange(1841794302116864L);
    }

    private static Restart killAllDuringTheChange(long seed) {
        SeededRandom random = new SeededRandom(seed);
        List<Schedule.Timed> faults = new ArrayList<>(List.of(
                at(CHANGE_MILLIS, new Fault.ChangeStack("a", MEMORY)),
                at(
                        CHANGE_MILLIS + (random.between(0, 400) >> random.between(0, 6)),
                        new Fault.KillAll(random.chance(0.5), 300))));
        if (random.chance(0.5)) {
            // Neither b nor c learns that the other has started the new epoch, so both keep their logs for longer.
            faults.add(at(CHANGE_MILLIS, new Fault.Cut("b", "c", 500)));
            faults.add(at(CHANGE_MILLIS, new Fault.Cut("c", "b", 500)));
        }
        faults.addAll(operator(seed));
        Map<String, Group> killed = new HashMap<>();
        Restart restart = restart(run(seed, faults, process -> killed.putIfAbsent(process.name(), process.group())));
        assertTrue(
                restart != Restart.EMPTY || killed.values().stream().allMatch(group -> group.epoch() == 2),
                "the logs were deleted before all members had begun the new epoch, seed " + seed);
        return restart;
    }

    /**
     * Two nodes recover their logs up to the stack change, while the third node may already be running in the new
     * epoch.
     */
    @Test
    void restarted_majority_does_not_diverge_from_a_member_that_is_still_running() {
        for (long seed : seeds()) {
            SeededRandom random = new SeededRandom(seed);
            long crashMillis = CHANGE_MILLIS + random.between(0, 40);
            List<Schedule.Timed> faults = new ArrayList<>(List.of(
                    at(CHANGE_MILLIS, new Fault.ChangeStack("a", MEMORY)),
                    at(CHANGE_MILLIS, new Fault.Cut("b", "c", 100)),
                    at(CHANGE_MILLIS, new Fault.Cut("c", "b", 100)),
                    at(crashMillis, new Fault.Kill("b", false, Fault.DiskFate.KEPT, 100)),
                    at(crashMillis, new Fault.Kill("c", false, Fault.DiskFate.KEPT, 100)),
                    at(crashMillis, new Fault.Split(Set.of("a"), random.between(1, 3_000)))));
            faults.addAll(operator(seed));
            History history = run(seed, faults);
            if (!hasNewTimeline(history)) {
                assertNothingIsLost(history);
            }
        }
    }

    /**
     * Returns an operator's attempts to force the group at each node in turn. Only a node that is blocked, or that is
     * waiting with a log, accepts the command.
     */
    private static List<Schedule.Timed> operator(long seed) {
        List<Schedule.Timed> commands = new ArrayList<>();
        for (ProtocolStack stack : seed % 2 == 0 ? List.of(DURABLE) : List.of(MEMORY, DURABLE)) {
            for (String who : NODES) {
                commands.add(at(6_000 + 500L * commands.size(), new Fault.Force(who, stack, Force.IF_BLOCKED)));
            }
        }
        return commands;
    }

    private static boolean hasNewTimeline(History history) {
        return history.all(Event.Began.class).stream()
                        .map(began -> began.view().timeline())
                        .distinct()
                        .count()
                > 1;
    }

    /**
     * Checks the history against the strictest rules, which the simulator does not apply to a schedule with forced
     * changes.
     */
    private static void assertNothingIsLost(History history) {
        History durable = new History(new History.Rules(false, false, true, false));
        history.events().forEach(durable::add);
        assertEquals(Optional.empty(), Property.firstViolation(durable));
    }

    /**
     * Returns two stack changes and one crash. The crashed node restarts either during the change, or after it with a
     * log that does not contain the change.
     */
    private static List<Schedule.Timed> changesAndOneCrash(long seed) {
        SeededRandom random = new SeededRandom(seed);
        int victim = (int) random.between(0, 2);
        String operator = NODES.get((victim + 1) % NODES.size());
        long crashMillis = CHANGE_MILLIS + ((random.between(0, 400) - 100) >> random.between(0, 5));
        return new ArrayList<>(List.of(
                at(CHANGE_MILLIS, new Fault.ChangeStack(operator, MEMORY)),
                at(crashMillis, new Fault.Crash(NODES.get(victim), random.chance(0.7), random.between(1, 1_000))),
                at(2_500, new Fault.ChangeStack(operator, RING))));
    }

    private static boolean hasReached(History history, long epoch) {
        return history.all(Event.Delivered.class).stream().anyMatch(entry -> entry.epoch() >= epoch);
    }

    /** Returns how the group restarted, and checks that it lost only the entries that this kind of restart may lose. */
    private static Restart restart(History history) {
        // The simulator stops recording when a group is bootstrapped again.
        if (history.all(Event.FinalState.class).isEmpty()) {
            return Restart.EMPTY;
        }
        Optional<View> forced = history.all(Event.Began.class).stream()
                .map(Event.Began::view)
                .filter(view -> Timelines.forces(view.timeline()) > 0)
                .findFirst();
        if (forced.isEmpty()) {
            assertNothingIsLost(history);
            return Restart.RECOVERED;
        }
        for (Event.Settled settled : history.all(Event.Settled.class)) {
            if (settled.outcome() instanceof Outcome.Done<?> done
                    && done.receipt().epoch() == 1) {
                assertTrue(done.receipt().index() < forced.get().index(), settled + " was on disk, but is lost");
            }
        }
        return Restart.FORCED;
    }

    private static History run(long seed, List<Schedule.Timed> faults) {
        return run(seed, faults, process -> {});
    }

    private static History run(long seed, List<Schedule.Timed> faults, Application application) {
        Schedule schedule = Schedule.quiet(seed, NODES.size())
                .policy(seed % 3 == 0 ? View.Policy.STATIC : View.Policy.MAJORITY)
                .settings(DURABLE.settings())
                .load(new Schedule.Load(3_000, 10_000, 100, 1))
                .withExtraFaults(faults);
        SimResult result = ClusterSim.runOnce(PLAN, schedule, Trace.last(120), application);
        result.orThrow("DurableToMemoryTest, seed " + seed);
        return result.history();
    }

    private static long[] seeds() {
        return Seeds.fixedAndFresh("DurableToMemoryTest", 60, 10).toArray();
    }
}
