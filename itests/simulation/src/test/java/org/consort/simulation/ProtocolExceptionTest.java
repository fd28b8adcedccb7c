package org.consort.simulation;

import static org.consort.testkit.sim.Schedule.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import org.consort.Force;
import org.consort.Group;
import org.consort.Outcome;
import org.consort.ProtocolStack;
import org.consort.StackChangeResult;
import org.consort.View;
import org.consort.host.durable.storage.LogFiles;
import org.consort.quorum.QuorumFactory;
import org.consort.ring.RingFactory;
import org.consort.testkit.check.Event;
import org.consort.testkit.check.History;
import org.consort.testkit.sim.Application;
import org.consort.testkit.sim.ClusterSim;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.InterceptedProtocol;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.SeededRandom;
import org.consort.testkit.sim.Seeds;
import org.consort.testkit.sim.SimResult;
import org.consort.testkit.sim.Trace;
import org.consort.testkit.sim.VirtualClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that no acknowledged entry is lost when a durable protocol throws exceptions under load. See ADR 62. */
class ProtocolExceptionTest {

    private static final ProtocolStack SOUND = ProtocolStack.of("quorum").with("storage", "durable");
    private static final ProtocolStack FAULTY = ProtocolStack.of("faulty").with("storage", "durable");
    private static final String ALL_NODES = "[abc]";

    @Test
    void simulator_reports_an_unexpected_protocol_exception_even_if_the_member_rejoins() {
        int[] submissions = {0};
        var once = new InterceptedProtocol("ring", new RingFactory(), (node, method) -> {
            if (method.equals("submit") && ++submissions[0] == 20) {
                throw new IllegalStateException("planted");
            }
        });
        String violation = ClusterSim.runOnce(
                        new ClusterSim.Plan(once, List.of(), Map.of()), Schedule.quiet(1, 3), Trace.none())
                .violation()
                .orElse("none");
        assertTrue(violation.contains("threw an exception"), violation);
    }

    /**
     * Depending on the seed, the protocol fails before, while or after the first snapshots are written. A node without
     * a log refuses the force.
     */
    @ParameterizedTest
    @ValueSource(strings = {"start", "checkpoint", "stored", "onFrame", "flush|stop|close", "leader"})
    void group_forced_to_another_protocol_continues_with_all_entries(String methods) {
        for (long seed : seeds()) {
            failAndForce(seed, methods);
        }
    }

    @Test
    void forced_group_recovers_the_durable_log_although_the_failed_protocol_throws_when_stopped() {
        failAndForce(1841984137703424L, "flush|stop|close");
    }

    /**
     * The first force is requested at a member that has not seen the change to the durable stack, while another node
     * already has its log.
     */
    @Test
    void force_at_an_in_memory_member_consults_the_nodes_that_have_a_newer_log() {
        Run run = new Run(3, ALL_NODES, "flush|stop|close", callsBeforeFailure(3));
        run.run("quorum", force("a", 5_000, Force.IF_BLOCKED));
        assertFalse(((StackChangeResult) run.forced.get(0).orThrow()).missing().contains("b"));
    }

    private static long callsBeforeFailure(long seed) {
        return new SeededRandom(seed).between(0, 12) >> seed % 3;
    }

    private static void failAndForce(long seed, String methods) {
        long calls = methods.equals("start") ? 0 : callsBeforeFailure(seed);
        new Run(seed, ALL_NODES, methods, calls)
                .run(
                        "quorum",
                        force("a", 5_000, Force.IF_BLOCKED),
                        force("b", 7_000, Force.IF_BLOCKED),
                        force("c", 9_000, Force.IF_BLOCKED));
    }

    @Test
    void unreadable_log_is_set_aside_only_by_force_even_if_ordering_and_not_by_force_if_blocked() {
        for (long seed : seeds()) {
            Run run = new Run(seed, ALL_NODES, ".*", 3_000);
            run.run("quorum", force("a", 8_000, Force.IF_BLOCKED), force("a", 12_000, Force.EVEN_IF_ORDERING));
            assertTrue(run.wasBlockedAfterForce, "seed " + seed);
            assertTrue(run.processes.values().stream()
                    .flatMap(node -> node.files().keySet().stream())
                    .anyMatch(name -> name.startsWith(LogFiles.ASIDE)));
        }
    }

    @Test
    void a_member_that_outlives_the_others_keeps_its_state_until_its_log_is_read() {
        for (long seed :
                LongStream.concat(LongStream.of(2), LongStream.of(seeds())).toArray()) {
            Run run = new Run(seed, "[bc]", "onFrame", 300);
            run.everywhere = "recovered";
            run.run("quorum", force("a", 14_000, Force.EVEN_IF_ORDERING));
        }
    }

    /** The snapshots of a and b are from the previous epoch, so the lagging node c seems to be ahead of them. */
    @Test
    void unreadable_log_is_not_replaced_by_the_state_of_a_lagging_node_in_the_same_epoch() {
        Run run = new Run(2, "[ab]", "recovered", 0);
        run.logBytes = 100_000_000;
        run.correctedMillis = 5_500;
        run.run(
                "faulty",
                at(1_000, new Fault.ChangeStack("b", FAULTY.with("window.bytes", "65536"))),
                at(1_500, new Fault.Split(Set.of("c"), 1_600)),
                at(2_900, new Fault.Kill("a", true, Fault.DiskFate.KEPT, 500)),
                at(2_900, new Fault.Kill("b", true, Fault.DiskFate.KEPT, 500)),
                force("c", 5_000, Force.IF_BLOCKED),
                at(6_000, new Fault.KillAll(false, 100)));
        assertFalse(run.forced.get(0).isDone(), run.forced.toString());
    }

