package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.stream.Stream;
import org.consort.processes.Program;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code consort prepare} on a copy of the distribution. */
@Tag("full")
class ClassArchivesTest {

    @TempDir
    private Path copy;

    private List<Path> archives() throws IOException {
        try (Stream<Path> files = Files.list(copy.resolve("lib"))) {
            return files.filter(file -> file.getFileName().toString().startsWith("classes-"))
                    .toList();
        }
    }

    @Test
    void each_archive_is_created_once_and_regardless_of_the_other() throws Exception {
        Program.of("sh", "-ec", """
                cp -R "$0/bin" "$0/bundles" "$0/etc" "$0/lib" .
                rm -f lib/classes-*
                sed 's,lib/classes-commands,missing/classes-commands,' bin/consort >bin/broken
                """, ConsortScript.distribution().toAbsolutePath())
                .in(copy)
                .run()
                .expect(0);

        Program.of("sh", copy.resolve("bin/broken"), "prepare").run().expect(0).prints("without the class archive");
        assertEquals(1, archives().size());
        Path ofContainers = archives().get(0);
        FileTime dumped = Files.getLastModifiedTime(ofContainers);

        Program.of(copy.resolve("bin/consort"), "prepare").run().expect(0);
        assertEquals(2, archives().size());
        assertEquals(dumped, Files.getLastModifiedTime(ofContainers));
    }
}
