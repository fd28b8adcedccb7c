package org.consort.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.consort.Force;
import org.consort.Group;
import org.consort.Outcome;
import org.consort.StackChangeResult;
import org.consort.host.base.wire.CrashReport;
import org.consort.internal.FileTrees;
import org.junit.jupiter.api.Test;

/**
 * A node that was left out keeps the group's state until it has received it again, and nothing that only one side had
 * is lost.
 */
class RetainedStateTest {

    /** The other machine never returns. An operator decides. */
    @Test
    void a_node_with_retained_state_can_be_forced_to_continue() {
        TestCluster cluster = new TestCluster("a", "b");
        cluster.network.keepsFiles = true;
        cluster.startAll("a");
        cluster.submit("a", "before");
        Group b = cluster.start("b");
        cluster.network.await("b has the state", () -> b.stateDetail().contains("waiting for a view"));
        cluster.network.reporters.forget("a");
        cluster.kill("a");
        cluster.network.await("b looks for others", () -> b.stateDetail().contains("--force"));
        assertTrue(b.stateDetail().matches(".*Bring the missing nodes back.*--force.*"), b.stateDetail());
        assertTrue(((HostedGroup) b).hasLastCopy());

        CompletableFuture<Outcome<StackChangeResult>> outcome =
                Outcome.of(b.admin().changeStack(b.stack(), Force.IF_BLOCKED));
        cluster.network.await("an outcome", outcome::isDone);
        assertTrue(outcome.join() instanceof Outcome.Done, () -> String.valueOf(outcome.join()));
        cluster.awaitTogether("b");
        assertEquals(List.of("before"), cluster.history("b").entries);
    }

    /** A node that is about to join the group does not throw away what the group has since. */
    @Test
    void retained_state_is_not_forced_while_a_member_is_in_reach() {
        TestCluster cluster = new TestCluster("a", "b", "c");
        cluster.startAll("a", "b", "c");
        for (int delay = 0; delay < 400; delay += 13) {
            cluster.network.cutBoth("at-c", "at-a");
            cluster.network.cutBoth("at-c", "at-b");
            cluster.awaitTogether("a", "b");
            cluster.submit("a", "newer " + delay);
            cluster.network.heal();
            Group c = cluster.group("c");
            cluster.network.await("c joins again", () -> c.state() == Group.State.JOINING);
            cluster.network.run(delay);

            CompletableFuture<Outcome<StackChangeResult>> outcome =
                    Outcome.of(c.admin().changeStack(c.stack(), Force.IF_BLOCKED));
            cluster.network.await("an outcome", outcome::isDone);
            assertFalse(outcome.join() instanceof Outcome.Done, () -> String.valueOf(outcome.join()));
            cluster.awaitTogether("a", "b", "c");
        }
    }

    /**
     * An operator forces the oldest copy to continue, and it has more entries in the end than the state that another
     * node had retained.
     */
    @Test
    void retained_state_that_the_forced_group_lacks_goes_to_a_file() throws IOException {
        TestCluster cluster = withStateRetainedAtC();
        List<Path> files = cluster.rescueFiles("c");

        force(cluster, "d", Force.IF_BLOCKED);
        for (int i = 0; i < 20; i++) {
            cluster.submit("d", "new " + i);
        }
        assertSaves(cluster, files, "kept");
    }

    @Test
    void the_status_names_a_rescue_file_until_it_is_removed() throws IOException {
        TestCluster cluster = withStateRetainedAtC();
        List<Path> files = cluster.rescueFiles("c");
        force(cluster, "d", Force.IF_BLOCKED);
        assertSaves(cluster, files, "kept");
        assertEquals(files, cluster.group("c").status().rescueFiles());

        cluster.kill("c");
        Group restarted = cluster.start("c");
        assertEquals(files, restarted.status().rescueFiles());
        Files.delete(files.get(0));
        cluster.network.await("no file", () -> restarted.status().rescueFiles().isEmpty());
    }

    @Test
    void a_node_holds_on_to_its_state_until_the_rescue_file_is_written() throws IOException {
        TestCluster cluster = withStateRetainedAtC();
        List<Path> files = cluster.rescueFiles("c");
        Path directory = cluster.network.environment("c").dataDirectory().path();
        FileTrees.delete(directory);
        Files.createFile(directory);
        force(cluster, "d", Force.IF_BLOCKED);
        cluster.network.heal();
        cluster.network.await("a condition", () -> cluster.group("c").status().has(Group.Condition.Kind.DISK_FAILING));

        assertTrue(((HostedGroup) cluster.group("c")).hasLastCopy());
        Files.delete(directory);
        cluster.network.await("the file", () -> !files.isEmpty());
        assertSaves(cluster, files, "kept");
        assertFalse(cluster.group("c").status().has(Group.Condition.Kind.DISK_FAILING));
    }

    @Test
    void retained_state_goes_to_a_file_if_a_model_fails_to_continue_with_it() throws IOException {
        TestCluster cluster = withStateRetainedAtC();
        Group c = cluster.group("c");
        cluster.network.await("c looks for others", () -> c.stateDetail().contains("--force"));
        c.admin().changeStack(c.stack(), Force.IF_BLOCKED);
        cluster.network.await("c restores", () -> c.stateDetail().contains("restoring"));

        cluster.history("c").misreadsIn = "viewChanged";
        cluster.network.run(100);

        assertEquals(Group.State.LEFT, c.state());
        try (Stream<Path> files =
                Files.list(cluster.network.environment("c").dataDirectory().path())) {
            Path saved = files.filter(file -> file.toString().endsWith(".backup"))
                    .findAny()
                    .orElseThrow();
            assertTrue(Files.readString(saved, StandardCharsets.ISO_8859_1).contains("kept"));
        }
    }

