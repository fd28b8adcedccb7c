package org.consort.launcher;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.consort.Delivery;
import org.consort.Force;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.Node;
import org.consort.NodeSettings;
import org.consort.Receipt;
import org.consort.View;
import org.consort.commands.CommandLine;
import org.consort.database.Database;
import org.consort.database.ExtendedDatabase;
import org.consort.database.Key;
import org.consort.database.LockRequest;
import org.consort.host.ConsortNode;
import org.consort.host.base.runtime.Environment;
import org.consort.host.base.runtime.JvmEnvironment;
import org.consort.host.kernel.modules.HostModules;
import org.consort.spi.Settings;
import org.consort.spi.model.Entry;
import org.consort.spi.model.Model;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.model.Snapshot;
import org.consort.spi.model.StateMachine;
import org.consort.spi.model.StateMachineContext;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.spi.transport.TransportFactory;
import org.consort.testkit.transport.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests backup, restore and log export with a durable group in this JVM. The group has a database, and a model that
 * throws on every entry.
 */
class BackupCommandsTest {
    private static final Key KEY = Key.of("k");

    @TempDir
    private Path folder;

    private final List<Node> nodes = new ArrayList<>();
    private Group group;
    private UnaryOperator<GroupSettings> stack =
            settings -> settings.protocol("quorum").with("quorum.storage", "durable");
    private Database database;
    private Path file;
    private volatile long clockAheadMillis;

    @BeforeEach
    void back_up_one_row() throws IOException {
        bootstrap("old");
        database.create("t").join();
        put("saved");
        file = backup("first");
    }

    @AfterEach
    void stop_all() {
        nodes.forEach(Node::close);
        nodes.clear();
    }

    @Test
    void database_revisions_keep_rising_after_a_backup_is_restored_with_the_last_survivor_policy() {
        put("lost");
        long lost = put("lost too");
        stack = settings -> settings.with("policy", "last-survivor");
        restore(file, "new");
        assertTrue(put("new") > lost);
    }

    @Test
    void database_revisions_and_fencing_tokens_keep_rising_whichever_backup_is_restored() throws IOException {
        long token = lock();
        long revision = put("later");
        Path second = backup("second");
        List<String> values = new ArrayList<>();
        for (Path each : List.of(file, second, file)) {
            restore(each, "new" + values.size());
            values.add(value(database));
            assertTrue(put("first") > revision);
            long next = lock();
            assertTrue(next > token);
            token = next;
            revision = put("lost");
        }
        assertEquals(List.of("saved", "later", "saved"), values);
    }

    @Test
    void restored_node_fails_to_start_its_group_if_its_clock_is_behind_the_backups_forced_timeline()
            throws IOException {
        clockAheadMillis = 3_600_000;
        group.admin().changeStack(group.stack(), Force.EVEN_IF_ORDERING).join();
        run(0, "restore", backup("forced"), "--to", log("new"));
        stop_all();
        clockAheadMillis = 0;

        Group restored = start("new");

        assertThrows(CompletionException.class, restored.joined()::join);
        assertContains("clock is too far behind", restored.stateDetail());
    }

    @Test
    void backup_records_its_time_and_an_exported_copy_keeps_it() throws IOException {
        clockAheadMillis = Instant.parse("2100-01-01T00:00:00Z").toEpochMilli() - System.currentTimeMillis() + 1_000;
        Path later = backup("later");
        Path copy = folder.resolve("copy");
        run(0, "log", "export", later, "--to", copy);

        for (String said : List.of(run(0, "log", "verify", copy), run(0, "restore", later, "--to", log("new")))) {
            assertContains("The backup was taken at 2100-01-01T00:0", said);
            assertContains("Z, and complete.", said);
        }
    }

    @Test
    void partial_backup_contains_only_the_selected_rows_and_can_be_restored() throws IOException {
        database.create("other").join();
        database.put("t", Key.of("other"), new byte[1]).join();
        long token = lock();
        try (OutputStream out = Files.newOutputStream(file)) {
            assertThrows(CompletionException.class, group.admin().backup(out, "faulty", Set.of())::join);
            group.admin().backup(out, "database", Set.of("t/k", "t/absent")).join();
        }
        assertFalse(run(0, "log", "dump", file).contains("faulty"));
        String partial = "partial: it lacks everything but some parts of the model 'database'";
        assertContains(partial, run(0, "log", "verify", file));
        assertContains(partial, run(0, "log", "export", file));
        assertContains(partial, run(0, "restore", file, "--to", log("unused")));

        restore(file, "new");
        assertEquals("saved", value(database));
        assertEquals(Set.of("t"), database.tables().keySet());
        assertTrue(database.get("t", Key.of("other")).isEmpty());
        assertTrue(lock() > token);
    }

