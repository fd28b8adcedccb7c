package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.host.ConsortNode;
import org.consort.spi.transport.Transport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests updating a transport's bundle while the group keeps running. */
class TransportBundleUpdateTest extends Scenarios {

    private boolean take(String name) {
        Transport old = cluster.transport(name, "sim");
        boolean gone = cluster.replaced(cluster.release(name, old));
        old.close();
        return gone;
    }

    private boolean bring(String name) {
        cluster.jvm(name).openTransport("sim", "sim");
        return cluster.replaced(ConsortNode.reconcileModules(cluster.group(name)));
    }

    @Test
    void member_keeps_its_incarnation_if_replacing_its_transport_bundle_outlasts_the_suspicion_timeout() {
        cluster.startAll("a", "b", "c");
        List<MemberId> selves =
                List.of(cluster.group("a").self(), cluster.group("b").self());
        for (int i = 0; i < 6; i++) {
            String who = i % 2 == 0 ? "a" : "b";
            assertTrue(take(who));
            assertEquals(Group.State.BLOCKED, cluster.group(who).state());
            cluster.run(2_500);
            assertTrue(bring(who));
            cluster.run(500);
            for (String name : List.of("a", "b", "c")) {
                CompletableFuture<Outcome<ByteBuffer>> outcome =
                        cluster.history(name).add(name + i);
                cluster.await("an outcome", outcome::isDone);
                assertInstanceOf(Outcome.Done.class, outcome.join());
            }
        }

        cluster.await("equal logs", this::areEqual);
        assertEquals(18, cluster.history("a").entries.size());
        assertEquals(
                selves, List.of(cluster.group("a").self(), cluster.group("b").self()));
        assertEquals(3, cluster.group("c").view().number(), "somebody left the view");
        assertEquals(Group.State.ACTIVE, cluster.group("b").state());
    }

    @Test
    void group_blocked_by_a_transport_bundle_replacement_names_the_member_and_does_not_blame_the_protocol() {
        assumeRing("the quorum protocol reports by itself that it has no leader");
        cluster.startAll("a", "b");
        assertTrue(take("b"));

        cluster.history("a").add("waits");
        cluster.run(6_000);

        String detail = cluster.group("a").stateDetail();
        assertEquals(Group.State.BLOCKED, cluster.group("a").state());
        assertTrue(detail.contains("waits for [b]") && !detail.contains("may have failed"), detail);
    }

    private boolean areEqual() {
        List<String> log = cluster.history("a").entries;
        return cluster.history("b").entries.equals(log)
                && cluster.history("c").entries.equals(log);
    }

    @Test
    void node_leaves_if_its_transport_is_missing_for_too_long_and_rejoins_when_it_is_installed() {
        cluster.settings = cluster.settings.with("replace.limit.ms", "3000");
        cluster.startAll("a", "b", "c");
        MemberId before = cluster.group("b").self();
        assertTrue(take("b"));

        cluster.awaitTogether("a", "c");
        cluster.await(
                "the reason",
                () -> cluster.group("b").stateDetail().contains("unavailable for more than replace.limit.ms=3000"));
        assertTrue(bring("b"));

        cluster.awaitTogether("a", "b", "c");
        assertNotEquals(before, cluster.group("b").self());
    }

    @Test
    void a_node_rejoins_although_its_state_can_not_be_retained() {
        cluster.settings = cluster.settings.with("replace.limit.ms", "3000");
        cluster.startAll("a", "b", "c");
        cluster.history("b").lacksClass = true;
        assertTrue(take("b"));
        cluster.await("b rejoins", () -> cluster.group("b").state() == Group.State.JOINING);

        assertTrue(bring("b"));

        cluster.awaitTogether("a", "b", "c");
    }

