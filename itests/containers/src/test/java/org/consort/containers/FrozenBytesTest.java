package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.consort.View;
import org.consort.host.base.runtime.Disk;
import org.consort.host.base.runtime.JvmDisk;
import org.consort.host.durable.backup.BackupFile;
import org.consort.host.durable.backup.OfflineLog;
import org.consort.host.durable.backup.ReadOnlyDisk;
import org.consort.host.durable.backup.SavedState;
import org.consort.host.durable.storage.SnapshotFile;
import org.consort.host.kernel.log.GroupSnapshot;
import org.consort.host.kernel.log.VersionLevels;
import org.consort.spi.Settings;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.model.Snapshot;
import org.consort.spi.model.StateMachine;
import org.consort.testkit.abstraction.RecordingContext;
import org.consort.testkit.abstraction.StubGroup;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Reads frozen files, and writes them again. If the bytes differ, an earlier release may misread what this one writes:
 * give the change a new tag or version level, and freeze new files beside the old ones.
 */
@NeedsAddons
class FrozenBytesTest {

    private static final Path FORMAT_2 = Path.of("src/test/resources/formats/0a8d3a74e");
    private static final String SNAPSHOT = "000001-000001.snapshot";

    static List<Path> logs() throws IOException {
        try (Stream<Path> levels = Files.list(Path.of("src/test/resources/levels/formats"))) {
            return Stream.concat(Stream.of(FORMAT_2), levels.sorted())
                    .map(folder -> folder.resolve(FrozenLogFixture.LOG))
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("logs")
    void host_and_models_write_the_snapshots_that_they_have_read(Path log) throws IOException {
        Disk disk = new ReadOnlyDisk(log, bytes -> {});
        byte[] frozen = SnapshotFile.read(disk, SNAPSHOT, InputStream::readAllBytes);
        GroupSnapshot.Head head = OfflineLog.read(disk).head();
        Map<String, Snapshot> models = new TreeMap<>();
        GroupSnapshot.read(new ByteArrayInputStream(frozen), (name, part) -> {
            byte[] state = part.readAllBytes();
            StateMachine machine = machineOf(name, head.view());
            machine.restore(new ByteArrayInputStream(state));
            machine.levelChanged(VersionLevels.of(head).level(name));
            ByteArrayOutputStream written = new ByteArrayOutputStream();
            machine.snapshot().writeTo(written);
            assertArrayEquals(state, written.toByteArray(), name);
            models.put(name, written::writeTo);
        });

        ByteArrayOutputStream written = new ByteArrayOutputStream();
        GroupSnapshot.of(head, models).writeTo(written);
        assertArrayEquals(frozen, written.toByteArray());
    }

    @Test
    void snapshot_file_is_written_as_it_was_read(@TempDir Path folder) throws IOException {
        Path log = FORMAT_2.resolve(FrozenLogFixture.LOG);
        byte[] content = SnapshotFile.read(new ReadOnlyDisk(log, bytes -> {}), SNAPSHOT, InputStream::readAllBytes);
        try (Disk disk = new JvmDisk(folder)) {
            SnapshotFile file = new SnapshotFile(disk, 1, 1);
            file.write(out -> out.write(content));
            file.publish();
        }
        assertArrayEquals(Files.readAllBytes(log.resolve(SNAPSHOT)), Files.readAllBytes(folder.resolve(SNAPSHOT)));
    }

    @Test
    void backup_is_written_as_it_was_read() throws IOException {
        SavedState saved = BackupFile.read(new ReadOnlyDisk(FORMAT_2, bytes -> {}), "backup");
        ByteArrayOutputStream written = new ByteArrayOutputStream();

        BackupFile.write(saved, Instant.EPOCH, written);

        assertArrayEquals(Files.readAllBytes(FORMAT_2.resolve("backup")), written.toByteArray());
    }

    private static StateMachine machineOf(String model, View view) {
        ModelFactory factory = ServiceLoader.load(ModelFactory.class).stream()
                .map(ServiceLoader.Provider::get)
                .filter(each -> each.name().equals(model))
                .findFirst()
                .orElseThrow();
        StubGroup group = new StubGroup(() -> view.oldest().id(), () -> view, Object::new);
        return factory.create(new Settings(model, Map.of()), group).machine(new RecordingContext(group));
    }
}
