package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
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
import org.consort.StackChangeResult;
import org.consort.host.ConsortNode;
import org.consort.host.HostInternals;
import org.consort.host.member.LocalMember;
import org.consort.testkit.sim.Fault;
import org.junit.jupiter.api.Test;

/** Tests updating a protocol's bundle while the group keeps running. */
class ProtocolBundleUpdateTest extends Scenarios {

    private CompletableFuture<Boolean> begin(String name) {
        return cluster.release(name, cluster.jvm(name).module(Fault.Part.PROTOCOL, protocol));
    }

    private boolean bring(String name) {
        return cluster.install(name, cluster.factory());
    }

    @Test
    void replacing_the_protocol_bundle_under_load_loses_or_duplicates_no_entry_and_no_member_leaves() {
        cluster.startAll("a", "b", "c");
        List<MemberId> selves =
                List.of(cluster.group("a").self(), cluster.group("b").self());
        List<CompletableFuture<Outcome<ByteBuffer>>> outcomes = new ArrayList<>();
        for (int i = 0; i < 900; i++) {
            String at = String.valueOf((char) ('a' + i % 3));
            outcomes.add(cluster.history(at).add(at + i));
            if (i % 100 == 50) {
                // Alternate between the leader and a follower.
                String who = i % 200 == 50 ? "a" : "b";
                assertTrue(cluster.replaced(begin(who)));
                outcomes.add(cluster.history(who).add("meanwhile " + i));
                cluster.run(30);
                assertTrue(bring(who));
            }
            cluster.run(1);
        }
        cluster.await("all outcomes", () -> outcomes.stream().allMatch(CompletableFuture::isDone));

        outcomes.forEach(outcome -> assertInstanceOf(Outcome.Done.class, outcome.join()));
        List<String> log = cluster.history("a").entries;
        assertEquals(outcomes.size(), log.size());
        assertEquals(outcomes.size(), log.stream().distinct().count());
        assertEquals(log, cluster.history("b").entries);
        cluster.await("c's log", () -> cluster.history("c").entries.equals(log));
        assertEquals(
                selves, List.of(cluster.group("a").self(), cluster.group("b").self()));
        assertEquals(3, cluster.group("c").view().number(), "somebody left the view");
        assertEquals(0, cluster.group("c").statistics().number("suspicions"));
        assertEquals("", cluster.group("b").stateDetail());
    }

    @Test
    void sole_member_keeps_the_groups_state_while_its_protocol_bundle_is_replaced() {
        cluster.start("a");
        cluster.awaitTogether("a");
        CompletableFuture<Outcome<ByteBuffer>> before = cluster.history("a").add("before");
        cluster.await("an outcome", before::isDone);

        assertTrue(cluster.replaced(begin("a")));
        CompletableFuture<Outcome<ByteBuffer>> meanwhile = cluster.history("a").add("meanwhile");
        cluster.run(20_000);
        assertFalse(meanwhile.isDone());
        assertTrue(bring("a"));

        cluster.await("an outcome", meanwhile::isDone);
        assertEquals(List.of("before", "meanwhile"), cluster.history("a").entries);
        assertEquals(Group.State.ACTIVE, cluster.group("a").state());
    }

    @Test
    void node_leaves_if_its_protocol_is_missing_for_too_long_and_rejoins_when_it_is_installed() {
        cluster.settings = cluster.settings.with("replace.limit.ms", "3000");
        cluster.startAll("a", "b");
        MemberId before = cluster.group("b").self();
        assertTrue(cluster.replaced(begin("b")));

        cluster.await(
                "the reason",
                () -> cluster.group("b").stateDetail().contains("unavailable for more than replace.limit.ms=3000"));
        // Member a continues although one of two is not a majority, because it was notified that b has stopped.
        cluster.awaitTogether("a");
        cluster.history("a").add("without b");
        assertTrue(bring("b"));

        cluster.awaitTogether("a", "b");
        assertNotEquals(before, cluster.group("b").self());
        assertEquals(List.of("without b"), cluster.history("b").entries);
    }

    @Test
    void member_that_dies_while_the_protocol_bundle_is_being_replaced_is_removed_afterwards() {
        cluster.startAll("a", "b", "c");
        assertTrue(cluster.replaced(begin("b")));
        cluster.kill("a");
        cluster.run(500);
        assertEquals(3, cluster.group("c").view().size(), "this needs b");

        assertTrue(bring("b"));

        cluster.awaitTogether("b", "c");
    }

    @Test
    void stack_can_be_changed_and_a_node_can_join_after_the_protocol_bundle_was_replaced() {
        cluster.startAll("a", "b");
        assertTrue(cluster.replaced(begin("b")));
        assertTrue(bring("b"));

        CompletableFuture<Outcome<StackChangeResult>> changed =
                Outcome.of(cluster.group("b").admin().changeStack(cluster.narrowStack()));
        cluster.await("an outcome", changed::isDone);

        assertInstanceOf(Outcome.Done.class, changed.join());
        cluster.start("c");
        cluster.awaitTogether("a", "b", "c");
    }

    @Test
    void member_waits_for_a_protocol_that_is_uninstalled_between_its_vote_and_the_new_epoch() {
        cluster.startAll("a", "b");
        CompletableFuture<Outcome<StackChangeResult>> changed =
                Outcome.of(cluster.group("a").admin().changeStack(cluster.narrowStack()));
        LocalMember local = HostInternals.member(cluster.group("b"));
        cluster.await("b's vote", () -> local.state().vote().pending().isPresent());
        assertFalse(changed.isDone());
        // Uninstall the protocol without notifying the group yet.
        Object old = cluster.jvm("b").module(Fault.Part.PROTOCOL, protocol);
        cluster.jvm("b").uninstall(old);

        cluster.await("an outcome", changed::isDone);
        assertInstanceOf(Outcome.Done.class, changed.join());
        CompletableFuture<Boolean> gone = ConsortNode.releaseModule(cluster.group("b"), old);
        assertTrue(cluster.replaced(gone));
        assertTrue(bring("b"));

        CompletableFuture<Outcome<ByteBuffer>> after = cluster.history("b").add("after");
        cluster.await("an outcome", after::isDone);
        assertEquals(2, cluster.group("a").view().number(), "b left the view");
    }

    @Test
    void partitioned_member_leaves_but_retains_its_state_when_its_protocol_bundle_is_replaced() {
        cluster.settings = cluster.settings.with("replace.limit.ms", "3000");
        cluster.startAll("a", "b", "c");
        cluster.cut("b", "a");
        cluster.cut("a", "b");
        cluster.cut("b", "c");
        cluster.cut("c", "b");

        assertTrue(cluster.replaced(begin("b")));
        assertEquals(Group.State.JOINING, cluster.group("b").state());
        assertTrue(cluster.group("b").status().hasLastCopy());
    }
}
