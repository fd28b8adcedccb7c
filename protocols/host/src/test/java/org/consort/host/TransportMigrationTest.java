package org.consort.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.consort.Group;
import org.consort.Outcome;
import org.consort.ProtocolStack;
import org.consort.StackChangeResult;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Moves running groups from one transport to another. */
class TransportMigrationTest {

    private static final ProtocolStack OTHER = ProtocolStack.of("sequencer").over("other");
    private static final ProtocolStack FIRST = ProtocolStack.of("sequencer").over("test");

    private final TestCluster cluster = new TestCluster("a", "b", "c");

    @BeforeEach
    void twoTransports() {
        cluster.transports = List.of("test", "other");
    }

    private Outcome<StackChangeResult> change(String at, ProtocolStack stack) {
        CompletableFuture<Outcome<StackChangeResult>> outcome =
                Outcome.of(cluster.group(at).admin().changeStack(stack));
        cluster.network.await("an outcome", outcome::isDone);
        return outcome.join();
    }

    private void awaitOver(String transport, String... names) {
        cluster.network.await(
                "all over " + transport,
                () -> List.of(names).stream()
                        .allMatch(n ->
                                cluster.group(n).statistics().text("transport").equals(transport)));
    }

    private void awaitLinksOver(String transport, int count) {
        cluster.network.await(
                count + " channels over " + transport,
                () -> cluster.network.transports.values().stream()
                                .filter(t -> t.type().equals(transport) && t.isLinked())
                                .count()
                        == count);
    }

    @Test
    void the_group_moves_and_its_members_are_met_elsewhere() {
        cluster.startAll("a", "b", "c");
        assertInstanceOf(Outcome.Done.class, change("b", OTHER));
        awaitOver("other", "a", "b", "c");
        for (String name : List.of("a", "b", "c")) {
            assertEquals(OTHER, cluster.group(name).stack());
            assertEquals(
                    Map.of("other", "other-c"),
                    cluster.group(name).view().member("c").orElseThrow().addresses());
        }
        awaitLinksOver("test", 0);
        CompletableFuture<Outcome<ByteBuffer>> after = cluster.history("c").add("after");
        cluster.network.await("an outcome", after::isDone);
        assertInstanceOf(Outcome.Done.class, after.join());
    }

    @Test
    void the_first_seed_does_not_keep_dialling_itself_after_a_move() {
        cluster.startAll("a", "b", "c");
        assertInstanceOf(Outcome.Done.class, change("b", OTHER));
        awaitOver("other", "a", "b", "c");
        int before = cluster.transport("a").ownGreetings;

        cluster.network.run(2000);

        // The probe for partitions dials every seed, but rarely.
        int dials = cluster.transport("a").ownGreetings - before;
        assertTrue(dials <= 1, dials + " dials");
    }

    @Test
    void nothing_is_lost_or_doubled_under_load_when_it_moves_there_and_back() {
        cluster.startAll("a", "b", "c");
        List<CompletableFuture<Outcome<ByteBuffer>>> outcomes = new ArrayList<>();
        List<CompletableFuture<Outcome<StackChangeResult>>> changes = new ArrayList<>();
        for (int i = 0; i < 3000; i++) {
            String at = String.valueOf((char) ('a' + i % 3));
            outcomes.add(cluster.history(at).add(at + i));
            if (i % 500 == 100) {
                changes.add(Outcome.of(cluster.group(at).admin().changeStack(changes.size() % 2 == 0 ? OTHER : FIRST)));
            }
            cluster.network.run(1);
        }
        cluster.network.await(
                "all outcomes",
                () -> outcomes.stream().allMatch(CompletableFuture::isDone)
                        && changes.stream().allMatch(CompletableFuture::isDone));
        changes.forEach(change -> assertInstanceOf(Outcome.Done.class, change.join()));
        outcomes.forEach(outcome -> assertInstanceOf(Outcome.Done.class, outcome.join()));
        List<String> log = cluster.history("a").entries;
        assertEquals(3000, log.size());
        assertEquals(3000, log.stream().distinct().count());
        cluster.network.await(
                "equal logs",
                () -> cluster.history("b").entries.equals(log)
                        && cluster.history("c").entries.equals(log));
    }

    @Test
    void a_member_that_lacks_the_transport_refuses_and_nothing_changes() {
        cluster.start("a");
        cluster.start("b");
        cluster.transports = List.of("test");
        cluster.start("c");
        cluster.awaitTogether("a", "b", "c");
        Outcome.NotExecuted<?> refused = assertInstanceOf(Outcome.NotExecuted.class, change("a", OTHER));
        assertTrue(refused.detail().contains("c can't: it has no transport 'other'"), refused.detail());
        cluster.network.run(1000);
        assertEquals(FIRST, cluster.group("a").stack());
        assertEquals(1, cluster.group("a").epoch());
        assertInstanceOf(Outcome.Done.class, change("a", FIRST.with("window", "3")));
    }

    @Test
    void a_member_that_cannot_link_refuses_and_says_which_link_is_missing() {
        cluster.startAll("a", "b", "c");
        cluster.network.cutBoth("other-b", "other-c");
        Outcome.NotExecuted<?> refused = assertInstanceOf(Outcome.NotExecuted.class, change("a", OTHER));
        assertTrue(refused.detail().contains("no link over transport 'other' to"), refused.detail());
        assertEquals(FIRST, cluster.group("a").stack());
        cluster.network.heal();
        assertInstanceOf(Outcome.Done.class, change("a", OTHER));
    }

    private void hold(String... names) {
        for (String name : names) {
            cluster.transport(name).pause();
            cluster.transport("other", name).pause();
        }
    }

