package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.Outcome;
import org.consort.host.HostInternals;
import org.consort.processes.Program;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.helpers.NOP_FallbackServiceProvider;

class JoinTest extends Scenarios {

    @Test
    void node_warns_if_its_configured_policy_differs_from_the_groups_policy() {
        cluster.seeds("a");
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
        cluster.await("a warning", () -> !c.stateDetail().isEmpty());

        assertTrue(
                c.stateDetail().contains("bootstrapped with 'policy = static' and 'static.members = a, b, x'"),
                c.stateDetail());
        for (String name : List.of("a", "b", "d")) {
            assertEquals("", cluster.group(name).stateDetail(), name);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"a b c", "a; b; c", "a, a, b"})
    void static_members_setting_must_be_a_comma_separated_list_of_distinct_names(String names) {
        cluster.seeds("a");
        cluster.settings = cluster.settings.with("policy", "static").with("static.members", names);

        String message = assertThrows(IllegalArgumentException.class, () -> cluster.start("a"))
                .getMessage();

        assertTrue(message.contains("'static.members' must list different node names"), message);
    }

    /** Without logging, the user would otherwise never learn what is wrong. */
    @Test
    void node_without_logging_prints_why_it_is_waiting_to_join() {
        cluster.seeds("a");
        Group b = cluster.start("b");
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        HostInternals.beginJoinReminder(
                b, cluster.jvm("b").environment(), new PrintStream(printed, true, StandardCharsets.UTF_8));

        cluster.run(80_000);
        String text = printed.toString(StandardCharsets.UTF_8);
        assertEquals(2, text.lines().count(), text);
        assertTrue(text.contains("sim-a: nobody there"), text);

        cluster.start("a");
        cluster.awaitTogether("a", "b");
        cluster.run(80_000);
        assertEquals(text, printed.toString(StandardCharsets.UTF_8));
    }

