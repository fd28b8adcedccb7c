package org.consort.containers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.consort.Delivery;
import org.consort.Group;
import org.consort.Node;
import org.consort.NodeSettings;
import org.consort.ProtocolStack;
import org.consort.control.Change;
import org.consort.control.ChangeHandler;
import org.consort.control.Control;
import org.consort.host.ConsortNode;
import org.consort.host.base.runtime.Environment;
import org.consort.host.base.runtime.JvmEnvironment;
import org.consort.host.base.wire.Entries;
import org.consort.host.base.wire.StackEntry;
import org.consort.host.durable.backup.OfflineLog;
import org.consort.host.durable.backup.ReadOnlyDisk;
import org.consort.host.kernel.log.VersionLevels;
import org.consort.host.kernel.modules.HostModules;
import org.consort.spi.ByteWriter;
import org.consort.spi.WireVersion;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.spi.protocol.UndeliveredTail;
import org.consort.spi.transport.TransportFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares the log entries that fixed calls write with frozen files: one for the host, and one for each version level
 * of each model. If they differ, an earlier release may misread what this one writes. Never change these files: give
 * the change a new version level, and record only its file, with {@code -Dconsort.freeze.entries=true}.
 */
@NeedsAddons
class FrozenEntriesTest extends FrozenLogFixture {

    private static final Path FROZEN = Path.of("src/test/resources/entries/formats");
    private static final Map<String, Consumer<EntryRecorder>> SCRIPTS = Map.of(
            "collectives", EntryScripts::collectives,
            "control", EntryScripts::control,
            "database", EntryScripts::database,
            "equilibrium", EntryScripts::equilibrium,
            "features", FeaturesScript::run,
            "memory", EntryScripts::memory,
            "services", EntryScripts::services);

    static Stream<Arguments> levels() {
        return load(ModelFactory.class).stream()
                .flatMap(model -> IntStream.rangeClosed(0, model.wire().minor())
                        .mapToObj(level -> Arguments.of(model.name(), level, model)));
    }

    @ParameterizedTest(name = "{0}, level {1}")
    @MethodSource("levels")
    void model_writes_the_frozen_entries_of_each_level(String name, int level, ModelFactory model) throws IOException {
        assertTrue(SCRIPTS.containsKey(name), "the model needs a script");
        EntryRecorder group = new EntryRecorder(model, level);

        SCRIPTS.get(name).accept(group);

        assertFrozen(name + "-" + level, group.lines);
    }

    @Test
    void host_writes_the_frozen_entries() throws IOException {
        List<String> lines = new ArrayList<>();
        try (Node node = startWithFixedRandomNumbers()) {
            Group group = join(node);
            group.submit(UTF_8.encode("message"), Delivery.ATOMIC).join();
            group.submit(UTF_8.encode("once"), "id").join();
            group.submit(ByteBuffer.allocate(300_000), Delivery.ATOMIC).join();
            group.get(Control.class).register("type", (ChangeHandler) execution -> UTF_8.encode("yes"));
            group.get(Control.class).submit(Change.of("type", "argument")).join();
            group.admin()
                    .changeStack(group.stack().with("window.bytes", "65536"))
                    .join();
            lines.add(EntryRecorder.hex(VersionLevels.raiseEntry(group.view()).buffer()));
        }
        Stream.of(
                        new VersionLevels.Announcement(Map.of("model", new WireVersion(1, 2)), List.of("a")).entry(),
                        new StackEntry.Proposal(3, ProtocolStack.of("ring"), true).write(new ByteWriter()),
                        new StackEntry.Answer(4, 5, false, "why").write(new ByteWriter()),
                        new StackEntry.Endpoint(6, "address").write(new ByteWriter()))
                .forEach(payload -> lines.add(EntryRecorder.hex(payload.buffer())));
        lines.addAll(entriesInLog());

        assertFrozen("host", lines);
    }

    /** Returns each entry with its header. It omits what depends on timing: blocks, and the repeats of an answer. */
    private List<String> entriesInLog() throws IOException {
        List<String> lines = new ArrayList<>();
        Set<ByteBuffer> payloads = new HashSet<>();
        for (UndeliveredTail.Entry entry :
                OfflineLog.read(new ReadOnlyDisk(log(), bytes -> {})).tail()) {
            if (entry instanceof UndeliveredTail.Ordered ordered) {
                ByteBuffer bytes = ordered.block().slab().bytes();
                for (int i = 0, at = ordered.block().offset();
                        i < ordered.block().entries();
                        i++) {
                    int length = Entries.HEADER + Entries.length(bytes, at);
                    if (payloads.add(bytes.slice(at + Entries.HEADER, length - Entries.HEADER))) {
                        lines.add(EntryRecorder.hex(bytes.slice(at, length)));
                    }
                    at += length;
                }
            }
        }
        return lines;
    }

    private Node startWithFixedRandomNumbers() {
        Environment real = new JvmEnvironment("a", data.resolve("a"), true);
        Environment fixed = (Environment) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Environment.class},
                (proxy, method, arguments) -> method.getName().equals("random")
                        ? (Object) 0x0102030405060708L
                        : method.invoke(real, arguments));
        return ConsortNode.open(
                NodeSettings.named("a").with("tcp", "port", "0"),
                new HostModules(load(TransportFactory.class), load(ProtocolFactory.class), load(ModelFactory.class)),
                fixed);
    }

    private static void assertFrozen(String name, List<String> lines) throws IOException {
        Path file = FROZEN.resolve(name + ".txt");
        if (Boolean.getBoolean("consort.freeze.entries") && Files.notExists(file)) {
            Files.write(file, lines, CREATE_NEW);
        }
        assertTrue(Files.exists(file), "record the new level with -Dconsort.freeze.entries=true");
        assertIterableEquals(Files.readAllLines(file), lines, "other bytes than in " + file + " need a new level");
    }

    private static <T> List<T> load(Class<T> type) {
        return ServiceLoader.load(type).stream()
                .map(ServiceLoader.Provider::get)
                .toList();
    }
}
