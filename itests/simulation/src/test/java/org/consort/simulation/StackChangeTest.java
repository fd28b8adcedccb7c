package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.consort.Group;
import org.consort.ProtocolStack;
import org.consort.quorum.QuorumFactory;
import org.consort.ring.RingFactory;
import org.consort.testkit.check.Event;
import org.consort.testkit.check.SubmissionTag;
import org.consort.testkit.sim.Application;
import org.consort.testkit.sim.ClusterSim;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.Seeds;
import org.consort.testkit.sim.SimResult;
import org.consort.testkit.sim.Trace;
import org.consort.testkit.sim.VirtualClock;
import org.junit.jupiter.api.Test;

class StackChangeTest {

    private static final ProtocolStack OTHER = new ProtocolStack("ring", Map.of("window.bytes", "9000"));

    @Test
    void the_log_goes_on_in_a_new_epoch_at_every_member() {
        Schedule schedule = Schedule.quiet(1, 3).faults(Schedule.at(200, new Fault.ChangeStack("b", OTHER)));
        SimResult result = RingRuns.whole(schedule);
        result.orThrow("");
        for (String name : new String[] {"a", "b", "c"}) {
            assertEquals(2, lastEpoch(result, name), name);
        }
    }

    /** At no level is a message lost on the way from one protocol to another while all members are alive. */
    @Test
    void every_member_has_every_message_of_every_level_across_changes_of_the_protocol() {
        for (int seed = 1; seed <= Seeds.scaled(2); seed++) {
            Schedule schedule = Schedule.quiet(seed, 3).load(new Schedule.Load(3_000, 400, 100_000, 0.1));
            List<Schedule.Timed> changes = new ArrayList<>();
            // A slow member has more to do at once, and one answers so late that the others continue to submit.
            changes.add(Schedule.at(100, new Fault.Slow("a", 1_000, 2_900)));
            changes.add(Schedule.at(100, new Fault.Slow("b", 1_000, 2_900)));
            for (int i = 0; i < 12; i++) {
                ProtocolStack next = new ProtocolStack(i % 2 == 0 ? "quorum" : "ring", Map.of());
                changes.add(Schedule.at(150 + 100 * i, new Fault.ChangeStack("b", next)));
            }
            SimResult result = ClusterSim.run(
                    new ClusterSim.Plan(List.of(new RingFactory(), new QuorumFactory()), List.of(), Map.of()),
                    schedule.faults(changes.toArray(Schedule.Timed[]::new)));
            result.orThrow("seed " + seed);
            assertTrue(lastEpoch(result, "a") > 3, "seed " + seed + ", epoch " + lastEpoch(result, "a"));
            Map<String, Set<SubmissionTag>> delivered = new TreeMap<>();
            for (Event.Delivered d : result.history().all(Event.Delivered.class)) {
                delivered
                        .computeIfAbsent(d.at().name(), name -> new HashSet<>())
                        .add(d.tag());
            }
            Set<SubmissionTag> all = new HashSet<>();
            delivered.values().forEach(all::addAll);
            for (Map.Entry<String, Set<SubmissionTag>> one : delivered.entrySet()) {
                Set<SubmissionTag> lacks = new HashSet<>(all);
                lacks.removeAll(one.getValue());
                assertEquals(Set.of(), lacks, one.getKey() + " lacks these, seed " + seed);
            }
        }
    }

    /**
     * The second change names no transport. At some delays, it is requested before the migration and ordered after it.
     */
    @Test
    void a_concurrent_change_of_the_protocol_does_not_undo_a_migration() {
        String target = TransportMigrationSchedules.OTHER;
        ClusterSim.Plan plan =
                new ClusterSim.Plan(List.of(new RingFactory()), List.of(), Map.of()).withExtraTransport(target);
        for (int delay = 1; delay < 40; delay++) {
            // With this seed, every node has both transports.
            Schedule schedule = Schedule.quiet(5, 3)
                    .faults(
                            Schedule.at(
                                    200,
                                    new Fault.ChangeStack(
                                            "b", ProtocolStack.of("ring").over(target))),
                            Schedule.at(200 + delay, new Fault.ChangeStack("b", OTHER)));
            List<Application.Process> nodes = new ArrayList<>();
            ClusterSim.runOnce(plan, schedule, Trace.none(), nodes::add).orThrow("delay " + delay);

            assertEquals(target, nodes.get(0).group().stack().transport(), "delay " + delay);
        }
    }

    @Test
    void a_concurrent_change_of_one_setting_does_not_undo_that_of_another() {
        ClusterSim.Plan plan = new ClusterSim.Plan(List.of(new RingFactory()), List.of(), Map.of());
        Schedule schedule = Schedule.quiet(5, 3).faults(Schedule.at(200, new Fault.ChangeStack("b", OTHER)));
        for (int delay = 1; delay < 20; delay++) {
            long millis = 200L + delay;
            Map<String, Application.Process> nodes = new HashMap<>();
            Application editor = new Application() {
                @Override
                public void started(Process process) {
                    nodes.put(process.name(), process);
                }

                @Override
                public void bootstrapped(VirtualClock clock) {
                    Group group = nodes.get("b").group();
                    nodes.get("b")
                            .after(
                                    millis,
                                    () -> group.admin()
                                            .changeStack(group.stack().with("resilience", "2")));
                }
            };
            ClusterSim.runOnce(plan, schedule, Trace.none(), editor).orThrow("delay " + delay);

            assertEquals("9000", nodes.get("a").group().stack().settings().get("window.bytes"), "delay " + delay);
        }
    }

    @Test
    void whole_nodes_pass_fixed_seeds_while_their_stack_is_changed() {
        Seeds.fixed(100).forEach(RingRuns.STACKS::pass);
    }

    @Test
    void whole_nodes_pass_fixed_seeds_while_they_move_from_one_transport_to_another() {
        Seeds.fixed(100).forEach(RingRuns.TRANSPORTS::pass);
    }

    @Test
    void a_member_that_is_cut_off_right_before_the_end_of_an_epoch_continues() {
        LongStream.of(222, 299).forEach(RingRuns.STACKS::pass);
    }

    @Test
    void a_node_that_opens_its_channel_again_bootstraps_no_second_group() {
        RingRuns.TRANSPORTS.pass(11);
    }

    @Test
    void random_schedules_do_change_the_stack() {
        long most = LongStream.rangeClosed(1, 10)
                .map(seed -> RingRuns.STACKS.run(seed).history().events().stream()
                        .filter(event -> event instanceof Event.Delivered)
                        .mapToLong(event -> ((Event.Delivered) event).epoch())
                        .max()
                        .orElse(0))
                .max()
                .orElse(0);
        assertTrue(most > 2, "highest epoch of ten runs: " + most);
    }

    private static long lastEpoch(SimResult result, String name) {
        return result.history().events().stream()
                .filter(event ->
                        event instanceof Event.Delivered && event.at().name().equals(name))
                .mapToLong(event -> ((Event.Delivered) event).epoch())
                .max()
                .orElse(0);
    }
}