    /**
     * The node continued with what it had retained. All of that may be missing elsewhere, not only what it has ordered
     * since.
     */
    @Test
    void a_member_that_continued_with_retained_state_saves_all_of_it_when_it_yields() throws IOException {
        TestCluster cluster = withStateRetainedAtC();
        Group c = cluster.group("c");
        cluster.network.await("c looks for others", () -> c.stateDetail().contains("--force"));
        force(cluster, "c", Force.IF_BLOCKED);
        cluster.submit("c", "later");
        List<Path> files = cluster.rescueFiles("c");
        force(cluster, "d", Force.IF_BLOCKED);
        force(cluster, "d", Force.EVEN_IF_ORDERING);

        assertSaves(cluster, files, "kept", "later");
    }

    /**
     * It has only what was ordered since it joined as entries. If it has to yield to a side that was forced, that lacks
     * more than those.
     */
    @Test
    void a_member_that_joined_after_a_split_saves_the_whole_state_when_it_yields() throws IOException {
        TestCluster cluster = new TestCluster("a", "b", "c", "d");
        cluster.startAll("a", "b", "c");
        cutOff(cluster, "c");
        cluster.awaitTogether("a", "b");
        cluster.submit("a", "before d");
        cluster.start("d");
        cluster.awaitTogether("a", "b", "d");
        cluster.submit("d", "after d");
        cluster.kill("a");
        cluster.awaitTogether("b", "d");
        cluster.kill("b");
        cluster.awaitTogether("d");
        List<Path> files = cluster.rescueFiles("d");
        force(cluster, "c", Force.IF_BLOCKED);

        assertSaves(cluster, files, "before d", "after d");
    }

    /** Others wait for a node that has retained the group's state, and for none that has only its files. */
    @Test
    void a_node_that_joins_again_reports_that_it_has_retained_the_state() {
        TestCluster cluster = withStateRetainedAtC();
        HostedGroup c = (HostedGroup) cluster.group("c");
        cluster.network.await("c has read its last view", () -> c.stateDetail().contains("--force"));

        assertEquals(
                List.of(true),
                c.local().orElseThrow().context().notes().reports().stream()
                        .map(CrashReport::isRetained)
                        .toList());
    }

    /** Forcing the group would leave the other node out permanently, although only a setting is wrong. */
    @Test
    void a_member_that_another_node_denies_names_the_setting_instead_of_force() {
        TestCluster cluster = new TestCluster("a", "b");
        cluster.network.keepsFiles = true;
        cluster.startAll("a", "b");
        cluster.network.reporters.forget("b");
        cluster.kill("b");
        Group a = cluster.group("a");
        cluster.network.await("advice", () -> a.stateDetail().contains("--force"));

        cluster.network.changeSecret("at-b");
        Group b = cluster.start("b");
        cluster.network.await("the denial", () -> a.stateDetail().contains("denies access to this node"));
        assertTrue(a.stateDetail().contains("'security'") && !a.stateDetail().contains("--force"), a.stateDetail());
        cluster.network.await("advice", () -> b.stateDetail().contains("secrets"));
        assertFalse(b.stateDetail().contains("bootstrap=always"), b.stateDetail());
    }

    /** Only c has retained the entry "kept"; d is cut off and lacks it; a and b are dead. */
    private static TestCluster withStateRetainedAtC() {
        TestCluster cluster = new TestCluster("a", "b", "c", "d");
        cluster.network.keepsFiles = true;
        cluster.startAll("a", "b", "c", "d");
        cutOff(cluster, "d");
        cluster.awaitTogether("a", "b", "c");
        cluster.submit("a", "kept");
        cluster.network.await("c has it", () -> cluster.history("c").entries.contains("kept"));
        cutOff(cluster, "c");
        cluster.awaitTogether("a", "b");
        cluster.network.heal();
        cutOff(cluster, "d");
        Group c = cluster.group("c");
        cluster.network.await("c joins again", () -> c.state() == Group.State.JOINING);
        cluster.kill("a");
        cluster.kill("b");
        return cluster;
    }

    /** The network heals, and c or d yields to the other one. One file has these entries. */
    private static void assertSaves(TestCluster cluster, List<Path> files, String... entries) throws IOException {
        cluster.network.heal();
        cluster.awaitTogether("c", "d");
        cluster.network.run(1_000);

        assertEquals(1, files.size());
        String saved = Files.readString(files.get(0), StandardCharsets.ISO_8859_1);
        assertTrue(List.of(entries).stream().allMatch(saved::contains), files::toString);
    }

    private static void force(TestCluster cluster, String name, Force how) {
        Group group = cluster.group(name);
        CompletableFuture<Outcome<StackChangeResult>> outcome =
                Outcome.of(group.admin().changeStack(group.stack(), how));
        cluster.network.await("an outcome", outcome::isDone);
        assertTrue(outcome.join() instanceof Outcome.Done, () -> String.valueOf(outcome.join()));
    }

    private static void cutOff(TestCluster cluster, String name) {
        for (String other : List.of("a", "b", "c", "d")) {
            if (!other.equals(name)) {
                cluster.network.cutBoth("at-" + name, "at-" + other);
            }
        }
    }
}
