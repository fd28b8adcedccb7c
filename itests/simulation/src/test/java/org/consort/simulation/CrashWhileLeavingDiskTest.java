package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.consort.Force;
import org.consort.Group;
import org.consort.Outcome;
import org.consort.ProtocolStack;
import org.consort.StackChangeResult;
import org.consort.host.HostInternals;
import org.consort.host.base.runtime.Disk;
import org.consort.host.durable.storage.LogFiles;
import org.consort.host.kernel.context.End;
import org.consort.host.kernel.context.MemberContext;
import org.consort.testkit.sim.SimMachine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what becomes of a group whose nodes crash or stop while it changes from disk to memory. See ADR 55. */
class CrashWhileLeavingDiskTest {
    private static final List<String> NODES = List.of("a", "b", "c");
    private static final ProtocolStack MEMORY = ProtocolStack.of("quorum").with("storage", "memory");
    private static final ProtocolStack DURABLE = MEMORY.with("storage", "durable");

    private final ScriptedCluster cluster = new ScriptedCluster("quorum");

    @BeforeEach
    void startDurableGroup() {
        cluster.keepsFiles = true;
        cluster.settings = cluster.settings.with("quorum.storage", "durable");
        cluster.startAll("a", "b", "c");
        cluster.await(
                "three voters",
                () -> cluster.group("a").status().voters().size() == 3
                        && cluster.group("a").status().missingVoters().isEmpty());
        cluster.submit("a", "kept");
        cluster.run(500);
    }

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    /** The survivor is the leader or a follower, and the others may not have learned of the change yet. */
    @ParameterizedTest
    @CsvSource({"a, 0, true", "a, 3, false", "b, 0, false", "c, 0, true", "c, 3, true", "c, 5, false"})
    void group_continues_with_its_data_when_the_crashed_majority_is_back(
            String survivor, long laterMillis, boolean isEvident) throws IOException {
        changeUntilKnownAt(survivor);
        cluster.run(laterMillis);
        List<String> victims =
                NODES.stream().filter(name -> !name.equals(survivor)).toList();
        victims.forEach(name -> cluster.machine(name).kill(isEvident));
        victims.forEach(cluster::start);
        cluster.awaitTogether("a", "b", "c");
        cluster.submit(survivor, "later");
        assertInMemory("kept", "later");
    }

    @Test
    void survivor_waits_for_a_node_that_is_still_down() {
        changeUntilKnownAt("a");
        cluster.kill("b");
        cluster.kill("c");
        cluster.start("b");
        cluster.run(20_000);
        assertEquals(Group.State.BLOCKED, cluster.group("a").state());
        cluster.start("c");
        cluster.awaitTogether("a", "b", "c");
    }

    @Test
    void survivor_that_still_has_its_log_yields_to_a_newer_retained_state() {
        changeUntilKnownAt("a");
        cluster.cutBoth("a", "b");
        cluster.cutBoth("a", "c");
        cluster.await("the change at b", () -> cluster.group("b").epoch() == 2);
        cluster.submit("b", "newer");
        cluster.kill("c");
        endMember("b");
        cluster.start("c");
        cluster.heal();
        cluster.awaitTogether("a", "b", "c");
        assertEquals(List.of("kept", "newer"), cluster.history("a").entries);
    }

    @Test
    void survivor_whose_member_ends_continues_with_its_retained_state() {
        changeUntilKnownAt("a");
        cluster.kill("b");
        cluster.kill("c");
        endMember("a");
        cluster.start("b");
        cluster.start("c");
        cluster.awaitTogether("a", "b", "c");
        assertEquals(List.of("kept"), cluster.history("b").entries);
    }

    @ParameterizedTest
    @CsvSource({"a b c", "a b"})
    void group_continues_in_memory_if_a_majority_was_stopped_in_order(String stopped) throws IOException {
        changeWithoutC();
        stop(stopped.split(" "));
        restartAll();
        cluster.awaitTogether("a", "b", "c");
        assertInMemory("kept", "on disk", "newer");
    }

    @Test
    void survivor_that_went_on_alone_and_has_deleted_its_log_continues_after_a_stop() throws IOException {
        changeWithoutC();
        cluster.await("a view without c", () -> cluster.group("a").view().size() == 2);
        cluster.kill("b");
        cluster.awaitTogether("a");
        cluster.run(1_000);
        assertTrue(LogFiles.read(cluster.machine("a").disk()).isEmpty());
        stop("a");
        restartAll();
        cluster.awaitTogether("a", "b", "c");
        assertInMemory("kept", "on disk", "newer");
    }

