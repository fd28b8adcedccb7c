package org.consort.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import org.consort.Force;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.ProtocolStack;
import org.consort.StackChangeResult;
import org.consort.View;
import org.consort.host.kernel.modules.InstalledProtocol;
import org.consort.host.kernel.modules.ProtocolStandIn;
import org.consort.spi.MalformedException;
import org.consort.spi.Settings;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.protocol.DurableProtocol;
import org.consort.spi.protocol.Protocol;
import org.consort.spi.protocol.ProtocolContext;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.spi.protocol.UndeliveredTail;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A protocol that throws exceptions does not take the group's state with it. */
class ProtocolFailureTest {

    private static final ProtocolStack SOUND = ProtocolStack.of("sequencer");
    private static final ProtocolStack FAULTY = ProtocolStack.of("faulty");

    private final TestCluster cluster = new TestCluster("a", "b", "c");

    /** Whether a node's protocol throws in a method. */
    private BiPredicate<String, String> fails = (node, method) -> false;

    private RuntimeException exception = new IllegalStateException("planted");

    private boolean isDurable;

    /** What the protocol claims to hold, by node. */
    private final Map<String, UndeliveredTail> tails = new HashMap<>();

    ProtocolFailureTest() {
        cluster.protocols =
                List.of(new Sequencer.Factory(), new InstalledProtocol(new Faulty(), Faulty.class.getName()));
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
    void a_group_returns_to_its_previous_protocol(String methods) {
        cluster.startAll("a", "b", "c");
        cluster.submit("a", "before");
        fails = (node, method) -> method.matches(methods);

        cluster.group("a").admin().changeStack(FAULTY);

        awaitFailure("a");
        assertContinuesWith("sequencer", "before");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 23, 46, 69, 92, 115, 138, 161, 184, 207, 230, 253})
    void acknowledged_entries_survive_a_failure_under_load(int at) {
        cluster.startAll("a", "b", "c");
        cluster.submit("a", "before");
        var changed = cluster.group("a").admin().changeStack(FAULTY);
        cluster.network.await("the change", changed::isDone);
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
            cluster.network.run(1);
        }
        cluster.network.await(
                "the previous protocol",
                () -> cluster.groups.values().stream()
                        .allMatch(group -> group.stack().protocol().equals("sequencer")));
        assertContinuesWith("sequencer", acknowledged.toArray(String[]::new));
    }

    @Test
    void a_durable_protocol_may_fail_before_anything_is_on_disk() {
        isDurable = true;
        cluster.network.keepsFiles = true;
        cluster.startAll("a");
        cluster.submit("a", "before");
        fails = (node, method) -> method.equals("checkpoint");
        cluster.group("a").admin().changeStack(FAULTY);
        awaitFailure("a");
        cluster.start("b");
        cluster.start("c");
        assertContinuesWith("sequencer", "before");
    }

    @Test
    void a_joiner_that_was_ready_for_the_previous_stack_is_not_admitted_to_one_that_it_cannot_run() {
        isDurable = true;
        cluster.network.keepsFiles = true;
        cluster.startAll("a");
        cluster.network.keepsFiles = false;
        cluster.network.latencyNanos = 40 * TestNetwork.MILLI;
        Group joiner = cluster.start("b");
        cluster.network.await("readiness", () -> joiner.stateDetail().contains("caught up and connected"));
        // The sponsor records the joiner at its first request, and would admit it at the next.
        cluster.network.run(41);

        cluster.group("a").admin().changeStack(FAULTY);
        cluster.network.run(3_000);

        assertTrue(joiner.stateDetail().contains("needs a data directory"), joiner.stateDetail());
        assertEquals(1, cluster.group("a").view().number());
    }

    /** After 10.5 s, the members are about to leave because of the model. */
    @ParameterizedTest
    @ValueSource(ints = {0, 10_500})
    void the_state_survives_while_a_model_is_being_updated(int awayMillis) {
        cluster.startAll("a", "b", "c");
        var changed = cluster.group("a").admin().changeStack(FAULTY);
        cluster.network.await("the change", changed::isDone);
        for (String name : List.of("a", "b", "c")) {
            cluster.submit("c", "before " + name);
            assertTrue(cluster.replaced(ConsortNode.releaseModule(
                    cluster.group(name), cluster.modules.get(name).models.remove(0))));
        }
        boolean[] isLeaving = {false};
        fails = (node, method) -> isLeaving[0] |= node.equals("c") && method.equals("leave");
        cluster.network.run(awayMillis);
        fails = (node, method) -> true;
        List.of("a", "b", "c").forEach(this::awaitFailure);

        cluster.groups.forEach((name, group) -> {
            ModelFactory next = new HistoryModel.Factory();
            cluster.modules.get(name).models.add(next);
            cluster.replaced(ConsortNode.reconcileModules(group));
        });

        assertContinuesWith("sequencer", "before a", "before b", "before c");
    }

    @Test
    void the_state_survives_while_an_added_model_has_not_started() {
        cluster.startAll("a");
        cluster.submit("a", "before");
        Group a = cluster.group("a");
        cluster.install("a", AddedModelTest.LATE);
        ((HistoryModel.NodeModel) a.get(Object.class)).now().misreadsIn = "viewChanged";
        cluster.network.await("the raise", a.admin().raiseVersionLevels()::isDone);
        cluster.network.await("the warning", () -> a.stateDetail().contains("'late' has not started"));
        fails = (node, method) -> method.equals("start");
        a.admin().changeStack(FAULTY);
        cluster.network.await("advice", () -> a.stateDetail().contains("PROTOCOL --force"));
        assertTrue(force(SOUND).toString().contains("'late'"));

        cluster.install("a", AddedModelTest.LATE);

        assertInstanceOf(Outcome.Done.class, force(SOUND));
        assertEquals(List.of("before"), cluster.history("a").entries);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_broken_tail_does_not_cost_what_another_node_has_applied(boolean isBrokenAtBoth) {
        cluster.startAll("a", "b", "c");
        cluster.network.await("the change", cluster.group("a").admin().changeStack(FAULTY)::isDone);
        cluster.submit("b", "before");
        cluster.network.cutBoth("at-a", "at-b");
        cluster.submit("c", "not at b");
        cluster.network.cutBoth("at-a", "at-c");
        cluster.submit("a", "only at a");
        List<UndeliveredTail.Entry> broken =
                List.of(new UndeliveredTail.Entered(cluster.group("b").view()));
        tails.put("b", new UndeliveredTail(List.of(3L), broken));
        tails.put("a", new UndeliveredTail(List.of(2L), isBrokenAtBoth ? broken : List.of()));
        tails.put("c", new UndeliveredTail(List.of(1L), List.of()));

        fails = (node, method) -> method.equals("flush");
        List.of("a", "b", "c").forEach(this::awaitFailure);
        cluster.network.heal();

        assertContinuesWith("sequencer", "before", "not at b", "only at a");
    }

    @Test
    void only_a_frame_can_be_malformed() {
        exception = new MalformedException("planted");
        a_group_returns_to_its_previous_protocol("flush");
    }

    @Test
    void the_others_continue_if_it_fails_at_one_member() {
        bootstrapOnFaulty();
        fails = (node, method) -> node.equals("c");
        awaitFailure("c");
        fails = (node, method) -> false;
        assertContinuesWith("faulty", "before");
    }

    @Test
    void without_a_previous_protocol_the_group_waits_for_an_operator() {
        bootstrapOnFaulty();
        fails = (node, method) -> true;
        Group a = cluster.group("a");
        cluster.network.await("advice", () -> a.stateDetail().contains("PROTOCOL --force"));
        for (Group group : cluster.groups.values()) {
            assertEquals(Group.State.JOINING, group.state());
            assertTrue(group.status().has(Group.Condition.Kind.PROTOCOL_FAILED));
            assertTrue(group.stateDetail().contains(Faulty.class.getName()), group::stateDetail);
        }

        assertInstanceOf(Outcome.NotExecuted.class, force(ProtocolStack.of("mistyped")));
        assertInstanceOf(Outcome.NotExecuted.class, force(SOUND.with("mistyped", "1")));
        assertInstanceOf(Outcome.Unknown.class, force(FAULTY));
        cluster.network.await("advice", () -> a.stateDetail().contains("PROTOCOL --force"));
        assertInstanceOf(Outcome.Done.class, force(SOUND));

        assertContinuesWith("sequencer", "before");
    }

    @ParameterizedTest
    @ValueSource(strings = {"validate", "isDurable", "create"})
    void a_factory_that_throws_gets_the_change_refused(String faulty) {
        cluster.startAll("a", "b", "c");
        cluster.submit("a", "before");
        fails = (node, method) -> method.equals(faulty);
        assertRefused(FAULTY, Faulty.class.getName());
        assertContinuesWith("sequencer", "before");
    }

    @Test
    void a_protocol_that_has_failed_is_refused_until_it_is_updated() {
        a_group_returns_to_its_previous_protocol("start");
        assertRefused(FAULTY, "Update its bundle");
        fails = (node, method) -> false;
        cluster.groups.keySet().forEach(name -> cluster.install(name, new Faulty()));
        var changed = cluster.group("a").admin().changeStack(FAULTY);
        cluster.network.await("the change", changed::isDone);
        assertContinuesWith("faulty", "before");
    }

    @Test
    void the_faulty_bundle_may_be_removed_before_the_force() {
        bootstrapOnFaulty();
        fails = (node, method) -> true;
        cluster.network.await("advice", () -> cluster.group("a").stateDetail().contains("PROTOCOL --force"));
        cluster.groups.forEach((name, group) -> assertTrue(cluster.replaced(ConsortNode.releaseModule(
                group, cluster.modules.get(name).protocols.remove(1)))));
        cluster.network.run(60_000);
        var forced = (StackChangeResult)
                assertInstanceOf(Outcome.Done.class, force(SOUND)).value();
        assertEquals(List.of(), forced.missing());
        assertContinuesWith("sequencer", "before");
    }

    /** The compiler does not notice a missing default method. */
    @ParameterizedTest
    @ValueSource(strings = {"GuardedProtocol", "GuardedContext", "InstalledProtocol"})
    void a_wrapper_passes_on_every_method(String wrapper) throws ClassNotFoundException {
        for (Method method :
                Class.forName("org.consort.host.kernel.modules." + wrapper).getMethods()) {
            assertFalse(method.isDefault(), method.getName());
        }
    }

    private void assertRefused(ProtocolStack stack, String why) {
        var outcome = Outcome.of(cluster.group("a").admin().changeStack(stack));
        cluster.network.await("an outcome", outcome::isDone);
        assertTrue(
                assertInstanceOf(Outcome.NotExecuted.class, outcome.join())
                        .toString()
                        .contains(why),
                outcome.join()::toString);
    }

    private Outcome<?> force(ProtocolStack stack) {
        var outcome = Outcome.of(cluster.group("a").admin().changeStack(stack, Force.IF_BLOCKED));
        cluster.network.await("an outcome", outcome::isDone);
        return outcome.join();
    }

    private void bootstrapOnFaulty() {
        cluster.settings = new GroupSettings("orders", "faulty", "test", cluster.settings.seeds(), Map.of());
        cluster.startAll("a", "b", "c");
        cluster.submit("a", "before");
    }

    private void awaitFailure(String node) {
        cluster.network.await(
                "the failure",
                () -> !"0".equals(cluster.group(node).statistics().text("protocol.failures")));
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

    /** The sequencer, with exceptions. */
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
            Protocol sound = new Sequencer.Factory().create(settings, self, context);
            return (Protocol) Proxy.newProxyInstance(
                    Protocol.class.getClassLoader(),
                    new Class<?>[] {DurableProtocol.class},
                    (proxy, method, arguments) -> {
                        enter(self.name(), method.getName());
                        if (method.getName().equals("salvage")) {
                            return tails.getOrDefault(self.name(), UndeliveredTail.NONE);
                        }
                        try {
                            boolean isForDisk = method.getDeclaringClass() == DurableProtocol.class;
                            return method.invoke(isForDisk ? new ProtocolStandIn.Instance() : sound, arguments);
                        } catch (InvocationTargetException e) {
                            throw e.getCause();
                        }
                    });
        }

        private void enter(String node, String method) {
            if (fails.test(node, method)) {
                throw exception;
            }
        }
    }
}
