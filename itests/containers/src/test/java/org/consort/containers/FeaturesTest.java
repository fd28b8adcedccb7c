package org.consort.containers;

import static org.consort.containers.FeatureNode.Behaviour.BE_UNHEALTHY;
import static org.consort.containers.FeatureNode.Behaviour.BLOCK;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.stream.Stream;
import org.consort.containers.FeatureNode.Behaviour;
import org.consort.containers.FeatureNode.Command;
import org.consort.containers.ReplicatedServiceTest.Caller;
import org.consort.processes.Await;
import org.consort.processes.ProcessCluster;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests features in three containers. Each test starts with a group that runs some version of the feature {@code shop}
 * and no other feature, and must leave the group in that state. After a test fails, the next test creates a new group.
 */
@Tag("full")
@NeedsAddons
class FeaturesTest {

    private static final int MORE_CALLS = 50;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private static Path folder;

    private static Optional<FeatureGroup> shared = Optional.empty();
    private static TestFeature shop;
    private static int versions;

    @RegisterExtension
    static final AfterEachCallback REMOVE_AFTER_FAILURE = context -> {
        if (context.getExecutionException().isPresent()) {
            remove();
        }
    };

    private FeatureGroup group;

    /** The group's three members, in the order in which they joined. */
    private FeatureNode oldest;

    private FeatureNode middle;
    private FeatureNode youngest;

    @BeforeEach
    void provide_a_group() throws Exception {
        if (shared.isEmpty()) {
            List<TestHome> homes = TestHome.make(Files.createTempDirectory(folder, ""), "a", "b", "c");
            shared = Optional.of(new FeatureGroup(homes, ProcessCluster.onLoopback()));
            shared.get().bootstrap();
            shop = next("shop");
            shared.get().named("a").deploy("install", shop, "").result().expect(0);
        }
        group = shared.get();
        String[] names = group.awaitIdle().get("members").split(",", -1);
        oldest = group.named(names[0]);
        middle = group.named(names[1]);
        youngest = group.named(names[2]);
    }

    @AfterAll
    static void remove() throws Exception {
        if (shared.isPresent()) {
            shared.get().close();
            shared = Optional.empty();
        }
    }

    @Test
    void feature_that_does_not_resolve_at_one_member_is_rolled_back_at_all_members() throws Exception {
        TestFeature callers = callers().where("role=worker");
        oldest.deploy("install", callers, "").result().expect(0);
        TestFeature reader = next("reader").importing(Jars.LOAD);

        oldest.deploy("install", reader, "--dry-run")
                .result()
                .expect(1)
                .prints("c: failed")
                .prints(Jars.LOAD);
        group.assertRuns(shop, callers);
        oldest.deploy("install", reader, "")
                .result()
                .expect(1)
                .prints("rolled back: c: ")
                .prints(Jars.LOAD);

        group.assertRuns(shop, callers);
        assertEquals(List.of(), group.starts(reader));
        oldest.shell("feature remove callers").expect(0);
        group.assertRuns(shop);
    }

    @Test
    void feature_that_contains_a_model_is_installed_but_the_model_is_ignored_and_logged() throws Exception {
        TestFeature carrier = next("carrier").providingModel();

        oldest.deploy("install", carrier, "").result().expect(0);

        assertTrue(youngest.home.log().contains("CONSORT-H610 group=test model=stowaway"), youngest.home::log);
        oldest.shell("feature remove carrier").expect(0);
        group.assertRuns(shop);
    }

    @Test
    void a_failing_health_check_returns_all_members_to_the_previous_version_and_configuration() throws Exception {
        TestFeature next = next("shop");
        oldest.order(next, BE_UNHEALTHY);

        middle.deploy("update", next, "--timeout 2s").result().expect(1).prints("the till is empty");

        assertEquals(List.of(youngest, middle, oldest), group.starts(next));
        group.assertRuns(shop);
        youngest.shell("feature history --last 1").prints("the till is empty");
    }

    @ParameterizedTest
    @EnumSource(names = {"BLOCK", "IGNORE_INTERRUPTS"})
    void bundle_activator_that_blocks_causes_the_deployment_to_roll_back(Behaviour blocking) throws Exception {
        TestFeature next = next("shop");
        Path order = middle.order(next, blocking);

        oldest.deploy("update", next, "--timeout 2s").result().expect(1).prints("rolled back: " + middle + ": ");

        assertEquals(List.of(youngest, middle), group.starts(next));
        group.assertRunsAt(oldest, shop);
        group.assertRunsAt(youngest, shop);
        if (blocking == Behaviour.IGNORE_INTERRUPTS) {
            // No framework can remove a bundle while its activator runs.
            Files.delete(order);
        }
        group.assertRuns(shop);
    }

    @Test
    void deployment_commits_after_its_submitter_crashes_and_the_submitter_applies_it_before_it_is_ready()
            throws Exception {
        TestFeature next = next("shop");
        Path first = youngest.order(next, BLOCK);
        Path absent = oldest.order(next, BLOCK);
        Command update = oldest.deploy("update", next, "");
        group.awaitStart(next, youngest);

        oldest.kill();
        update.result().expect(FeatureNode.NO_ANSWER);
        Files.delete(first);
        String last = group.awaitIdle(List.of(middle, youngest)).get("last");
        assertEquals("COMMITTED UPDATE " + next.id(), last.strip());
        shop = next;

        oldest.start();
        Await.until(
                "the absent member starts the new version",
                () -> {
                    assertFalse(oldest.isReady());
                    return group.starts(next).contains(oldest);
                },
                oldest.home::log);
        assertFalse(oldest.isReady());
        Files.delete(absent);
        Await.until("it is ready", oldest::isReady, oldest.home::log);
        group.assertRunsAt(oldest, shop);
        group.assertRuns(shop);
    }