    @Test
    void a_restored_group_admits_nodes_and_restarts_from_its_own_log() {
        restore(file, "new");
        Group other = start("other", address());
        other.joined().join();
        assertEquals("saved", value(other.get(Database.class)));
        // The second node becomes a voter automatically, but may not be one yet, so add it explicitly before removing
        // it.
        group.admin().changeVoters(Set.of(), Set.of("other")).join();
        group.admin().changeVoters(Set.of("other"), Set.of()).join();
        other.leave().join();
        put("newer");

        bootstrap("new");
        assertEquals("newer", value(database));
    }

    @Test
    void node_with_a_restored_backup_refuses_to_join_a_running_group() {
        run(0, "restore", file, "--to", log("new"));
        Group other = start("new", address());

        assertThrows(CompletionException.class, other.joined()::join);
        assertContains("already running", other.stateDetail());
    }

    @Test
    void damaged_files_are_rejected_and_existing_files_are_never_overwritten() throws IOException {
        stop_all();
        byte[] good = Files.readAllBytes(file);
        byte[] flipped = good.clone();
        flipped[good.length / 2] ^= 1;
        for (byte[] bad : List.of(flipped, Arrays.copyOf(good, good.length - 32), new byte[0])) {
            assertContains("damaged", run(1, "restore", Files.write(folder.resolve("bad"), bad), "--to", log("new")));
            assertFalse(Files.exists(log("new")));
        }
        assertContains("not empty", run(1, "restore", file, "--to", log("old")));
        Path view = Files.createFile(Files.createDirectories(log("crashed")).resolve("view-0000000000000000"));
        run(0, "restore", file, "--to", log("crashed"));
        assertFalse(Files.exists(view));
        assertContains("already exists", run(1, "log", "export", log("old"), "--to", file));
        assertArrayEquals(good, Files.readAllBytes(file));

        run(0, "log", "verify", log("old"));
        try (Stream<Path> files = Files.list(log("old"))) {
            Files.write(
                    files.filter(each -> each.toString().endsWith(".snapshot"))
                            .findFirst()
                            .orElseThrow(),
                    good);
        }
        assertContains("damaged", run(1, "log", "verify", log("old")));
    }

    @Test
    void data_is_restorable_from_a_log_export_that_ends_before_an_entry_that_crashes_a_model() {
        String large = "x".repeat(600_000);
        long last = put(large) - ExtendedDatabase.of(database).tokenBase();
        group.get(Runnable.class).run();
        group.leave().join();
        assertContains("at log index " + (last + 1), group.stateDetail());
        stop_all();

        assertContains((last + 1) + " message to=faulty from=old", run(0, "log", "dump", log("old")));
        assertContains("eHh4".repeat(200_000), run(0, "log", "export", log("old")));
        assertContains("c2F2ZWQ=", run(0, "log", "export", log("old"), "--until", last - 1));
        run(0, "log", "export", log("old"), "--until", last, "--to", folder.resolve("export"));
        assertContains("but its data may be older", run(0, "log", "verify", folder.resolve("export")));
        assertContains(
                "partial: it lacks the entries after index " + (last - 1),
                run(0, "log", "export", folder.resolve("export"), "--until", last - 1, "--to", folder.resolve("cut")));
        restore(folder.resolve("export"), "new");
        assertEquals(large, value(database));
    }

    @Test
    void an_export_includes_the_entries_of_all_epochs_since_the_snapshot_with_their_receipts() {
        List<Receipt> receipts = new ArrayList<>();
        for (int change = 0; change < 2; change++) {
            group.admin()
                    .changeStack(group.stack().with("window.bytes", String.valueOf(65_536 + change)))
                    .join();
            receipts.add(group.submit(ByteBuffer.allocate(1), "id" + change).join());
        }
        put("last");
        stop_all();

        run(0, "log", "export", log("old"), "--to", folder.resolve("export"));
        UnaryOperator<GroupSettings> first = stack;
        stack = settings -> first.apply(settings).with("quorum.window.bytes", "65537");
        restore(folder.resolve("export"), "new");

        assertEquals("last", value(database));
        for (int change = 0; change < 2; change++) {
            assertEquals(
                    receipts.get(change),
                    group.submit(ByteBuffer.allocate(1), "id" + change).join());
        }
    }

