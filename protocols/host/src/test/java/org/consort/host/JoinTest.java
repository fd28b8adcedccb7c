package org.consort.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.Outcome;
import org.consort.processes.Program;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JoinTest {

    @Test
    void a_node_reports_a_policy_that_the_group_does_not_have() {
        TestCluster cluster = new TestCluster("a");
        GroupSettings plain = cluster.settings;
        GroupSettings fixed = plain.with("policy", "static");
        cluster.settings = fixed.with("static.members", "a, b, x");
        cluster.start("a");
        cluster.settings = fixed.with("static.members", "x, b, a");
        cluster.start("b");
        cluster.settings = fixed.with("static.members", "a, b, c");
        Group c = cluster.start("c");
        cluster.settings = plain;
        cluster.start("d");

        cluster.awaitTogether("a", "b", "c", "d");
        cluster.network.await("a warning", () -> !c.stateDetail().isEmpty());

        assertTrue(
                c.stateDetail().contains("bootstrapped with 'policy = static' and 'static.members = a, b, x'"),
                c.stateDetail());
        for (String name : List.of("a", "b", "d")) {
            assertEquals("", cluster.group(name).stateDetail(), name);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"a b c", "a; b; c", "a, a, b"})
    void static_members_are_different_names(String names) {
        TestCluster cluster = new TestCluster("a");
        cluster.settings = cluster.settings.with("policy", "static").with("static.members", names);

        String message = assertThrows(IllegalArgumentException.class, () -> cluster.start("a"))
                .getMessage();

        assertTrue(message.contains("'static.members' must list different node names"), message);
    }

    /** Without a log, nobody would learn what is wrong. */
    @Test
    void a_node_without_a_log_prints_why_it_waits() {
        TestCluster cluster = new TestCluster("a");
        Group b = cluster.start("b");
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        new JoinReminder(b, cluster.network.environment("b"), new PrintStream(printed, true, StandardCharsets.UTF_8))
                .begin();

        cluster.network.run(80_000);
        String text = printed.toString(StandardCharsets.UTF_8);
        assertEquals(2, text.lines().count(), text);
        assertTrue(text.contains("at-a: nobody there"), text);

        cluster.start("a");
        cluster.awaitTogether("a", "b");
        cluster.network.run(80_000);
        assertEquals(text, printed.toString(StandardCharsets.UTF_8));
    }

    @Test
    void a_waiting_node_prints_to_standard_error_if_slf4j_has_no_provider(@TempDir Path folder) throws Exception {
        String path = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> !entry.contains("slf4j-simple"))
                .collect(Collectors.joining(File.pathSeparator));

        Path errors = folder.resolve("errors");
        Program.jdk("java", "-cp", path, WaitingNode.class.getName())
                .errorsTo(errors)
                .start()
                .process()
                .waitFor();

        String printed = Files.readString(errors);
        assertTrue(printed.contains("this node is not in group 'orders' yet"), printed);
    }

    static final class WaitingNode {
        private WaitingNode() {}

        public static void main(String[] arguments) {
            TestCluster cluster = new TestCluster("a");
            cluster.start("b");
            cluster.network.run(11_000);
        }
    }

    /** The joiner never has the newest entry, and it needs 300 ms to confirm one. */
    @Test
    void a_distant_node_joins_while_the_group_writes() {
        TestCluster cluster = new TestCluster("a");
        cluster.network.latencyNanos = 150 * TestNetwork.MILLI;
        cluster.startAll("a");
        Group b = cluster.start("b");

        for (int i = 0; i < 400; i++) {
            cluster.history("a").add("entry " + i);
            cluster.network.run(50);
        }

        assertEquals(Group.State.ACTIVE, b.state(), b.stateDetail());
    }

    @Test
    void a_node_that_is_not_the_first_seed_waits_and_says_why() {
        TestCluster cluster = new TestCluster("a", "b");
        Group b = cluster.start("b");
        cluster.network.run(5_000);

        assertEquals(Group.State.JOINING, b.state());
        assertTrue(b.stateDetail().contains("at-a: nobody there"), b.stateDetail());
        cluster.start("a");
        cluster.awaitTogether("a", "b");
    }

    @Test
    void a_silent_seed_keeps_the_first_seed_from_bootstrapping_unless_it_is_told_to() {
        TestCluster cluster = new TestCluster("a", "b");
        cluster.start("b");
        cluster.network.cutBoth("at-a", "at-b");
        Group a = cluster.start("a");
        cluster.network.run(5_000);

        assertEquals(Group.State.JOINING, a.state());
        assertTrue(a.stateDetail().contains("Start the missing nodes"), a.stateDetail());
        assertFalse(a.stateDetail().contains("always"), a.stateDetail());
        cluster.network.heal();
        cluster.awaitTogether("a", "b");
    }

    @Test
    void a_second_node_of_the_same_name_is_refused_with_the_reason() {
        TestCluster cluster = new TestCluster("a", "b");
        cluster.startAll("a", "b");
        Group impostor = cluster.start("b", "x");
        cluster.network.run(10_000);

        assertEquals(Group.State.JOINING, impostor.state());
        assertTrue(impostor.stateDetail().contains("name"), impostor.stateDetail());
        assertEquals(2, cluster.group("a").view().size());
    }

    @Test
    void a_large_state_is_transferred_while_the_group_works() {
        TestCluster cluster = new TestCluster("a", "b");
        cluster.settings = cluster.settings.with("transfer.window.bytes", "524288");
        cluster.startAll("a");
        String padding = "x".repeat(900);
        for (int i = 0; i < 20_000; i++) {
            cluster.history("a").add(i + padding);
            if (i % 1000 == 0) {
                cluster.network.run(1);
            }
        }
        cluster.start("b");
        for (int i = 0; i < 1_000; i++) {
            cluster.history("a").add("during " + i);
            cluster.network.run(1);
        }
        cluster.awaitTogether("a", "b");
        cluster.network.run(1_000);

        assertEquals(21_000, cluster.history("b").entries.size());
        assertEquals(cluster.history("a").entries, cluster.history("b").entries);
    }

    @Test
    void a_joiner_without_the_memory_for_the_state_leaves_and_says_so() {
        TestCluster cluster = new TestCluster("a", "b");
        cluster.startAll("a");
        cluster.history("a").add("too much");
        Group b = cluster.start("b");
        cluster.network.await("an end", b.joined()::isDone);

        assertTrue(b.joined().isCompletedExceptionally());
        assertEquals(Group.State.LEFT, b.state());
        assertTrue(b.stateDetail().contains("-Xmx"), b.stateDetail());
        cluster.awaitTogether("a");
    }

    @Test
    void a_member_that_can_not_write_its_state_says_so_and_so_does_the_joiner() {
        TestCluster cluster = new TestCluster("a", "b");
        cluster.startAll("a");
        cluster.history("a").isUnreadable = true;
        Group b = cluster.start("b");
        cluster.network.await("a reason", () -> b.stateDetail().contains("the history can't be read"));
        Group a = cluster.group("a");
        assertEquals(Group.State.ACTIVE, a.state());
        assertTrue(a.stateDetail().contains("can't send the group's state to joiners"), a.stateDetail());

        cluster.history("a").isUnreadable = false;
        cluster.awaitTogether("a", "b");
        assertEquals("", a.stateDetail());
    }

    @Test
    void a_join_goes_on_with_another_member_when_the_sponsor_dies() {
        TestCluster cluster = new TestCluster("a", "b", "c");
        cluster.startAll("a", "b");
        String padding = "x".repeat(900);
        for (int i = 0; i < 3_000; i++) {
            cluster.history("a").add(i + padding);
        }
        cluster.network.run(1_000);
        cluster.start("c");
        cluster.network.await(
                "a transfer", () -> cluster.group("c").stateDetail().contains("is admitting this node"));
        cluster.kill("a");
        cluster.awaitTogether("b", "c");

        assertEquals(3_000, cluster.history("c").entries.size());
    }

    @Test
    @Timeout(120)
    void a_joiner_whose_sponsor_dies_during_the_restore_asks_another_when_the_restore_has_ended() {
        TestCluster cluster = new TestCluster("a", "b");
        Group c = startStreaming(cluster, "c");
        String sponsor = c.stateDetail().contains("from " + cluster.group("a").self()) ? "a" : "b";
        String other = sponsor.equals("a") ? "b" : "a";
        String restoring = c.stateDetail();
        cluster.kill(sponsor);
        cluster.network.run(10_000);
        assertEquals(restoring, c.stateDetail(), "the models are still in use");

        cluster.network.streaming.clear();
        cluster.network.release("c/consort-orders-transfer");
        cluster.awaitTogether(other, "c");
        assertEquals(cluster.history(other).entries, cluster.history("c").entries);
    }

    @Test
    @Timeout(120)
    void a_joiner_that_restores_slowly_gets_one_window_and_delays_no_other_joiner() {
        TestCluster cluster = new TestCluster("a", "b");
        Group c = startStreaming(cluster, "c");
        cluster.start("d");
        cluster.awaitTogether("a", "b", "d");
        cluster.network.run(40_000);
        assertEquals(524288, c.statistics().number("transfer.received.bytes"));
        assertTrue(c.stateDetail().contains("restoring"), c.stateDetail());
    }

    @Test
    void a_transfer_resumes_after_its_connections_are_reset() {
        TestCluster cluster = new TestCluster("a");
        cluster.settings = cluster.settings.with("transfer.window.bytes", "524288");
        cluster.startAll("a");
        for (int i = 0; i < 3_000; i++) {
            cluster.history("a").add(i + "x".repeat(900));
        }
        cluster.network.run(1_000);
        cluster.network.latencyNanos = 100 * TestNetwork.MILLI;
        Group b = cluster.start("b");
        cluster.network.await("half of the state", () -> statistic(b, "transfer.received.bytes") > 1_300_000);

        cluster.network.cutBoth("at-a", "at-b");
        cluster.network.run(300);
        assertTrue(statistic(b, "transfer.received.bytes") < 2_700_000, "the transfer has ended already");
        cluster.network.heal();
        cluster.awaitTogether("a", "b");
        cluster.network.run(1_000);

        assertEquals(cluster.history("a").entries, cluster.history("b").entries);
        assertEquals(1, statistic(cluster.group("a"), "transfers.sent"));
        assertTrue(statistic(cluster.group("a"), "transfer.sent.bytes") < 2_800_000 + 524_288);
    }

    private static long statistic(Group group, String name) {
        return group.statistics().number(name, 0);
    }

    /** Starts a joiner, whose restore begins before the snapshot has arrived, and does not continue. */
    private static Group startStreaming(TestCluster cluster, String name) {
        cluster.settings = cluster.settings.with("transfer.window.bytes", "524288");
        cluster.startAll("a", "b");
        for (int i = 0; i < 1_000; i++) {
            cluster.history("a").add(i + "x".repeat(900));
        }
        cluster.network.run(1_000);
        cluster.network.streaming.add(name);
        Group joiner = cluster.start(name);
        cluster.network.await("a sponsor", () -> joiner.stateDetail().contains("is admitting this node"));
        cluster.network.hold(name + "/consort-orders-transfer");
        cluster.network.await("a restore", () -> joiner.stateDetail().contains("restoring"));
        return joiner;
    }

    @Test
    void a_join_begins_again_when_the_sponsor_gave_it_up_and_lives() {
        TestCluster cluster = new TestCluster("a", "b", "c");
        cluster.startAll("a", "b");
        cluster.network.cut("at-c", "at-b");
        cluster.start("c");
        cluster.network.await(
                "a restored state", () -> cluster.group("c").stateDetail().contains("waiting for links with b"));
        // The sponsor hears nothing of the joiner, which hears the sponsor all the time.
        cluster.network.cut("at-c", "at-a");
        cluster.network.run(7_000);
        cluster.network.heal();
        cluster.awaitTogether("a", "b", "c");
    }

    @Test
    void a_joiner_whose_group_is_gone_continues_with_the_state_that_it_has() {
        TestCluster cluster = new TestCluster("a", "b", "c");
        cluster.startAll("a", "b");
        cluster.history("a").add("old");
        cluster.network.run(1_000);
        cluster.network.cut("at-c", "at-b");
        cluster.settings = cluster.settings.with("bootstrap", "always");
        cluster.start("c");
        cluster.network.await(
                "a restored state", () -> cluster.group("c").stateDetail().contains("waiting for links with b"));
        List.of("a", "b").forEach(cluster::kill);
        cluster.awaitTogether("c");
        assertEquals(List.of("old"), cluster.history("c").entries);
    }

    @Test
    void a_member_that_comes_and_goes_waits_longer_each_time() {
        TestCluster cluster = new TestCluster("a", "b");
        cluster.settings = cluster.settings.with("policy", "last-survivor");
        cluster.startAll("a", "b");
        long first = crashAndReturn(cluster);
        long second = crashAndReturn(cluster);
        long third = crashAndReturn(cluster);

        assertTrue(second > first, first + " " + second);
        assertTrue(third > second, second + " " + third);
    }

    private static long crashAndReturn(TestCluster cluster) {
        cluster.kill("b");
        cluster.awaitTogether("a");
        long from = cluster.network.nowNanos();
        cluster.start("b");
        cluster.awaitTogether("a", "b");
        return cluster.network.nowNanos() - from;
    }

    @Test
    void a_message_larger_than_a_block_arrives_whole_and_a_joiner_gets_an_unfinished_one() {
        TestCluster cluster = new TestCluster("a", "b", "c");
        cluster.settings = cluster.settings.with("sequencer.window", "1");
        cluster.startAll("a", "b");
        byte[] large = new byte[5_000_000];
        for (int i = 0; i < large.length; i++) {
            large[i] = (byte) (i * 31);
        }
        CompletableFuture<Outcome<ByteBuffer>> outcome = cluster.history("b").add(large);
        cluster.start("c");
        cluster.network.await("an outcome", outcome::isDone);
        cluster.awaitTogether("a", "b", "c");
        cluster.network.run(1_000);

        outcome.join().orThrow();
        String expected = "large " + large.length + " " + java.util.Arrays.hashCode(large);
        assertEquals(List.of(expected), cluster.history("a").entries);
        assertEquals(List.of(expected), cluster.history("c").entries);
    }

    @Test
    void votes_of_all_members_come_into_the_log() {
        TestCluster cluster = new TestCluster("a", "b", "c");
        cluster.startAll("a", "b", "c");
        CompletableFuture<Outcome<ByteBuffer>> opened = cluster.history("b").add("vote");
        cluster.network.await("the vote", opened::isDone);
        long voteId = ((Outcome.Done<?>) opened.join()).receipt().index();
        cluster.network.run(100);

        for (String name : List.of("a", "b", "c")) {
            assertEquals(
                    List.of("a", "b", "c"),
                    cluster.history(name).tallies.get(voteId).values().stream()
                            .sorted()
                            .toList());
        }
    }

    @Test
    void an_unknown_setting_is_refused_with_the_nearest_known_one() {
        TestCluster cluster = new TestCluster();
        cluster.settings = cluster.settings.with("heartbeet.ms", "100");
        IllegalArgumentException e = assertThrows(IllegalArgumentException.class, () -> cluster.start("a"));
        assertTrue(e.getMessage().contains("'heartbeat.ms'"), e.getMessage());
    }

    @Test
    void a_protocol_that_would_not_run_is_refused_before_the_group_needs_it() {
        TestCluster cluster = new TestCluster();
        cluster.start("a");
        GroupSettings right = cluster.settings;
        cluster.settings = right.with("sequencer.windou", "8");
        IllegalArgumentException setting = assertThrows(IllegalArgumentException.class, () -> cluster.start("b"));
        assertTrue(setting.getMessage().contains("'window'"), setting.getMessage());

        cluster.settings = right.protocol("sequenser");
        String why = assertThrows(IllegalArgumentException.class, () -> cluster.start("c"))
                .getMessage();
        assertTrue(why.contains("no protocol 'sequenser'; the installed protocols are [sequencer]"), why);
    }

    @Test
    void a_node_takes_part_in_a_group_once() {
        TestCluster cluster = new TestCluster();
        cluster.startAll("a");
        assertThrows(IllegalStateException.class, () -> cluster.nodes.get("a").join(cluster.settings));
    }

    @Test
    void a_joiner_reports_a_transfer_without_progress_and_then_asks_another_member() {
        TestCluster cluster = new TestCluster("a", "b");
        cluster.startAll("a", "b");
        cluster.submit("a", "before");
        cluster.network.hold("a/consort-orders-transfer");
        cluster.network.hold("b/consort-orders-transfer");

        Group c = cluster.start("c");
        cluster.network.run(10_000);
        assertTrue(c.stateDetail().contains("has stalled"), c.stateDetail());
        String other = c.stateDetail().contains("from " + cluster.group("a").self()) ? "b" : "a";
        cluster.network.release(other + "/consort-orders-transfer");
        cluster.network.run(25_000);

        assertEquals(Group.State.ACTIVE, c.state(), c.stateDetail());
        assertEquals(List.of("before"), cluster.history("c").entries);
    }

    @Test
    void a_joiner_asks_its_sponsor_again_if_there_is_no_other_member() {
        TestCluster cluster = new TestCluster("a");
        cluster.startAll("a");
        cluster.network.hold("a/consort-orders-transfer");
        cluster.settings = cluster.settings.with("bootstrap", "always");

        Group b = cluster.start("b");
        cluster.network.run(45_000);
        assertTrue(b.stateDetail().contains("restarts after 64 s"), b.stateDetail());
        cluster.network.release("a/consort-orders-transfer");

        cluster.awaitTogether("a", "b");
    }
}
