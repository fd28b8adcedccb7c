package org.consort.simulation;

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
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.ProtocolStack;
import org.consort.StackChangeResult;
import org.consort.spi.Frame;
import org.consort.testkit.sim.SimSite;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests moving running groups from one transport to another. */
class TransportMigrationTest extends Scenarios {

    @BeforeEach
    void twoTransports() {
        cluster.transports = List.of("sim", "other");
    }

    private ProtocolStack over(String transport) {
        return cluster.stack().over(transport);
    }

    private Outcome<StackChangeResult> change(String at, ProtocolStack stack) {
        CompletableFuture<Outcome<StackChangeResult>> outcome =
                Outcome.of(cluster.group(at).admin().changeStack(stack));
        cluster.await("an outcome", outcome::isDone);
        return outcome.join();
    }

    private void awaitOver(String transport, String... names) {
        cluster.await(
                "all over " + transport,
                () -> List.of(names).stream()
                        .allMatch(n ->
                                cluster.group(n).statistics().text("transport").equals(transport)));
    }

    private void awaitLinksOver(String transport, int count) {
        cluster.await(
                count + " channels over " + transport,
                () -> cluster.groups.keySet().stream()
                                .filter(name -> cluster.jvm(name).isLinked(transport))
                                .count()
                        == count);
    }

    @Test
    void group_migrates_to_the_new_transport_and_its_view_has_the_new_addresses() {
        cluster.startAll("a", "b", "c");
        assertInstanceOf(Outcome.Done.class, change("b", over("other")));
        awaitOver("other", "a", "b", "c");
        for (String name : List.of("a", "b", "c")) {
            assertEquals(over("other"), cluster.group(name).stack());
            assertEquals(
                    Map.of("other", "other-c"),
                    cluster.group(name).view().member("c").orElseThrow().addresses());
        }
        awaitLinksOver("sim", 0);
        CompletableFuture<Outcome<ByteBuffer>> after = cluster.history("c").add("after");
        cluster.await("an outcome", after::isDone);
        assertInstanceOf(Outcome.Done.class, after.join());
    }

    @Test
    void first_seed_does_not_keep_connecting_to_itself_after_a_migration() {
        cluster.startAll("a", "b", "c");
        assertInstanceOf(Outcome.Done.class, change("b", over("other")));
        awaitOver("other", "a", "b", "c");
        List<String> ownGreetings = new ArrayList<>();
        cluster.site.setWiretap(new SimSite.Wiretap() {
            @Override
            public void sent(MemberId from, MemberId to, Frame frame) {}

            @Override
            public void greets(MemberId from, String address) {
                if (from.name().equals("a") && address.equals("sim-a")) {
                    ownGreetings.add(address);
                }
            }
        });

        cluster.run(2000);

        // The partition probe connects to every seed, but only rarely.
        assertTrue(ownGreetings.size() <= 1, ownGreetings.size() + " dials");
    }

    @Test
    void migrating_back_and_forth_under_load_loses_or_duplicates_no_entries() {
        cluster.startAll("a", "b", "c");
        List<CompletableFuture<Outcome<ByteBuffer>>> outcomes = new ArrayList<>();
        List<CompletableFuture<Outcome<StackChangeResult>>> changes = new ArrayList<>();
        for (int i = 0; i < 3000; i++) {
            String at = String.valueOf((char) ('a' + i % 3));
            outcomes.add(cluster.history(at).add(at + i));
            if (i % 500 == 100) {
                changes.add(Outcome.of(
                        cluster.group(at).admin().changeStack(changes.size() % 2 == 0 ? over("other") : over("sim"))));
            }
            cluster.run(1);
        }
        cluster.await(
                "all outcomes",
                () -> outcomes.stream().allMatch(CompletableFuture::isDone)
                        && changes.stream().allMatch(CompletableFuture::isDone));
        changes.forEach(change -> assertInstanceOf(Outcome.Done.class, change.join()));
        outcomes.forEach(outcome -> assertInstanceOf(Outcome.Done.class, outcome.join()));
        List<String> log = cluster.history("a").entries;
        assertEquals(3000, log.size());
        assertEquals(3000, log.stream().distinct().count());
        cluster.await(
                "equal logs",
                () -> cluster.history("b").entries.equals(log)
                        && cluster.history("c").entries.equals(log));
    }

    @Test
    void migration_is_refused_if_a_member_lacks_the_transport() {
        cluster.start("a");
        cluster.start("b");
        cluster.transports = List.of("sim");
        cluster.start("c");
        cluster.awaitTogether("a", "b", "c");
        Outcome.NotExecuted<?> refused = assertInstanceOf(Outcome.NotExecuted.class, change("a", over("other")));
        assertTrue(refused.detail().contains("c can't: it has no transport 'other'"), refused.detail());
        cluster.run(1000);
        assertEquals(over("sim"), cluster.group("a").stack());
        assertEquals(1, cluster.group("a").epoch());
        assertInstanceOf(Outcome.Done.class, change("a", over("sim").with("window.bytes", "4096")));
    }

    @Test
    void migration_is_refused_and_names_the_missing_link_if_a_member_cannot_connect() {
        cluster.startAll("a", "b", "c");
        cluster.cutTransport("other", "b", "c");
        Outcome.NotExecuted<?> refused = assertInstanceOf(Outcome.NotExecuted.class, change("a", over("other")));
        assertTrue(refused.detail().contains("no link over transport 'other' to"), refused.detail());
        assertEquals(over("sim"), cluster.group("a").stack());
        cluster.heal();
        assertInstanceOf(Outcome.Done.class, change("a", over("other")));
    }

