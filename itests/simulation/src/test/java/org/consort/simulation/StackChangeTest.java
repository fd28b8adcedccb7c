package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.consort.Force;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.ProtocolStack;
import org.consort.StackChangeResult;
import org.consort.View;
import org.consort.quorum.QuorumFactory;
import org.consort.ring.RingFactory;
import org.consort.spi.Settings;
import org.consort.spi.protocol.Protocol;
import org.consort.spi.protocol.ProtocolContext;
import org.consort.spi.protocol.ProtocolFactory;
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
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StackChangeTest {

    private static final ProtocolStack OTHER = new ProtocolStack("ring", Map.of("window.bytes", "9000"));

    @Test
    void every_member_enters_a_new_epoch_after_a_stack_change() {
        Schedule schedule = Schedule.quiet(1, 3).faults(Schedule.at(200, new Fault.ChangeStack("b", OTHER)));
        SimResult result = RingRuns.whole(schedule);
        result.orThrow("");
        for (String name : new String[] {"a", "b", "c"}) {
            assertEquals(2, lastEpoch(result, name), name);
        }
    }

    /** While all members are alive, a protocol change loses no message, at any delivery level. */
    @Test
    @Tag("full")
    void every_member_delivers_every_message_at_every_delivery_level_across_protocol_changes() {
        for (int seed = 1; seed <= Seeds.scaled(2); seed++) {
            Schedule schedule = Schedule.quiet(seed, 3).load(new Schedule.Load(3_000, 400, 100_000, 0.1));
            List<Schedule.Timed> changes = new ArrayList<>();
            // Slow down two members. A slow member has more pending work, and one answers so late that the other
            // members continue to submit.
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
     * The second change does not specify a transport. With some delays, it is requested before the migration but
     * ordered after it.
     */
    @Test
    void concurrent_protocol_change_does_not_undo_a_transport_migration() {
        String target = TransportMigrationSchedules.OTHER;
        ClusterSim.Plan plan =
                new ClusterSim.Plan(List.of(new RingFactory()), List.of(), Map.of()).withExtraTransport(target);
        for (int delay = 1; delay < 40; delay++) {
            // With this random seed, every node has both transports.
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
    void concurrent_change_of_one_setting_does_not_undo_the_change_of_another_setting() {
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
    void simulated_groups_violate_no_property_under_random_faults_and_stack_changes() {
        Seeds.fixed(100).forEach(RingRuns.STACKS::pass);
    }

    @Test
    void simulated_groups_violate_no_property_under_random_faults_and_transport_migrations() {
        Seeds.fixed(100).forEach(RingRuns.TRANSPORTS::pass);
    }

    @Test
    void a_member_that_is_cut_off_right_before_the_end_of_an_epoch_continues() {
        LongStream.of(222, 299).forEach(RingRuns.STACKS::pass);
    }

    @Test
    void node_that_reopens_its_channel_does_not_bootstrap_a_second_group() {
        RingRuns.TRANSPORTS.pass(11);
    }

    @Test
    @Tag("full")
    void random_schedules_really_contain_stack_changes() {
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

    /** Scripted tests that change the stack of a running group. */
    @Nested
    class Scripted extends Scenarios {

        private ProtocolStack narrow() {
            return cluster.narrowStack().over("sim");
        }

        /**
         * Returns the protocol under test with a bug: it accepts no more blocks once member a has applied this many
         * entries.
         */
        private ProtocolFactory stallingAfter(int entries) {
            return new AlteredProtocol(
                    "stalling",
                    cluster.factory(),
                    method -> method.equals("canSubmit")
                                    && cluster.history("a").entries.size() >= entries
                            ? Optional.of(false)
                            : Optional.empty());
        }

        /**
         * Wraps a protocol under another name. Its setting {@code most} makes it refuse views with more than that many
         * members.
         */
        private record Other(String type, ProtocolFactory real) implements ProtocolFactory {
            @Override
            public void validate(Settings settings, View view) {
                settings.allow(List.of("most"));
                if (view.size() > settings.number("most", 100, 1, 100)) {
                    throw new IllegalArgumentException("too many members: set other.most");
                }
            }

            @Override
            public Protocol create(Settings settings, MemberId self, ProtocolContext context) {
                return real.create(new Settings("other", java.util.Map.of()), self, context);
            }
        }

        private Outcome<StackChangeResult> change(String at, ProtocolStack stack) {
            CompletableFuture<Outcome<StackChangeResult>> outcome =
                    Outcome.of(cluster.group(at).admin().changeStack(stack));
            cluster.await("an outcome", outcome::isDone);
            return outcome.join();
        }

        private void awaitEpoch(long epoch) {
            cluster.await(
                    "epoch " + epoch, () -> cluster.groups.values().stream().allMatch(group -> group.epoch() == epoch));
        }

        @Test
        void stack_changes_under_load_lose_or_duplicate_no_entries() {
            cluster.startAll("a", "b", "c");
            List<CompletableFuture<Outcome<ByteBuffer>>> outcomes = new ArrayList<>();
            List<CompletableFuture<Outcome<StackChangeResult>>> changes = new ArrayList<>();
            for (int i = 0; i < 900; i++) {
                String at = String.valueOf((char) ('a' + i % 3));
                outcomes.add(cluster.history(at).add(at + i));
                if (i % 200 == 100) {
                    changes.add(Outcome.of(cluster.group(at)
                            .admin()
                            .changeStack(cluster.stack().with("window.bytes", String.valueOf(4_096 + i)))));
                }
                cluster.run(1);
            }
            cluster.await(
                    "all outcomes",
                    () -> outcomes.stream().allMatch(CompletableFuture::isDone)
                            && changes.stream().allMatch(CompletableFuture::isDone));

            changes.forEach(change -> assertInstanceOf(Outcome.Done.class, change.join()));
            outcomes.forEach(outcome -> assertInstanceOf(Outcome.Done.class, outcome.join()));
            awaitEpoch(5);
            List<String> log = cluster.history("a").entries;
            assertEquals(900, log.size());
            assertEquals(900, log.stream().distinct().count());
            cluster.await(
                    "equal logs",
                    () -> cluster.history("b").entries.equals(log)
                            && cluster.history("c").entries.equals(log));
        }

        @ParameterizedTest
        @ValueSource(ints = {0, 10, 20, 30, 40, 50, 60, 70, 80, 90})
        void missing_vote_of_one_member_on_a_stack_change_delays_other_writes_by_at_most_20_ms(int afterHeartbeats) {
            cluster.startAll("a", "b", "c");
            cluster.cut("c", "a");
            // The ring orders this entry only when it has bypassed c.
            cluster.submit("b", "before");
            cluster.run(afterHeartbeats);
            CompletableFuture<Outcome<StackChangeResult>> changed =
                    Outcome.of(cluster.group("b").admin().changeStack(narrow()));
            cluster.run(10);
            long from = cluster.nowNanos();
            CompletableFuture<Outcome<ByteBuffer>> outcome =
                    cluster.history("b").add("behind the consent");
            cluster.await("an outcome", outcome::isDone);

            assertInstanceOf(Outcome.Done.class, outcome.join());
            long millis = (cluster.nowNanos() - from) / 1_000_000;
            assertTrue(millis >= 5 && millis <= 20, "waited " + millis + " ms");
            assertFalse(changed.isDone());
        }

        @Test
        void listeners_are_notified_of_the_new_stack_and_its_epoch() {
            cluster.startAll("a", "b");
            List<String> heard = new ArrayList<>();
            cluster.group("b").listen(new GroupListener() {
                @Override
                public void onStack(ProtocolStack stack, long epoch) {
                    heard.add(stack + " from " + epoch);
                }
            });
            assertEquals(2, change("a", narrow()).orThrow().epoch());
            awaitEpoch(2);
            cluster.run(10);
            assertEquals(List.of(protocol + "{window.bytes=4096} over sim from 2"), heard);
            assertEquals(narrow(), cluster.group("b").stack());
        }

        @Test
        void every_member_records_the_pause_of_a_stack_change_even_without_submissions() {
            cluster.startAll("a", "b", "c");
            change("b", narrow());
            cluster.await(
                    "a pause at each",
                    () -> cluster.groups.values().stream()
                            .allMatch(group ->
                                    group.statistics().text("stack.pause.count").equals("1")));
            assertTrue(cluster.group("a").statistics().has("stack.pause.p99.us"));
        }

        @Test
        void stack_change_is_refused_if_a_member_lacks_the_protocol() {
            cluster.start("a");
            cluster.extraProtocols = List.of(new Other("other", cluster.factory()));
            cluster.start("b");
            cluster.awaitTogether("a", "b");
            Outcome.NotExecuted<?> refused =
                    assertInstanceOf(Outcome.NotExecuted.class, change("b", ProtocolStack.of("other")));
            assertTrue(
                    refused.detail().startsWith("a can't: it has no protocol 'other', only [quorum, ring]"),
                    refused.detail());
            assertEquals(1, cluster.group("a").epoch());
            assertEquals(cluster.stack().over("sim"), cluster.group("b").stack());
            cluster.await("an entry", cluster.history("a").add("goes on")::isDone);
        }

        @Test
        void invalid_stack_change_is_refused_by_the_requesting_member() {
            cluster.startAll("a");
            assertTrue(change("a", ProtocolStack.of("rink")).toString().contains("no protocol 'rink'"));
            assertTrue(change("a", cluster.stack().with("windw.bytes", "3"))
                    .toString()
                    .contains("closest match: 'window.bytes'"));
            assertTrue(change("a", cluster.stack()).toString().contains("already"));
        }

        @Test
        void new_stack_is_validated_again_if_a_node_joins_during_the_vote() {
            cluster.extraProtocols = List.of(new Other("other", cluster.factory()));
            cluster.startAll("a", "b");
            cluster.pause("b");
            CompletableFuture<Outcome<StackChangeResult>> outcome = Outcome.of(cluster.group("a")
                    .admin()
                    .changeStack(ProtocolStack.of("other").with("most", "2")));
            cluster.start("c");
            cluster.run(50);
            cluster.resume("b");
            cluster.await("an outcome", outcome::isDone);
            if (outcome.join() instanceof Outcome.NotExecuted<?> refused) {
                assertTrue(refused.detail().contains("too many members"), refused.detail());
                cluster.awaitTogether("a", "b", "c");
                assertEquals(1, cluster.group("c").epoch());
            } else {
                cluster.await(
                        "c is told why", () -> cluster.group("c").stateDetail().contains("too many members"));
            }
        }

        @Test
        void a_joiner_adopts_the_groups_stack_and_epoch() {
            cluster.startAll("a", "b");
            assertInstanceOf(Outcome.Done.class, change("a", narrow()));
            Group c = cluster.start("c");
            cluster.awaitTogether("a", "b", "c");
            assertEquals(2, c.epoch());
            assertEquals(narrow(), c.stack());
            assertInstanceOf(Outcome.Done.class, change("c", cluster.stack().with("window.bytes", "9000")));
            awaitEpoch(3);
        }

        /**
         * The faulty protocol does not report the stall itself, and members that have submitted nothing cannot notice
         * it.
         */
        @ParameterizedTest
        @CsvSource({"0, 60000", "40, 15000"})
        void stall_right_after_the_start_is_reported_as_still_starting_without_advice_to_force(
                int stopsAfter, int millis) {
            cluster.extraProtocols = List.of(stallingAfter(stopsAfter));
            cluster.settings = cluster.settings.seeds("sim-a").protocol("stalling");
            cluster.startAll("a");
            Group a = cluster.group("a");
            while (a.statistics().text("inbox.waits.ms").equals("0")) {
                cluster.history("a").add("more");
                cluster.run(100);
            }
            cluster.run(millis);

            assertTrue(a.stateDetail().contains("may still be starting"), a.stateDetail());
            assertFalse(a.stateDetail().contains("--force"), a.stateDetail());
        }

        @ParameterizedTest
        @ValueSource(strings = {"b", "c"})
        void protocol_that_stops_ordering_is_reported_and_can_be_replaced_by_force(String forcedAt) {
            cluster.extraProtocols = List.of(stallingAfter(30));
            cluster.startAll("a", "b", "c");
            assertInstanceOf(Outcome.Done.class, change("a", ProtocolStack.of("stalling")));
            Group c = cluster.group("c");
            cluster.run(1_000);
            cluster.submit("c", "one");
            while (c.statistics().text("inbox.waits.ms").equals("0")) {
                cluster.history("c").add("more");
                cluster.run(100);
            }
            CompletableFuture<Outcome<StackChangeResult>> hangs =
                    Outcome.of(c.admin().changeStack(narrow()));
            cluster.await("a report", () -> c.state() == Group.State.BLOCKED);

            assertTrue(
                    c.stateDetail().contains("protocol 'stalling' may have failed")
                            && c.stateDetail().contains("--force"),
                    c.stateDetail());
            cluster.await("an outcome", hangs::isDone);
            assertInstanceOf(Outcome.Unknown.class, hangs.join());
            assertInstanceOf(Outcome.NotExecuted.class, change("c", narrow()));
            assertEquals(Group.State.ACTIVE, cluster.group("b").state());

            CompletableFuture<Outcome<StackChangeResult>> forced =
                    Outcome.of(cluster.group(forcedAt).admin().changeStack(narrow(), Force.IF_BLOCKED));
            cluster.await("an outcome", forced::isDone);
            assertInstanceOf(Outcome.Done.class, forced.join(), () -> String.valueOf(forced.join()));
            cluster.awaitTogether("a", "b", "c");
            assertTrue(cluster.history("b").entries.contains("one"));
            cluster.submit("c", "two");
        }

        @Test
        void stack_change_at_a_node_that_has_not_joined_is_not_executed() {
            Group b = cluster.start("b");
            CompletableFuture<Outcome<StackChangeResult>> outcome =
                    Outcome.of(b.admin().changeStack(narrow()));
            cluster.await("an outcome", outcome::isDone);
            assertInstanceOf(Outcome.NotExecuted.class, outcome.join());
        }

        @Test
        void protocol_instances_of_past_epochs_are_closed_once_all_members_have_left_those_epochs() {
            cluster.startAll("a", "b", "c");
            assertInstanceOf(Outcome.Done.class, change("a", narrow()));
            awaitEpoch(2);
            cluster.await(
                    "closed machines",
                    () -> cluster.groups.values().stream()
                            .allMatch(group ->
                                    group.statistics().text("epochs.retired").equals("0")));
        }
    }
}