    @Test
    void a_stalled_backup_does_not_block_writes_and_its_failure_is_reported() throws IOException {
        CompletableFuture<String> failure = new CompletableFuture<>();
        CompletableFuture<Receipt> stalled = group.admin().backup(new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                throw new IOException(failure.join());
            }
        });
        put("meanwhile");
        assertContains(
                "in progress",
                assertThrows(CompletionException.class, () -> backup("busy")).toString());
        failure.complete("no space");
        assertContains(
                "no space",
                assertThrows(CompletionException.class, stalled::join).toString());
        run(0, "log", "verify", backup("next"));
    }

    @Test
    void overwritten_entries_warning_clears_when_the_review_file_is_deleted() throws IOException {
        stop_all();
        Path entries = Files.createFile(log("old").resolve("overwritten-000000001.review"));
        bootstrap("old");
        Await.real(20_000).until("the warning", () -> group.status().has(Group.Condition.Kind.ENTRIES_OVERWRITTEN));

        Files.delete(entries);

        Await.real(20_000).until("its end", () -> group.status().isHealthy());
    }

    @Test
    void running_node_recreates_the_owner_file_of_its_log_after_the_file_is_deleted() throws IOException {
        Path owner = log("old").resolve("owner");
        String content = Files.readString(owner);

        Files.delete(owner);

        Await.real(20_000).until("the file is back", () -> Files.exists(owner));
        assertEquals(content, Files.readString(owner));
    }

    @Test
    void a_log_without_its_owner_file_can_be_exported() throws IOException {
        stop_all();
        Files.delete(log("old").resolve("owner"));

        String said = run(0, "log", "export", log("old"), "--to", folder.resolve("export"));

        assertContains("'owner' is missing", said);
        assertContains("saved group 'g'", said);
    }

    @Test
    void migration_locks_a_log_once_even_if_it_is_named_twice_and_releases_it_after_a_refusal() {
        stop_all();

        String said = run(1, "migrate", log("old"), log("old").resolve("."), "--to", folder.resolve("converted"));

        assertContains("needs no migration", said);
        bootstrap("old");
    }

    private void restore(Path from, String node) {
        run(0, "restore", from, "--to", log(node));
        bootstrap(node);
    }

    private void bootstrap(String node) {
        stop_all();
        group = start(node);
        group.joined().join();
        database = group.get(Database.class);
    }

    private Group start(String name, String... seeds) {
        Node node = ConsortNode.open(
                NodeSettings.named(name).with("tcp", "port", "0").with("tcp", "bind", "127.0.0.1"),
                new HostModules(load(TransportFactory.class), load(ProtocolFactory.class), load(ModelFactory.class)),
                environment(name));
        nodes.add(node);
        return node.join(
                stack.apply(GroupSettings.named("g").seeds(seeds).with("bootstrap.delay.ms", "0")), new Faulty());
    }

    private Environment environment(String name) {
        Environment real = new JvmEnvironment(name, folder.resolve(name), true);
        return (Environment) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Environment.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "timeBasedId" -> (Object) (real.timeBasedId() + (clockAheadMillis << Short.SIZE));
                    case "wallClockMillis" -> (Object) (real.wallClockMillis() + clockAheadMillis);
                    default -> method.invoke(real, arguments);
                });
    }

    private static <T> List<T> load(Class<T> type) {
        return ServiceLoader.load(type).stream()
                .map(ServiceLoader.Provider::get)
                .toList();
    }

    private String address() {
        return group.view().oldest().addresses().values().iterator().next();
    }

    private Path log(String node) {
        return folder.resolve(node).resolve("log-g");
    }

    private long put(String value) {
        return database.put("t", KEY, value.getBytes(StandardCharsets.UTF_8)).join();
    }

    private static String value(Database of) {
        return of.read("t", KEY).join().orElseThrow().text();
    }

    private long lock() {
        return database.lock(LockRequest.exclusive("t", Key.of("lock")))
                .join()
                .token()
                .index();
    }

    private Path backup(String name) throws IOException {
        try (OutputStream out = Files.newOutputStream(folder.resolve(name))) {
            group.admin().backup(out).join();
        }
        return folder.resolve(name);
    }

    private static String run(int code, String verb, Object... words) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        int actual = new BackupCommands(Path.of(""), out, new PrintStream(out, true, StandardCharsets.UTF_8))
                .run(
                        verb,
                        new CommandLine(
                                "[--to PATH] [--until INDEX] [--drop-service NAME]",
                                Stream.of(words).map(String::valueOf).toList()));
        String said = out.toString(StandardCharsets.UTF_8);
        assertEquals(code, actual, said);
        return said;
    }

    private static void assertContains(String part, String text) {
        assertTrue(text.contains(part), text);
    }

    private static final class Faulty implements ModelFactory, Model, StateMachine {
        private volatile Runnable submit = () -> {};

        @Override
        public String name() {
            return "faulty";
        }

        @Override
        public Class<?> type() {
            return Runnable.class;
        }

        @Override
        public Model create(Settings settings, Group group) {
            return this;
        }

        @Override
        public Object api() {
            return (Runnable) () -> submit.run();
        }

        @Override
        public StateMachine machine(StateMachineContext context) {
            submit = () ->
                    context.submit(ByteBuffer.allocate(1), Delivery.ATOMIC).join();
            return this;
        }

        @Override
        public ByteBuffer apply(Entry entry) {
            throw new IllegalStateException("a bug");
        }

        @Override
        public void viewChanged(View view) {}

        @Override
        public Snapshot snapshot() {
            return out -> {};
        }

        @Override
        public void restore(InputStream in) {}
    }
}
