package org.consort.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consort.processes.Program;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DriverDirectoryTest {

    @TempDir
    private Path parent;

    private int sweepElsewhere() throws Exception {
        return Program.java(List.of(), Sweeper.class, parent).run().code();
    }

    /**
     * The main class of another process. It creates a driver folder, which first removes stale folders, and then exits
     * without removing its own folder.
     */
    static final class Sweeper {
        private Sweeper() {}

        public static void main(String[] arguments) throws Exception {
            Files.createDirectories(
                    DriverDirectory.make(Path.of(arguments[0]), 2).path());
        }
    }

    @Test
    void free_space_is_read_from_the_folder_and_is_unlimited_if_it_cannot_be_determined() throws Exception {
        long byMount = Files.getFileStore(parent).getTotalSpace();

        assertTrue(
                DriverDirectory.free(parent) > 0 && DriverDirectory.free(parent) <= byMount,
                "free: " + DriverDirectory.free(parent));
        assertEquals(Long.MAX_VALUE, DriverDirectory.free(parent.resolve("nowhere")));
        try (DriverDirectory made = DriverDirectory.make(parent, 1)) {
            assertTrue(made.isMountKnown());
        }
    }

    /**
     * Other users can create files in the shared parent directory, and can change the content of a folder that is not
     * private.
     */
    @Test
    void cleanup_does_not_remove_non_private_folders_or_follow_symbolic_links() throws Exception {
        Path elsewhere = Files.createDirectory(parent.resolve("elsewhere"));
        Files.createFile(elsewhere.resolve("log"));
        Path open = Files.createDirectory(parent.resolve("consort-aeron-1"));
        Files.setPosixFilePermissions(open, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.createFile(open.resolve("file"));
        Files.createFile(parent.resolve("consort-aeron-1.lock"));
        Files.createSymbolicLink(parent.resolve("consort-aeron-2"), elsewhere);
        Files.createFile(parent.resolve("consort-aeron-2.lock"));
        Files.createSymbolicLink(parent.resolve("consort-aeron-3.lock"), elsewhere.resolve("log"));

        assertEquals(0, sweepElsewhere());

        assertTrue(Files.exists(open.resolve("file")));
        assertTrue(Files.exists(elsewhere.resolve("log")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"consort-aeron-1", "consort-aeron-1.lock"})
    void stale_folder_is_kept_if_another_user_owns_it_or_its_lock_file(String foreign) throws Exception {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root can give a file to another user");
        Path file = Files.createFile(leftover().resolve("file"));
        Files.setAttribute(parent.resolve(foreign), "unix:uid", 65_534);

        DriverDirectory.make(parent, 2).close();

        assertTrue(Files.exists(file));
    }

    @Test
    void symbolic_link_in_a_stale_folder_is_removed_and_not_followed() throws Exception {
        Path elsewhere = Files.createDirectory(parent.resolve("elsewhere"));
        Path file = Files.createFile(elsewhere.resolve("log"));
        Path leftover = leftover();
        Files.createSymbolicLink(leftover.resolve("driver"), elsewhere);

        DriverDirectory.make(parent, 2).close();

        assertFalse(Files.exists(leftover));
        assertTrue(Files.exists(file));
    }

    /**
     * Simulates a race: a process was killed after removing its folder but not its lock file. Another user then moves a
     * folder to that name, between the cleanup's check and its removal.
     */
    @Test
    void folder_that_appears_next_to_a_stale_lock_file_during_cleanup_is_not_removed() throws Exception {
        Path away = Files.createDirectory(parent.resolve("away"));
        Files.setPosixFilePermissions(away, PosixFilePermissions.fromString("rwxr-xr-x"));
        Path file = Files.createFile(away.resolve("file"));
        Path there = parent.resolve("consort-aeron-1");
        AtomicBoolean stop = new AtomicBoolean();
        FutureTask<Boolean> mover = new FutureTask<>(() -> {
            while (!stop.get()) {
                Files.move(away, there, StandardCopyOption.ATOMIC_MOVE);
                Files.move(there, away, StandardCopyOption.ATOMIC_MOVE);
            }
            return Files.exists(file);
        });
        new Thread(mover).start();

        try {
            for (int i = 0; i < 500; i++) {
                Files.write(parent.resolve("consort-aeron-1.lock"), new byte[0]);
                DriverDirectory.make(parent, 2).close();
            }
        } finally {
            stop.set(true);
        }

        assertTrue(mover.get());
    }

    /** A user who can read the file can lock it. The transport would then wait for its own lock forever. */
    @Test
    void no_other_user_can_open_the_lock_file() throws Exception {
        try (DriverDirectory made = DriverDirectory.make(parent, 1)) {
            Path lock = Path.of(made.path().getParent() + ".lock");
            assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(lock)));
        }
    }

    private Path leftover() throws Exception {
        Files.createFile(parent.resolve("consort-aeron-1.lock"));
        return Files.setPosixFilePermissions(
                Files.createDirectory(parent.resolve("consort-aeron-1")), PosixFilePermissions.fromString("rwx------"));
    }

    /**
     * A regression test for a bug found under load: when a process checked its own lock file, the check released the
     * lock, and the next process removed the folder of a running driver.
     */
    @Test
    void another_process_removes_stale_folders_but_not_folders_in_use() throws Exception {
        DriverDirectory one = DriverDirectory.make(parent, 1);
        Files.createDirectories(one.path());
        DriverDirectory two = DriverDirectory.make(parent, 1);
        Files.createDirectories(two.path());
        assertEquals(0, sweepElsewhere());
        assertTrue(Files.exists(one.path()));
        assertTrue(Files.exists(two.path()));
        assertEquals(6, parent.toFile().list().length, "what the other process made was left behind");
        one.close();
        two.close();

        DriverDirectory.make(parent, 1).close();
        assertEquals(0, parent.toFile().list().length);
        assertFalse(Files.exists(one.path()));
    }
}
