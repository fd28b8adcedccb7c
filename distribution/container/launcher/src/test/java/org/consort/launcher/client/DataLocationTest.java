package org.consort.launcher.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class DataLocationTest {

    @TempDir
    private Path folder;

    private Path home;
    private DataLocation location;

    @BeforeEach
    void createHome() throws IOException {
        home = folder.resolve("home");
        HomeFolders.create(home);
        Files.writeString(Files.createDirectory(home.resolve("etc")).resolve("container.properties"), "");
        location = new DataLocation(home);
    }

    @Test
    void another_directory_needs_the_state_of_every_group() throws IOException {
        Path last = folder.resolve("last");
        Path next = folder.resolve("next");
        location.record(last);
        create(last, "log-dropped/lock");
        location.check(next);

        create(last, "log-durable/000001-000001.snapshot");
        create(last, "log-memory/saved-1.backup");
        create(next, "log-durable/backup");
        String refusal =
                assertThrows(IOException.class, () -> location.check(next)).getMessage();
        assertTrue(refusal.contains(last.resolve("log-memory").toString()), refusal);

        create(next, "log-memory/saved-1.backup");
        location.check(next);
    }

    @Test
    void directory_in_use_is_the_recorded_one_and_moves_with_its_home() throws IOException {
        assertEquals(home.resolve("data"), location.directory(true));
        location.record(folder.resolve("disk"));
        assertEquals(folder.resolve("disk"), location.directory(true));

        assertEquals(home.resolve("data"), location.directory(false));

        location.record(home.resolve("state"));
        Path moved = Files.move(home, folder.resolve("moved"));

        assertEquals(moved.resolve("state"), new DataLocation(moved).directory(true));
    }

    @Test
    void link_must_lead_to_the_state() throws IOException {
        Path data = home.resolve("link");
        create(folder.resolve("last"), "log-main/backup");
        location.record(Files.createSymbolicLink(data, folder.resolve("last")));
        location.check(data);

        Files.delete(data);
        Files.createSymbolicLink(data, folder.resolve("next"));
        String refusal =
                assertThrows(IOException.class, () -> location.check(data)).getMessage();
        assertTrue(refusal.contains("does not exist"), refusal);

        Files.createDirectory(folder.resolve("next"));
        refusal = assertThrows(IOException.class, () -> location.check(data)).getMessage();
        assertTrue(refusal.contains("the node's state is in"), refusal);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void disk_may_be_empty_but_must_be_mounted() throws IOException {
        Path record = home.resolve("run/data-mount");
        location.record(Path.of("/proc/consort/data"));
        assertEquals("/proc", Files.readString(record));
        location.check(Path.of("/proc/consort/data"));

        Path data = folder.resolve("unmounted/data");
        Files.writeString(record, data.getParent().toString());
        String refusal =
                assertThrows(IOException.class, () -> location.check(data)).getMessage();
        assertTrue(refusal.contains("not mounted"), refusal);

        create(data, "log-copied/backup");
        location.check(data);
        location.record(data);
        assertTrue(Files.notExists(record));
    }

    private static void create(Path data, String name) throws IOException {
        Files.createDirectories(data.resolve(name).getParent());
        Files.createFile(data.resolve(name));
    }
}