    @Test
    @Tag("full")
    void a_waiting_node_prints_to_standard_error_if_slf4j_has_no_provider(@TempDir Path folder) throws Exception {
        Path errors = folder.resolve("errors");
        Program.java(
                        List.of("-Dslf4j.provider=" + NOP_FallbackServiceProvider.class.getName()),
                        WaitingNode.class,
                        List.of(protocol))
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
            try (ScriptedCluster cluster = new ScriptedCluster(arguments[0])) {
                cluster.start("b");
                cluster.run(11_000);
            }
        }
    }

    /** The joiner never has the newest entry, because it needs 300 ms to confirm an entry. */
    @Test
    void node_with_high_latency_joins_while_the_group_writes() {
        cluster.seeds("a");
        cluster.setLatency(150);
        cluster.startAll("a");
        Group b = cluster.start("b");

        for (int i = 0; i < 400; i++) {
            cluster.history("a").add("entry " + i);
            cluster.run(50);
        }

        assertEquals(Group.State.ACTIVE, b.state(), b.stateDetail());
    }

    @Test
    void node_that_is_not_the_first_seed_waits_and_reports_why() {
        cluster.seeds("a", "b");
        Group b = cluster.start("b");
        cluster.run(5_000);

        assertEquals(Group.State.JOINING, b.state());
        assertTrue(b.stateDetail().contains("sim-a: nobody there"), b.stateDetail());
        cluster.start("a");
        cluster.awaitTogether("a", "b");
    }

    @Test
    void unreachable_seed_prevents_the_first_seed_from_bootstrapping() {
        cluster.seeds("a", "b");
        cluster.start("b");
        cluster.cutBoth("a", "b");
        Group a = cluster.start("a");
        cluster.run(5_000);

        assertEquals(Group.State.JOINING, a.state());
        assertTrue(a.stateDetail().contains("Start the missing nodes"), a.stateDetail());
        assertFalse(a.stateDetail().contains("always"), a.stateDetail());
        cluster.heal();
        cluster.awaitTogether("a", "b");
    }

    @Test
    void a_second_node_of_the_same_name_is_refused_with_the_reason() {
        cluster.seeds("a", "b");
        cluster.startAll("a", "b");
        Group impostor = cluster.start("b", "x");
        cluster.run(10_000);

        assertEquals(Group.State.JOINING, impostor.state());
        assertTrue(impostor.stateDetail().contains("name"), impostor.stateDetail());
        assertEquals(2, cluster.group("a").view().size());
    }

    @Test
    void a_large_state_is_transferred_while_the_group_works() {
        cluster.seeds("a", "b");
        cluster.settings = cluster.settings.with("transfer.window.bytes", "524288");
        cluster.startAll("a");
        String padding = "x".repeat(900);
        for (int i = 0; i < 20_000; i++) {
            cluster.history("a").add(i + padding);
            if (i % 1000 == 0) {
                cluster.run(1);
            }
        }
        cluster.start("b");
        for (int i = 0; i < 1_000; i++) {
            cluster.history("a").add("during " + i);
            cluster.run(1);
        }
        cluster.awaitTogether("a", "b");
        cluster.run(1_000);

        assertEquals(21_000, cluster.history("b").entries.size());
        assertEquals(cluster.history("a").entries, cluster.history("b").entries);
    }

    @Test
    void joiner_without_enough_memory_for_the_state_leaves_and_reports_why() {
        cluster.seeds("a", "b");
        cluster.startAll("a");
        cluster.history("a").add("too much");
        Group b = cluster.start("b");
        cluster.await("an end", b.joined()::isDone);

        assertTrue(b.joined().isCompletedExceptionally());
        assertEquals(Group.State.LEFT, b.state());
        assertTrue(b.stateDetail().contains("-Xmx"), b.stateDetail());
        cluster.awaitTogether("a");
    }

    @Test
    void sponsor_and_joiner_both_report_a_snapshot_that_cannot_be_written() {
        cluster.seeds("a", "b");
        cluster.startAll("a");
        cluster.history("a").isUnreadable = true;
        Group b = cluster.start("b");
        cluster.await("a reason", () -> b.stateDetail().contains("the history can't be read"));
        Group a = cluster.group("a");
        assertEquals(Group.State.ACTIVE, a.state());
        assertTrue(a.stateDetail().contains("can't send the group's state to joiners"), a.stateDetail());

        cluster.history("a").isUnreadable = false;
        cluster.awaitTogether("a", "b");
        assertEquals("", a.stateDetail());
    }

    @Test
    void join_continues_with_another_member_when_the_sponsor_dies() {
        cluster.startAll("a", "b");
        String padding = "x".repeat(900);
        for (int i = 0; i < 3_000; i++) {
            cluster.history("a").add(i + padding);
        }
        cluster.run(1_000);
        cluster.start("c");
        cluster.await("a transfer", () -> cluster.group("c").stateDetail().contains("is admitting this node"));
        cluster.kill("a");
        cluster.awaitTogether("b", "c");

        assertEquals(3_000, cluster.history("c").entries.size());
    }

    @Test
    @Timeout(120)
    void joiner_whose_sponsor_dies_during_the_restore_asks_another_member_once_the_restore_has_ended() {
        cluster.seeds("a", "b");
        Group c = startStreaming("c");
        String sponsor = c.stateDetail().contains("from " + cluster.group("a").self()) ? "a" : "b";
        String other = sponsor.equals("a") ? "b" : "a";
        String restoring = c.stateDetail();
        cluster.kill(sponsor);
        cluster.run(10_000);
        assertEquals(restoring, c.stateDetail(), "the models are still in use");

        cluster.jvm("c").setMayBlock(false);
        cluster.jvm("c").release("transfer");
        cluster.awaitTogether(other, "c");
        assertEquals(cluster.history(other).entries, cluster.history("c").entries);
    }

    @Test
    @Timeout(120)
    void slow_joiner_is_sent_only_one_transfer_window_and_delays_no_other_joiner() {
        cluster.seeds("a", "b");
        Group c = startStreaming("c");
        cluster.start("d");
        cluster.awaitTogether("a", "b", "d");
        cluster.run(40_000);
        assertEquals(524288, c.statistics().number("transfer.received.bytes"));
        assertTrue(c.stateDetail().contains("restoring"), c.stateDetail());
    }

    @Test
    void a_transfer_resumes_after_its_connections_are_reset() {
        cluster.seeds("a");
        cluster.settings = cluster.settings.with("transfer.window.bytes", "524288");
        cluster.startAll("a");
        for (int i = 0; i < 3_000; i++) {
            cluster.history("a").add(i + "x".repeat(900));
        }
        cluster.run(1_000);
        cluster.setLatency(100);
        Group b = cluster.start("b");
        cluster.await("half of the state", () -> statistic(b, "transfer.received.bytes") > 1_300_000);

        cluster.cutBoth("a", "b");
        cluster.run(300);
        assertTrue(statistic(b, "transfer.received.bytes") < 2_700_000, "the transfer has ended already");
        cluster.heal();
        cluster.awaitTogether("a", "b");
        cluster.run(1_000);

        assertEquals(cluster.history("a").entries, cluster.history("b").entries);
        assertEquals(1, statistic(cluster.group("a"), "transfers.sent"));
        assertTrue(statistic(cluster.group("a"), "transfer.sent.bytes") < 2_800_000 + 524_288);
    }

    private static long statistic(Group group, String name) {
        return group.statistics().number(name, 0);
    }

    /** Starts a joiner whose restore begins before the whole snapshot has arrived, and then blocks. */
    private Group startStreaming(String name) {
        cluster.settings = cluster.settings.with("transfer.window.bytes", "524288");
        cluster.startAll("a", "b");
        for (int i = 0; i < 1_000; i++) {
            cluster.history("a").add(i + "x".repeat(900));
        }
        cluster.run(1_000);
        Group joiner = cluster.start(name);
        cluster.jvm(name).setMayBlock(true);
        cluster.await("a sponsor", () -> joiner.stateDetail().contains("is admitting this node"));
        cluster.jvm(name).hold("transfer");
        cluster.await("a restore", () -> joiner.stateDetail().contains("restoring"));
        return joiner;
    }

    @Test
    void join_restarts_after_a_live_sponsor_has_abandoned_it() {
        cluster.startAll("a", "b");
        cluster.cut("c", "b");
        cluster.start("c");
        cluster.await("a restored state", () -> cluster.group("c").stateDetail().contains("waiting for links with b"));
        // The sponsor receives nothing from the joiner, but the joiner keeps receiving frames from the sponsor.
        cluster.cut("c", "a");
        cluster.run(7_000);
        cluster.heal();
        cluster.awaitTogether("a", "b", "c");
    }

    @Test
    void joiner_continues_alone_with_the_state_it_has_received_if_all_members_die() {
        cluster.startAll("a", "b");
        cluster.history("a").add("old");
        cluster.run(1_000);
        cluster.cut("c", "b");
        cluster.settings = cluster.settings.with("bootstrap", "always");
        cluster.start("c");
        cluster.await("a restored state", () -> cluster.group("c").stateDetail().contains("waiting for links with b"));
        List.of("a", "b").forEach(cluster::kill);
        cluster.awaitTogether("c");
        assertEquals(List.of("old"), cluster.history("c").entries);
    }

    @Test
    void flapping_member_waits_longer_before_each_rejoin() {
        cluster.seeds("a", "b");
        useLastSurvivorPolicy();
        cluster.startAll("a", "b");
        long first = crashAndReturn();
        long second = crashAndReturn();
        long third = crashAndReturn();

        assertTrue(second > first, first + " " + second);
        assertTrue(third > second, second + " " + third);
    }

    private long crashAndReturn() {
        cluster.kill("b");
        cluster.awaitTogether("a");
        long from = cluster.nowNanos();
        cluster.start("b");
        cluster.awaitTogether("a", "b");
        return cluster.nowNanos() - from;
    }

    @Test
    void message_larger_than_a_block_is_delivered_whole_even_to_a_node_that_joins_meanwhile() {
        cluster.settings = cluster.settings.with(protocol + ".window.bytes", "4096");
        cluster.startAll("a", "b");
        byte[] large = new byte[5_000_000];
        for (int i = 0; i < large.length; i++) {
            large[i] = (byte) (i * 31);
        }
        CompletableFuture<Outcome<ByteBuffer>> outcome = cluster.history("b").add(large);
        cluster.start("c");
        cluster.await("an outcome", outcome::isDone);
        cluster.awaitTogether("a", "b", "c");
        cluster.run(1_000);

        outcome.join().orThrow();
        String expected = "large " + large.length + " " + java.util.Arrays.hashCode(large);
        assertEquals(List.of(expected), cluster.history("a").entries);
        assertEquals(List.of(expected), cluster.history("c").entries);
    }

    @Test
    void every_member_receives_the_vote_answers_of_all_members() {
        cluster.startAll("a", "b", "c");
        CompletableFuture<Outcome<ByteBuffer>> opened = cluster.history("b").add("vote");
        cluster.await("the vote", opened::isDone);
        long voteId = ((Outcome.Done<?>) opened.join()).receipt().index();
        cluster.run(100);

        for (String name : List.of("a", "b", "c")) {
            assertEquals(
                    List.of("a", "b", "c"),
                    cluster.history(name).tallies.get(voteId).values().stream()
                            .sorted()
                            .toList());
        }
    }

    @Test
    void unknown_setting_is_rejected_with_the_closest_match() {
        cluster.seeds();
        cluster.settings = cluster.settings.with("heartbeet.ms", "100");
        IllegalArgumentException e = assertThrows(IllegalArgumentException.class, () -> cluster.start("a"));
        assertTrue(e.getMessage().contains("'heartbeat.ms'"), e.getMessage());
    }

    @Test
    void unknown_protocol_or_protocol_setting_is_rejected_before_the_node_joins() {
        cluster.seeds();
        cluster.start("a");
        GroupSettings right = cluster.settings;
        cluster.settings = right.with(protocol + ".windou.bytes", "8");
        IllegalArgumentException setting = assertThrows(IllegalArgumentException.class, () -> cluster.start("b"));
        assertTrue(setting.getMessage().contains("'window.bytes'"), setting.getMessage());

        cluster.settings = right.protocol("rink");
        String why = assertThrows(IllegalArgumentException.class, () -> cluster.start("c"))
                .getMessage();
        assertTrue(why.contains("no protocol 'rink'; the installed protocols are [quorum, ring]"), why);
    }

    @Test
    void node_cannot_join_the_same_group_twice() {
        cluster.seeds();
        cluster.startAll("a");
        assertThrows(IllegalStateException.class, () -> cluster.node("a").join(cluster.settings));
    }

    @Test
    void joiner_reports_a_stalled_transfer_and_then_asks_another_member() {
        cluster.seeds("a", "b");
        cluster.startAll("a", "b");
        cluster.submit("a", "before");
        cluster.jvm("a").hold("transfer");
        cluster.jvm("b").hold("transfer");

        Group c = cluster.start("c");
        cluster.run(10_000);
        assertTrue(c.stateDetail().contains("has stalled"), c.stateDetail());
        String other = c.stateDetail().contains("from " + cluster.group("a").self()) ? "b" : "a";
        cluster.jvm(other).release("transfer");
        cluster.run(25_000);

        assertEquals(Group.State.ACTIVE, c.state(), c.stateDetail());
        assertEquals(List.of("before"), cluster.history("c").entries);
    }

    @Test
    void a_joiner_asks_its_sponsor_again_if_there_is_no_other_member() {
        cluster.seeds("a");
        cluster.startAll("a");
        cluster.jvm("a").hold("transfer");
        cluster.settings = cluster.settings.with("bootstrap", "always");

        Group b = cluster.start("b");
        cluster.run(45_000);
        assertTrue(b.stateDetail().contains("restarts after 64 s"), b.stateDetail());
        cluster.jvm("a").release("transfer");

        cluster.awaitTogether("a", "b");
    }
}
