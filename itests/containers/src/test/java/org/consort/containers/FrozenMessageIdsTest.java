package org.consort.containers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.Node;
import org.consort.NodeSettings;
import org.consort.Outcome;
import org.consort.Receipt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Reads the IDs of messages from a backup at each version level of the host. Each backup has the message {@code first}
 * with the ID {@code frozen}. Never change these files.
 */
class FrozenMessageIdsTest {

    private static final Path BACKUPS = Path.of("src/test/resources/message-ids");

    @TempDir
    private Path data;

    @Test
    void group_at_level_1_refuses_a_different_message_under_a_restored_id() throws IOException {
        try (Node node = restore(BACKUPS.resolve("level-1.backup"), "first")) {
            Group group = join(node);

            assertRefused(submit(group, "other", "frozen"));
            assertTrue(submit(group, "first", "frozen").isDone());
            // The callback that counted the refusal has ended, because a later one has run.
            assertEquals(1, group.statistics().number("calls.refused"));
        }
    }

    @Test
    void group_at_level_0_compares_only_the_messages_that_it_delivers_after_the_level_is_raised() throws IOException {
        Path atLevel0 = data.resolve("level-0");
        Path raised = data.resolve("raised");
        try (Node node = restore(BACKUPS.resolve("level-0.backup"), "first")) {
            Group group = join(node);
            assertEquals(submit(group, "first", "before"), submit(group, "other", "before"));
            backup(group, atLevel0);
        }
        try (Node node = restore(atLevel0, "second")) {
            Group group = join(node);
            group.joined().join();
            group.admin().raiseVersionLevels().join();
            submit(group, "first", "after").orThrow();
            backup(group, raised);
        }
        try (Node node = restore(raised, "third")) {
            Group group = join(node);
            long index = group.readPoint().join().index();

            assertTrue(submit(group, "other", "frozen").orThrow().index() < index);
            assertTrue(submit(group, "other", "before").orThrow().index() < index);
            assertRefused(submit(group, "other", "after"));
        }
    }

    private Node restore(Path backup, String folder) throws IOException {
        Path log = Files.createDirectories(data.resolve(folder).resolve("a").resolve("log-frozen"));
        Files.copy(backup, log.resolve("backup"));
        return Node.start(NodeSettings.named("a").data(data.resolve(folder)).with("tcp", "port", "0"));
    }

    private static Group join(Node node) {
        return node.join(
                GroupSettings.named("frozen").with("abstractions", "control").with("bootstrap.delay.ms", "0"));
    }

    private static void backup(Group group, Path file) throws IOException {
        try (OutputStream out = Files.newOutputStream(file)) {
            group.admin().backup(out).join();
        }
    }

    private static Outcome<Receipt> submit(Group group, String text, String id) {
        return Outcome.of(group.submit(UTF_8.encode(text), id)).join();
    }

    private static void assertRefused(Outcome<Receipt> outcome) {
        assertTrue(
                outcome instanceof Outcome.NotExecuted<?> no && no.reason() == Outcome.Reason.REFUSED,
                outcome.toString());
    }
}