    @Test
    void survivor_that_is_stopped_just_after_it_has_continued_continues_again() {
        changeWithoutC();
        long timeline = cluster.group("a").view().timeline();
        restart("b", "c");
        cluster.await("a new timeline", () -> cluster.group("a").view().timeline() != timeline);
        List.of("b", "c").forEach(name -> cluster.machine(name).kill(true));
        stop("a");

        restartAll();

        cluster.awaitTogether("a", "b", "c");
        assertEquals(List.of("kept", "on disk", "newer"), cluster.history("b").entries);
    }

    @Test
    void new_log_replaces_the_old_one_if_the_stopped_group_returns_to_its_configured_stack() throws IOException {
        cluster.cutBoth("b", "c");
        changeUntilKnownAt("a");
        cluster.submit("a", "newer");
        cluster.run(300);
        assertTrue(LogFiles.read(cluster.machine("a").disk()).isEmpty());
        assertTrue(LogFiles.read(cluster.machine("b").disk()).isPresent());
        stop("a", "b", "c");
        restartAll();
        cluster.awaitTogether("a", "b", "c");
        assertEquals("durable", cluster.group("a").stack().settings().get("storage"));
        cluster.submit("b", "last");
        cluster.run(5_000);
        restartAll();
        cluster.awaitTogether("a", "b", "c");
        assertEquals(List.of("kept", "newer", "last"), cluster.history("b").entries);
    }

    /** That log has an earlier epoch and fewer entries than the saved state, like a log from before the change. */
    @Test
    void log_of_another_group_beside_a_saved_state_is_not_taken_for_an_obsolete_one() throws IOException {
        changeUntilKnownAt("a");
        cluster.run(1_000);
        stop("b", "c");
        stop("a");
        Stream.of("a", "b", "c").forEach(name -> cluster.machine(name).kill(true));
        Disk disk = cluster.machine("a").disk();
        Map<String, byte[]> saved = new TreeMap<>();
        for (String file : disk.names()) {
            if (file.startsWith("saved-")) {
                try (InputStream in = disk.open(file)) {
                    saved.put(file, in.readAllBytes());
                }
            }
        }
        cluster.machine("a").moveLogAway();
        cluster.seeds("a");
        cluster.start("a");
        cluster.awaitTogether("a");
        cluster.submit("a", "of the other group");
        cluster.kill("a");
        for (Map.Entry<String, byte[]> file : saved.entrySet()) {
            try (Disk.Appender out = disk.create(file.getKey())) {
                out.write(ByteBuffer.wrap(file.getValue()));
                out.force();
            }
        }
        disk.forceNames();

        cluster.start("a");

        cluster.awaitTogether("a");
        assertEquals(List.of("of the other group"), cluster.history("a").entries);
        cluster.await(
                "a rescue file with the saved state",
                () -> cluster.group("a").status().rescueFiles().size() == 1);
    }

    /** The crashed majority may have acknowledged more, so an operator decides, as in any group in memory. */
    @ParameterizedTest
    @CsvSource({"a", "b"})
    void stopped_survivor_keeps_its_state_and_is_the_only_node_that_can_be_forced(String survivor) {
        String other = survivor.equals("a") ? "b" : "a";
        changeWithoutC();
        cluster.machine(other).kill(true);
        cluster.machine("c").kill(true);
        stop(survivor);
        restartAll();
        assertAllWait();
        assertStatus(survivor, "is newer than the logs", "stack set orders quorum --force");
        for (String name : List.of(other, "c")) {
            assertStatus(name, "see the status of " + survivor);
            assertFalse(cluster.group(name).stateDetail().contains("--force"), cluster.describe());
            assertInstanceOf(Outcome.NotExecuted.class, force(name, DURABLE));
        }
        assertInstanceOf(Outcome.Done.class, force(survivor, ProtocolStack.of("quorum")));
        rejoinWithoutLogs(survivor, "kept", "on disk", "newer");
    }

    @Test
    void survivor_that_missed_the_change_names_a_node_that_knows_it_and_a_force_takes_the_longest_log() {
        changeWithoutC();
        restart("a", "b");
        assertAllWait();
        assertStatus("c", "has missed", "see the status of ");
        assertStatus("a", "ends with the change", "stack set orders quorum storage=durable --force");
        assertInstanceOf(Outcome.Done.class, force("c", DURABLE));
        rejoinWithoutLogs(active(), "kept", "on disk");
    }

    @Test
    void survivor_that_missed_the_change_gives_way_to_a_retained_state() throws IOException {
        changeWithoutC();
        cluster.kill("a");
        endMember("b");
        restart("a");
        cluster.awaitTogether("a", "b", "c");
        assertInMemory("kept", "on disk", "newer");
    }

