package org.consort.containers;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.Node;
import org.consort.NodeSettings;
import org.consort.control.Change;
import org.consort.control.ChangeExecution;
import org.consort.control.ChangeHandler;
import org.consort.control.Control;
import org.consort.database.Database;
import org.consort.database.Key;
import org.consort.database.Transaction;
import org.consort.equilibrium.Equilibrium;
import org.consort.equilibrium.MaxMap;
import org.consort.host.base.runtime.Disk;
import org.consort.host.base.runtime.JvmDisk;
import org.consort.host.durable.backup.BackupFile;
import org.consort.host.durable.backup.OfflineLog;
import org.consort.host.durable.storage.SnapshotFile;
import org.consort.memory.Memory;
import org.consort.memory.Session;
import org.consort.objects.DistributedCounter;
import org.consort.objects.DistributedMap;
import org.consort.objects.WorkQueue;
import org.consort.processes.Await;
import org.consort.service.Replicated;
import org.consort.service.Services;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Reads the log and the backup of each format, in a folder that is named after the commit that wrote them. Never change
 * these files: if this test fails, a user's upgrade would fail too. The log and the backup each contain the same data
 * twice, once in the snapshot and once in the entries after it.
 */
@NeedsAddons
class FrozenFilesTest {

    private static final Path RELEASES = Path.of("src/test/resources/formats");
    private static final Path FORMAT_1 = RELEASES.resolve("fd3a8460");
    private static final Path SAVED_STATES = Path.of("src/test/resources/saved/formats");
    private static final List<String> PARTS = List.of("snapshot", "entries");
    private static final String LOG = "log-frozen";
    private static final Order ORDER = new Order(
            new UUID(1, 2),
            "Z\u00fcrich",
            -3,
            0.25,
            true,
            TimeUnit.DAYS,
            new BigDecimal("19.90"),
            Instant.parse("2004-08-01T12:00:00.5Z"),
            Optional.of(Duration.ofMillis(1500)),
            List.of(new Line("tea", 2)),
            Set.of("gift"),
            Map.of("tax", 7L));

    public record Line(String product, int count) {}

    public record Order(
            UUID id,
            String city,
            int priority,
            double discount,
            boolean isPaid,
            TimeUnit unit,
            BigDecimal price,
            Instant placed,
            Optional<Duration> delay,
            List<Line> lines,
            Set<String> tags,
            Map<String, Long> fees) {}

    public interface Till {
        int sell(Line line);
    }

    @TempDir
    private Path data;

    private Path log;

    @BeforeEach
    void createLogDirectory() throws IOException {
        log = Files.createDirectories(data.resolve("a").resolve(LOG));
    }

