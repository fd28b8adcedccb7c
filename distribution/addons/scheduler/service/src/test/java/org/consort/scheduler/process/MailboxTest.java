package org.consort.scheduler.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a command cannot trick the node into reading or writing files outside the mailbox. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "jobs run only on Linux")
class MailboxTest {

    @TempDir
    private Path folder;

    @Test
    void symbolic_links_in_place_of_a_request_a_reply_or_the_directory_are_not_followed() throws Exception {
        Path other = Files.createDirectory(folder.resolve("other"));
        Path secret = Files.writeString(other.resolve("a.request"), "secret");
        try (Mailbox mailbox = new Mailbox(folder.resolve("calls"))) {
            Path moved = Files.move(folder.resolve("calls"), folder.resolve("moved"));
            Files.createSymbolicLink(folder.resolve("calls"), other);
            assertEquals(Map.of(), mailbox.take(100));

            Files.createSymbolicLink(moved.resolve("a.request"), secret);
            Files.createSymbolicLink(moved.resolve("a.exit"), secret);
            assertThrows(IOException.class, () -> mailbox.take(100));
            assertThrows(IOException.class, () -> mailbox.answer("a", 0, ByteBuffer.allocate(0)));
        }

        assertEquals("secret", Files.readString(secret));
    }
}