    private void release(String... names) {
        for (String name : names) {
            cluster.transport(name).resume();
            cluster.transport("other", name).resume();
        }
    }

    /** Runs with this member slow: most of the time it is paused. */
    private void runSlowly(String name, int times) {
        for (int i = 0; i < times; i++) {
            hold(name);
            cluster.network.run(1500);
            release(name);
            cluster.network.run(300);
        }
    }

    @Test
    void where_a_member_is_slow_links_have_more_time() {
        cluster.startAll("a", "b", "c");
        runSlowly("c", 4);
        cluster.network.cutBoth("other-b", "other-c");
        CompletableFuture<Outcome<StackChangeResult>> change =
                Outcome.of(cluster.group("a").admin().changeStack(OTHER));
        runSlowly("c", 4);
        assertFalse(change.isDone(), "others wait as long as they would before they suspect it");
        cluster.network.heal();
        cluster.network.await("an outcome", change::isDone);
        assertInstanceOf(Outcome.Done.class, change.join());
    }

    @Test
    void time_in_which_all_were_held_up_is_no_time_in_which_links_were_missing() {
        cluster.startAll("a", "b", "c");
        cluster.network.cutBoth("other-b", "other-c");
        CompletableFuture<Outcome<StackChangeResult>> change =
                Outcome.of(cluster.group("a").admin().changeStack(OTHER));
        cluster.network.run(2000);
        hold("a", "b", "c");
        cluster.network.run(10_000);
        cluster.network.heal();
        release("a", "b", "c");
        cluster.network.await("an outcome", change::isDone);
        assertInstanceOf(Outcome.Done.class, change.join());
    }

    @Test
    void what_happens_on_the_old_transport_after_the_move_proves_nothing() {
        cluster.startAll("a", "b", "c");
        change("a", OTHER);
        awaitOver("other", "a", "b", "c");
        awaitLinksOver("test", 0);
        cluster.transport("c").close();
        cluster.network.run(3000);
        assertEquals(3, cluster.group("a").view().size());
        assertFalse(cluster.group("a").stateDetail().contains("crash"));
    }

    @Test
    void a_crash_shows_on_the_new_transport() {
        cluster.startAll("a", "b", "c");
        change("a", OTHER);
        awaitOver("other", "a", "b", "c");
        cluster.kill("a");
        long before = cluster.network.nowNanos();
        cluster.awaitTogether("b", "c");
        long millis = (cluster.network.nowNanos() - before) / 1_000_000;
        assertTrue(millis < 500, "evidence is quicker than suspicion, but it took " + millis + " ms");
    }

    @Test
    void a_member_that_dies_in_the_middle_of_the_move_is_removed() {
        cluster.startAll("a", "b", "c");
        CompletableFuture<Outcome<StackChangeResult>> change =
                Outcome.of(cluster.group("a").admin().changeStack(OTHER));
        cluster.network.await(
                "links over the other transport",
                () -> cluster.network.transports.containsKey("other-c")
                        && cluster.transport("other", "c").isLinked());
        cluster.kill("c");
        cluster.network.await("an outcome", change::isDone);
        assertInstanceOf(Outcome.Done.class, change.join());
        cluster.awaitTogether("a", "b");
        awaitOver("other", "a", "b");
    }

    @Test
    void a_joiner_that_looks_on_the_old_transport_adopts_the_new_one() {
        cluster.startAll("a", "b");
        change("a", OTHER);
        awaitOver("other", "a", "b");
        awaitLinksOver("test", 0);
        Group c = cluster.start("c");
        cluster.awaitTogether("a", "b", "c");
        assertEquals(OTHER, c.stack());
        assertEquals("other", c.statistics().text("transport"));
    }

    @Test
    void a_joiner_that_is_configured_for_another_transport_adopts_that_of_the_group() {
        cluster.startAll("a", "b");
        cluster.settings = cluster.settings.seeds("test@at-a", "test@at-b").transport("other");
        Group c = cluster.start("c");
        cluster.awaitTogether("a", "b", "c");
        assertEquals("test", c.statistics().text("transport"));
    }

    @Test
    void a_joiner_that_lacks_the_transport_is_told_what_to_configure() {
        cluster.startAll("a", "b");
        change("a", OTHER);
        awaitOver("other", "a", "b");
        cluster.transports = List.of("test");
        Group c = cluster.start("c");
        cluster.network.await(
                "the reason",
                () -> c.stateDetail().contains("the group runs on transport 'other', which this node does not have"));
        assertEquals(Group.State.JOINING, c.state());
    }

    @Test
    void a_joiner_that_comes_in_the_middle_of_the_move_gets_in() {
        cluster.startAll("a", "b");
        CompletableFuture<Outcome<StackChangeResult>> change =
                Outcome.of(cluster.group("a").admin().changeStack(OTHER));
        cluster.start("c");
        cluster.network.await("an outcome", change::isDone);
        cluster.awaitTogether("a", "b", "c");
        awaitOver("other", "a", "b", "c");
    }

    @Test
    void a_member_that_was_cut_off_before_the_move_learns_of_it_and_comes_back() {
        cluster.startAll("a", "b", "c");
        for (String other : List.of("a", "b")) {
            cluster.network.cutBoth("at-c", "at-" + other);
            cluster.network.cutBoth("other-c", "other-" + other);
        }
        cluster.awaitTogether("a", "b");
        change("a", OTHER);
        awaitOver("other", "a", "b");
        cluster.network.heal();
        cluster.awaitTogether("a", "b", "c");
        awaitOver("other", "a", "b", "c");
    }
}
