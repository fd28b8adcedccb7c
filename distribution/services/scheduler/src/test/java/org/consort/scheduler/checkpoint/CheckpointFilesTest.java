package org.consort.scheduler.checkpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipOutputStream;
import org.consort.internal.FileTrees;
import org.consort.scheduler.CheckpointPolicy;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The files of checkpoints on one member. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "other systems report renames differently")
class CheckpointFilesTest {

    @TempDir
    private Path folder;

    @Test
    void no_name_and_no_entry_of_an_archive_leaves_its_directory() throws Exception {
        Path archive = folder.resolve("forged.zip");
        for (String path : List.of("../escaped", "a/../../escaped", folder + "/escaped")) {
            try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(archive))) {
                zip.putNextEntry(new ZipEntry(path));
            }

            assertThrows(ZipException.class, () -> CheckpointFiles.unpack(archive, folder.resolve("restart")));
            assertFalse(Files.exists(folder.resolve("escaped")));
            assertEquals(Optional.empty(), ArchiveId.parse(new ArchiveId(path, 1, 1, "0".repeat(64)).fileName()));
        }
    }

    @Test
    void an_archive_cannot_expand_beyond_its_own_size() throws Exception {
        Path archive = folder.resolve("bomb.zip");
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(archive))) {
            zip.putNextEntry(new ZipEntry("r"));
            zip.write(new byte[1 << 20]);
        }

        assertThrows(ZipException.class, () -> CheckpointFiles.unpack(archive, folder.resolve("restart")));
        assertTrue(Files.size(folder.resolve("restart/r")) <= Files.size(archive));
    }

    @Test
    void a_damaged_or_incomplete_copy_does_not_replace_a_good_one() throws Exception {
        CheckpointStore store = new CheckpointStore(folder.resolve("store"));
        ArchiveId id =
                store.pack(Files.writeString(folder.resolve("r"), "good"), sha256 -> new ArchiveId("j", 1, 1, sha256));

        assertFalse(store.add(id, 1, out -> out.write(new byte[1])));
        assertThrows(
                IOException.class,
                () -> store.add(id, 1, out -> {
                    store.reserve(Long.MAX_VALUE);
                    out.write(new byte[1]);
                }));

        assertTrue(store.verify(id));
        assertEquals(1, FileTrees.list(folder.resolve("store")).size());
    }

    @Test
    void a_backlog_is_skipped_even_if_it_overflows_the_watch() throws Exception {
        try (CheckpointDirectory directory =
                new CheckpointDirectory(folder, new CheckpointPolicy("r.*", 1).matcher())) {
            for (int step = 700; step <= 1000; step++) {
                Files.move(
                        Files.writeString(directory.path().resolve("draft"), "x"),
                        directory.path().resolve("r." + step));
            }

            assertEquals(
                    "r.1000", directory.takeNewest().orElseThrow().getFileName().toString());
            assertEquals(Optional.empty(), directory.takeNewest());
        }
    }
}
