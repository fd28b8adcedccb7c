package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.consort.processes.Await;
import org.consort.processes.ProcessCluster;

/**
 * The containers of one group, in separate processes. Checks which bundles and configurations they run without relying
 * on Consort's own reports.
 */
final class FeatureGroup implements AutoCloseable {

    /** The node properties, one entry for each member. Each property selects three of the five members. */
    private static final List<String> PROPERTIES =
            List.of("role=worker", "role=worker, zone=east", "zone=east", "role=worker", "zone=east");

    final List<FeatureNode> nodes = new ArrayList<>();

    final ProcessCluster cluster;
    private final Path folder;

    /** The inventory of each member when no feature is installed. */
    private final Map<FeatureNode, Set<String>> base = new HashMap<>();

    /** Prepares up to five homes, but starts nothing. Closing the group closes the cluster. */
    FeatureGroup(List<TestHome> homes, ProcessCluster cluster) throws IOException {
        this.cluster = cluster;
        folder = homes.get(0).folder().getParent();
        Files.createFile(folder.resolve("starts"));
        for (TestHome home : homes) {
            int number = nodes.size();
            home.configure("org.consort.node", "name = " + home.name(), "properties = " + PROPERTIES.get(number));
            home.addToGroup("features.unprotected = true");
            Jars.frameworkProbe(Files.createDirectories(home.folder().resolve("deploy")));
            nodes.add(new FeatureNode(home, cluster, number + 1));
        }
    }

    /** Starts all containers for the first time. */
    void bootstrap() throws Exception {
        startStopped();
        awaitIdle();
        for (FeatureNode node : nodes) {
            base.put(node, node.inventory());
        }
    }

    void startStopped() throws IOException {
        for (FeatureNode node : nodes) {
            if (!node.isRunning()) {
                node.start();
            }
        }
    }

    FeatureNode named(String name) {
        return nodes.stream().filter(node -> node.name().equals(name)).findAny().orElseThrow();
    }

    /**
     * Waits until all nodes are ready members of one view and no deployment is in progress. Returns the
     * {@code FeatureNode.position()} that they all report.
     */
    Map<String, String> awaitIdle() throws Exception {
        return awaitIdle(nodes);
    }

    /** Waits until exactly these nodes form the view, all are ready, and no deployment is in progress. */
    Map<String, String> awaitIdle(List<FeatureNode> members) throws Exception {
        Map<String, String> position = new TreeMap<>();
        Await.until(members + " are idle", () -> areIdle(members, position), () -> diagnostics(members));
        return position;
    }

    private static boolean areIdle(List<FeatureNode> members, Map<String, String> position) throws Exception {
        position.clear();
        position.putAll(members.get(0).position());
        if (!"".equals(position.get("current")) || position.get("members").split(",", -1).length != members.size()) {
            return false;
        }
        for (FeatureNode member : members) {
            if (!member.position().equals(position) || !member.isReady()) {
                return false;
            }
        }
        return true;
    }

    /** Waits until the group is idle, and checks that it then runs exactly these features. */
    void assertRuns(TestFeature... features) throws Exception {
        assertEquals(List.of(), differences(idleInventories(nodes), List.of(features)), () -> diagnostics(nodes));
    }

    /** Checks that a member runs exactly these features now. */
    void assertRunsAt(FeatureNode member, TestFeature... features) throws Exception {
        assertEquals(List.of(), differences(Map.of(member, member.inventory()), List.of(features)));
    }

    /**
     * Waits until these members are idle and returns their inventories. Retries only if the view has changed in the
     * meantime.
     */
    Map<FeatureNode, Set<String>> idleInventories(List<FeatureNode> members) throws Exception {
        Map<FeatureNode, Set<String>> inventories = new HashMap<>();
        Map<String, String> before;
        do {
            before = awaitIdle(members);
            for (FeatureNode node : members) {
                inventories.put(node, node.inventory());
            }
        } while (!before.equals(awaitIdle(members)));
        return inventories;
    }

    /**
     * Compares the inventories with what these features require, and returns a line for each missing or unexpected
     * item.
     */
    List<String> differences(Map<FeatureNode, Set<String>> inventories, Collection<TestFeature> features)
            throws Exception {
        List<String> differences = new ArrayList<>();
        for (FeatureNode node : inventories.keySet()) {
            Set<String> expected = new TreeSet<>(base.get(node));
            for (TestFeature feature : features) {
                expected.addAll(feature.files());
                if (selects(feature, node)) {
                    expected.addAll(feature.inventory());
                }
            }
            without(expected, inventories.get(node)).forEach(line -> differences.add(node + " lacks " + line));
            without(inventories.get(node), expected).forEach(line -> differences.add(node + " has " + line));
        }
        Collections.sort(differences);
        return differences;
    }

    boolean selects(TestFeature feature, FeatureNode node) {
        return PROPERTIES.get(nodes.indexOf(node)).contains(feature.where());
    }

    private static Set<String> without(Set<String> all, Set<String> some) {
        Set<String> rest = new HashSet<>(all);
        rest.removeAll(some);
        return rest;
    }

    /**
     * Returns the members that have called the activator of this feature version's plug-in, in the order of the calls.
     */
    List<FeatureNode> starts(TestFeature feature) throws IOException {
        try (Stream<String> lines = Files.lines(folder.resolve("starts"))) {
            return lines.flatMap(line -> nodes.stream().filter(node -> line.equals(feature.plugin(node.home))))
                    .toList();
        }
    }

    void awaitStart(TestFeature feature, FeatureNode member) throws Exception {
        Await.until(member + " starts " + feature, () -> starts(feature).contains(member), () -> diagnostics(nodes));
    }

    /** Returns the status of these members, for use in failure messages. */
    String diagnostics(List<FeatureNode> members) {
        StringBuilder all = new StringBuilder("the logs are in " + folder + "\n");
        try {
            for (FeatureNode member : members) {
                all.append(member + ": " + member.position() + "\n");
                all.append(member.shell("status").output() + "\n");
            }
        } catch (IOException | InterruptedException e) {
            all.append(e);
        }
        return all.toString();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