    private void hold(String... names) {
        for (String name : names) {
            cluster.pause(name);
        }
    }

    private void release(String... names) {
        for (String name : names) {
            cluster.resume(name);
        }
    }

    /** Runs the cluster while this member is slow, that is, paused most of the time. */
    private void runSlowly(String name, int times) {
        for (int i = 0; i < times; i++) {
            hold(name);
            cluster.run(1500);
            release(name);
            cluster.run(300);
        }
    }

    @Test
    void migration_waits_longer_for_links_if_a_member_is_slow() {
        cluster.startAll("a", "b", "c");
        runSlowly("c", 4);
        cluster.cutTransport("other", "b", "c");
        CompletableFuture<Outcome<StackChangeResult>> change =
                Outcome.of(cluster.group("a").admin().changeStack(over("other")));
        runSlowly("c", 4);
        assertFalse(change.isDone(), "others wait as long as they would before they suspect it");
        cluster.heal();
        cluster.await("an outcome", change::isDone);
        assertInstanceOf(Outcome.Done.class, change.join());
    }

    @Test
    void pause_of_all_members_does_not_count_towards_the_migrations_link_timeout() {
        cluster.startAll("a", "b", "c");
        cluster.cutTransport("other", "b", "c");
        CompletableFuture<Outcome<StackChangeResult>> change =
                Outcome.of(cluster.group("a").admin().changeStack(over("other")));
        cluster.run(2000);
        hold("a", "b", "c");
        cluster.run(10_000);
        cluster.heal();
        release("a", "b", "c");
        cluster.await("an outcome", change::isDone);
        assertInstanceOf(Outcome.Done.class, change.join());
    }

    @Test
    void closing_the_old_transport_after_a_migration_is_not_taken_as_a_crash() {
        cluster.startAll("a", "b", "c");
        change("a", over("other"));
        awaitOver("other", "a", "b", "c");
        awaitLinksOver("sim", 0);
        cluster.transport("c", "sim").close();
        cluster.run(3000);
        assertEquals(3, cluster.group("a").view().size());
        assertFalse(cluster.group("a").stateDetail().contains("crash"));
    }

    @Test
    void crash_is_detected_quickly_on_the_new_transport() {
        cluster.startAll("a", "b", "c");
        change("a", over("other"));
        awaitOver("other", "a", "b", "c");
        cluster.kill("a");
        long before = cluster.nowNanos();
        cluster.awaitTogether("b", "c");
        long millis = (cluster.nowNanos() - before) / 1_000_000;
        assertTrue(millis < 500, "evidence is quicker than suspicion, but it took " + millis + " ms");
    }

    @Test
    void member_that_dies_during_the_migration_is_removed() {
        cluster.startAll("a", "b", "c");
        CompletableFuture<Outcome<StackChangeResult>> change =
                Outcome.of(cluster.group("a").admin().changeStack(over("other")));
        cluster.await("links over the other transport", () -> cluster.jvm("c").isLinked("other"));
        cluster.kill("c");
        cluster.await("an outcome", change::isDone);
        assertInstanceOf(Outcome.Done.class, change.join());
        cluster.awaitTogether("a", "b");
        awaitOver("other", "a", "b");
    }

    @Test
    void joiner_that_connects_on_the_old_transport_adopts_the_new_transport() {
        cluster.startAll("a", "b");
        change("a", over("other"));
        awaitOver("other", "a", "b");
        awaitLinksOver("sim", 0);
        Group c = cluster.start("c");
        cluster.awaitTogether("a", "b", "c");
        assertEquals(over("other"), c.stack());
        assertEquals("other", c.statistics().text("transport"));
    }

    @Test
    void joiner_configured_with_another_transport_adopts_the_groups_transport() {
        cluster.startAll("a", "b");
        cluster.settings = cluster.settings.seeds("sim@sim-a", "sim@sim-b").transport("other");
        Group c = cluster.start("c");
        cluster.awaitTogether("a", "b", "c");
        assertEquals("sim", c.statistics().text("transport"));
    }

    @Test
    void a_joiner_that_lacks_the_transport_is_told_what_to_configure() {
        cluster.startAll("a", "b");
        change("a", over("other"));
        awaitOver("other", "a", "b");
        cluster.transports = List.of("sim");
        Group c = cluster.start("c");
        cluster.await(
                "the reason",
                () -> c.stateDetail().contains("the group runs on transport 'other', which this node does not have"));
        assertEquals(Group.State.JOINING, c.state());
    }

    @Test
    void node_that_joins_during_the_migration_is_admitted() {
        cluster.startAll("a", "b");
        CompletableFuture<Outcome<StackChangeResult>> change =
                Outcome.of(cluster.group("a").admin().changeStack(over("other")));
        cluster.start("c");
        cluster.await("an outcome", change::isDone);
        cluster.awaitTogether("a", "b", "c");
        awaitOver("other", "a", "b", "c");
    }

    @Test
    void member_partitioned_before_the_migration_rejoins_on_the_new_transport() {
        cluster.startAll("a", "b", "c");
        for (String other : List.of("a", "b")) {
            cluster.cutBoth("c", other);
        }
        cluster.awaitTogether("a", "b");
        change("a", over("other"));
        awaitOver("other", "a", "b");
        cluster.heal();
        cluster.awaitTogether("a", "b", "c");
        awaitOver("other", "a", "b", "c");
    }
}
