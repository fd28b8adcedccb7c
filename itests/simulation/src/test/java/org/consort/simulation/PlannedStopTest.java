package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.consort.Force;
import org.consort.Group;
import org.consort.ProtocolStack;
import org.consort.View;
import org.consort.host.ConsortNode;
import org.consort.ring.RingFactory;
import org.consort.testkit.sim.InterceptedProtocol;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what becomes of a group in memory whose nodes are stopped, and started again with their data directories. */
class PlannedStopTest {
    private final ScriptedCluster cluster = new ScriptedCluster("ring");

    @BeforeEach
    void bootstrap() {
        cluster.keepsFiles = true;
        cluster.startAll("a", "b", "c");
        cluster.submit("a", "old");
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void nodes_with_older_files_wait_for_the_node_that_stopped_last() {
        stop("a", "b");
        cluster.submit("c", "new");
        stop("c");

        cluster.start("a");
        cluster.start("b");
        cluster.run(10_000);
        assertEquals(Group.State.JOINING, cluster.group("a").state());
        assertEquals(Group.State.JOINING, cluster.group("b").state());

        cluster.start("c");
        cluster.awaitTogether("a", "b", "c");
        assertEquals(List.of("old", "new"), cluster.history("a").entries);
        cluster.run(100);
        for (String name : List.of("a", "b", "c")) {
            assertEquals(Map.of(), savedFiles(name));
            assertEquals(List.of(), cluster.group(name).status().rescueFiles());
        }
    }

    @Test
    void node_that_stopped_last_does_not_wait_for_a_node_that_only_an_older_file_names() {
        stop("a", "b", "c");

        cluster.startAll("a", "c");

        assertEquals(List.of("old"), cluster.history("a").entries);
    }

    @Test
    void saved_state_is_gone_once_the_group_has_resumed() {
        stop("c", "b", "a");
        cluster.startAll("a");
        cluster.submit("a", "new");
        cluster.kill("a");

        cluster.startAll("a");

        assertEquals(List.of(), cluster.history("a").entries);
    }

    @Test
    void outdated_state_becomes_a_rescue_file_and_no_group_begins_until_that_is_dismissed() throws IOException {
        Path file = outdateStateOfC();
        assertTrue(
                cluster.group("a").stateDetail().contains("because c has a backup or rescue files"),
                cluster.describe());

        Files.delete(file);
        cluster.awaitTogether("a", "b", "c");

        assertEquals(List.of(), cluster.history("a").entries);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "c"})
    void rescue_file_can_be_restored_on_any_node_while_the_others_wait(String node) throws IOException {
        Path file = outdateStateOfC();
        stop(node);
        cluster.machine(node).moveLogAway();
        cluster.restore(node, file);

        cluster.start(node);
        cluster.awaitTogether("a", "b", "c");

        assertEquals(List.of("old"), cluster.history("b").entries);
    }

    /** Returns the rescue file that the saved state of {@code c} has become. */
    private Path outdateStateOfC() {
        stop("c");
        cluster.submit("a", "new");
        cluster.kill("a");
        cluster.kill("b");
        List.of("a", "b", "c").forEach(cluster::start);
        cluster.run(10_000);
        cluster.groups.values().forEach(group -> assertEquals(Group.State.JOINING, group.state()));
        return cluster.group("c").status().rescueFiles().get(0);
    }

    @Test
    void longer_state_of_an_earlier_group_loses_against_the_state_of_its_successor() {
        List.of("1", "2", "3", "4", "5", "6").forEach(text -> cluster.submit("a", text));
        stop("c");
        cluster.run(100);
        cluster.kill("a");
        cluster.kill("b");
        cluster.startAll("a", "b");
        cluster.submit("a", "new");
        stop("a", "b");

        cluster.startAll("c", "a", "b");

        assertEquals(List.of("new"), cluster.history("c").entries);
        assertEquals(1, cluster.group("c").status().rescueFiles().size());
    }

