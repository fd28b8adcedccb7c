package org.consort.launcher.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class HomeFoldersTest {

    @TempDir
    Path home;

    private String permissions(String folder) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(home.resolve(folder)));
    }

    @Test
    void path_that_file_install_would_misread_is_refused_before_anything_is_created() {
        for (String reserved : new String[] {",", "${"}) {
            Path odd = home.resolve("a" + reserved + "b}");

            IOException refusal = assertThrows(IOException.class, () -> HomeFolders.prepare(home, odd));

            assertTrue(refusal.getMessage().contains("can't contain '" + reserved + "'"), refusal.getMessage());
            assertFalse(Files.exists(odd));
        }
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "it has no such permissions")
    void new_folders_are_owner_only_and_existing_permissions_are_kept() throws IOException {
        HomeFolders.create(home);

        for (String folder : new String[] {"log", "run", "cache", "data"}) {
            assertEquals("rwx------", permissions(folder));
        }

        Files.setPosixFilePermissions(home.resolve("log"), PosixFilePermissions.fromString("rwxr-x---"));
        HomeFolders.create(home);
        assertEquals("rwxr-x---", permissions("log"), "an operator may let others read it");
    }
}
