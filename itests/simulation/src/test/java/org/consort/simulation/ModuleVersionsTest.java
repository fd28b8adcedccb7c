package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.MemberId;
import org.consort.ProtocolStack;
import org.consort.database.Database;
import org.consort.database.machine.DatabaseFactory;
import org.consort.quorum.QuorumFactory;
import org.consort.ring.RingFactory;
import org.consort.testkit.sim.Fault.Part;
import org.consort.testkit.sim.SimMachine;
import org.consort.testkit.sim.SimMachine.Module;
import org.consort.testkit.sim.SimSite;
import org.consort.testkit.sim.VirtualClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a node uses the modules that are currently installed, regardless of the order in which they were installed
 * and uninstalled.
 */
class ModuleVersionsTest {

    private static final Module DATABASE = new Module(Part.MODEL, "database");
    private static final Module RING = new Module(Part.PROTOCOL, "ring");
    private static final Module QUORUM = new Module(Part.PROTOCOL, "quorum");
    private static final ProtocolStack DURABLE = ProtocolStack.of("quorum").with("storage", "durable");

    private final SimSite site =
            new SimSite(1, List.of(new RingFactory(), new QuorumFactory()), List.of(new DatabaseFactory()));
    private final SimMachine a = site.machine("a");
    private final SimMachine b = site.machine("b");
    private final SimMachine c = site.machine("c");
    private GroupSettings settings = GroupSettings.named("orders").with("replace.limit.ms", "3000");

    @AfterEach
    void close() {
        site.close();
    }

    @Test
    void member_stays_in_the_view_while_higher_module_versions_are_installed_and_uninstalled() {
        bootstrap(a, b, c);
        MemberId before = group(b).self();
        for (Module module :
                b.modules().stream().filter(each -> !each.equals(QUORUM)).toList()) {
            finish(b.install(module, 2));
            assertTrue(b.usesHighestVersion(module), module::toString);
            finish(b.uninstall(module, 1));
            finish(b.install(module, 1));
            finish(b.uninstall(module, 2));
        }
        pass(4_000);

        awaitServing(a, b, c);
        assertEquals(before, group(b).self());
        assertEquals(List.of(), b.usedAfterStop());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void node_that_lost_its_previous_protocol_rejoins_after_the_group_switches_to_another_protocol(boolean restarts) {
        bootstrap(a, b, c);
        finish(c.uninstall(RING, 1));
        awaitServing(a, b);
        ask(a, group -> group.admin().changeStack(ProtocolStack.of("quorum")));
        if (restarts) {
            c.kill(false);
            c.start(settings);
        }

        awaitServing(a, b, c);
    }

    @Test
    void node_that_lacks_the_protocol_to_read_its_log_rejoins_once_the_group_is_no_longer_durable() {
        settings = settings.protocol("quorum").with("quorum.storage", "durable");
        bootstrap(a, b, c);
        finish(c.uninstall(QUORUM, 1));
        await(() -> group(c).stateDetail().contains("waits for protocol 'quorum'"));
        awaitServing(a, b);
        ask(a, group -> group.admin().changeStack(DURABLE.with("storage", "memory")));
        ask(a, group -> group.admin().changeStack(ProtocolStack.of("ring")));

        awaitServing(a, b, c);
    }

    @Test
    void a_node_without_its_protocol_keeps_its_log_until_the_protocol_is_installed() {
        settings = settings.protocol("quorum").with("quorum.storage", "durable");
        bootstrap(a);
        finish(a.uninstall(QUORUM, 1));
        a.kill(false);
        a.start(settings);
        await(() -> group(a).stateDetail().contains("waits for protocol 'quorum'"));
        pass(10_000);
        finish(a.install(QUORUM, 2));

        awaitServing(a);
    }

    @Test
    void node_without_its_protocol_does_not_bootstrap_the_group_and_reports_why() {
        bootstrap(a);
        finish(a.uninstall(RING, 1));
        a.kill(false);
        a.start(settings);
        pass(10_000);
        assertTrue(
                group(a).stateDetail().contains("can't bootstrap the group without protocol 'ring'"), this::describe);

        finish(a.install(RING, 2));
        await(() -> group(a).state() == Group.State.ACTIVE);
    }

    /**
     * Regression test: the node used to enter the durable epoch without a snapshot. If it then had to rejoin, it had no
     * state.
     */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 4, 8, 100})
    void group_keeps_serving_if_a_model_is_uninstalled_during_a_change_to_a_durable_stack(int offsetTenthsOfMillis) {
        bootstrap(a, b);
        long offsetNanos = offsetTenthsOfMillis * VirtualClock.MILLI / 10;
        site.clock().after(offsetNanos, () -> b.uninstall(DATABASE, 1));
        a.execute(() -> group(a).admin().changeStack(DURABLE));
        pass(2_000);

        // This write would fail in a durable epoch whose second voter has no log.
        ask(a, group -> group.get(Database.class).create("later"));
    }

    private void bootstrap(SimMachine... machines) {
        settings = settings.seeds(Stream.of(machines).map(SimMachine::address).toArray(String[]::new));
        Stream.of(machines).forEach(machine -> machine.start(settings));
        await(() -> areTogether(machines));
        ask(a, group -> group.get(Database.class).create("stock"));
        pass(1_000);
    }

    private void awaitServing(SimMachine... machines) {
        await(() -> areTogether(machines));
        for (SimMachine machine : machines) {
            ask(machine, Group::readPoint);
            assertTrue(group(machine).get(Database.class).tables().containsKey("stock"));
        }
    }

    private static boolean areTogether(SimMachine... machines) {
        return Stream.of(machines)
                .map(ModuleVersionsTest::group)
                .allMatch(group ->
                        group.state() == Group.State.ACTIVE && group.view().size() == machines.length);
    }

    private static Group group(SimMachine machine) {
        return machine.group().orElseThrow();
    }

    private void ask(SimMachine machine, Function<Group, CompletableFuture<?>> request) {
        CompletableFuture<Void> sent = new CompletableFuture<>();
        CompletableFuture<?> answer = sent.thenCompose(now -> request.apply(group(machine)));
        machine.execute(() -> sent.complete(null));
        finish(answer);
    }

    private void finish(CompletableFuture<?> command) {
        await(command::isDone);
        command.join();
    }

    private void await(BooleanSupplier isSo) {
        for (int millis = 0; !isSo.getAsBoolean(); millis += 10) {
            assertTrue(millis < 20_000, this::describe);
            pass(10);
        }
    }

    private void pass(long millis) {
        site.clock().runUntil(site.clock().nowNanos() + millis * VirtualClock.MILLI);
    }

    private String describe() {
        return OperatorRun.describe(List.of(a, b, c));
    }
}
