package org.consort.host;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.GroupSettings;
import org.consort.NodeSettings;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.spi.transport.Transport;

/** Nodes by name on one {@link TestNetwork}; a node's address is {@code at-NAME}. */
final class TestCluster {

    final TestNetwork network = new TestNetwork();
    final Map<String, ConsortNode> nodes = new TreeMap<>();
    final Map<String, Group> groups = new TreeMap<>();
    final Map<String, TestModules> modules = new TreeMap<>();

    GroupSettings settings = new GroupSettings("orders", "sequencer", "test", List.of(), Map.of());

    /** The protocols of nodes that are started from now on. */
    List<ProtocolFactory> protocols = List.of(new Sequencer.Factory());

    /**
     * The transports of nodes that are started from now on; the address of one is {@code TYPE-NAME}, that of the first
     * {@code at-NAME}.
     */
    List<String> transports = List.of("test");

    /** Further models of nodes that are started from now on. */
    List<ModelFactory> extraModels = List.of();

    TestCluster(String... seeds) {
        List<String> addresses = new ArrayList<>();
        for (String seed : seeds) {
            addresses.add("at-" + seed);
        }
        settings = settings.seeds(addresses.toArray(new String[0]));
    }

    /** Starts a node and has it join. */
    Group start(String name) {
        return start(name, name);
    }

    /** Waits until a module was removed or added; returns whether this was done in place. */
    boolean replaced(CompletableFuture<Boolean> done) {
        network.await("the end of the update", done::isDone);
        return done.join();
    }

    /** Installs a model or protocol as the preferred version, and waits until the group has reconciled. */
    boolean install(String name, Object module) {
        if (module instanceof ModelFactory model) {
            modules.get(name).models.remove(model);
            modules.get(name).models.add(0, model);
        } else {
            modules.get(name).protocols.add(0, (ProtocolFactory) module);
        }
        return replaced(ConsortNode.reconcileModules(group(name)));
    }

    /** Removes a model or protocol, and waits until the group has reconciled. */
    boolean uninstall(String name, Object module) {
        modules.get(name).models.remove(module);
        modules.get(name).protocols.remove(module);
        return replaced(ConsortNode.reconcileModules(group(name)));
    }

    /** Starts a node of this name at the address of another name. */
    Group start(String name, String at) {
        Map<String, Transport> own = new TreeMap<>();
        for (String type : transports) {
            String address = type.equals("test") ? "at-" + at : type + "-" + at;
            own.put(type, new TestTransport(network, type, address));
        }
        TestModules testModules = new TestModules(own, protocols, List.of(new HistoryModel.Factory()));
        testModules.models.addAll(extraModels);
        modules.put(at, testModules);
        ConsortNode node =
                ConsortNode.open(NodeSettings.named(name).property("site", at), testModules, network.environment(at));
        Group group = node.join(settings);
        nodes.put(at, node);
        groups.put(at, group);
        return group;
    }

    /** Starts nodes and waits until all are in one view. */
    void startAll(String... names) {
        for (String name : names) {
            start(name);
        }
        awaitTogether(names);
    }

    /** Waits until these, and no others, are in one view. */
    void awaitTogether(String... names) {
        try {
            network.await("one view of " + List.of(names), () -> areTogether(names));
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + "; " + describe(), e);
        }
    }

    private boolean areTogether(String... names) {
        for (String name : names) {
            Group group = group(name);
            if (group.state() != Group.State.ACTIVE
                    || group.view().size() != names.length
                    || !group.view().contains(group(names[0]).self())
                    || group.view().timeline() != group(names[0]).view().timeline()) {
                return false;
            }
        }
        return true;
    }

    /** Adds an entry at a node and waits until it is ordered. */
    void submit(String at, String text) {
        var outcome = history(at).add(text);
        network.await(text, outcome::isDone);
        assertTrue(history(at).entries.contains(text), outcome.join().toString());
    }

    /** What a node saves from now on of entries that the group lacks. */
    List<Path> rescueFiles(String name) {
        List<Path> files = new ArrayList<>();
        group(name).listen(new GroupListener() {
            @Override
            public void onDivergence(Path file, long index) {
                files.add(file);
            }
        });
        return files;
    }

    String describe() {
        StringBuilder all = new StringBuilder();
        groups.forEach((name, g) -> all.append(name)
                .append('=')
                .append(g.state())
                .append(' ')
                .append(g.stateDetail())
                .append(g.state() == Group.State.JOINING ? "" : g.view())
                .append(' '));
        return all.toString();
    }

    Group group(String name) {
        return java.util.Objects.requireNonNull(groups.get(name));
    }

    HistoryModel history(String name) {
        return group(name).get(HistoryModel.NodeModel.class).now();
    }

    TestTransport transport(String name) {
        return java.util.Objects.requireNonNull(network.transports.get("at-" + name));
    }

    TestTransport transport(String type, String name) {
        return java.util.Objects.requireNonNull(network.transports.get(type + "-" + name));
    }

    void kill(String name) {
        transport(name).kill();
        for (String type : transports) {
            TestTransport other = network.transports.get(type + "-" + name);
            if (other != null) {
                other.kill();
            }
        }
        groups.remove(name);
    }
}
