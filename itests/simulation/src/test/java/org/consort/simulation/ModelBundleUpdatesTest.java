package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consort.Group;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.host.ConsortNode;
import org.consort.internal.Utf8;
import org.consort.spi.model.ModelFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests updating a model's bundle while the group keeps running. */
class ModelBundleUpdatesTest extends Scenarios {

    private boolean take(String name) {
        return cluster.replaced(cluster.release(name, cluster.historyFactory(name)));
    }

    private boolean bring(String name) {
        ModelFactory next = new HistoryModel.Factory();
        cluster.jvm(name).install(next);
        return cluster.replaced(ConsortNode.reconcileModules(cluster.group(name)));
    }

    private static boolean wasBusy(CompletableFuture<Outcome<ByteBuffer>> outcome) {
        return outcome.isDone()
                && outcome.join() instanceof Outcome.NotExecuted<?> rejected
                && rejected.reason() == Outcome.Reason.BUSY;
    }

    @Test
    void replacing_a_model_bundle_under_load_loses_or_repeats_nothing_and_rejects_local_submissions_as_busy() {
        cluster.startAll("a", "b", "c");
        List<CompletableFuture<Outcome<ByteBuffer>>> outcomes = new ArrayList<>();
        List<HistoryModel> versions = new ArrayList<>();
        MemberId self = cluster.group("b").self();
        int busy = 0;
        for (int i = 0; i < 900; i++) {
            String at = String.valueOf((char) ('a' + i % 3));
            CompletableFuture<Outcome<ByteBuffer>> outcome = cluster.history(at).add(at + i);
            busy += wasBusy(outcome) ? 1 : 0;
            outcomes.add(outcome);
            if (i % 100 == 50) {
                versions.add(cluster.history("b"));
                assertTrue(take("b"));
                assertTrue(wasBusy(cluster.history("b").add("never")));
                for (int more = 0; more < 5; more++) {
                    outcomes.add(cluster.history("a").add("meanwhile " + i + " " + more));
                    cluster.run(1);
                }
                assertTrue(bring("b"));
            }
            cluster.run(1);
        }
        cluster.await("all outcomes", () -> outcomes.stream().allMatch(CompletableFuture::isDone));

        assertEquals(outcomes.size() - busy, cluster.history("a").entries.size());
        assertEquals(
                outcomes.size() - busy,
                cluster.history("a").entries.stream().distinct().count());
        assertEquals(cluster.history("a").entries, cluster.history("b").entries);
        assertEquals(cluster.history("a").entries, cluster.history("c").entries);
        assertEquals(self, cluster.group("b").self(), "it left the group");
        versions.forEach(old -> assertTrue(old.stopped && old != cluster.history("b")));
        assertEquals(0, cluster.group("a").view().number() - 3, "somebody left the view");
    }

    @Test
    void entry_from_submit_until_ordered_is_delivered_although_its_models_bundle_is_replaced() {
        cluster.startAll("a", "b", "c");
        HistoryModel old = cluster.history("b");
        assertTrue(take("b"));
        old.context.submitUntilOrdered(ByteBuffer.wrap(Utf8.encode("release")));
        cluster.run(500);
        assertTrue(bring("b"));
        cluster.run(500);

        assertEquals(1, cluster.history("a").entries.size());
    }

    @Test
    void votes_and_views_that_arrive_while_a_models_bundle_is_replaced_reach_the_new_version() {
        cluster.startAll("a", "b", "c");
        assertTrue(take("b"));
        CompletableFuture<Outcome<ByteBuffer>> vote = cluster.history("a").add("vote");
        cluster.await("the vote", vote::isDone);
        long index = ((Outcome.Done<ByteBuffer>) vote.join()).receipt().index();
        cluster.kill("c");
        cluster.awaitTogether("a", "b");

        assertTrue(bring("b"));

        cluster.await(
                "b's answer",
                () -> cluster.history("a")
                                .tallies
                                .getOrDefault(index, java.util.Map.of())
                                .size()
                        >= 2);
        assertEquals(
                2,
                cluster.history("b")
                        .views
                        .get(cluster.history("b").views.size() - 1)
                        .size());
        cluster.await("equal tallies", () -> cluster.history("a").tallies.equals(cluster.history("b").tallies));
    }

