package org.consort.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consort.Force;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.ProtocolStack;
import org.consort.StackChangeResult;
import org.consort.View;
import org.consort.spi.Settings;
import org.consort.spi.protocol.Protocol;
import org.consort.spi.protocol.ProtocolContext;
import org.consort.spi.protocol.ProtocolFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes the stack of running groups. */
class StackChangeTest {

    private static final ProtocolStack NARROW =
            ProtocolStack.of("sequencer").over("test").with("window", "2");

    private final TestCluster cluster = new TestCluster("a", "b", "c");

    /** The sequencer under another name; its settings can refuse views of more than so many members. */
    private record Other(String type) implements ProtocolFactory {
        @Override
        public void validate(Settings settings, View view) {
            settings.allow(List.of("most"));
            if (view.size() > settings.number("most", 100, 1, 100)) {
                throw new IllegalArgumentException("too many members: set other.most");
            }
        }

        @Override
        public Protocol create(Settings settings, MemberId self, ProtocolContext context) {
            return new Sequencer.Factory().create(new Settings("other", java.util.Map.of()), self, context);
        }
    }

    private Outcome<StackChangeResult> change(String at, ProtocolStack stack) {
        CompletableFuture<Outcome<StackChangeResult>> outcome =
                Outcome.of(cluster.group(at).admin().changeStack(stack));
        cluster.network.await("an outcome", outcome::isDone);
        return outcome.join();
    }

    private void awaitEpoch(long epoch) {
        cluster.network.await(
                "epoch " + epoch, () -> cluster.groups.values().stream().allMatch(group -> group.epoch() == epoch));
    }

