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
import org.consort.internal.FileTrees;
import org.consort.scheduler.CheckpointPolicy;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the directories and archives of jobs on one member. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "jobs run only on Linux")
class CheckpointStoreTest {

    @TempDir
    private Path folder;

    private CheckpointStore store;
    private JobDirectory job;

    @BeforeEach
    void open() throws IOException {
        store = new CheckpointStore(folder.resolve("store"));
        job = new JobDirectory(Files.createDirectory(folder.resolve("job")));
    }

    private void shell(String line) throws Exception {
        assertEquals(
                0,
                new ProcessBuilder("sh", "-ec", line)
                        .directory(job.path().toFile())
                        .start()
                        .waitFor());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "touch x; tar -cPf ../forged.tar --transform 's,x,../../escaped,' x",
                "ln -s ../.. up; touch x; tar -cf ../forged.tar --transform 's,^x,up/escaped,' up x",
                "ln -s /etc/passwd link; tar -cf ../forged.tar link",
                "mkdir d; ln -s ../../x d/link; tar -cf ../forged.tar d",
                "ln -s . self; ln -s self/.. up; tar -cf ../forged.tar self up",
                "echo >x; echo >y; tar -c x y | head -c 1024 >../forged.tar",
                "truncate -s 1T holes; tar -cSf ../forged.tar holes",
                "touch x; tar -czf ../forged.tar x",
                "head -c 9999 /dev/zero >x; tar -c x | head -c 5000 >../forged.tar",
                "touch ../forged.tar"
            })
    void malicious_or_corrupt_input_archive_is_rejected_and_leaves_no_files(String forgery) throws Exception {
        shell(forgery);
        try (CheckpointStore.Draft draft =
                store.draft(0, bytes -> true, out -> Files.copy(folder.resolve("forged.tar"), out))) {
            assertThrows(IOException.class, () -> draft.validate(1 << 20));
        }

        assertFalse(Files.exists(folder.resolve("escaped")));
        assertEquals(List.of(), FileTrees.list(folder.resolve("store")));
    }

    @Test
    void packing_and_restoring_preserves_executable_bits_timestamps_and_links() throws Exception {
        shell(
                "mkdir -p a/empty; echo true >a/run; chmod +x a/run; touch -d 2020-01-01 a/run; ln -s ../a/run a/link; ln -s /job/a all");
        ArchiveId id = pack();

        job.restore(out -> out.write(store.read(id, 0, 1 << 20)));

        shell("a/link; [ -d a/empty ]; [ -L all ]; [ \"$(date -r a/run +%Y)\" = 2020 ]");
    }

    @Test
    void tidy_makes_files_readable_and_links_relative_and_deletes_links_to_outside() throws Exception {
        shell(
                "d=$(printf 'caf\\351'); mkdir $d; echo >$d/f; chmod 0 $d/f $d; mkdir a; ln -s /job/b a/link; touch b; ln -s a/../b inside; ln -s /etc out");

        assertEquals(List.of(Path.of("out")), job.tidy());

        pack();
        assertEquals(Path.of("../b"), Files.readSymbolicLink(job.path().resolve("a/link")));
        // Without root, JUnit can't delete a read-only directory whose name is not UTF-8.
        assertTrue(JobDirectory.remove(job.path()));
    }

    @Test
    void job_directory_is_deleted_even_if_it_is_very_deeply_nested_and_read_only() throws Exception {
        shell(
                "n=$(printf %0200d 0); mkdir -p $n; for i in $(seq 30); do mkdir up; mv $n up; mv up $n; done; chmod 500 $n");

        assertTrue(JobDirectory.remove(job.path()));
        assertFalse(Files.exists(job.path()));
    }

    private ArchiveId pack() throws Exception {
        try (CheckpointStore.Draft draft = store.pack(job, () -> true)) {
            ArchiveId id = new ArchiveId("j", 1, 1, draft.sha256());
            draft.save(id);
            return id;
        }
    }

    @Test
    void failed_write_of_an_archive_leaves_the_intact_stored_archive_in_place() throws Exception {
        ArchiveId id = pack();

        assertThrows(
                IOException.class,
                () -> store.add(id, 1, out -> {
                    store.reserve(Long.MAX_VALUE);
                    out.write(new byte[1]);
                }));

        assertTrue(store.verify(id));
        assertEquals(1, FileTrees.list(folder.resolve("store")).size());
        assertEquals(Optional.empty(), ArchiveId.parse(new ArchiveId("../j", 1, 1, id.sha256()).fileName()));
    }

    @Test
    void only_a_created_or_modified_regular_file_counts_as_a_new_checkpoint() throws Exception {
        CheckpointPolicy policy = new CheckpointPolicy("r.*", 1);
        shell("touch r.9 r.10; touch -r r.9 r.10");
        JobDirectory.Matches first = job.find(policy);
        assertEquals(Optional.of(Path.of("r.10")), first.newestSince(JobDirectory.Matches.NONE));

        shell("rm r.9; mkdir r.11; touch r.11/done other; ln -s other r.12");
        assertEquals(Optional.empty(), job.find(policy).newestSince(first));
        assertEquals(
                Optional.of(Path.of("r.11/done")),
                job.find(new CheckpointPolicy("r.*/done", 1)).newestSince(first));

        shell("echo again >r.10");
        assertEquals(Optional.of(Path.of("r.10")), job.find(policy).newestSince(first));
    }
}
