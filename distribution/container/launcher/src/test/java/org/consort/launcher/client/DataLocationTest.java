package org.consort.launcher.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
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
        assertEquals(home.resolve("data"), location.inUse());
        location.record(folder.resolve("disk"));
        assertEquals(folder.resolve("disk"), location.inUse());

        location.record(home.resolve("state"));
        Path moved = Files.move(home, folder.resolve("moved"));

        assertEquals(moved.resolve("state"), new DataLocation(moved).inUse());
    }

    private static void create(Path data, String name) throws IOException {
        Files.createDirectories(data.resolve(name).getParent());
        Files.createFile(data.resolve(name));
    }
}