    @ParameterizedTest
    @ValueSource(strings = {"b", "c"})
    void node_keeps_its_state_if_a_first_seed_without_files_has_created_another_group(String name) {
        stop("a", "b", "c");
        cluster.machine("a").moveLogAway();
        cluster.startAll("a");

        Group group = cluster.start(name);
        cluster.await("the refusal", () -> group.state() == Group.State.LEFT);

        assertTrue(group.stateDetail().contains("has begun without this state"), group.stateDetail());
        assertEquals(2, savedFiles(name).size());
    }

    @Test
    void outdated_node_joins_the_group_that_its_former_members_have_created_after_their_crash() {
        stop("c");
        cluster.kill("a");
        cluster.kill("b");
        cluster.startAll("a", "b");

        cluster.start("c");
        cluster.awaitTogether("a", "b", "c");

        assertEquals(List.of(), cluster.history("c").entries);
    }

    @Test
    void last_member_that_crashes_on_a_full_disk_remembers_its_group() {
        stop("c");
        cluster.machine("a").fillDisk(true);
        stop("b");
        cluster.kill("a");
        cluster.machine("a").fillDisk(false);
        cluster.startAll("a");

        cluster.start("b");
        cluster.awaitTogether("a", "b");
        cluster.run(100);

        assertEquals(1, cluster.group("b").status().rescueFiles().size());
    }

    @Test
    void newer_state_does_not_yield_to_a_group_that_has_continued_from_an_old_copy_of_a_disk() {
        stop("a", "b", "c");
        cluster.machine("copy").copyDisk(cluster.machine("c"));
        cluster.startAll("a", "b", "c");
        cluster.submit("a", "new");
        stop("a", "b", "c");
        cluster.machine("c").copyDisk(cluster.machine("copy"));
        cluster.startAll("c");

        Group b = cluster.start("b");
        cluster.await("the refusal", () -> b.state() == Group.State.LEFT);

        assertTrue(b.stateDetail().contains("has begun without this state"), b.stateDetail());
    }

    @Test
    void renamed_node_joins_a_running_group_but_continues_only_if_it_is_forced() {
        stop("c");
        cluster.start("gamma", "c");
        cluster.awaitTogether("a", "b", "c");
        stop("b", "c", "a");

        Group renamed = cluster.start("alpha", "a");
        cluster.await("the reason", () -> renamed.stateDetail().contains("belongs to the node 'a'"));
        renamed.admin().changeStack(cluster.stack(), Force.IF_BLOCKED);
        cluster.awaitTogether("a");

        assertEquals(List.of("old"), cluster.history("a").entries);
    }

