package org.consort.vertx;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.json.JsonObject;
import io.vertx.core.shareddata.LocalMap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.consort.Health;
import org.consort.junit.ConsortExtension;
import org.consort.objects.DistributedMap;
import org.consort.processes.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Each HA verticle runs once, when nodes are cut off or crash. */
class HighAvailabilityTest {

    @RegisterExtension
    final ConsortExtension consort = ConsortExtension.withMembers(3)
            .settings(settings -> settings.protocol("quorum")
                    .with("quorum.storage", "durable")
                    .with("suspicion.timeout.ms", "1000")
                    .with("database.lock.delay.ms", "0"));

    private final List<Instance> started = new ArrayList<>();
    private int quorumSize = 1;

    /** Is listed in a local map until Vert.x closes its resources. Its configuration says how it misbehaves. */
    public static final class Probe extends VerticleBase {

        @Override
        public Future<?> start() {
            if (vertx.sharedData().getLocalMap("faults").containsKey("start")) {
                return Future.failedFuture("the port is taken");
            }
            LocalMap<String, String> running = vertx.sharedData().getLocalMap("running");
            running.put(deploymentID(), config().getString("name"));
            ((ContextInternal) context).addCloseHook(closed -> {
                running.remove(deploymentID());
                closed.succeed();
            });
            JsonObject child = config().getJsonObject("child");
            return child == null ? Future.succeededFuture() : deployProbe(vertx, child);
        }

        @Override
        public Future<?> stop() {
            return switch (config().getString("stop", "")) {
                case "fails" -> Future.failedFuture("the file is gone");
                case "hangs" ->
                    vertx.sharedData().getLocalMap("faults").containsKey("stop")
                            ? Promise.promise().future()
                            : Future.succeededFuture();
                default -> Future.succeededFuture();
            };
        }
    }

    private record Instance(Vertx vertx, ConsortClusterProvider cluster) {

        List<String> running() {
            return vertx.sharedData().<String, String>getLocalMap("running").values().stream()
                    .sorted()
                    .toList();
        }

        void awaitRunning(String... names) throws Exception {
            Await.until("the verticles " + List.of(names), () -> running().equals(List.of(names)), this::running);
        }

        void undeploy(String name) {
            Map.copyOf(vertx.sharedData().<String, String>getLocalMap("running"))
                    .forEach((id, running) -> {
                        if (running.equals(name)) {
                            vertx.undeploy(id).await();
                        }
                    });
        }

        List<String> problems() {
            return cluster.health().problems().stream()
                    .filter(problem -> problem.subject().equals("vertx"))
                    .map(Health.Problem::message)
                    .toList();
        }

        void awaitProblem(String part) throws Exception {
            Await.until(part, () -> problems().toString().contains(part), this::problems);
        }
    }

    @BeforeEach
    void awaitVoters() {
        Await.until(
                "three voters",
                () -> consort.groups().stream().allMatch(group -> group.status().failureTolerance() == 1));
    }

    @AfterEach
    void close() {
        // Closing fails if a verticle's stop does.
        started.forEach(instance -> instance.vertx().close().otherwiseEmpty().await());
    }

    private Instance start(String member, String... verticles) {
        VertxOptions options = new VertxOptions().setHAEnabled(true).setQuorumSize(quorumSize);
        options.getEventBusOptions().setHost("127.0.0.1");
        ConsortClusterProvider cluster = new ConsortClusterProvider(consort.group(member));
        Vertx vertx = Vertx.builder()
                .with(options)
                .withClusterManager(cluster)
                .buildClustered()
                .await();
        started.add(new Instance(vertx, cluster));
        for (String name : verticles) {
            deployProbe(vertx, JsonObject.of("name", name)).await();
        }
        return new Instance(vertx, cluster);
    }

    private static Future<String> deployProbe(Vertx vertx, JsonObject config) {
        return vertx.deployVerticle(
                Probe.class.getName(),
                new DeploymentOptions().setHa(config.getBoolean("ha", true)).setConfig(config));
    }

    /** Returns how many verticles the group lists for each node. */
    private Map<String, Integer> listed(String member) {
        Map<String, Integer> counts = new HashMap<>();
        DistributedMap.of(consort.group(member), "vertx_ha", String.class, String.class)
                .forEach((id, entry) ->
                        counts.put(id, HaEntry.of(entry).verticles().size()));
        return counts;
    }

    private void crash(List<String> members) {
        members.forEach(consort::pause);
        members.forEach(consort::kill);
    }