    /** The logs look the same whether or not the group has acknowledged entries in memory. */
    @ParameterizedTest
    @CsvSource({"a", "c"})
    void logs_wait_for_an_operator_if_all_nodes_crash_and_a_force_keeps_all_that_was_on_disk(String forced) {
        changeWithoutC();
        restart("a", "b", "c");
        assertAllWait();
        assertStatus("a", "ends with the change", "stack set orders quorum storage=durable --force");
        assertInstanceOf(Outcome.Done.class, force(forced, DURABLE));
        rejoinWithoutLogs(active(), "kept", "on disk");
    }

    @Test
    void force_at_a_node_with_a_log_continues_with_the_state_of_a_blocked_survivor() {
        changeWithoutC();
        cluster.machine("c").kill(true);
        restart("b");
        cluster.run(10_000);
        assertInstanceOf(Outcome.Done.class, force("b", DURABLE));
        assertEquals(List.of("kept", "on disk", "newer"), cluster.history(active()).entries);
    }

    /** Lets a and b change to memory and acknowledge an entry there. All logs remain, because c lags behind. */
    private void changeWithoutC() {
        cluster.setLatency(10);
        cluster.group("a").admin().changeStack(MEMORY);
        cluster.await(
                "the vote of c",
                () -> HostInternals.member(cluster.group("c"))
                        .state()
                        .vote()
                        .pending()
                        .isPresent());
        cluster.history("a").add("on disk");
        cluster.cut("a", "c");
        cluster.cut("b", "c");
        cluster.await("the change", () -> cluster.group("a").epoch() == 2);
        cluster.submit("a", "newer");
        assertEquals(1, cluster.group("c").epoch());
    }

    private void stop(String... names) {
        CompletableFuture<?>[] left =
                Stream.of(names).map(name -> cluster.group(name).leave()).toArray(CompletableFuture[]::new);
        cluster.await("the stop", CompletableFuture.allOf(left)::isDone);
        CompletableFuture.allOf(left).join();
    }

    private void restartAll() {
        restart("a", "b", "c");
    }

    private void restart(String... names) {
        Stream.of(names).map(cluster::machine).filter(SimMachine::runs).forEach(machine -> machine.kill(true));
        cluster.heal();
        Stream.of(names).forEach(cluster::start);
    }

    private Outcome<StackChangeResult> force(String name, ProtocolStack stack) {
        var outcome = Outcome.of(cluster.group(name).admin().changeStack(stack, Force.IF_BLOCKED));
        cluster.await("the outcome of the force", outcome::isDone);
        return outcome.join();
    }

    private String active() {
        cluster.run(1_000);
        List<String> active = NODES.stream()
                .filter(name ->
                        cluster.machine(name).runs() && cluster.group(name).state() == Group.State.ACTIVE)
                .toList();
        assertEquals(1, active.size(), cluster.describe());
        return active.get(0);
    }

    /** Does what the status of the other nodes advises after a force. */
    private void rejoinWithoutLogs(String forced, String... entries) {
        cluster.run(5_000);
        for (String name : NODES.stream().filter(each -> !each.equals(forced)).toList()) {
            assertStatus(name, "move ", " away");
            cluster.kill(name);
            cluster.machine(name).moveLogAway();
            cluster.start(name);
        }
        cluster.awaitTogether("a", "b", "c");
        NODES.forEach(name -> assertEquals(List.of(entries), cluster.history(name).entries));
    }

    private void assertAllWait() {
        cluster.run(20_000);
        NODES.forEach(
                name -> assertNotEquals(Group.State.ACTIVE, cluster.group(name).state(), cluster.describe()));
    }

    private void assertStatus(String name, String... parts) {
        String detail = cluster.group(name).stateDetail();
        assertTrue(Stream.of(parts).allMatch(detail::contains), name + ": " + detail);
    }

    private void assertInMemory(String... entries) throws IOException {
        cluster.run(1_000);
        for (String name : NODES) {
            assertEquals(List.of(entries), cluster.history(name).entries);
            assertTrue(LogFiles.read(cluster.machine(name).disk()).isEmpty(), name + " still has its log");
        }
    }

    private void endMember(String name) {
        MemberContext member = HostInternals.member(cluster.group(name)).context();
        member.execute(() -> member.finish(End.MUST_REJOIN, "planted"));
        cluster.run(100);
    }

    private void changeUntilKnownAt(String name) {
        cluster.group(name).admin().changeStack(MEMORY);
        cluster.await("the change", () -> cluster.group(name).epoch() == 2);
    }
}