    static List<Path> releases() throws IOException {
        return list(RELEASES).stream()
                .filter(release -> !release.equals(FORMAT_1))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("releases")
    void node_recovers_from_the_log_files_written_by_each_consort_release(Path release) throws Exception {
        copy(release.resolve(LOG), log);

        assertServesEverything();
    }

    @ParameterizedTest
    @MethodSource("releases")
    void node_restores_the_backup_written_by_each_consort_release(Path release) throws Exception {
        Files.copy(release.resolve("backup"), log.resolve("backup"));

        assertServesEverything();
    }

    @ParameterizedTest
    @ValueSource(strings = {LOG, "backup"})
    void node_restores_what_is_migrated_from_format_1(String file) throws Exception {
        MigrationTest.migrate(log, Set.of(), FORMAT_1.resolve(file));

        assertServesEverything();
    }

    @ParameterizedTest
    @ValueSource(strings = {LOG, "."})
    void files_of_format_1_are_refused_with_the_command_that_converts_them(String folder) throws Exception {
        copy(FORMAT_1.resolve(folder), log);

        assertRefused("consort migrate");
    }

    @ParameterizedTest
    @MethodSource("savedStates")
    void node_resumes_the_saved_state_of_each_format(Path format) throws Exception {
        copy(format, log);

        assertServesEverything();
    }

    static List<Path> savedStates() throws IOException {
        return list(SAVED_STATES);
    }

    @Test
    @EnabledIfSystemProperty(named = "consort.freeze.saved", matches = "\\d+")
    void generate_the_frozen_saved_state_for_a_new_format() throws Exception {
        try (Node node = start(data)) {
            Group group = node.join(GroupSettings.named("frozen").with("bootstrap.delay.ms", "0"));
            PARTS.forEach(part -> write(group, part));
        }
        Files.delete(log.resolve("lock"));
        copy(log, SAVED_STATES.resolve(System.getProperty("consort.freeze.saved")));
    }

    @ParameterizedTest
    @CsvSource({
        ".log,      CNSTLOG1,         CNSTLOG2",
        ".snapshot, CNSTSNP2,         CNSTSNP3",
        "backup,    Consort backup 1, Consort backup 2"
    })
    void file_in_a_newer_format_is_rejected_with_the_format_name_and_left_unchanged(
            String suffix, String ours, String newer) throws Exception {
        Path release = RELEASES.resolve("0a8d3a74e");
        copy(suffix.equals("backup") ? release : release.resolve(LOG), log);
        // The node must recognize the newer format from the first bytes alone.
        Files.writeString(file(suffix), newer + "\n" + "?".repeat(100));

        assertRefused("format '" + newer + "'", "reads '" + ours + "'");
    }

    @Test
    void group_state_in_a_newer_format_is_rejected_with_the_format_name() throws Exception {
        // The format version is the byte after the length of the snapshot's first piece.
        rewriteSnapshot(
                content -> content.substring(0, Integer.BYTES) + (char) 99 + content.substring(Integer.BYTES + 1));

        assertRefused("format 'group state 99'");
    }

    @Test
    void model_state_in_a_newer_format_is_rejected_with_the_format_name() throws Exception {
        // "4BDC" is the format tag CDB4 in little-endian byte order.
        rewriteSnapshot(content -> content.replace("4BDC", "5BDC"));

        assertRefused("model 'database' has format 'CDB5'");
    }

    @Test
    @EnabledIfSystemProperty(named = "consort.freeze", matches = "[0-9a-f]{8,}")
    void generate_the_frozen_log_and_backup_for_a_new_release() throws Exception {
        Path release = Files.createDirectory(RELEASES.resolve(System.getProperty("consort.freeze")));
        try (Node node = start(data.resolve("first"));
                OutputStream backup = Files.newOutputStream(log.resolve("backup"))) {
            Group group = join(node);
            write(group, "snapshot");
            group.admin().backup(backup).join();
        }
        try (Node node = start(data)) {
            Group group = join(node);
            group.joined().join();
            // Change the stack, so that the log and the backup span two epochs.
            group.admin()
                    .changeStack(group.stack().with("window.bytes", "65536"))
                    .join();
            write(group, "entries");
        }
        try (Disk disk = new JvmDisk(log);
                OutputStream backup = Files.newOutputStream(release.resolve("backup"))) {
            BackupFile.write(OfflineLog.read(disk), Instant.now(), backup);
        }
        Files.delete(log.resolve("lock"));
        copy(log, release.resolve(LOG));
    }

    private static void write(Group group, String part) {
        group.joined().join();
        Database database = group.get(Database.class);
        database.create(part).join();
        database.submit(Transaction.builder()
                        .put(part, Key.of("chairs"), "twelve".getBytes(UTF_8))
                        .add(part, Key.of(7), 42)
                        .build())
                .join();
        DistributedMap.of(group, "orders", String.class, Order.class).put(part, ORDER);
        DistributedCounter.of(group, part).addAndGet(5);
        WorkQueue.of(group, part, Line.class).add(new Line("cups", 6));

        group.get(Memory.class).create(part, 16).join();
        Session session = Session.on(group.get(Memory.class));
        session.region(part).setDouble(8, Math.PI);
        session.release().join();

        var positions = group.get(Equilibrium.class).agreement(part, new MaxMap());
        positions.open().join();
        positions.propose(Map.of("reader", 9L));
        positions.freeze().join();

        group.get(Control.class).register(part, new Accepting());
        group.get(Control.class).submit(Change.of(part, "2.0")).join();
        till(group, part).sell(new Line("tea", 3));
    }

    private void assertServesEverything() throws InterruptedException {
        try (Node node = start(data)) {
            Group group = join(node);
            group.joined().join();
            group.readPoint().join();
            for (String part : PARTS) {
                assertHas(group, part);
            }
            assertEquals(
                    PARTS,
                    group.get(Control.class).history().records().stream()
                            .map(change -> change.type())
                            .toList());
        }
    }

    private static void assertHas(Group group, String part) throws InterruptedException {
        Database database = group.get(Database.class);
        assertEquals(
                "twelve", database.get(part, Key.of("chairs")).orElseThrow().text());
        assertEquals(42, database.get(part, Key.of(7)).orElseThrow().number());
        assertEquals(
                ORDER,
                DistributedMap.of(group, "orders", String.class, Order.class).get(part));
        assertEquals(5, DistributedCounter.of(group, part).get());
        try (var item =
                WorkQueue.of(group, part, Line.class).poll(Duration.ZERO).orElseThrow()) {
            assertEquals(new Line("cups", 6), item.value());
        }
        assertEquals(Math.PI, Session.on(group.get(Memory.class)).region(part).getDouble(8));
        assertEquals(
                Map.of("reader", 9L),
                group.get(Equilibrium.class)
                        .frozen(part, new MaxMap())
                        .orElseThrow()
                        .value());
        assertEquals(3 + 1, till(group, part).sell(new Line("tea", 1)));
    }

    private void assertRefused(String... names) throws Exception {
        Map<String, String> before = contents();
        try (Node node = start(data)) {
            Group group = join(node);

            Await.until("the refusal", () -> group.state() == Group.State.LEFT, group::stateDetail);
            for (String name : names) {
                assertTrue(group.stateDetail().contains(name), group.stateDetail());
            }
        }
        assertEquals(before, contents());
    }

    private void rewriteSnapshot(UnaryOperator<String> change) throws IOException {
        copy(RELEASES.resolve("0a8d3a74e").resolve(LOG), log);
        try (Disk disk = new JvmDisk(log)) {
            byte[] content = SnapshotFile.read(disk, "000001-000001.snapshot", InputStream::readAllBytes);
            SnapshotFile snapshot = new SnapshotFile(disk, 1, 1);
            snapshot.write(out ->
                    out.write(change.apply(new String(content, ISO_8859_1)).getBytes(ISO_8859_1)));
            snapshot.publish();
        }
    }

    private Path file(String suffix) throws IOException {
        return list(log).stream()
                .filter(file -> file.toString().endsWith(suffix))
                .findFirst()
                .orElseThrow();
    }

    private Map<String, String> contents() throws IOException {
        Map<String, String> contents = new TreeMap<>();
        for (Path file : list(log)) {
            contents.put(file.getFileName().toString(), Files.readString(file, ISO_8859_1));
        }
        contents.remove("lock");
        return contents;
    }

    private static Node start(Path data) {
        return Node.start(NodeSettings.named("a").with("tcp", "port", "0").data(data));
    }

    private static Group join(Node node) {
        return node.join(GroupSettings.named("frozen")
                .protocol("quorum")
                .with("quorum.storage", "durable")
                .with("bootstrap.delay.ms", "0"));
    }

    private static Till till(Group group, String name) {
        Services services = group.get(Services.class);
        services.replicate(Till.class, name, new CountingTill()).release("1").active();
        services.ready(name).join();
        return services.proxy(Till.class, name);
    }

    private static void copy(Path from, Path to) throws IOException {
        Files.createDirectories(to);
        for (Path file : list(from)) {
            if (Files.isRegularFile(file)) {
                Files.copy(file, to.resolve(file.getFileName()));
            }
        }
    }

    private static List<Path> list(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.sorted().toList();
        }
    }

    private static final class Accepting implements ChangeHandler {
        @Override
        public ByteBuffer prepare(ChangeExecution execution) {
            return UTF_8.encode("yes");
        }
    }

    private static final class CountingTill implements Till, Replicated {
        private int sold;

        @Override
        public int sell(Line line) {
            sold += line.count();
            return sold;
        }

        @Override
        public void save(OutputStream out) throws IOException {
            out.write(sold);
        }

        @Override
        public void load(InputStream in) throws IOException {
            sold = in.read();
        }
    }
}