    @Test
    void group_recovers_from_its_durable_log_once_the_faulty_protocol_bundle_is_replaced() {
        for (long seed : seeds()) {
            Run run = new Run(seed, ALL_NODES, ".*", 3_000);
            run.correctedMillis = 5_000;
            run.run("faulty", update("a"), update("b"), update("c"));
        }
    }

    @Test
    void member_rejoins_by_itself_if_the_protocol_fails_only_at_that_member() {
        for (long seed : seeds()) {
            Run run = new Run(seed, "b", ".*", 1_000);
            run.correctedMillis = 3_000;
            run.run("faulty");
        }
    }

    /**
     * Asserts that no acknowledged entry was lost. This is stricter than the simulator's own rules, which allow losses
     * after a forced change.
     */
    static void assertNothingIsLost(History history, long seed) {
        assertFalse(history.all(Event.FinalState.class).isEmpty(), "the group was bootstrapped again, seed " + seed);
        long acknowledged = 0;
        Set<Long> timelines = new HashSet<>();
        for (Event event : history.events()) {
            if (event instanceof Event.Settled settled && settled.outcome() instanceof Outcome.Done<?> done) {
                acknowledged = Math.max(acknowledged, done.receipt().index());
            } else if (event instanceof Event.Began began
                    && timelines.add(began.view().timeline())) {
                assertTrue(began.view().index() > acknowledged, "entries are lost, seed " + seed);
            }
        }
    }

    private static long[] seeds() {
        return Seeds.fixedAndFresh("ProtocolExceptionTest", 20, 4).toArray();
    }

    private static Schedule.Timed update(String node) {
        return at(6_000, new Fault.Replace(node, Fault.Part.PROTOCOL, 100));
    }

    private static Schedule.Timed force(String node, long millis, Force how) {
        return at(millis, new Fault.Force(node, SOUND, how));
    }

    private static final class Run implements Application {
        private final long seed;
        private final String nodes;
        private final String methods;
        private final Map<String, Process> processes = new HashMap<>();
        private final List<Outcome<?>> forced = new ArrayList<>();
        private String everywhere = "";
        private long logBytes = 4096;
        private long callsLeft;
        private long correctedMillis = 1_000_000;
        private boolean isCorrected;
        private boolean wasBlockedAfterForce;

        Run(long seed, String nodes, String methods, long calls) {
            this.seed = seed;
            this.nodes = nodes;
            this.methods = methods;
            this.callsLeft = calls;
        }

        @Override
        public void started(Process process) {
            processes.put(process.name(), process);
        }

        @Override
        public void bootstrapped(VirtualClock clock) {
            Process a = processes.get("a");
            clock.after(correctedMillis * VirtualClock.MILLI, () -> isCorrected = true);
            a.after(
                    11_000,
                    () -> wasBlockedAfterForce = a.group().status().has(Group.Condition.Kind.PROTOCOL_FAILED)
                            && a.group().status().hasLastCopy());
        }

        @Override
        public void forced(Outcome<?> outcome) {
            forced.add(outcome);
        }

        @Override
        public boolean injectsProtocolFailures() {
            return true;
        }

        private void call(String node, String method) {
            if (!isCorrected
                    && (node.matches(nodes) && method.matches(methods) || method.equals(everywhere))
                    && --callsLeft < 0) {
                throw new IllegalStateException("planted");
            }
        }

        void run(String finalProtocol, Schedule.Timed... commands) {
            ClusterSim.Plan plan = new ClusterSim.Plan(
                    List.of(new QuorumFactory(), new InterceptedProtocol("faulty", new QuorumFactory(), this::call)),
                    List.of(),
                    Map.of("storage.log.bytes", String.valueOf(logBytes), "storage.segment.bytes", "4096"),
                    Optional.of(left -> false));
            List<Schedule.Timed> faults = new ArrayList<>(List.of(commands));
            faults.add(at(400, new Fault.ChangeStack("b", FAULTY)));
            Schedule schedule = Schedule.quiet(seed, 3)
                    .policy(View.Policy.MAJORITY)
                    .settings(seed % 2 == 0 ? SOUND.settings() : Map.of())
                    .load(new Schedule.Load(3_000, 10_000, 100, 1))
                    .withExtraFaults(faults);
            SimResult result = ClusterSim.runOnce(plan, schedule, Trace.last(120), this);
            result.orThrow("ProtocolExceptionTest, seed " + seed);

            assertTrue(callsLeft < 0, "no exception, seed " + seed);
            for (Process node : processes.values()) {
                assertEquals(
                        Group.State.ACTIVE,
                        node.group().state(),
                        "seed " + seed + ": " + node.group().stateDetail());
                assertEquals(finalProtocol, node.group().stack().protocol(), "seed " + seed);
            }
            assertNothingIsLost(result.history(), seed);
        }
    }
}
