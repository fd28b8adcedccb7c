package org.consort.host.durable.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.consort.VoterId;
import org.consort.host.base.runtime.Disk;
import org.consort.host.base.runtime.DiskInUseException;
import org.consort.host.base.runtime.JvmDisk;
import org.consort.host.base.runtime.JvmEnvironment;
import org.consort.processes.Program;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a log belongs to one node, and that only one process at a time can use it. */
class LogOwnerTest {

    @TempDir
    private Path folder;

    @Test
    void log_copied_to_another_node_or_group_is_rejected_with_a_suggested_fix() throws IOException {
        try (JvmDisk disk = new JvmDisk(folder)) {
            LogOwner owner = new LogOwner("orders", new VoterId("a", 7));
            owner.check(disk);
            owner.claim(disk);
            LogOwner restarted = new LogOwner("orders", new VoterId("a", 8));
            restarted.claim(disk);
            assertEquals(7, restarted.check(disk).orElseThrow());
            LogFiles.mark(disk);

            for (LogOwner other :
                    List.of(new LogOwner("orders", new VoterId("b", 7)), new LogOwner("bills", new VoterId("a", 7)))) {
                String why = String.valueOf(assertThrows(CorruptLogException.class, () -> other.check(disk))
                        .getMessage());
                assertTrue(why.contains("belongs to node = a, group = orders"), why);
                assertTrue(why.contains("move the directory away"), why);
                assertThrows(CorruptLogException.class, () -> other.claim(disk));
            }
        }
    }

    @Test
    void directory_lock_rejects_a_second_user_until_the_first_user_closes_it() throws IOException {
        JvmDisk first = new JvmDisk(folder);
        try (Disk.Appender file = first.create("one")) {
            file.write(ByteBuffer.allocate(1));
        }
        try (JvmDisk second = new JvmDisk(folder)) {
            String why = String.valueOf(
                    assertThrows(DiskInUseException.class, second::names).getMessage());
            assertTrue(why.contains(folder.toString()), why);
            assertThrows(DiskInUseException.class, () -> second.create("two"));

            first.close();

            assertEquals(List.of("lock", "one"), second.names());
        }
    }

    @Test
    void node_that_has_found_no_directory_keeps_a_second_node_from_filling_it() throws IOException {
        try (JvmEnvironment first = new JvmEnvironment("a", folder, true);
                JvmEnvironment second = new JvmEnvironment("a", folder, true)) {
            first.disk("orders").names();

            assertThrows(DiskInUseException.class, second.disk("orders")::names);
        }
    }

    /** A snapshot may still be in the middle of being written when its node is closed. */
    @Test
    void a_closed_disk_neither_locks_the_directory_again_nor_changes_its_files() throws IOException {
        JvmDisk first = new JvmDisk(folder);
        try (Disk.Appender file = first.create("one")) {
            first.close();

            assertThrows(IOException.class, () -> file.write(ByteBuffer.allocate(1)));
            assertThrows(IOException.class, first::names);
            assertThrows(IOException.class, () -> first.create("two"));
            assertThrows(IOException.class, () -> first.rename("one", "two"));
            assertThrows(IOException.class, () -> first.delete("one"));
        }
        try (JvmDisk second = new JvmDisk(folder)) {
            assertEquals(List.of("lock", "one"), second.names());
            assertEquals(0, Files.size(folder.resolve("one")));
        }
    }

    @Test
    void rejecting_a_second_node_in_this_process_does_not_release_the_lock_to_other_processes() throws Exception {
        try (JvmDisk first = new JvmDisk(folder);
                JvmDisk second = new JvmDisk(folder.resolve("."))) {
            first.create("ours").close();
            assertThrows(DiskInUseException.class, second::names);

            String output = writeFromAnotherProcess();

            assertEquals(List.of("lock", "ours"), first.names());
            assertTrue(output.contains("DiskInUseException"), output);
        }
        String output = writeFromAnotherProcess();
        assertTrue(Files.exists(folder.resolve("theirs")), output);
    }

    private String writeFromAnotherProcess() throws Exception {
        return Program.java(List.of(), OtherProcess.class, folder).run().output();
    }

    static final class OtherProcess {
        private OtherProcess() {}

        public static void main(String[] arguments) throws IOException {
            try (JvmDisk disk = new JvmDisk(Path.of(arguments[0]))) {
                disk.create("theirs").close();
            }
        }
    }
}
