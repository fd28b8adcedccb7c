package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import org.consort.Node;
import org.consort.database.Database;
import org.consort.database.Key;
import org.consort.database.Row;
import org.consort.feature.FeatureDefinition;
import org.consort.feature.Features;
import org.consort.host.durable.backup.BackupFile;
import org.consort.host.durable.backup.OfflineLog;
import org.consort.host.durable.backup.ReadOnlyDisk;
import org.consort.host.durable.backup.SavedState;
import org.consort.launcher.migration.Migration;
import org.consort.launcher.migration.OldBackup;
import org.consort.service.Replicated;
import org.consort.service.Services;
import org.consort.spi.service.JsonCall;
import org.consort.spi.service.ServiceInvoker;
import org.junit.jupiter.api.Test;

/**
 * Converts the logs of three nodes of format 1. Never change these files; see {@link FrozenFilesTest}. Each service is
 * a {@link Diary}. The entries after the snapshots create, fetch, withdraw and remove services, and have calls that
 * were refused, and calls with JSON and a repeated ID.
 */
@NeedsAddons
class MigrationTest extends FrozenLogFixture {

    private static final Path NODES = Path.of("src/test/resources/formats/fd3a8460/three-nodes");
    private static final Path[] LOGS = {NODES.resolve("a"), NODES.resolve("b"), NODES.resolve("c")};

    /** What the services answered just before the nodes were killed. */
    private static final Map<String, String> SUMMARIES = Map.of(
            "active-at-a", "13 232228569",
            "active-fetched", "12 -383642241",
            "active-late", "6 -968677212",
            "parts-at-c", "12 -1964446207",
            "parts-fetched", "12 -1889319686",
            "whole", "13 1646154994");

    public interface OtherDiary {
        String summary();
    }

    private static final class WithoutAdd extends Diary.Whole implements OtherDiary, Replicated {}

    /** Puts the converted backup into a node's log directory. */
    static void migrate(Path log, Set<String> dropped, Path... paths) throws IOException {
        List<SavedState> copies = new ArrayList<>();
        for (Path path : paths) {
            copies.add(
                    Files.isDirectory(path)
                            ? OfflineLog.read(new ReadOnlyDisk(path, bytes -> {}))
                            : OldBackup.read(
                                    new ReadOnlyDisk(path.getParent(), bytes -> {}),
                                    path.getFileName().toString(),
                                    Instant.EPOCH));
        }
        try (OutputStream out =
                Files.newOutputStream(Files.createDirectories(log).resolve("backup"))) {
            new Migration(copies).convert(dropped, out);
        }
    }

    @Test
    void services_of_all_nodes_continue_with_their_states_and_ids() throws IOException {
        migrate(log(), Set.of(), LOGS);

        try (Node node = start(data)) {
            Services services = join(node).get(Services.class);
            assertEquals(SUMMARIES, summaries(services));

            JsonCall repeated = new JsonCall(
                    "whole", "add", List.of(Map.of("text", "json", "mood", new BigDecimal(7)), List.of("tag")), "once");
            assertThrows(CompletionException.class, ((ServiceInvoker) services).invoke(repeated)::join);
        }
        try (Node node = start(data)) {
            assertEquals(SUMMARIES, summaries(join(node).get(Services.class)));
        }
    }

    @Test
    void one_node_lacks_only_the_states_that_have_not_passed_through_its_log() throws IOException {
        assertLacks("[active-at-a, parts-at-c]", NODES.resolve("b"));
        assertLacks("[parts-at-c]", NODES.resolve("a"));
        assertLacks("[parts-at-c]", NODES.resolve("b.backup"), NODES.resolve("a"), NODES.resolve("b"));

        migrate(log(), Set.of("parts-at-c"), NODES.resolve("a"));

        Map<String, String> kept = new TreeMap<>(SUMMARIES);
        kept.remove("parts-at-c");
        try (Node node = start(data)) {
            assertEquals(kept, summaries(join(node).get(Services.class)));
        }
    }

    @Test
    void object_that_lacks_a_method_of_the_imported_calls_does_not_serve() throws IOException {
        migrate(log(), Set.of(), LOGS);

        try (Node node = start(data)) {
            Services services = join(node).get(Services.class);
            services.replicate(OtherDiary.class, "active-at-a", new WithoutAdd())
                    .active();

            assertThrows(CompletionException.class, services.ready("active-at-a")::join);
        }
    }

    @Test
    void features_of_an_encrypted_container_are_kept_from_its_snapshot_and_its_entries() throws IOException {
        migrate(log(), Set.of(), NODES.resolveSibling("container"));

        try (Node node = start(data)) {
            assertEquals(
                    List.of("first", "second"),
                    join(node).get(Features.class).installed().features().stream()
                            .map(FeatureDefinition::name)
                            .toList());
        }
    }

    @Test
    void export_of_an_old_log_is_converted_too_but_not_together_with_another_group() throws IOException {
        Path export = data.resolve("export");
        try (OutputStream out = Files.newOutputStream(export)) {
            BackupFile.write(OfflineLog.read(new ReadOnlyDisk(LOGS[0], bytes -> {})), Instant.EPOCH, out);
        }
        assertLacks("[parts-at-c]", export);

        String refusal = assertThrows(
                        IOException.class, () -> migrate(log(), Set.of(), export, NODES.resolveSibling(LOG)))
                .getMessage();
        assertTrue(refusal.contains("different groups"), refusal);
    }

    @Test
    void log_without_services_opens_with_and_without_a_conversion() throws IOException {
        Path old = NODES.resolveSibling("without-services");
        Path converted = data.resolve("converted");
        copy(old, log());
        migrate(converted.resolve(data.relativize(log())), Set.of(), old);

        for (Path folder : List.of(data, converted)) {
            try (Node node = start(folder)) {
                Row row =
                        join(node).get(Database.class).get("t", Key.of("first")).orElseThrow();
                assertEquals("three", row.text());
                assertEquals(7371021617254405L, row.revision());
            }
        }
    }

    @Test
    void files_of_format_2_are_not_converted() {
        Path current = NODES.resolve("../../0a8d3a74e");
        for (Path path : List.of(current.resolve(LOG), current.resolve("backup"))) {
            String refusal = assertThrows(IOException.class, () -> migrate(log(), Set.of(), path))
                    .getMessage();
            assertTrue(refusal.contains("needs no migration"), refusal);
        }
    }

    private void assertLacks(String services, Path... paths) {
        String refusal = assertThrows(IOException.class, () -> migrate(log(), Set.of(), paths))
                .getMessage();
        assertTrue(refusal.contains("the services " + services), refusal);
    }

    private static Map<String, String> summaries(Services services) {
        Map<String, String> summaries = new TreeMap<>();
        for (String name : services.list().keySet()) {
            var builder = services.replicateWith(
                    Diary.class, name, () -> name.startsWith("parts") ? new Diary.InParts() : new Diary.Whole());
            var unused = name.startsWith("active") ? builder.active() : builder.hotStandby();
            services.ready(name).join();
            summaries.put(name, services.proxy(Diary.class, name).summary());
        }
        return summaries;
    }
}