    @Test
    void cut_off_node_stops_its_verticles_however_they_fail_and_leaves_them_to_the_majority() throws Exception {
        Instance a = start("a");
        Instance c = start("c");
        JsonObject grandchild = JsonObject.of("name", "grandchild", "ha", false, "stop", "fails");
        JsonObject child = JsonObject.of("name", "child", "ha", false, "child", grandchild);
        deployProbe(c.vertx(), JsonObject.of("name", "parent", "child", child)).await();
        deployProbe(c.vertx(), JsonObject.of("name", "stuck", "stop", "hangs")).await();
        deployProbe(c.vertx(), JsonObject.of("name", "local", "ha", false)).await();
        c.vertx().sharedData().getLocalMap("faults").put("stop", "hangs");

        consort.cut("c");

        c.awaitRunning("local");
        c.awaitProblem("has not finished stopping");
        a.awaitRunning("child", "grandchild", "parent", "stuck");
        consort.heal();
        Await.until("the return", () -> !c.problems().toString().contains("waits for the group"));
        assertEquals(List.of("local"), c.running());
        assertEquals(Map.of(a.cluster().getNodeId(), 2, c.cluster().getNodeId(), 0), listed("a"));
    }

    @Test
    void returning_node_starts_the_verticles_that_nobody_took_over_and_they_fail_over_once() throws Exception {
        Instance c = start("c", "one", "two");
        JsonObject child = JsonObject.of("name", "child");
        deployProbe(c.vertx(), JsonObject.of("name", "parent", "child", child)).await();
        LocalMap<String, String> faults = c.vertx().sharedData().getLocalMap("faults");
        faults.put("start", "fails");

        consort.cut("c");
        consort.awaitView("a", "b");
        c.awaitRunning();
        c.awaitProblem("waits for the group");
        consort.heal();
        c.awaitProblem("the port is taken");
        faults.clear();

        Await.until("the end of the problems", () -> c.problems().isEmpty());
        assertEquals(List.of("child", "one", "parent", "two"), c.running());
        c.undeploy("child");
        c.undeploy("parent");
        Instance a = start("a");
        consort.kill("c");
        Await.until("the failover", () -> listed("a").size() == 1);
        assertEquals(List.of("one", "two"), a.running());
    }

    @Test
    void verticle_that_vertx_deploys_again_after_a_lost_quorum_fails_over_once() throws Exception {
        quorumSize = 2;
        Instance b = start("b");
        Instance a = start("a", "one");
        b.vertx().close().await();
        a.awaitRunning();
        quorumSize = 1;
        Instance c = start("c");
        a.awaitRunning("one");
        deployProbe(a.vertx(), JsonObject.of("name", "two")).await();

        consort.kill("a");

        Await.until("the failover", () -> listed("c").size() == 1);
        assertEquals(List.of("one", "two"), c.running());
    }

    @Test
    void first_node_of_a_new_cluster_takes_no_verticle_from_a_node_that_was_only_cut_off() throws Exception {
        Instance c = start("c", "old");
        consort.cut("c");
        consort.awaitView("a", "b");
        c.awaitRunning();
        Instance a = start("a", "new");

        consort.heal();

        c.awaitRunning("old");
        assertEquals(Map.of(a.cluster().getNodeId(), 1, c.cluster().getNodeId(), 1), listed("a"));
    }

    @Test
    void verticles_of_a_cluster_that_has_crashed_as_a_whole_are_not_deployed_again() throws Exception {
        List.of("a", "b", "c").forEach(member -> start(member, "old"));
        // The others get no evidence of c's crash.
        consort.pause("c");
        crash(List.of("a", "b"));

        consort.start("a");
        consort.start("b");
        Instance a = start("a", "new");
        consort.kill("c");
        start("b").vertx().close().await();

        Await.until("the end of all other entries", () -> listed("a").size() == 1);
        assertEquals(List.of("new"), a.running());
    }

    @Test
    void survivor_takes_over_although_the_group_resumes_only_when_a_crashed_node_restarts() throws Exception {
        start("a", "of a");
        start("b", "of b");
        Instance c = start("c", "of c");
        crash(List.of("a", "b"));
        c.awaitRunning();

        consort.start("a");
        Instance a = start("a");

        Await.until(
                "the failover", () -> listed("a").size() == 2 && c.problems().isEmpty());
        List<String> all = new ArrayList<>(a.running());
        all.addAll(c.running());
        assertEquals(List.of("of a", "of b", "of c"), all.stream().sorted().toList());
    }
}
