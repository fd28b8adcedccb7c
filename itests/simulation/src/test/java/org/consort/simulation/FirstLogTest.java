package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.Outcome;
import org.consort.ProtocolStack;
import org.consort.database.Database;
import org.consort.database.machine.DatabaseFactory;
import org.consort.quorum.QuorumFactory;
import org.consort.ring.RingFactory;
import org.consort.testkit.sim.SimMachine;
import org.consort.testkit.sim.SimSite;
import org.consort.testkit.sim.VirtualClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a voter that crashes during the change from memory to durable storage keeps its vote. No other node
 * without a log may vote.
 */
class FirstLogTest {

    private static final ProtocolStack DURABLE = ProtocolStack.of("quorum").with("storage", "durable");

    private final SimSite site =
            new SimSite(1, List.of(new RingFactory(), new QuorumFactory()), List.of(new DatabaseFactory()));
    private final SimMachine a = site.machine("a");
    private final SimMachine b = site.machine("b");
    private final SimMachine c = site.machine("c");
    private GroupSettings settings = GroupSettings.named("orders");

    @AfterEach
    void close() {
        site.close();
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 30, 60, 120, 250, 500})
    void group_of_two_recovers_if_a_voter_loses_power_before_or_while_it_writes_its_first_snapshot(long afterMillis) {
        beginChangeWithSlowDiskAtB();
        pass(afterMillis);
        b.kill(true);
        b.start(settings);

        awaitServing(a, b);
        assertEquals(List.of(), group(a).status().missingVoters());
    }

    @Test
    void voter_without_a_log_gets_the_state_from_a_node_that_restarted_with_its_log() {
        beginChangeWithSlowDiskAtB();
        b.kill(true);
        pass(1_000);
        a.kill(true);
        Stream.of(a, b).forEach(machine -> machine.start(settings));

        awaitServing(a, b);
    }

    @Test
    void voter_that_lost_its_disk_does_not_regain_its_vote() {
        beginChangeWithSlowDiskAtB();
        awaitServing(a, b);
        b.kill(true);
        b.moveLogAway();
        b.start(settings);

        assertStaysUnavailable(a, b);
    }

    @Test
    void a_voter_that_has_deleted_its_log_does_not_revive_the_outdated_log_of_another_node() {
        bootstrap(a, b, c);
        ask(a, group -> group.admin().changeStack(DURABLE)).orThrow();
        pass(1_000);
        c.kill(false);
        await(() -> group(a).view().size() == 2);
        ask(a, group -> group.admin().changeStack(DURABLE.with("storage", "memory")))
                .orThrow();
        pass(3_000);
        Stream.of(a, b).forEach(machine -> machine.kill(false));
        Stream.of(b, c).forEach(machine -> machine.start(settings));

        assertStaysUnavailable(b, c);
    }

    @Test
    void change_to_durable_storage_is_refused_if_a_member_cannot_write_to_its_disk() {
        bootstrap(a, b);
        b.breakDisk(true);
        Outcome<?> outcome = ask(a, group -> group.admin().changeStack(DURABLE));

        assertTrue(
                outcome instanceof Outcome.NotExecuted<?> refusal
                        && refusal.detail().contains("b can't: it can't write"),
                outcome::toString);
        awaitServing(a, b);
    }

    @Test
    void change_to_durable_storage_does_not_complete_before_the_state_is_on_disk() {
        bootstrap(a);
        a.slowDisk(50);
        CompletableFuture<Object> change = new CompletableFuture<>();
        a.execute(() -> group(a).admin().changeStack(DURABLE).thenAccept(change::complete));
        await(() -> group(a).stack().protocol().equals("quorum"));
        a.breakDisk(true);
        pass(750);
        assertFalse(change.isDone());

        a.breakDisk(false);
        await(change::isDone);
        awaitServing(a);
    }

    @Test
    void change_to_durable_storage_is_refused_if_a_disk_hangs() {
        bootstrap(a, b);
        b.slowDisk(3_600_000);
        Outcome<?> outcome = ask(a, group -> group.admin().changeStack(DURABLE));

        assertTrue(outcome.toString().contains("takes more than 5 s"), outcome::toString);
    }

    @Test
    void node_can_be_renamed_after_a_refused_change_to_durable_storage() {
        bootstrap(a, b, c);
        b.breakDisk(true);
        assertFalse(ask(a, group -> group.admin().changeStack(DURABLE)).isDone());
        b.breakDisk(false);
        finish(c.stop());
        SimMachine renamed = site.machine("d");
        renamed.copyDisk(c);
        renamed.start(settings);

        awaitServing(a, b, renamed);
    }

    @Test
    void a_voter_that_has_joined_a_new_group_does_not_revive_the_old_group() {
        bootstrap(a, b, c);
        Stream.of(b, c).forEach(machine -> machine.slowDisk(300));
        a.execute(() -> group(a).admin().changeStack(DURABLE));
        await(() -> group(a).stack().protocol().equals("quorum"));
        pass(100);
        Stream.of(a, b, c).forEach(machine -> machine.kill(false));
        Stream.of(b, c).forEach(machine -> machine.slowDisk(0));
        b.start(settings.with("bootstrap", "always"));
        c.start(settings);
        await(() -> areTogether(b, c));
        pass(1_000);
        b.kill(false);
        c.kill(false);
        Stream.of(a, c).forEach(machine -> machine.start(settings));

        assertStaysUnavailable(a, c);
    }

    @ParameterizedTest
    @ValueSource(longs = {5, 50, 200})
    void voter_can_still_vote_after_a_crash_if_storage_became_durable_again_before_its_old_log_was_deleted(
            long diskMillis) {
        bootstrap(a, b);
        ask(a, group -> group.admin().changeStack(DURABLE)).orThrow();
        pass(1_000);
        b.slowDisk(diskMillis);
        ask(a, group -> group.admin().changeStack(DURABLE.with("storage", "memory")))
                .orThrow();
        a.execute(() -> group(a).admin().changeStack(DURABLE));
        await(() -> group(a).stack().settings().equals(DURABLE.settings()));
        b.kill(false);
        b.start(settings);

        awaitServing(a, b);
    }

    @Test
    void voter_is_sent_only_one_snapshot_while_the_group_stays_blocked() {
        List<SimMachine> others = List.of(b, c, site.machine("d"));
        bootstrap(a, b, c, others.get(2));
        others.forEach(machine -> machine.slowDisk(300));
        a.execute(() -> group(a).admin().changeStack(DURABLE));
        await(() -> group(a).stack().protocol().equals("quorum"));
        others.forEach(machine -> machine.kill(false));
        long sent = group(a).statistics().number("transfers.sent");
        b.slowDisk(0);
        b.start(settings);
        pass(10_000);

        assertEquals(sent + 1, group(a).statistics().number("transfers.sent"));
    }

    @Test
    void restarted_node_redirects_a_voter_without_a_log_to_the_new_transport() {
        try (ScriptedCluster cluster = new ScriptedCluster("ring")) {
            cluster.keepsFiles = true;
            cluster.seeds("a", "b");
            cluster.transports = List.of("sim", "fast");
            cluster.startAll("a", "b");
            cluster.machine("b").slowDisk(300);
            cluster.group("a").admin().changeStack(DURABLE.over("fast"));
            cluster.await(
                    "the change", () -> cluster.group("a").stack().protocol().equals("quorum"));
            cluster.kill("b");
            cluster.machine("b").slowDisk(0);
            cluster.run(2_000);
            cluster.kill("a");
            cluster.start("a");
            cluster.run(2_000);
            cluster.start("b");

            cluster.awaitTogether("a", "b");
        }
    }

    /** Starts the change to durable storage, and returns when the durable epoch has begun but b has no log yet. */
    private void beginChangeWithSlowDiskAtB() {
        bootstrap(a, b);
        b.slowDisk(50);
        a.execute(() -> group(a).admin().changeStack(DURABLE));
        await(() -> group(a).stack().protocol().equals("quorum"));
    }

    private void bootstrap(SimMachine... machines) {
        settings = settings.seeds(Stream.of(machines).map(SimMachine::address).toArray(String[]::new));
        Stream.of(machines).forEach(machine -> machine.start(settings));
        await(() -> areTogether(machines));
        ask(a, group -> group.get(Database.class).create("stock")).orThrow();
    }

    private void awaitServing(SimMachine... machines) {
        await(() -> areTogether(machines));
        for (SimMachine machine : machines) {
            ask(machine, group -> group.get(Database.class).create(machine.name()))
                    .orThrow();
            assertTrue(group(machine).get(Database.class).tables().containsKey("stock"));
        }
    }

    private void assertStaysUnavailable(SimMachine... machines) {
        pass(30_000);
        assertFalse(Stream.of(machines).anyMatch(each -> group(each).state() == Group.State.ACTIVE), this::describe);
    }

    private static boolean areTogether(SimMachine... machines) {
        return Stream.of(machines)
                .map(FirstLogTest::group)
                .allMatch(group ->
                        group.state() == Group.State.ACTIVE && group.view().size() == machines.length);
    }

    private static Group group(SimMachine machine) {
        return machine.group().orElseThrow();
    }

    private <T> Outcome<T> ask(SimMachine machine, Function<Group, CompletableFuture<T>> request) {
        CompletableFuture<Outcome<T>> outcome = new CompletableFuture<>();
        machine.execute(() -> Outcome.of(request.apply(group(machine))).thenAccept(outcome::complete));
        await(outcome::isDone);
        return outcome.join();
    }

    private void finish(CompletableFuture<?> command) {
        await(command::isDone);
    }

    private void await(BooleanSupplier isSo) {
        for (int millis = 0; !isSo.getAsBoolean(); millis++) {
            assertTrue(millis < 20_000, this::describe);
            pass(1);
        }
    }

    private void pass(long millis) {
        site.clock().runUntil(site.clock().nowNanos() + millis * VirtualClock.MILLI);
    }

    private String describe() {
        return OperatorRun.describe(List.of(a, b, c));
    }
}
