package org.consort.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consort.Group;
import org.consort.MemberId;
import org.consort.Outcome;
import org.junit.jupiter.api.Test;

/** What happens to members that a model ejects. */
class EjectionTest {

    @Test
    void a_member_that_ejects_itself_comes_back_under_a_new_incarnation_with_the_state() {
        TestCluster cluster = new TestCluster("a", "b", "c");
        cluster.startAll("a", "b", "c");
        for (String name : List.of("c", "a")) {
            add(cluster, "b", "before " + name);
            MemberId before = cluster.group(name).self();

            assertTrue(ejectSelf(cluster, name));
            awaitBack(cluster, name, before, "a", "b", "c");

            assertEquals(cluster.history("b").entries, cluster.history(name).entries);
        }
    }

    @Test
    void one_of_two_that_ejects_itself_does_not_block_the_other() {
        TestCluster cluster = new TestCluster("a", "b");
        cluster.startAll("a", "b");
        MemberId before = cluster.group("b").self();
        long began = cluster.network.nowNanos();

        ejectSelf(cluster, "b");
        cluster.awaitTogether("a");

        assertTrue(cluster.network.nowNanos() - began < 1_000 * TestNetwork.MILLI, "it was waited for");
        awaitBack(cluster, "b", before, "a", "b");
    }

    @Test
    void a_member_that_the_log_ejects_goes_by_itself_at_once() {
        TestCluster cluster = new TestCluster("a", "b", "c");
        cluster.startAll("a", "b", "c");
        MemberId before = cluster.group("c").self();
        long began = cluster.network.nowNanos();

        add(cluster, "a", "eject c");
        cluster.awaitTogether("a", "b");

        assertTrue(cluster.network.nowNanos() - began < 1_000 * TestNetwork.MILLI, "it was waited for");
        awaitBack(cluster, "c", before, "a", "b", "c");
        assertEquals(List.of("eject c"), cluster.history("c").entries);
    }

    @Test
    void a_member_that_does_not_go_by_itself_is_taken_for_gone() {
        TestCluster cluster = new TestCluster("a", "b", "c");
        cluster.startAll("a", "b", "c");
        MemberId before = cluster.group("c").self();

        add(cluster, "a", "eject c but c");
        cluster.awaitTogether("a", "b");
        awaitBack(cluster, "c", before, "a", "b", "c");
    }

    @Test
    void one_that_is_ejected_again_and_again_waits_longer_each_time_and_says_why() {
        TestCluster cluster = new TestCluster("a", "b", "c");
        cluster.startAll("a", "b", "c");
        List<Long> waits = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            MemberId before = cluster.group("c").self();
            long began = cluster.network.nowNanos();
            ejectSelf(cluster, "c");
            cluster.network.await("its end", () -> !cluster.group("c").self().equals(before));
            String why = cluster.group("c").stateDetail();
            assertTrue(why.contains("ejected: planted"), why);
            assertEquals(i > 0, why.contains("keeps happening"), why);
            awaitBack(cluster, "c", before, "a", "b", "c");
            waits.add((cluster.network.nowNanos() - began) / TestNetwork.MILLI);
        }

        assertTrue(waits.get(0) < 1_000 && waits.get(1) >= 1_000, "waits of " + waits + " ms");
        assertTrue(waits.get(2) >= 2_000 && waits.get(3) >= 4_000, "waits of " + waits + " ms");
    }

    @Test
    void the_last_member_stays_and_says_why() {
        TestCluster cluster = new TestCluster("a");
        cluster.startAll("a");
        MemberId before = cluster.group("a").self();

        ejectSelf(cluster, "a");
        cluster.network.run(10_000);

        assertEquals(before, cluster.group("a").self());
        assertEquals(Group.State.ACTIVE, cluster.group("a").state());
        assertTrue(
                cluster.group("a").stateDetail().contains("planted"),
                cluster.group("a").stateDetail());
        add(cluster, "a", "goes on");
    }

    @Test
    void if_all_eject_themselves_at_once_the_group_keeps_its_state() {
        TestCluster cluster = new TestCluster("a", "b", "c");
        cluster.startAll("a", "b", "c");
        add(cluster, "a", "kept");
        long timeline = cluster.group("a").view().timeline();

        List.of("a", "b", "c").forEach(name -> ejectSelf(cluster, name));
        cluster.awaitTogether("a");
        cluster.awaitTogether("a", "b", "c");
        add(cluster, "a", "goes on");
        cluster.network.run(100);

        assertEquals(timeline, cluster.group("a").view().timeline());
        for (String name : List.of("a", "b", "c")) {
            assertEquals(List.of("kept", "goes on"), cluster.history(name).entries, name);
        }
    }

    @Test
    void a_member_that_leaves_takes_nothing_and_answers_no_votes() {
        TestCluster cluster = new TestCluster("a", "b", "c");
        cluster.startAll("a", "b", "c");
        ejectSelf(cluster, "a");
        cluster.network.run(10);

        CompletableFuture<Outcome<ByteBuffer>> late = cluster.history("a").add("late");
        add(cluster, "b", "vote");
        cluster.network.run(100);

        assertInstanceOf(Outcome.NotExecuted.class, late.join());
        assertTrue(cluster.history("b").tallies.values().stream().noneMatch(t -> t.containsValue("a")));
        cluster.awaitTogether("b", "c");
    }

    private static boolean ejectSelf(TestCluster cluster, String name) {
        return cluster.history(name).context.eject(cluster.group(name).self(), "planted");
    }

    private static void add(TestCluster cluster, String at, String text) {
        CompletableFuture<Outcome<ByteBuffer>> outcome = cluster.history(at).add(text);
        cluster.network.await("an outcome", outcome::isDone);
        assertInstanceOf(Outcome.Done.class, outcome.join());
    }

    private static void awaitBack(TestCluster cluster, String name, MemberId before, String... all) {
        cluster.network.await(
                name + " to end", () -> !cluster.group(name).self().equals(before));
        cluster.awaitTogether(all);
        assertNotEquals(before, cluster.group(name).self());
    }
}
