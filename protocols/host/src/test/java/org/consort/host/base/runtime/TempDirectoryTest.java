package org.consort.host.base.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TempDirectoryTest {

    @Test
    void only_the_directories_of_processes_that_have_ended_are_deleted(@TempDir Path folder) throws IOException {
        DataDirectory data = new DataDirectory(folder);
        Path own = data.createTempDirectory();
        Path ownFile = data.createTempFile();
        Files.createFile(folder.resolve(ownFile.getFileName().toString().replaceFirst("\\d+", "2000000000")));
        Path running = Files.createDirectory(folder.resolve(
                "tmp-" + ProcessHandle.current().parent().orElseThrow().pid() + "-1-1"));
        Path foreign = Files.createDirectory(folder.resolve("tmp-notes"));
        Files.createDirectories(folder.resolve("tmp-2000000000-1-1/log"));
        Files.createDirectories(folder.resolve("tmp-" + ProcessHandle.current().pid() + "-1-1/log"));

        data.deleteStaleTempDirectories();

        try (Stream<Path> left = Files.list(folder)) {
            assertEquals(Set.of(own, ownFile, running, foreign), left.collect(Collectors.toSet()));
        }
    }
}
