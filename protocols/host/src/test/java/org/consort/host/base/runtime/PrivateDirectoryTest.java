package org.consort.host.base.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@DisabledOnOs(value = OS.WINDOWS, disabledReason = "its temporary directory belongs to the user")
class PrivateDirectoryTest {

    @TempDir
    Path shared;

    @Test
    void require_creates_a_private_directory_and_restricts_the_permissions_of_an_existing_one() throws Exception {
        Path directory = shared.resolve("consort-me");
        PrivateDirectory.require(directory);
        assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(directory)));

        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
        PrivateDirectory.require(directory);
        assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(directory)));
    }

    @Test
    void create_makes_all_missing_parent_directories_private() throws Exception {
        Path directory = shared.resolve("data").resolve("log-orders");
        PrivateDirectory.create(directory);
        for (Path created : List.of(directory, directory.getParent())) {
            assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(created)));
        }
    }

    @Test
    void symbolic_link_is_rejected() throws Exception {
        Path link = Files.createSymbolicLink(shared.resolve("consort-me"), shared);
        IOException refused = assertThrows(IOException.class, () -> PrivateDirectory.require(link));
        assertTrue(refused.getMessage().contains("link"), refused.getMessage());
    }

    @Test
    void directory_owned_by_another_user_is_rejected() throws Exception {
        Path directory = Files.createDirectory(shared.resolve("consort-me"));
        try {
            Files.setAttribute(directory, "unix:uid", 4_321);
        } catch (FileSystemException e) {
            assumeTrue(false, "only root can give a directory to another user");
        }
        IOException refused = assertThrows(IOException.class, () -> PrivateDirectory.require(directory));
        assertTrue(refused.getMessage().contains("belongs to user"), refused.getMessage());
    }
}