    @Test
    void nothing_is_lost_or_doubled_under_load() {
        cluster.startAll("a", "b", "c");
        List<CompletableFuture<Outcome<ByteBuffer>>> outcomes = new ArrayList<>();
        List<CompletableFuture<Outcome<StackChangeResult>>> changes = new ArrayList<>();
        for (int i = 0; i < 900; i++) {
            String at = String.valueOf((char) ('a' + i % 3));
            outcomes.add(cluster.history(at).add(at + i));
            if (i % 200 == 100) {
                changes.add(Outcome.of(cluster.group(at)
                        .admin()
                        .changeStack(ProtocolStack.of("sequencer").with("window", String.valueOf(2 + i)))));
            }
            cluster.network.run(1);
        }
        cluster.network.await(
                "all outcomes",
                () -> outcomes.stream().allMatch(CompletableFuture::isDone)
                        && changes.stream().allMatch(CompletableFuture::isDone));

        changes.forEach(change -> assertInstanceOf(Outcome.Done.class, change.join()));
        outcomes.forEach(outcome -> assertInstanceOf(Outcome.Done.class, outcome.join()));
        awaitEpoch(5);
        List<String> log = cluster.history("a").entries;
        assertEquals(900, log.size());
        assertEquals(900, log.stream().distinct().count());
        cluster.network.await(
                "equal logs",
                () -> cluster.history("b").entries.equals(log)
                        && cluster.history("c").entries.equals(log));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 10, 20, 30, 40, 50, 60, 70, 80, 90})
    void whose_consent_does_not_come_holds_the_others_up_for_a_moment_only(int afterHeartbeats) {
        cluster.startAll("a", "b", "c");
        cluster.network.run(afterHeartbeats);
        cluster.network.cut("at-c", "at-a");
        CompletableFuture<Outcome<StackChangeResult>> changed =
                Outcome.of(cluster.group("b").admin().changeStack(NARROW));
        cluster.network.run(10);
        long from = cluster.network.nowNanos();
        CompletableFuture<Outcome<ByteBuffer>> outcome = cluster.history("b").add("behind the consent");
        cluster.network.await("an outcome", outcome::isDone);

        assertInstanceOf(Outcome.Done.class, outcome.join());
        long millis = (cluster.network.nowNanos() - from) / 1_000_000;
        assertTrue(millis >= 5 && millis <= 20, "waited " + millis + " ms");
        assertFalse(changed.isDone());
    }

    @Test
    void listeners_hear_of_it_in_the_order_of_the_log() {
        cluster.startAll("a", "b");
        List<String> heard = new ArrayList<>();
        cluster.group("b").listen(new GroupListener() {
            @Override
            public void onStack(ProtocolStack stack, long epoch) {
                heard.add(stack + " from " + epoch);
            }
        });
        assertEquals(2, change("a", NARROW).orThrow().epoch());
        awaitEpoch(2);
        cluster.network.run(10);
        assertEquals(List.of("sequencer{window=2} over test from 2"), heard);
        assertEquals(NARROW, cluster.group("b").stack());
    }

    @Test
    void every_member_counts_the_pause_of_a_change_even_if_nobody_submits_anything() {
        cluster.startAll("a", "b", "c");
        change("b", NARROW);
        cluster.network.await(
                "a pause at each",
                () -> cluster.groups.values().stream()
                        .allMatch(group ->
                                group.statistics().text("stack.pause.count").equals("1")));
        assertTrue(cluster.group("a").statistics().has("stack.pause.p99.us"));
    }

    @Test
    void a_member_that_lacks_the_module_refuses_and_nothing_changes() {
        cluster.start("a");
        cluster.protocols = List.of(new Sequencer.Factory(), new Other("other"));
        cluster.start("b");
        cluster.awaitTogether("a", "b");
        Outcome.NotExecuted<?> refused =
                assertInstanceOf(Outcome.NotExecuted.class, change("b", ProtocolStack.of("other")));
        assertTrue(
                refused.detail().startsWith("a can't: it has no protocol 'other', only [sequencer]"), refused.detail());
        assertEquals(1, cluster.group("a").epoch());
        assertEquals(
                ProtocolStack.of("sequencer").over("test"), cluster.group("b").stack());
        cluster.network.await("an entry", cluster.history("a").add("goes on")::isDone);
    }

    @Test
    void what_cannot_work_is_refused_where_it_is_asked_for() {
        cluster.startAll("a");
        assertTrue(change("a", ProtocolStack.of("ring")).toString().contains("no protocol 'ring'"));
        assertTrue(change("a", ProtocolStack.of("sequencer").with("windw", "3"))
                .toString()
                .contains("closest match: 'window'"));
        assertTrue(change("a", ProtocolStack.of("sequencer")).toString().contains("already"));
    }

    @Test
    void a_view_with_a_member_more_is_asked_again() {
        cluster.protocols = List.of(new Sequencer.Factory(), new Other("other"));
        cluster.startAll("a", "b");
        cluster.transport("b").pause();
        CompletableFuture<Outcome<StackChangeResult>> outcome = Outcome.of(
                cluster.group("a").admin().changeStack(ProtocolStack.of("other").with("most", "2")));
        cluster.start("c");
        cluster.network.run(50);
        cluster.transport("b").resume();
        cluster.network.await("an outcome", outcome::isDone);
        if (outcome.join() instanceof Outcome.NotExecuted<?> refused) {
            assertTrue(refused.detail().contains("too many members"), refused.detail());
            cluster.awaitTogether("a", "b", "c");
            assertEquals(1, cluster.group("c").epoch());
        } else {
            cluster.network.await(
                    "c is told why", () -> cluster.group("c").stateDetail().contains("too many members"));
        }
    }

    @Test
    void a_joiner_adopts_the_groups_stack_and_epoch() {
        cluster.startAll("a", "b");
        assertInstanceOf(Outcome.Done.class, change("a", NARROW));
        Group c = cluster.start("c");
        cluster.awaitTogether("a", "b", "c");
        assertEquals(2, c.epoch());
        assertEquals(NARROW, c.stack());
        assertInstanceOf(
                Outcome.Done.class, change("c", ProtocolStack.of("sequencer").with("window", "9")));
        awaitEpoch(3);
    }

    /** It reports no stall itself. The members that have submitted nothing can't notice it. */
    @ParameterizedTest
    @CsvSource({"0, 60000", "40, 15000"})
    void a_group_that_orders_nothing_while_it_starts_does_not_advise_force(String stopsAfter, int millis) {
        cluster.settings = cluster.settings.seeds("at-a").with("sequencer.stops.after", stopsAfter);
        cluster.startAll("a");
        Group a = cluster.group("a");
        while (a.statistics().text("inbox.waits.ms").equals("0")) {
            cluster.history("a").add("more");
            cluster.network.run(100);
        }
        cluster.network.run(millis);

        assertTrue(a.stateDetail().contains("may still be starting"), a.stateDetail());
        assertFalse(a.stateDetail().contains("--force"), a.stateDetail());
    }

    @ParameterizedTest
    @ValueSource(strings = {"b", "c"})
    void a_protocol_that_orders_nothing_any_more_is_reported_and_can_be_forced_out(String forcedAt) {
        cluster.startAll("a", "b", "c");
        assertInstanceOf(
                Outcome.Done.class, change("a", ProtocolStack.of("sequencer").with("stops.after", "40")));
        Group c = cluster.group("c");
        cluster.network.run(1_000);
        cluster.submit("c", "one");
        while (c.statistics().text("inbox.waits.ms").equals("0")) {
            cluster.history("c").add("more");
            cluster.network.run(100);
        }
        CompletableFuture<Outcome<StackChangeResult>> hangs =
                Outcome.of(c.admin().changeStack(NARROW));
        cluster.network.await("a report", () -> c.state() == Group.State.BLOCKED);

        assertTrue(
                c.stateDetail().contains("protocol 'sequencer' may have failed")
                        && c.stateDetail().contains("--force"),
                c.stateDetail());
        cluster.network.await("an outcome", hangs::isDone);
        assertInstanceOf(Outcome.Unknown.class, hangs.join());
        assertInstanceOf(Outcome.NotExecuted.class, change("c", NARROW));
        assertEquals(Group.State.ACTIVE, cluster.group("b").state());

        CompletableFuture<Outcome<StackChangeResult>> forced =
                Outcome.of(cluster.group(forcedAt).admin().changeStack(NARROW, Force.IF_BLOCKED));
        cluster.network.await("an outcome", forced::isDone);
        assertInstanceOf(Outcome.Done.class, forced.join(), () -> String.valueOf(forced.join()));
        cluster.awaitTogether("a", "b", "c");
        assertTrue(cluster.history("b").entries.contains("one"));
        cluster.submit("c", "two");
    }

    @Test
    void who_is_in_no_view_is_told_so() {
        Group b = cluster.start("b");
        CompletableFuture<Outcome<StackChangeResult>> outcome =
                Outcome.of(b.admin().changeStack(NARROW));
        cluster.network.await("an outcome", outcome::isDone);
        assertInstanceOf(Outcome.NotExecuted.class, outcome.join());
    }

    @Test
    void machines_of_past_epochs_are_closed_once_all_have_left_them() {
        cluster.startAll("a", "b", "c");
        assertInstanceOf(Outcome.Done.class, change("a", NARROW));
        awaitEpoch(2);
        cluster.network.await(
                "closed machines",
                () -> cluster.groups.values().stream()
                        .allMatch(group ->
                                group.statistics().text("epochs.retired").equals("0")));
    }
}