    @Test
    void joiner_waits_while_its_sponsors_model_is_being_replaced() {
        cluster.start("a");
        cluster.awaitTogether("a");
        assertTrue(take("a"));
        Group joiner = cluster.start("b");
        cluster.await("a reason", () -> joiner.stateDetail().contains("'history' is being replaced"));

        assertTrue(bring("a"));

        cluster.awaitTogether("a", "b");
    }

    @Test
    void node_leaves_if_its_model_is_missing_for_too_long_and_rejoins_when_it_is_installed() {
        cluster.settings = cluster.settings.with("replace.limit.ms", "3000");
        cluster.startAll("a", "b", "c");
        MemberId before = cluster.group("b").self();
        assertTrue(take("b"));
        cluster.awaitTogether("a", "c");
        cluster.await(
                "the reason",
                () -> cluster.group("b").stateDetail().contains("unavailable for more than replace.limit.ms=3000"));
        cluster.history("a").add("without b");

        assertTrue(bring("b"));

        cluster.awaitTogether("a", "b", "c");
        assertNotEquals(before, cluster.group("b").self());
        assertEquals(List.of("without b"), cluster.history("b").entries);
    }

    @Test
    void sole_member_keeps_the_groups_state_however_long_the_model_is_missing() {
        cluster.settings = cluster.settings.with("replace.limit.ms", "3000");
        cluster.start("a");
        cluster.awaitTogether("a");
        CompletableFuture<Outcome<ByteBuffer>> added = cluster.history("a").add("kept");
        cluster.await("an outcome", added::isDone);
        HistoryModel before = cluster.history("a");

        assertTrue(take("a"));
        cluster.run(5_000);
        assertTrue(bring("a"));

        assertNotSame(before, cluster.history("a"));
        assertEquals(List.of("kept"), cluster.history("a").entries);
        CompletableFuture<Outcome<ByteBuffer>> after = cluster.history("a").add("after");
        cluster.await("an outcome", after::isDone);
        assertInstanceOf(Outcome.Done.class, after.join());
    }

    private void isolateAll() {
        cluster.cutBoth("a", "b");
        cluster.cutBoth("a", "c");
        cluster.cutBoth("b", "c");
    }

    private void assertStateReturns() {
        cluster.heal();
        cluster.groups.keySet().forEach(name -> assertTrue(bring(name)));
        cluster.awaitTogether("a", "b", "c");
        assertTrue(cluster.history("a").entries.contains("kept"));
    }

    @Test
    void state_survives_if_the_model_stays_missing_while_no_member_can_leave() {
        cluster.startAll("a", "b", "c");
        cluster.submit("a", "kept");
        cluster.groups.keySet().forEach(name -> assertTrue(take(name)));
        isolateAll();
        cluster.run(60_000);

        assertStateReturns();
    }

    @Test
    void state_survives_replacing_a_models_bundle_while_pending_submissions_cannot_be_ordered() {
        cluster.startAll("a", "b", "c");
        cluster.submit("a", "kept");
        isolateAll();
        cluster.groups.keySet().forEach(name -> cluster.history(name).add("pending"));
        cluster.groups.keySet().forEach(name -> assertTrue(take(name), "a container would discard the state"));

        assertStateReturns();
    }

    @ParameterizedTest
    @ValueSource(strings = {"machine", "restore", "viewChanged"})
    void state_survives_rolling_back_a_model_bundle_whose_new_version_fails_before_it_serves(String method) {
        cluster.startAll("a", "b", "c");
        cluster.submit("a", "kept");
        HistoryModel.Factory faulty = new HistoryModel.Factory();
        faulty.failsIn = method;
        cluster.groups.forEach((name, group) -> {
            assertTrue(take(name));
            cluster.jvm(name).install(faulty);
            ConsortNode.reconcileModules(group);
        });
        cluster.run(20_000);
        // Reconcile the modules again, as the container does after any other bundle changes.
        cluster.groups.values().forEach(ConsortNode::reconcileModules);
        cluster.run(20_000);
        cluster.groups.keySet().forEach(name -> assertTrue(take(name)));

        assertStateReturns();
    }

    @Test
    void bundles_are_not_replaced_in_place_if_the_replace_limit_is_0() {
        cluster.settings = cluster.settings.with("replace.limit.ms", "0");
        cluster.start("a");
        cluster.awaitTogether("a");

        assertFalse(take("a"));
    }
}
