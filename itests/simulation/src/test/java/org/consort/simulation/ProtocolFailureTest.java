package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.consort.Force;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.ProtocolStack;
import org.consort.StackChangeResult;
import org.consort.View;
import org.consort.host.ConsortNode;
import org.consort.host.kernel.modules.InstalledProtocol;
import org.consort.quorum.QuorumFactory;
import org.consort.spi.MalformedException;
import org.consort.spi.Settings;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.protocol.Protocol;
import org.consort.spi.protocol.ProtocolContext;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.spi.protocol.UndeliveredTail;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.Seeds;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the group's state survives a protocol that throws exceptions. */
class ProtocolFailureTest extends Scenarios {

    private static final ProtocolStack FAULTY = ProtocolStack.of("faulty");

    /** Decides, given a node name and a method name, whether the protocol throws. */
    private BiPredicate<String, String> fails = (node, method) -> false;

    private RuntimeException exception = new IllegalStateException("planted");

    private boolean isDurable;

    /** The undelivered entries that the faulty protocol claims to hold at each node. */
    private final Map<String, UndeliveredTail> tails = new HashMap<>();

    @BeforeEach
    void installFaultyProtocol() {
        cluster.extraProtocols = List.of(new InstalledProtocol(new Faulty(), Faulty.class.getName()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "start",
                "linkUp",
                "statistics",
                "canSubmit",
                "submit",
                "flush",
                "nextDeadlineNanos",
                "start|stop|close"
            })
    void group_falls_back_to_its_previous_protocol_if_the_new_protocol_throws(String methods) {
        cluster.startAll("a", "b", "c");
        cluster.submit("a", "before");
        fails = (node, method) -> method.matches(methods);

        cluster.group("a").admin().changeStack(FAULTY);

        // Wait for any member to fail. Not every member enters the new epoch, because the other members may fail before
        // they acknowledge its start.
        cluster.await("a failure", () -> cluster.groups.keySet().stream().anyMatch(this::hasFailed));
        assertContinuesWith(protocol, "before");
    }

    static IntStream callsBeforeTheFailure() {
        return IntStream.range(0, Seeds.scaled(48, 3)).map(i -> 23 * i);
    }

    @ParameterizedTest
    @MethodSource("callsBeforeTheFailure")
    void acknowledged_entries_survive_a_protocol_failure_under_load_and_the_fallback(int at) {
        cluster.startAll("a", "b", "c");
        cluster.submit("a", "before");
        var changed = cluster.group("a").admin().changeStack(FAULTY);
        cluster.await("the change", changed::isDone);
        List<String> acknowledged = new ArrayList<>(cluster.history("a").entries);
        int[] calls = {at};
        fails = (node, method) -> calls[0]-- <= 0;
        for (int i = 0; calls[0] >= 0; i++) {
            String text = at + "/" + i;
            cluster.history("abc".substring(i % 3, i % 3 + 1)).add(text).thenAccept(outcome -> {
                if (outcome instanceof Outcome.Done) {
                    acknowledged.add(text);
                }
            });
            cluster.run(1);
        }
        cluster.await(
                "the previous protocol",
                () -> cluster.groups.values().stream()
                        .allMatch(group -> group.stack().protocol().equals(protocol)));
        assertContinuesWith(protocol, acknowledged.toArray(String[]::new));
    }

    @Test
    void state_survives_if_a_durable_protocol_fails_before_anything_is_on_disk() {
        isDurable = true;
        cluster.keepsFiles = true;
        cluster.startAll("a");
        cluster.submit("a", "before");
        fails = (node, method) -> method.equals("checkpoint");
        cluster.group("a").admin().changeStack(FAULTY);
        awaitFailure("a");
        cluster.start("b");
        cluster.start("c");
        assertContinuesWith(protocol, "before");
    }

    @Test
    void joiner_is_not_admitted_if_the_stack_changes_to_one_that_it_cannot_run() {
        isDurable = true;
        cluster.keepsFiles = true;
        cluster.startAll("a");
        cluster.keepsFiles = false;
        cluster.setLatency(40);
        Group joiner = cluster.start("b");
        cluster.await("readiness", () -> joiner.stateDetail().contains("caught up and connected"));
        // The sponsor records the joiner at its first request, and would admit it at its next request.
        cluster.run(41);

        cluster.group("a").admin().changeStack(FAULTY);
        cluster.run(3_000);

        assertTrue(joiner.stateDetail().contains("needs a data directory"), joiner.stateDetail());
        assertEquals(1, cluster.group("a").view().number());
    }

    /** After 10.5 s, the members are about to leave because the model has been missing for too long. */
    @ParameterizedTest
    @ValueSource(ints = {0, 10_500})
    void state_survives_a_protocol_failure_while_a_models_bundle_is_being_replaced(int awayMillis) {
        cluster.startAll("a", "b", "c");
        var changed = cluster.group("a").admin().changeStack(FAULTY);
        cluster.await("the change", changed::isDone);
        for (String name : List.of("a", "b", "c")) {
            cluster.submit("c", "before " + name);
            assertTrue(cluster.replaced(cluster.release(name, cluster.historyFactory(name))));
        }
        boolean[] isLeaving = {false};
        fails = (node, method) -> isLeaving[0] |= node.equals("c") && method.equals("leave");
        cluster.run(awayMillis);
        fails = (node, method) -> true;
        awaitFailure("c");
        cluster.await(
                "the end of all members",
                () -> cluster.groups.values().stream().allMatch(group -> group.state() == Group.State.JOINING));

        cluster.groups.forEach((name, group) -> {
            ModelFactory next = new HistoryModel.Factory();
            cluster.jvm(name).install(next);
            cluster.replaced(ConsortNode.reconcileModules(group));
        });

        assertContinuesWith(protocol, "before a", "before b", "before c");
    }

    @Test
    void state_survives_a_protocol_failure_while_an_added_model_has_not_started() {
        cluster.startAll("a");
        cluster.submit("a", "before");
        Group a = cluster.group("a");
        cluster.install("a", AddedModelTest.LATE);
        ((HistoryModel.NodeModel) a.get(Object.class)).now().misreadsIn = "viewChanged";
        cluster.await("the raise", a.admin().raiseVersionLevels()::isDone);
        cluster.await("the warning", () -> a.stateDetail().contains("'late' has not started"));
        fails = (node, method) -> method.equals("start");
        a.admin().changeStack(FAULTY);
        cluster.await("advice", () -> a.stateDetail().contains("PROTOCOL --force"));
        assertTrue(force(cluster.stack()).toString().contains("'late'"));

        cluster.install("a", AddedModelTest.LATE);

        assertInstanceOf(Outcome.Done.class, force(cluster.stack()));
        assertEquals(List.of("before"), cluster.history("a").entries);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void invalid_undelivered_tail_does_not_lose_entries_that_another_node_has_applied(boolean isBrokenAtBoth) {
        cluster.startAll("a", "b", "c");
        cluster.await("the change", cluster.group("a").admin().changeStack(FAULTY)::isDone);
        cluster.submit("b", "before");
        cluster.cutBoth("a", "b");
        cluster.cutBoth("c", "b");
        cluster.submit("c", "not at b");
        cluster.history("a").add("only at one");
        Predicate<String> hasApplied = node -> cluster.history(node).entries.contains("only at one");
        cluster.await("the last entry", () -> hasApplied.test("a") || hasApplied.test("c"));
        String ahead = hasApplied.test("a") ? "a" : "c";
        String behind = ahead.equals("a") ? "c" : "a";
        assertFalse(hasApplied.test(behind));
        List<UndeliveredTail.Entry> broken =
                List.of(new UndeliveredTail.Entered(cluster.group("b").view()));
        tails.put("b", new UndeliveredTail(List.of(3L), broken));
        tails.put(ahead, new UndeliveredTail(List.of(2L), isBrokenAtBoth ? broken : List.of()));
        tails.put(behind, new UndeliveredTail(List.of(1L), List.of()));

        fails = (node, method) -> !method.matches("salvage|stop|close");
        List.of("a", "b", "c").forEach(this::awaitFailure);
        cluster.heal();

        assertContinuesWith(protocol, "before", "not at b", "only at one");
    }

    @Test
    void malformed_exception_outside_frame_handling_counts_as_a_protocol_failure() {
        exception = new MalformedException("planted");
        group_falls_back_to_its_previous_protocol_if_the_new_protocol_throws("flush");
    }

    @Test
    void other_members_continue_if_the_protocol_fails_at_one_member() {
        bootstrapOnFaulty();
        fails = (node, method) -> node.equals("c");
        awaitFailure("c");
        fails = (node, method) -> false;
        assertContinuesWith("faulty", "before");
    }

    @Test
    void without_a_protocol_to_fall_back_to_the_group_waits_until_an_operator_forces_another_one() {
        bootstrapOnFaulty();
        fails = (node, method) -> true;
        Group a = cluster.group("a");
        cluster.await("advice", () -> a.stateDetail().contains("PROTOCOL --force"));
        for (Group group : cluster.groups.values()) {
            assertEquals(Group.State.JOINING, group.state());
            assertTrue(group.status().has(Group.Condition.Kind.PROTOCOL_FAILED));
            assertTrue(group.stateDetail().contains(Faulty.class.getName()), group::stateDetail);
        }

        assertInstanceOf(Outcome.NotExecuted.class, force(ProtocolStack.of("mistyped")));
        assertInstanceOf(Outcome.NotExecuted.class, force(cluster.stack().with("mistyped", "1")));
        assertInstanceOf(Outcome.Unknown.class, force(FAULTY));
        cluster.await("advice", () -> a.stateDetail().contains("PROTOCOL --force"));
        assertInstanceOf(Outcome.Done.class, force(cluster.stack()));

        assertContinuesWith(protocol, "before");
    }

    @ParameterizedTest
    @ValueSource(strings = {"validate", "isDurable", "create"})
    void stack_change_is_refused_if_the_protocol_factory_throws(String faulty) {
        cluster.startAll("a", "b", "c");
        cluster.submit("a", "before");
        fails = (node, method) -> method.equals(faulty);
        assertRefused(FAULTY, Faulty.class.getName());
        assertContinuesWith(protocol, "before");
    }

    @Test
    void change_back_to_a_failed_protocol_is_refused_until_its_bundle_is_replaced() {
        group_falls_back_to_its_previous_protocol_if_the_new_protocol_throws("start");
        assertRefused(FAULTY, "Update its bundle");
        fails = (node, method) -> false;
        cluster.groups.keySet().forEach(name -> cluster.install(name, new Faulty()));
        var changed = cluster.group("a").admin().changeStack(FAULTY);
        cluster.await("the change", changed::isDone);
        assertContinuesWith("faulty", "before");
    }

    @Test
    void group_can_be_forced_to_another_protocol_with_its_state_after_the_faulty_bundle_is_removed() {
        bootstrapOnFaulty();
        fails = (node, method) -> true;
        cluster.await("advice", () -> cluster.group("a").stateDetail().contains("PROTOCOL --force"));
        cluster.groups.forEach((name, group) -> assertTrue(
                cluster.replaced(cluster.release(name, cluster.jvm(name).module(Fault.Part.PROTOCOL, "faulty")))));
        cluster.run(60_000);
        var forced = (StackChangeResult)
                assertInstanceOf(Outcome.Done.class, force(cluster.stack())).value();
        assertEquals(List.of(), forced.missing());
        assertContinuesWith(protocol, "before");
    }

    private void assertRefused(ProtocolStack stack, String why) {
        var outcome = Outcome.of(cluster.group("a").admin().changeStack(stack));
        cluster.await("an outcome", outcome::isDone);
        assertTrue(
                assertInstanceOf(Outcome.NotExecuted.class, outcome.join())
                        .toString()
                        .contains(why),
                outcome.join()::toString);
    }

    private Outcome<?> force(ProtocolStack stack) {
        var outcome = Outcome.of(cluster.group("a").admin().changeStack(stack, Force.IF_BLOCKED));
        cluster.await("an outcome", outcome::isDone);
        return outcome.join();
    }

    private void bootstrapOnFaulty() {
        cluster.settings = new GroupSettings("orders", "faulty", "sim", cluster.settings.seeds(), Map.of());
        cluster.startAll("a", "b", "c");
        cluster.submit("a", "before");
    }

    private void awaitFailure(String node) {
        cluster.await("the failure at " + node, () -> hasFailed(node));
    }

    private boolean hasFailed(String node) {
        return cluster.group(node).statistics().number("protocol.failures") != 0;
    }

    private void assertContinuesWith(String protocol, String... entries) {
        cluster.awaitTogether("a", "b", "c");
        cluster.groups.forEach((name, group) -> {
            cluster.submit(name, "after at " + name);
            assertEquals(protocol, group.stack().protocol());
            assertTrue(cluster.history(name).entries.containsAll(List.of(entries)), name);
            assertFalse(group.status().has(Group.Condition.Kind.PROTOCOL_FAILED));
        });
    }

    /** Wraps the protocol under test, or the durable quorum protocol, and throws exceptions on demand. */
    private final class Faulty implements ProtocolFactory {
        @Override
        public String type() {
            return "faulty";
        }

        @Override
        public void validate(Settings settings, View view) {
            enter("", "validate");
        }

        @Override
        public boolean isDurable(Settings settings) {
            enter("", "isDurable");
            return isDurable;
        }

        @Override
        public Protocol create(Settings settings, MemberId self, ProtocolContext context) {
            enter(self.name(), "create");
            AlteredProtocol altered =
                    new AlteredProtocol(type(), isDurable ? new QuorumFactory() : cluster.factory(), method -> {
                        enter(self.name(), method);
                        return Optional.ofNullable(tails.get(self.name())).filter(tail -> method.equals("salvage"));
                    });
            return altered.create(
                    isDurable ? new Settings(type(), Map.of("storage", "durable")) : settings, self, context);
        }

        private void enter(String node, String method) {
            if (fails.test(node, method)) {
                throw exception;
            }
        }
    }
}