    @Test
    void member_killed_during_a_feature_update_restarts_with_the_previous_version_and_its_data() throws Exception {
        for (Path area : dataAreas(youngest)) {
            Files.writeString(Files.createDirectories(area).resolve("orders"), "two chairs");
        }
        TestFeature next = next("shop");
        middle.order(next, BLOCK);
        Command update = oldest.deploy("update", next, "");
        group.awaitStart(next, middle);

        youngest.kill();
        update.result().expect(1).prints("rolled back: " + youngest + " left the group");
        youngest.start();

        Await.until("it is ready", youngest::isReady, youngest.home::log);
        group.assertRunsAt(youngest, shop);
        group.assertRuns(shop);
        assertEquals(List.of(youngest, middle), group.starts(next));
        for (Path area : dataAreas(youngest)) {
            assertEquals("two chairs", Files.readString(area.resolve("orders")));
        }
    }

    /** Returns the data areas in Felix's cache of the bundles that belong to features. */
    private static List<Path> dataAreas(FeatureNode node) throws IOException {
        List<Path> areas = new ArrayList<>();
        try (Stream<Path> bundles = Files.list(node.home.folder().resolve("cache/bundles"))) {
            for (Path bundle : bundles.toList()) {
                Path info = bundle.resolve("bundle.info");
                if (Files.exists(info) && Files.readString(info).contains("feature:")) {
                    areas.add(bundle.resolve("data"));
                }
            }
        }
        assertFalse(areas.isEmpty());
        return areas;
    }

    @Test
    void the_latest_features_run_again_after_all_nodes_were_stopped_even_if_the_bootstrap_node_missed_them()
            throws Exception {
        group.named("a").stop();
        shop = next("shop");
        group.named("b").deploy("update", shop, "").result().expect(0);
        group.named("b").stop();
        group.named("c").stop();

        group.startStopped();

        group.assertRuns(shop);
    }

    @Test
    void replicated_services_are_updated_under_load_standbys_first_without_losing_or_repeating_a_call()
            throws Exception {
        TestFeature callers = callers();
        oldest.deploy("install", callers, "").result().expect(0);
        installRegistersWithPrimary(middle);
        awaitMoreCalls();

        TestFeature registers = next("registers").providingRegisters();
        oldest.deploy("update", registers, "").result().expect(0);

        assertEquals(List.of(youngest, oldest, middle), group.starts(registers));
        awaitMoreCalls();
        group.assertRuns(shop, callers, registers);
        List<Caller> clients = group.nodes.stream().map(FeaturesTest::caller).toList();
        for (Caller caller : clients) {
            assertEquals("{}", caller.account("report").get("others"), "calls that failed");
        }
        ReplicatedServiceTest.assertNothingLost(clients, () -> group.diagnostics(group.nodes));
        oldest.shell("feature remove registers").expect(0);
        oldest.shell("feature remove callers").expect(0);
        group.assertRuns(shop);
    }

    /**
     * Installs the cash register feature so that this node is the primary. The first replica of a service becomes its
     * primary, so the other nodes are blocked until then.
     */
    private void installRegistersWithPrimary(FeatureNode primary) throws Exception {
        TestFeature registers = next("registers").providingRegisters();
        List<Path> orders = new ArrayList<>();
        for (FeatureNode other : group.nodes) {
            if (!other.equals(primary)) {
                orders.add(other.order(registers, BLOCK));
            }
        }
        Command install = primary.deploy("install", registers, "");
        Await.until("a primary", () -> primary().isPresent(), install.output()::toString);
        for (Path order : orders) {
            Files.delete(order);
        }
        install.result().expect(0);
        assertEquals(Optional.of(primary.name()), primary());
    }

    private Optional<String> primary() throws InterruptedException {
        Matcher first = ReplicatedServiceTest.FIRST.matcher(
                oldest.shell("service list --json").output());
        return first.find() ? Optional.of(first.group(1)) : Optional.empty();
    }

    private void awaitMoreCalls() throws Exception {
        for (FeatureNode node : group.nodes) {
            long before = calls(node);
            Await.until("more calls", () -> calls(node) > before + MORE_CALLS, node.home::log);
        }
    }

    private static long calls(FeatureNode node) throws Exception {
        return Long.parseLong(caller(node).account("report").get("acknowledged"));
    }

    private static Caller caller(FeatureNode node) {
        return command -> ReplicatedServiceTest.account(
                node.shell("test:account " + command).output());
    }

    private static TestFeature next(String name) {
        return new TestFeature(folder, name, ++versions);
    }

    /**
     * Returns a feature with a bundle that exports the interface of the cash register services and calls those
     * services.
     */
    private static TestFeature callers() throws IOException {
        Map<String, String> headers = Map.of(
                "Bundle-SymbolicName", "clients",
                "Export-Package", Jars.LOAD,
                "Import-Package", "org.osgi.framework,org.consort,org.consort.service",
                "Only-Calls", "true");
        Path jar = folder.resolve("clients-1.jar");
        Jars.bundle(jar, headers, Jars.LOAD, "ServiceLoad", "Load", "CashRegister", "CashRegisterObject");
        return next("callers").bundle("org.example:clients:1");
    }
}