    /** Otherwise, the ejected member's untrusted state could win over a correct state with fewer entries. */
    @Test
    void ejected_member_does_not_retain_its_state_when_its_transport_bundle_is_removed() {
        cluster.settings = cluster.settings.with("replace.limit.ms", "3000");
        cluster.startAll("a", "b", "c");
        cluster.submit("b", "eject a");
        cluster.await("a is ejected", () -> cluster.history("a").entries.contains("eject a"));
        assertTrue(take("a"));

        cluster.await("a rejoins", () -> cluster.group("a").state() == Group.State.JOINING);

        assertFalse(ConsortNode.hasLastCopy(cluster.group("a")));
        assertTrue(bring("a"));
        cluster.awaitTogether("a", "b", "c");
    }

    @Test
    void member_of_a_group_of_two_rejoins_after_its_transport_was_missing_for_too_long() {
        cluster.settings = cluster.settings.with("replace.limit.ms", "3000");
        cluster.startAll("a", "b");
        assertTrue(take("b"));
        cluster.awaitTogether("a");

        assertTrue(bring("b"));

        cluster.awaitTogether("a", "b");
    }

    @Test
    void member_that_cannot_notify_all_members_before_closing_its_port_ends_its_incarnation_first() {
        cluster.startAll("a", "b", "c");
        MemberId before = cluster.group("b").self();
        cluster.cutBoth("b", "c");

        assertTrue(take("b"));

        assertNotEquals(before, cluster.group("b").self());
        cluster.awaitTogether("a", "c");
        cluster.heal();
        assertTrue(bring("b"));
        cluster.awaitTogether("a", "b", "c");
    }

    @Test
    void node_that_lost_the_groups_transport_looks_for_the_group_on_the_transport_of_its_seeds() {
        cluster.transports = List.of("sim", "other");
        cluster.startAll("a", "b", "c");
        moveTo("other");
        cluster.awaitTogether("a", "b", "c");
        Transport old = cluster.transport("c", "other");
        assertTrue(cluster.replaced(cluster.release("c", old)));
        old.close();
        cluster.awaitTogether("a", "b");
        cluster.await("c's search", () -> cluster.group("c").stateDetail().contains("this node does not have"));

        moveTo("sim");

        cluster.awaitTogether("a", "b", "c");
    }

    private void moveTo(String transport) {
        Group a = cluster.group("a");
        CompletableFuture<?> moved = a.admin().changeStack(a.stack().over(transport));
        cluster.await("the move", moved::isDone);
        moved.join();
        cluster.run(1_000);
    }

    /**
     * Regression test for a bug found in containers: the fourth transport update within one second was abandoned when
     * the timeout of the first update expired.
     */
    @Test
    void timeout_of_an_earlier_transport_bundle_replacement_does_not_abort_a_later_replacement() {
        cluster.startAll("a", "b", "c");
        MemberId before = cluster.group("b").self();
        assertTrue(take("b"));
        assertTrue(bring("b"));
        cluster.run(4_500);
        cluster.cutBoth("b", "c");
        Transport old = cluster.transport("b", "sim");
        CompletableFuture<Boolean> gone = cluster.release("b", old);
        cluster.run(1_000);
        cluster.heal();
        assertTrue(cluster.replaced(gone));
        old.close();
        assertTrue(bring("b"));
        cluster.run(500);

        assertEquals(before, cluster.group("b").self());
        cluster.awaitTogether("a", "b", "c");
    }

    @ParameterizedTest
    @CsvSource({"a, a", "a b, b", "a b c, a b", "a b c, a b c"})
    void the_state_survives_when_members_change_their_addresses(String members, String moving) {
        String[] all = members.split(" ");
        List<String> moved = List.of(moving.split(" "));
        cluster.startAll(all);
        cluster.submit("a", "before");

        moved.forEach(name -> assertTrue(take(name)));
        moved.forEach(name -> cluster.jvm(name).changeHost("new." + name));
        moved.forEach(name -> assertTrue(bring(name)));
        cluster.run(3_000);
        List<String> seeds = Stream.of(all)
                .map(name -> (moved.contains(name) ? "sim-new." : "sim-") + name)
                .toList();
        cluster.groups.values().forEach(group -> ConsortNode.seeds(group, seeds));

        cluster.awaitTogether(all);
        for (String name : all) {
            assertEquals(List.of("before"), cluster.history(name).entries);
        }
    }
}
