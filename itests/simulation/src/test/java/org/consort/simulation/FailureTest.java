package org.consort.simulation;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.consort.testkit.sim.VirtualClock.MILLI;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consort.Group;
import org.consort.Group.Condition.Kind;
import org.consort.GroupListener;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.host.HostInternals;
import org.consort.host.base.wire.FrameKind;
import org.consort.testkit.sim.SentFrame;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class FailureTest extends Scenarios {

    @Test
    void member_with_a_reported_crash_is_removed_immediately() {
        cluster.startAll("a", "b", "c");
        long before = cluster.nowNanos();

        cluster.kill("a");
        cluster.awaitTogether("b", "c");

        assertTrue(cluster.nowNanos() - before < 100 * MILLI, "it waited for the timeout");
    }

    @Test
    void node_periodically_renews_the_report_to_be_sent_on_its_crash_even_without_a_view_change() {
        cluster.seeds("a", "b");
        cluster.startAll("a", "b");
        cluster.run(1000);
        assertTrue(cluster.jvm("a").hasCrashReports());
        cluster.jvm("a").dropCrashReports();

        cluster.run(1000);
        assertFalse(cluster.jvm("a").hasCrashReports(), "it is renewed all the time");
        cluster.run(600_000);
        assertTrue(cluster.jvm("a").hasCrashReports());
    }

    @Test
    void single_survivor_continues_after_the_other_members_crash_one_by_one() {
        cluster.startAll("a", "b", "c");
        cluster.kill("a");
        cluster.awaitTogether("b", "c");
        cluster.kill("b");
        cluster.awaitTogether("c");

        CompletableFuture<Outcome<ByteBuffer>> outcome = cluster.history("c").add("alone");
        cluster.await("an outcome", outcome::isDone);
        assertInstanceOf(Outcome.Done.class, outcome.join());
    }

    @Test
    void member_paused_for_too_long_rejoins_with_a_new_incarnation_and_the_groups_state() {
        cluster.startAll("a", "b", "c");
        MemberId before = cluster.group("c").self();

        cluster.pause("c");
        cluster.awaitTogether("a", "b");
        CompletableFuture<Outcome<ByteBuffer>> meanwhile = cluster.history("a").add("meanwhile");
        cluster.await("an outcome", meanwhile::isDone);
        cluster.resume("c");
        cluster.awaitTogether("a", "b", "c");

        assertNotEquals(before, cluster.group("c").self());
        assertEquals(List.of("meanwhile"), cluster.history("c").entries);
    }

    @Test
    void submissions_of_an_excluded_member_end_as_unknown_if_sent_and_as_not_executed_if_unsent() {
        cluster.settings = cluster.settings.with(protocol + ".window.bytes", "4096");
        cluster.startAll("a", "b", "c");
        cluster.cutBoth("c", "a");
        cluster.cutBoth("c", "b");
        CompletableFuture<Outcome<ByteBuffer>> sent = cluster.history("c").add(new byte[8_192]);
        cluster.run(10);
        CompletableFuture<Outcome<ByteBuffer>> kept = cluster.history("c").add("kept");
        cluster.awaitTogether("a", "b");
        cluster.heal();
        cluster.awaitTogether("a", "b", "c");
        cluster.run(10);

        assertInstanceOf(Outcome.Unknown.class, sent.join());
        assertInstanceOf(Outcome.NotExecuted.class, kept.join());
    }

    /** Without a heartbeat, the other members learn this member's view only from its request to yield. */
    @Test
    void member_excluded_before_its_first_heartbeat_is_treated_as_excluded_and_not_as_diverged() {
        cluster.site.dropFrames((from, frame) ->
                from.name().equals("c") && SentFrame.bytes(frame).get(0) == FrameKind.HEARTBEAT);
        cluster.startAll("a", "b", "c");
        MemberId first = cluster.group("c").self();
        cluster.pause("c");
        cluster.awaitTogether("a", "b");
        HostInternals.member(cluster.group("c")).state().excluded("as a protocol reports it");
        cluster.resume("c");

        String log = CapturedLog.of(() ->
                cluster.await("c rejoins", () -> !cluster.group("c").self().equals(first)));

        assertTrue(log.contains("ends=EXCLUDED"), log);
    }

    @Test
    void minority_is_blocked_and_reports_the_reason() {
        cluster.startAll("a", "b", "c");
        cluster.run(100);
        cluster.cutBoth("c", "a");
        cluster.cutBoth("c", "b");
        cluster.await("blocked", () -> cluster.group("c").state() == Group.State.BLOCKED);
        assertTrue(cluster.group("c").stateDetail().matches(".*(too few|no leader).*"), cluster::describe);
    }

    @Test
    void node_suspects_no_other_member_after_its_own_pause() {
        cluster.startAll("a", "b", "c");
        // The pause is shorter than the other members' suspicion timeout, but longer than this node's tick interval.
        cluster.pause("a");
        cluster.run(1900);
        cluster.resume("a");
        cluster.run(5000);

        assertEquals(0, cluster.group("a").statistics().number("suspicions"));
        assertEquals(3, cluster.group("a").view().size());
    }

    @Test
    void broken_link_between_two_of_three_members_leads_to_a_stable_view_of_two() {
        cluster.startAll("a", "b", "c");
        cluster.cutBoth("a", "c");
        cluster.await("two members", () -> cluster.group("b").view().size() == 2);
        cluster.run(20_000);
        long number = cluster.group("b").view().number();
        cluster.run(60_000);

        assertEquals(number, cluster.group("b").view().number(), "the view still changes");
        cluster.heal();
        cluster.awaitTogether("a", "b", "c");
    }

    @Test
    void with_last_survivor_policy_both_partition_sides_continue_and_the_smaller_rejoins_with_a_rescue_file()
            throws Exception {
        useLastSurvivorPolicy();
        cluster.startAll("a", "b", "c");
        List<Path> files = cluster.rescueFiles("c");
        cluster.cutBoth("c", "a");
        cluster.cutBoth("c", "b");
        cluster.awaitTogether("a", "b");
        cluster.awaitTogether("c");
        CompletableFuture<Outcome<ByteBuffer>> one = cluster.history("c").add("only here");
        CompletableFuture<Outcome<ByteBuffer>> two = cluster.history("a").add("there");
        cluster.await("outcomes", () -> one.isDone() && two.isDone());

        cluster.heal();
        cluster.awaitTogether("a", "b", "c");
        cluster.run(100);

        assertEquals(List.of("there"), cluster.history("c").entries);
        assertEquals(1, files.size());
        assertTrue(Files.readString(files.get(0), ISO_8859_1).contains("only here"));
    }

    @Test
    void graceful_leave_completes_pending_submissions_and_causes_no_suspicion() {
        cluster.startAll("a", "b", "c");
        CompletableFuture<Outcome<ByteBuffer>> last = cluster.history("a").add("last words");
        CompletableFuture<Void> left = cluster.group("a").leave();
        cluster.await("gone", left::isDone);
        cluster.groups.remove("a");
        cluster.awaitTogether("b", "c");

        assertInstanceOf(Outcome.Done.class, last.join());
        assertEquals(0, cluster.group("b").statistics().number("suspicions"));
    }

    @Test
    void model_that_throws_stops_its_member_reports_the_cause_and_completes_the_pending_request() {
        cluster.seeds();
        cluster.startAll("a");
        CompletableFuture<Outcome<ByteBuffer>> outcome = cluster.history("a").add("boom");
        cluster.await("an outcome", outcome::isDone);

        assertInstanceOf(Outcome.Unknown.class, outcome.join());
        assertEquals(Group.State.LEFT, cluster.group("a").state());
        assertTrue(
                cluster.group("a").stateDetail().contains("planted"),
                cluster.group("a").stateDetail());
    }

    @Test
    void member_that_runs_out_of_memory_while_failing_applies_no_more_entries_and_leaves_later() {
        cluster.startAll("a", "b", "c");
        List<String> applied = cluster.history("c").entries;
        cluster.submit("a", "full heap at c");
        cluster.submit("a", "later");
        cluster.await("the failure", () -> !applied.isEmpty());
        assertNotEquals(Group.State.ACTIVE, cluster.group("c").state());
        assertFalse(cluster.group("c").status().isReady());
        cluster.awaitTogether("a", "b");

        assertEquals(Group.State.LEFT, cluster.group("c").state());
        assertEquals(List.of("full heap at c"), applied);
    }

    @Test
    void a_model_that_throws_at_one_of_two_members_is_reported_at_both_and_the_other_continues() {
        for (String failing : List.of("a", "b")) {
            String other = failing.equals("a") ? "b" : "a";
            replaceCluster();
            cluster.seeds("a", "b");
            cluster.startAll("a", "b");

            String log = CapturedLog.of(() -> {
                cluster.submit(other, "boom at " + failing);
                cluster.awaitTogether(other);
                cluster.run(100);
            });

            cluster.submit(other, "alone");
            assertEquals(Group.State.LEFT, cluster.group(failing).state());
            assertTrue(
                    cluster.group(failing).stateDetail().matches(".*model .* threw .*planted.*"), cluster.describe());
            assertTrue(
                    log.lines().anyMatch(line -> line.matches(".*CONSORT-H111.* member=" + failing + ".*planted.*")),
                    log);
        }
    }

    @Test
    void a_node_with_a_duplicate_name_warns_once_a_minute() {
        cluster.seeds("a", "b");
        cluster.startAll("a", "b");
        cluster.start("b", "x");

        assertWarnsOnceAMinute("give each node a unique name");
    }

    @Tag("full")
    @Test
    void a_node_with_another_secret_warns_once_a_minute() {
        cluster.seeds("a", "b");
        cluster.secret("one");
        cluster.startAll("a");
        cluster.secret("other");
        cluster.start("b");

        assertWarnsOnceAMinute("the same 'security' setting and secrets");
    }

    @Test
    void a_node_that_only_waits_for_the_first_seed_does_not_warn() {
        cluster.seeds("a", "b");
        cluster.start("b");

        assertEquals(List.of(), joinWarnings(20_000));
    }

    private void assertWarnsOnceAMinute(String advice) {
        assertEquals(List.of(), joinWarnings(4_000));
        for (int minute = 0; minute < 2; minute++) {
            List<String> warnings = joinWarnings(55_000);
            assertEquals(1, warnings.size(), warnings::toString);
            assertTrue(warnings.get(0).contains("WARN") && warnings.get(0).contains(advice), warnings::toString);
        }
    }

    private List<String> joinWarnings(int millis) {
        return CapturedLog.of(() -> cluster.run(millis))
                .lines()
                .filter(line -> line.contains("CONSORT-H112"))
                .toList();
    }

    @Test
    void blocked_callback_causes_back_pressure_with_bounded_memory_and_does_not_stop_heartbeats() {
        cluster.seeds("a", "b");
        cluster.settings = cluster.settings.with("callback.limit.bytes", "65536");
        cluster.startAll("a", "b");
        cluster.group("b").listen(new GroupListener() {});
        cluster.jvm("b").hold("callbacks");
        List<CompletableFuture<Outcome<Receipt>>> outcomes = new ArrayList<>();
        for (int i = 0; i < 20_000; i++) {
            outcomes.add(Outcome.of(cluster.group("a").submit(ByteBuffer.allocate(1000))));
            if (i % 10 == 0) {
                cluster.run(1);
            }
        }
        assertTrue(outcomes.stream().anyMatch(o -> o.isDone() && o.join() instanceof Outcome.NotExecuted));
        assertTrue(cluster.group("b").statistics().number("callbacks.bytes") < 1 << 20);
        assertEquals(2, cluster.group("a").view().size());
        cluster.run(1000);
        assertEquals(List.of(Kind.SLOW_CALLBACKS), kinds(cluster.group("a")));
        assertTrue(cluster.group("a").stateDetail().contains("callbacks at b"));
        assertEquals(List.of(Kind.SLOW_CALLBACKS), kinds(cluster.group("b")));

        cluster.jvm("b").release("callbacks");
        cluster.await("the backlog", () -> outcomes.stream().allMatch(CompletableFuture::isDone));
        cluster.run(1000);
        assertTrue(cluster.group("a").status().isHealthy(), cluster::describe);
        assertTrue(cluster.group("b").status().isHealthy(), cluster::describe);
        CompletableFuture<Outcome<Receipt>> after =
                Outcome.of(cluster.group("a").submit(ByteBuffer.allocate(10)));
        cluster.await("an outcome", after::isDone);
        assertInstanceOf(Outcome.Done.class, after.join());
    }

    /** No backlog builds up on an idle node, but none of the node's futures can complete. */
    @Test
    void blocked_callback_is_reported_in_the_status_even_on_an_idle_node() {
        cluster.seeds("a", "b");
        cluster.startAll("a", "b");
        cluster.jvm("b").hold("callbacks");
        cluster.group("b").submit(ByteBuffer.allocate(1));
        cluster.run(1000);
        assertEquals(List.of(), kinds(cluster.group("b")));
        cluster.run(2000);
        assertEquals(List.of(Kind.SLOW_CALLBACKS), kinds(cluster.group("b")));
        assertEquals(List.of(), kinds(cluster.group("a")));
    }

    private static List<Kind> kinds(Group group) {
        return group.status().conditions().stream().map(Group.Condition::kind).toList();
    }

    @Test
    void stalled_snapshot_thread_does_not_block_writes_while_a_member_is_missing() {
        cluster.settings = cluster.settings.with("callback.limit.bytes", "65536");
        cluster.startAll("a", "b", "c");
        cluster.cutBoth("a", "c");
        cluster.cutBoth("b", "c");
        cluster.awaitTogether("a", "b");
        cluster.jvm("a").hold("transfer");
        cluster.jvm("b").hold("transfer");
        for (int i = 0; i < 200; i++) {
            CompletableFuture<Outcome<Receipt>> outcome =
                    Outcome.of(cluster.group("a").submit(ByteBuffer.allocate(1000)));
            cluster.await("an outcome", outcome::isDone);
            assertInstanceOf(Outcome.Done.class, outcome.join(), "at " + i);
        }
    }

    @Test
    void repeatedly_excluded_member_delays_its_own_rejoin_even_if_the_others_require_no_delay() {
        cluster.settings = cluster.settings.with("damping.ms", "0");
        cluster.startAll("a", "b");
        cluster.settings = cluster.settings.with("damping.ms", "5000");
        Group c = cluster.start("c");
        for (int exclusions = 0; exclusions < 2; exclusions++) {
            cluster.awaitTogether("a", "b", "c");
            cluster.pause("c");
            cluster.awaitTogether("a", "b");
            cluster.resume("c");
        }

        cluster.run(4_000);

        assertTrue(c.stateDetail().contains("excluded too often"), c.stateDetail());
        cluster.awaitTogether("a", "b", "c");
    }

    /**
     * Regression test for a bug found with a router that dropped large packets between two members. The third member
     * suspected neither of them, and immediately readmitted the excluded member.
     */
    @Test
    void repeatedly_excluded_member_must_wait_to_rejoin_even_if_not_all_members_suspected_it() {
        cluster.startAll("a", "b", "c");
        cluster.cut("a", "b");
        cluster.awaitTogether("a", "c");
        cluster.heal();
        cluster.awaitTogether("a", "b", "c");

        cluster.cutBoth("a", "b");
        cluster.awaitTogether("a", "c");

        Group b = cluster.group("b");
        cluster.await("an answer of c", () -> b.stateDetail().contains("'b' joined and left too often"));
    }
}
