package org.consort.deployer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consort.feature.FeatureArchive;
import org.consort.feature.FeatureDefinition;
import org.consort.feature.FeatureSet;
import org.consort.spi.feature.FeatureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

class FeatureStoreTest {

    @TempDir
    Path folder;

    private final FeatureTask first = task(1, "one");
    private final FeatureTask second = task(2, "two");

    @Test
    void commit_after_prepare_and_rollback_both_succeed_when_no_new_file_can_be_written() throws IOException {
        store().commit(first);
        store().prepare(second);
        assertEquals(first.all(), stored());
        // Make every further write fail: each write first deletes write.tmp, which is now a non-empty directory.
        Files.createDirectories(folder.resolve("main/write.tmp/full"));

        store().commit(withSource(first, "unused"));
        store().commit(withSource(second, "unused"));
        assertEquals(second.all(), stored());
        assertFails(() -> store().prepare(task(3, "three")), "Check its free space");
    }

    @Test
    void cleanup_keeps_only_committed_files_and_they_are_accessible_only_to_the_file_owner() throws IOException {
        store().commit(first);
        store().prepare(second);
        store().retain(first.all());

        try (Stream<Path> files = Files.list(folder.resolve("main"))) {
            assertEquals(Set.of(index(), jar(first)), files.collect(Collectors.toSet()));
        }
        assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(folder.resolve("main"))));
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(index())));
    }

    @Test
    void jar_that_does_not_match_its_digest_is_not_stored() {
        assertFails(() -> store().prepare(withSource(first, "owe")), "does not match its SHA-256");
        assertFalse(Files.exists(jar(first)));
    }

    @Test
    void io_error_in_the_middle_of_copying_a_jar_is_reported() {
        InputStream failing = new InputStream() {
            @Override
            public int read() throws IOException {
                throw new IOException("No space left on device");
            }

            @Override
            public int read(byte[] to, int offset, int length) throws IOException {
                return read();
            }
        };
        FeatureTask.JarSource source = bundle -> new SequenceInputStream(new ByteArrayInputStream(bytes("o")), failing);

        assertFails(
                () -> store().prepare(new FeatureTask(first.all(), List.of(), source, first.timeout())),
                "No space left");
    }

    @Test
    void damaged_stored_jar_is_reported_when_read_and_is_repaired_by_the_next_commit() throws IOException {
        store().commit(first);
        Files.writeString(jar(first), "owe");
        assertEquals(Optional.empty(), store().readAfter(1));
        assertFails(() -> store().readAfter(0), "missing or damaged");

        store().commit(first);
        assertEquals(
                List.of(ByteBuffer.wrap(bytes("one"))),
                List.copyOf(store().readAfter(0).orElseThrow().jars().values()));
        assertTrue(
                store().readAfter(0).orElseThrow().jars().values().stream().allMatch(ByteBuffer::isDirect),
                "restored jars take no heap");
    }

    @Test
    void a_damaged_index_is_moved_aside() throws IOException {
        store().commit(first);
        byte[] flipped = Files.readAllBytes(index());
        flipped[10]++;
        for (byte[] damaged : List.of(flipped, new byte[0])) {
            Files.write(index(), damaged);
            assertEquals(Optional.empty(), store().readAfter(0));
            assertArrayEquals(damaged, Files.readAllBytes(folder.resolve("main/index.damaged")));
        }
    }

    @Test
    void commit_replaces_the_stored_features_even_if_they_have_a_higher_revision() throws IOException {
        store().commit(second);
        store().commit(first);
        assertEquals(first.all(), stored());
    }

    private FeatureStore store() {
        return new FeatureStore(folder.resolve("main"));
    }

    private FeatureSet stored() throws IOException {
        return store().readAfter(0).orElseThrow().features();
    }

    private Path index() {
        return folder.resolve("main/index");
    }

    private Path jar(FeatureTask task) {
        return store().jar(task.all().bundles().get(0));
    }

    private static FeatureTask task(long revision, String jar) {
        FeatureDefinition feature = FeatureArchive.builder("test:shop:1", "{}")
                .bundle("test:shop:1", bytes(jar))
                .build()
                .definition();
        return new FeatureTask(
                new FeatureSet(revision, List.of(feature)),
                List.of(),
                bundle -> new ByteArrayInputStream(bytes(jar)),
                Duration.ZERO);
    }

    private static FeatureTask withSource(FeatureTask task, String jar) {
        return new FeatureTask(task.all(), List.of(), bundle -> new ByteArrayInputStream(bytes(jar)), Duration.ZERO);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static void assertFails(Executable call, String part) {
        EmbeddedFelix.assertSays(assertThrows(IOException.class, call), part);
    }
}
