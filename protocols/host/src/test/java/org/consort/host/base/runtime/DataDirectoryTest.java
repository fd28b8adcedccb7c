package org.consort.host.base.runtime;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataDirectoryTest {

    @Test
    void a_directory_that_does_not_exist_yet_has_the_free_space_of_its_parent(@TempDir Path parent) {
        assertTrue(new DataDirectory(parent.resolve("not/yet")).freeBytes() > 0);
    }
}