    @Test
    void stop_on_a_full_disk_fails_at_once_and_saves_the_state_when_there_is_room() {
        stop("b", "c");
        cluster.machine("a").fillDisk(true);
        Group a = cluster.group("a");
        CompletableFuture<Void> left = a.leave();
        cluster.run(1_000);

        Throwable failure =
                assertThrows(CompletionException.class, () -> left.getNow(null)).getCause();
        assertInstanceOf(UncheckedIOException.class, failure);
        assertTrue(failure.getMessage().contains("can't be saved"), failure.getMessage());
        assertThrows(UncheckedIOException.class, cluster.node("a")::close);

        cluster.machine("a").fillDisk(false);
        cluster.await("the state is saved", ConsortNode.saved(a)::isDone);
        cluster.kill("a");
        cluster.startAll("a");
        assertEquals(List.of("old"), cluster.history("a").entries);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void stop_fails_and_rescues_the_other_models_if_one_model_cannot_write_its_state(boolean failsAtOnce) {
        stop("b", "c");
        cluster.history("a").lacksClass = failsAtOnce;
        cluster.history("a").isUnreadable = true;
        Group a = cluster.group("a");

        CompletableFuture<Void> left = a.leave();
        cluster.run(1_000);

        assertThrows(CompletionException.class, () -> left.getNow(null));
        assertEquals(1, a.status().rescueFiles().size());
        assertEquals(Map.of(), savedFiles("a"));
    }

    @Test
    void dropped_state_is_not_saved() {
        stop("b", "c");
        cluster.await("a has left", ConsortNode.drop(cluster.group("a"))::isDone);

        assertEquals(Map.of(), savedFiles("a"));
    }

    @Test
    void stack_and_policy_that_were_edited_after_the_stop_take_effect() {
        stop("a", "b", "c");
        cluster.settings = cluster.settings
                .protocol("quorum")
                .with("quorum.storage", "durable")
                .with("policy", "static")
                .with("static.members", "a,b,c");

        cluster.startAll("a", "b", "c");

        assertEquals(
                ProtocolStack.of("quorum").with("storage", "durable").settings(),
                cluster.group("a").stack().settings());
        assertEquals(View.Policy.STATIC, cluster.group("a").view().policy());
        cluster.submit("b", "new");
        List.of("a", "b", "c").forEach(cluster::kill);
        cluster.startAll("a", "b", "c");
        assertEquals(List.of("old", "new"), cluster.history("a").entries);
    }

    @Test
    void nodes_whose_protocol_has_failed_everywhere_save_their_state() {
        boolean[] fails = {false};
        stop("a", "b", "c");
        cluster.extraProtocols = List.of(new InterceptedProtocol("faulty", new RingFactory(), (node, method) -> {
            if (fails[0] && method.equals("flush")) {
                throw new IllegalStateException("planted");
            }
        }));
        cluster.settings = cluster.settings.protocol("faulty");
        cluster.startAll("a", "b", "c");
        fails[0] = true;
        cluster.await(
                "all fail",
                () -> cluster.groups.values().stream().allMatch(group -> group.state() == Group.State.JOINING));

        stop("a", "b", "c");
        fails[0] = false;
        cluster.startAll("a", "b", "c");

        assertEquals(List.of("old"), cluster.history("a").entries);
    }

    @Test
    void node_that_is_configured_to_be_durable_warns_if_it_joins_a_group_in_memory() {
        stop("c");
        cluster.settings = cluster.settings.protocol("quorum").with("quorum.storage", "durable");

        String log = CapturedLog.of(() -> {
            cluster.start("c");
            cluster.awaitTogether("a", "b", "c");
        });

        assertTrue(log.contains("CONSORT-H128"), log);
    }

    @Test
    void damaged_state_is_refused_by_name_and_kept() {
        stop("b", "c", "a");
        Map<String, byte[]> files = savedFiles("a");
        String name = files.keySet().iterator().next();
        files.get(name)[100] ^= 1;
        StopRun.put(cluster.machine("a").disk(), name, files.get(name));

        Group a = cluster.start("a");
        cluster.await("a gives up", () -> a.state() == Group.State.LEFT);

        assertTrue(a.stateDetail().contains(name + " can't be read"), a.stateDetail());
        assertEquals(files.keySet(), savedFiles("a").keySet());
    }

    @Test
    void state_of_a_suspended_node_survives_the_end_of_its_process() {
        stop("b", "c");
        cluster.await("a is suspended", ConsortNode.suspend(cluster.group("a"))::isDone);
        assertFalse(savedFiles("a").isEmpty());
        cluster.kill("a");

        cluster.startAll("a");

        assertEquals(List.of("old"), cluster.history("a").entries);
    }

    private void stop(String... names) {
        for (String name : names) {
            CompletableFuture<Void> left = cluster.group(name).leave();
            cluster.await(name + " has left", left::isDone);
            left.join();
            cluster.kill(name);
            cluster.run(50);
        }
    }

    private Map<String, byte[]> savedFiles(String name) {
        return StopRun.savedFiles(cluster.machine(name).disk());
    }
}
