package org.consort.equilibrium.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consort.Group.Condition;
import org.consort.Outcome;
import org.consort.Registration;
import org.consort.equilibrium.Agreement;
import org.consort.equilibrium.AgreementError;
import org.consort.equilibrium.AgreementKind;
import org.consort.equilibrium.Average;
import org.consort.equilibrium.CustomKind;
import org.consort.equilibrium.MaxMap;
import org.consort.equilibrium.Midpoint;
import org.consort.spi.ThreadRole;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class FreezeTest {

    private static final Average AVERAGE = new Average(0.1);

    private final Cluster cluster = new Cluster(3);

    static List<AgreementKind<?>> kinds() {
        return List.of(new MaxMap(), AVERAGE, new Midpoint(0.1), new CustomKind("half", 0.1));
    }

    @ParameterizedTest
    @MethodSource("kinds")
    void concurrent_freezes_complete_while_members_propose_die_and_join(AgreementKind<Object> kind) {
        cluster.nodes.forEach(FreezeTest::register);
        open(kind);
        List<Object> settled = new ArrayList<>();
        at(1, kind).onSettled(0.1, status -> settled.add(status.value()));
        List<CompletableFuture<Object>> freezes = new ArrayList<>();

        for (long step = 0; step < 300; step++) {
            if (step == 50) {
                cluster.crash(0);
            } else if (step == 100) {
                register(cluster.join(0));
                cluster.pass(Cluster.GAP);
            }
            for (Cluster.Node node : cluster.nodes) {
                Object number = 10.0 * step + node.member.ordinal();
                node.api().propose("a", kind, kind.equals(new MaxMap()) ? Map.of(node.name(), step) : number);
                CompletableFuture<Object> freeze = node.api().freeze("a", kind);
                if (step < 200 && node.member.ordinal() > 0) {
                    freezes.add(freeze);
                }
            }
            cluster.pass(Cluster.GAP / 2);
        }

        freezes.forEach(freeze -> assertTrue(freeze.isDone() && settled.contains(freeze.join()), freeze.toString()));
        assertTrue(freezes.stream().map(CompletableFuture::join).distinct().count() > 5, "proposals were starved");
    }

    @Test
    void proposal_made_during_a_freeze_is_included_in_the_next_freeze() {
        var first = stalledFreeze();
        at(0, AVERAGE).propose(5.0);
        var second = at(0, AVERAGE).freeze();
        cluster.nodes.get(2).isCut = false;

        assertEquals(1.0, cluster.settled(first).orThrow());
        assertEquals(5.0, cluster.settled(second));
    }

    @Test
    void proposals_held_back_by_a_freeze_take_effect_when_the_freezing_member_crashes() {
        var freeze = stalledFreeze();
        at(1, AVERAGE).propose(7.0);
        cluster.nodes.get(2).isCut = false;
        cluster.crash(0);

        assertInstanceOf(Outcome.Unknown.class, cluster.settled(freeze));
        assertEquals(7.0, at(1, AVERAGE).status().orElseThrow().value());
        assertTrue(cluster.now() < 100 * Cluster.GAP, "the freeze ended only at its timeout");
    }

    @Test
    void freeze_includes_an_earlier_proposal_whose_retraction_was_rejected_but_no_later_proposal() {
        Agreement<Double> load = open(AVERAGE);
        load.propose(1.0);
        cluster.settle();
        cluster.nodes.get(0).rejects = true;
        load.propose(5.0);
        cluster.pass(0);
        cluster.nodes.get(0).rejects = false;

        assertEquals(5.0, cluster.settled(load.freeze()));
        load.propose(7.0);
        cluster.settle();
        assertEquals(5.0, at(2, AVERAGE).frozen().orElseThrow().value());
    }

    @Test
    void thousands_of_proposals_make_few_log_entries() {
        MaxMap kind = new MaxMap();
        open(kind);
        long before = cluster.ordered;

        for (long position = 1; position <= 1000; position++) {
            for (Cluster.Node node : cluster.nodes) {
                node.api().propose("a", kind, Map.of(node.name(), position));
            }
            cluster.pass(Cluster.GAP / 10);
        }

        assertEquals(
                1000L,
                cluster.settled(at(0, kind).freeze()).get(cluster.nodes.get(0).name()));
        assertTrue(cluster.ordered - before < 20, cluster.ordered - before + " entries");
    }

    @ParameterizedTest
    @MethodSource("kinds")
    void freeze_waits_for_no_gossip_interval_if_no_message_is_lost(AgreementKind<Object> kind) {
        cluster.nodes.forEach(FreezeTest::register);
        cluster.conditions = new Cluster.NetworkConditions(0, Cluster.GAP / 100);
        cluster.logDelay = Cluster.GAP / 100;
        open(kind);

        for (long step = 0; step < 60; step++) {
            for (Cluster.Node node : cluster.nodes.subList(0, 1 + (int) step % 3)) {
                Object number = 10.0 * step + node.member.ordinal();
                node.api().propose("a", kind, kind.equals(new MaxMap()) ? Map.of(node.name(), step) : number);
            }
            CompletableFuture<Object> freeze = at(1, kind).freeze();
            cluster.pass(Cluster.GAP / 2);

            assertTrue(freeze.isDone() && !freeze.isCompletedExceptionally(), "step " + step);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void freeze_of_a_midpoint_takes_few_messages_however_far_the_proposals_are_apart(int proposers) {
        Midpoint kind = new Midpoint(0.001);
        cluster.conditions = new Cluster.NetworkConditions(0, 1);
        cluster.logDelay = Cluster.GAP / 100;
        open(kind).propose(0.0);
        cluster.settled(at(0, kind).freeze());
        int freezes = 50;
        long before = cluster.said;

        for (int step = 1; step <= freezes; step++) {
            for (int node = 0; node < proposers; node++) {
                at(node, kind).propose(1e6 * (3 * step + node));
            }
            CompletableFuture<Double> freeze = at(0, kind).freeze();
            cluster.pass(Cluster.GAP / 2);
            assertTrue(freeze.isDone(), "step " + step);
        }

        assertTrue(cluster.said - before < 3L * 3 * freezes, cluster.said - before + " messages");
    }

    @Test
    void freeze_whose_values_keep_moving_slows_down_and_gets_its_full_time() {
        CustomKind kind = new CustomKind("creep", 0.1);
        cluster.conditions = new Cluster.NetworkConditions(0, Cluster.GAP / 100);
        cluster.nodes.forEach(node -> node.api().register("creep", (own, others) -> own + (others[0] - own) / 1e9));
        open(kind).propose(1.0);
        at(1, kind).propose(2.0);
        var freeze = Outcome.of(at(0, kind).freeze());

        cluster.pass((AgreementState.FREEZE_TIMEOUT_GAPS - 10) * Cluster.GAP);
        assertFalse(freeze.isDone());
        assertTrue(cluster.said < 3 * (AgreementState.FREEZE_TIMEOUT_GAPS + 100), cluster.said + " messages");
        cluster.pass(30 * Cluster.GAP);

        assertTrue(freeze.isDone() && freeze.join().isRejected(AgreementError.NOT_SETTLED));
    }

    @Test
    void freezing_a_settled_value_needs_only_one_log_entry() {
        open(AVERAGE).propose(1.0);
        cluster.settle();
        long before = cluster.ordered;

        assertEquals(1.0, cluster.settled(at(1, AVERAGE).freeze()));
        assertEquals(before + 1, cluster.ordered);
    }

    @ParameterizedTest
    @MethodSource("kinds")
    void freeze_is_rejected_until_some_member_has_proposed_a_value(AgreementKind<Object> kind) {
        cluster.nodes.forEach(FreezeTest::register);
        Agreement<Object> agreement = open(kind);
        for (int i = 0; i < 2; i++) {
            assertEquals(
                    Optional.of(AgreementError.NO_VALUE),
                    cluster.settled(Outcome.of(agreement.freeze())).rejection());
        }
        Object value = kind.equals(new MaxMap()) ? Map.of("n", 1L) : 1.0;
        at(2, kind).propose(value);

        assertEquals(value, cluster.settled(agreement.freeze()));
    }

    @Test
    void freeze_with_a_non_converging_function_is_rejected_and_later_proposals_take_effect() {
        CustomKind kind = new CustomKind("stay", 0.1);
        cluster.nodes.forEach(node -> node.api().register("stay", (own, others) -> own));
        open(kind).propose(1.0);
        at(1, kind).propose(2.0);
        var freeze = Outcome.of(at(0, kind).freeze());
        cluster.pass(10 * Cluster.GAP);
        cluster.nodes.forEach(node -> node.api().propose("a", kind, 3.0));

        assertEquals(
                Optional.of(AgreementError.NOT_SETTLED), cluster.settled(freeze).rejection());
        assertEquals(3.0, at(0, kind).status().orElseThrow().value());
    }

    @ParameterizedTest
    @ValueSource(strings = {"works again", "is closed", "loses its agreement"})
    void node_is_degraded_until_its_failing_move_function_recovers_or_is_removed(String end) {
        CustomKind kind = new CustomKind("broken", 0.1);
        RuntimeException planted = new IllegalStateException("planted");
        AtomicBoolean fails = new AtomicBoolean(true);
        var node = cluster.nodes.get(0);
        Registration registration = node.api().register("broken", (own, others) -> {
            if (fails.get()) {
                throw planted;
            }
            return others[0];
        });
        cluster.nodes.get(1).api().register("broken", (own, others) -> own);
        open(kind).propose(1.0);
        at(1, kind).propose(2.0);
        cluster.pass(10 * Cluster.GAP);
        assertEquals(Condition.Kind.MODEL_DEGRADED, node.conditions().get("a").kind());
        assertEquals(Optional.of(planted), node.causeOf("a"));
        assertEquals(Map.of(), cluster.nodes.get(2).conditions(), "a node without the function only follows");

        switch (end) {
            case "works again" -> fails.set(false);
            case "is closed" -> registration.close();
            default -> cluster.settled(node.api().drop("a"));
        }
        cluster.pass(1000 * Cluster.GAP);

        assertEquals(Map.of(), node.conditions());
    }

    @Test
    void freeze_times_out_with_an_unknown_outcome_if_the_log_is_unavailable() {
        var freeze = stalledFreeze();
        cluster.nodes.forEach(node -> node.rejects = true);
        cluster.pass((AgreementState.FREEZE_TIMEOUT_GAPS + 20) * Cluster.GAP);

        assertTrue(freeze.isDone());
        assertInstanceOf(Outcome.Unknown.class, freeze.join());
    }

    @Test
    void freeze_waits_while_there_is_no_room_for_its_entry() {
        Agreement<Double> load = open(AVERAGE);
        load.propose(1.0);
        cluster.settle();
        cluster.nodes.get(0).rejects = true;
        var freeze = load.freeze();
        cluster.pass(3 * Cluster.GAP);
        cluster.nodes.get(0).rejects = false;

        assertEquals(1.0, cluster.settled(freeze));
    }

    @Test
    void freeze_queue_is_bounded_and_dropping_the_agreement_rejects_all_queued_freezes() {
        var freezes = new ArrayList<>(List.of(stalledFreeze()));
        // Only callbacks get as far as the queue's limit. Other callers are refused earlier, so that they can wait.
        ThreadRole.CALLBACK.run(() -> {
            for (int i = 0; i <= FreezeCallers.MAX_QUEUED; i++) {
                freezes.add(Outcome.of(at(0, AVERAGE).freeze()));
            }
        });
        var tooMany = freezes.remove(freezes.size() - 1);
        cluster.settled(cluster.at(1).drop("a"));

        assertInstanceOf(Outcome.NotExecuted.class, cluster.settled(tooMany));
        freezes.forEach(
                freeze -> assertTrue(freeze.isDone() && freeze.join().isRejected(AgreementError.NO_SUCH_AGREEMENT)));
    }

    /**
     * Starts a freeze that cannot complete, and returns its future. The first member proposes 1 and freezes while the
     * last member is cut off from the network.
     */
    private CompletableFuture<Outcome<Double>> stalledFreeze() {
        cluster.nodes.get(2).isCut = true;
        open(AVERAGE).propose(1.0);
        var freeze = Outcome.of(at(0, AVERAGE).freeze());
        cluster.pass(5 * Cluster.GAP);
        assertFalse(freeze.isDone());
        return freeze;
    }

    private <T> Agreement<T> open(AgreementKind<T> kind) {
        cluster.settled(at(0, kind).open());
        return at(0, kind);
    }

    private <T> Agreement<T> at(int node, AgreementKind<T> kind) {
        return cluster.at(node).agreement("a", kind);
    }

    private static void register(Cluster.Node node) {
        node.api().register("half", (own, others) -> (own + others[0]) / 2);
    }
}
