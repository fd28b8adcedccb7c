package org.consort.simulation;

import static org.consort.testkit.sim.VirtualClock.MILLI;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.Message;
import org.consort.Receipt;
import org.consort.View;
import org.consort.host.base.wire.CrashReport;
import org.consort.quorum.QuorumFactory;
import org.consort.ring.RingFactory;
import org.consort.spi.ByteWriter;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.testkit.sim.Application;
import org.consort.testkit.sim.ClusterSim;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.RandomSchedules;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.Seeds;
import org.consort.testkit.sim.Trace;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a node that still has its state receives only the entries that it missed, and then has the same state as
 * the other members.
 */
class IncrementalRejoinTest {

    private static final long SEEDS = Seeds.scaled(3, 3);

    private static final Schedule.Load LOAD = new Schedule.Load(2_500, 20_000, 100, 0.8);

    /** Counts the state transfers in a simulation run, from the statistics of all members. */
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
    void node_rejoins_incrementally_after_a_partition_and_after_a_pause(String protocol, String storage) {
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
     * With a resilience of 0, a member can deliver entries that the other members never receive. The other members then
     * order different entries at the same indexes.
     */
    @Test
    void node_needs_a_full_transfer_if_it_has_entries_that_the_group_lacks() {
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

    /**
     * A node that still has its state receives only the entries that it missed, unless the group cannot continue from
     * that state.
     */
    @Nested
    class Scripted extends Scenarios {

        @ParameterizedTest
        @ValueSource(booleans = {true, false})
        void an_excluded_member_receives_only_what_it_missed(boolean supportsHandover) {
            start(supportsHandover);
            exclude("c");
            cluster.submit("a", "missed");
            int written = model("a").written + model("b").written;

            rejoin();

            assertEquals(List.of("before", "missed"), cluster.history("c").entries);
            assertEquals(1, count("c", "transfers.incremental.received"));
            assertEquals(written, model("a").written + model("b").written);
            assertEquals(supportsHandover ? 0 : 1, model("c").written);
            assertEquals(0, count("c", "retained.index"));
        }

        @Test
        void member_partitioned_every_ten_seconds_rejoins_within_a_second_each_time() {
            start(true);
            for (int i = 1; i <= 8; i++) {
                isolate("c");
                cluster.run(3_000 + 37 * i);
                long healedNanos = cluster.nowNanos();

                rejoin();

                long millis = (cluster.nowNanos() - healedNanos) / 1_000_000;
                assertTrue(millis < 1_000, "back after " + millis + " ms");
                assertEquals(i, count("c", "transfers.incremental.received"));
                cluster.run(6_500);
            }
        }

        @Test
        void a_member_that_missed_too_much_receives_the_whole_state() {
            cluster.settings = cluster.settings.with("recent.log.limit.bytes", "16384");
            start(true);
            exclude("c");
            for (int i = 0; i < 30; i++) {
                cluster.submit("a", i + "x".repeat(900));
            }

            assertRejoinsWithWholeState();
        }

        @ParameterizedTest
        @ValueSource(strings = {"eject c", "eject c but c"})
        void an_ejected_member_receives_the_whole_state_even_if_it_has_not_noticed(String ejection) {
            start(true);
            cluster.history("c").entries.add("corrupt");
            cluster.submit("a", ejection);
            cluster.await("c joins again", () -> count("c", "rejoins") > 0);

            assertRejoinsWithWholeState();
        }

        @Test
        void member_that_joined_later_redirects_the_rejoining_node_to_an_older_member() {
            cluster.settings = cluster.settings.seeds("sim-d", "sim-a", "sim-b");
            cluster.settings = cluster.settings.with("bootstrap", "always");
            cluster.startAll("a");
            cluster.settings = cluster.settings.with("bootstrap", "never");
            cluster.start("b");
            cluster.start("c");
            cluster.awaitTogether("a", "b", "c");
            exclude("c");
            cluster.start("d");
            cluster.awaitTogether("a", "b", "d");

            cluster.heal();
            cluster.awaitTogether("a", "b", "c", "d");

            assertEquals(1, count("c", "transfers.incremental.received"));
        }

        @Test
        void node_resumes_the_incremental_transfer_from_another_member_if_its_sponsor_dies() {
            start(true);
            catchUpWithoutAdmission();

            cluster.kill("a");
            cluster.heal();
            cluster.awaitTogether("b", "c");

            assertEquals(List.of("before", "missed"), cluster.history("c").entries);
            assertEquals(2, count("c", "transfers.incremental.received"));
            assertEquals(0, model("c").written);
        }

        @Test
        void restarted_members_recover_the_state_from_a_node_that_was_catching_up_when_they_all_died() {
            cluster.keepsFiles = true;
            start(true);
            catchUpWithoutAdmission();

            cluster.kill("a");
            cluster.kill("b");
            cluster.heal();
            cluster.start("a");
            cluster.start("b");
            cluster.awaitTogether("a", "b", "c");

            assertEquals(List.of("before", "missed"), cluster.history("a").entries);
        }

        @Test
        void model_whose_bundle_is_replaced_while_its_node_catches_up_keeps_its_state() {
            start(true);
            catchUpWithoutAdmission();
            HistoryModel.NodeModel old = model("c");

            assertTrue(cluster.uninstall("c", cluster.historyFactory("c")));
            assertEquals(1, old.written);
            assertTrue(cluster.install("c", new HistoryModel.Factory()));
            rejoin();

            assertEquals(2, count("c", "transfers.incremental.received"));
            assertEquals(1, old.written);
        }

        @Test
        void members_keep_entries_only_while_another_node_may_need_them() {
            start(true);
            awaitEmptyLog();
            exclude("c");
            cluster.submit("a", "missed");
            cluster.run(5_000);
            assertTrue(count("a", "recent.log.bytes") > 0);

            rejoin();
            awaitEmptyLog();

            cluster.kill("c");
            cluster.awaitTogether("a", "b");
            cluster.submit("a", "after the crash");
            awaitEmptyLog();
        }

        @Test
        void members_keep_the_missed_entries_for_a_while_after_the_nodes_crash_report() {
            start(true);
            View last = cluster.group("c").view();
            CrashReport end =
                    new CrashReport(cluster.group("c").self(), 1, last.timeline(), last.number(), Set.of(), false);
            exclude("c");
            cluster.submit("a", "missed");
            cluster.run(500);

            for (String name : List.of("a", "b")) {
                cluster.jvm(name)
                        .receiveCrashReport(
                                end.member(), end.write(new ByteWriter()).toBytes());
            }
            cluster.run(500);
            rejoin();

            assertEquals(1, count("c", "transfers.incremental.received"));
        }

        @Test
        void listener_gets_no_duplicate_message_if_the_sponsor_of_a_full_transfer_dies() {
            cluster.settings = cluster.settings.with("recent.log.limit.bytes", "0");
            cluster.startAll("a");
            cluster.settings = cluster.settings.with("recent.log.limit.bytes", "1000000");
            List.of("b", "c", "d").forEach(cluster::start);
            cluster.awaitTogether("a", "b", "c", "d");
            List<Receipt> heard = listen("c");
            isolate("c");
            cluster.awaitTogether("a", "b", "d");
            cluster.submit("a", "missed");
            cluster.heal();
            cluster.cutBoth("c", "b");
            cluster.cutBoth("c", "d");
            cluster.await("c has the whole state", () -> isWaitingForLinks("c"));
            Receipt message = send("a", 1);
            cluster.await("the message", () -> heard.contains(message));

            cluster.kill("a");
            cluster.heal();
            cluster.awaitTogether("b", "c", "d");

            assertEquals(List.of(message), heard);
        }

        @Test
        void rejoining_node_applies_missed_entries_no_faster_than_its_listeners_consume_them() {
            cluster.settings = cluster.settings.with("callback.limit.bytes", "65536");
            start(true);
            List<Receipt> heard = listen("c");
            exclude("c");
            List<Receipt> missed = new ArrayList<>();
            for (int i = 0; i < 100; i++) {
                missed.add(send("a", 10_000));
            }
            cluster.jvm("c").hold("callbacks");

            cluster.heal();
            cluster.run(10_000);

            assertTrue(count("c", "callbacks.bytes") < 2 * 65_536, count("c", "callbacks.bytes") + " bytes");
            assertTrue(cluster.group("c").stateDetail().contains("callbacks"), cluster.describe());
            long beforeNanos = cluster.nowNanos();
            missed.add(send("a", 1));
            assertTrue(cluster.nowNanos() - beforeNanos < 10 * MILLI, "the group waits for c");

            cluster.jvm("c").release("callbacks");
            cluster.awaitTogether("a", "b", "c");
            cluster.run(100);
            assertEquals(missed, heard);
            assertEquals(1, count("c", "transfers.incremental.received"));
        }

        @ParameterizedTest
        @ValueSource(booleans = {true, false})
        void rejoin_succeeds_even_if_a_model_closes_the_stream_of_its_snapshot(boolean isIncremental) {
            cluster.settings = cluster.settings.with("recent.log.limit.bytes", isIncremental ? "1000000" : "0");
            start(false);
            cluster.groups.keySet().forEach(name -> model(name).closesStream = true);
            exclude("c");
            cluster.submit("a", "missed");

            rejoin();

            assertEquals(List.of("before", "missed"), cluster.history("c").entries);
            assertEquals(isIncremental ? 1 : 0, count("c", "transfers.incremental.received"));
        }

        @ParameterizedTest
        @ValueSource(booleans = {true, false})
        void a_listener_learns_of_a_gap_only_if_its_node_skips_entries(boolean isIncremental) {
            cluster.settings = cluster.settings.with("recent.log.limit.bytes", isIncremental ? "1000000" : "0");
            start(false);
            List<String> heard = new ArrayList<>();
            cluster.group("c").listen(new GroupListener() {
                @Override
                public void onMessage(Message message) {
                    heard.add("message " + message.receipt().index());
                }

                @Override
                public void onGap(long afterIndex, long toIndex) {
                    heard.add("gap after " + afterIndex);
                }
            });
            long before = send("a", 1).index();
            cluster.run(100);
            exclude("c");
            long missed = send("a", 1).index();

            rejoin();
            long after = send("c", 1).index();

            String between = isIncremental ? "message " + missed : "gap after " + before;
            assertEquals(List.of("message " + before, between, "message " + after), heard);
        }

        private List<Receipt> listen(String name) {
            List<Receipt> heard = new ArrayList<>();
            cluster.group(name).listen(new GroupListener() {
                @Override
                public void onMessage(Message message) {
                    heard.add(message.receipt());
                }
            });
            return heard;
        }

        private Receipt send(String name, int bytes) {
            var receipt = cluster.group(name).submit(ByteBuffer.allocate(bytes));
            cluster.await("a receipt", receipt::isDone);
            return receipt.join();
        }

        private boolean isWaitingForLinks(String name) {
            return cluster.group(name).stateDetail().contains("waiting for links");
        }

        private void awaitEmptyLog() {
            cluster.run(3_000);
            assertEquals(0, count("a", "recent.log.bytes"));
        }

        /** Lets c apply the entry that it missed, but keeps c from being admitted by cutting its link to b. */
        private void catchUpWithoutAdmission() {
            exclude("c");
            cluster.submit("a", "missed");
            cluster.heal();
            cluster.cutBoth("c", "b");
            Group c = cluster.group("c");
            cluster.await("c has caught up", () -> c.stateDetail().contains("waiting for links"));
            assertEquals(1, count("c", "transfers.incremental.received"));
        }

        private void start(boolean supportsHandover) {
            cluster.startAll("a");
            cluster.start("b");
            cluster.awaitTogether("a", "b");
            cluster.start("c");
            cluster.awaitTogether("a", "b", "c");
            cluster.groups.keySet().forEach(name -> model(name).supportsHandover = supportsHandover);
            cluster.submit("a", "before");
            cluster.run(100);
        }

        private void isolate(String name) {
            for (String other : List.of("a", "b", "c", "d")) {
                if (!other.equals(name)) {
                    cluster.cutBoth(name, other);
                }
            }
        }

        private void exclude(String name) {
            isolate(name);
            cluster.awaitTogether("a", "b");
        }

        private void rejoin() {
            cluster.heal();
            cluster.awaitTogether("a", "b", "c");
        }

        private void assertRejoinsWithWholeState() {
            rejoin();
            assertEquals(cluster.history("b").entries, cluster.history("c").entries);
            assertEquals(0, count("c", "transfers.incremental.received"));
        }

        private HistoryModel.NodeModel model(String name) {
            return cluster.group(name).get(HistoryModel.NodeModel.class);
        }

        private long count(String name, String statistic) {
            return cluster.group(name).statistics().number(statistic, 0);
        }
    }
}
