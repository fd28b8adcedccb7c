package org.consort.deployer;

import static org.consort.deployer.TestJar.bundle;
import static org.consort.deployer.TestJar.library;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.consort.feature.FeatureDefinition;
import org.consort.feature.FeatureSet;
import org.consort.spi.feature.FeatureTask;
import org.junit.jupiter.api.Test;
import org.osgi.framework.AllServiceListener;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.osgi.framework.wiring.FrameworkWiring;

/** Tests the installation, update and removal of bundles, and the wiring between them. */
class LifecycleTest extends EmbeddedFelix {

    @Test
    void committing_an_empty_feature_set_writes_no_files_and_starts_no_deferred_container_bundle() {
        AtomicInteger late = offerLateStart(() -> {});
        runtime.commit(new FeatureTask(FeatureSet.EMPTY, List.of(), task().jars(), LONG))
                .join();

        assertEquals(Optional.empty(), runtime.storedAfter(0).join());
        assertFalse(Files.exists(home.resolve("data")));
        assertEquals(0, late.get());
    }

    @Test
    void features_can_import_packages_from_container_bundles_that_start_late() {
        offerLateStart(() ->
                assertDoesNotThrow(() -> install("late", library("http", 1).exports("http"))));
        deploy(feature("shop", bundle("shop", 1).imports("http")));
        assertBundles("shop 1 active");
    }

    @Test
    void prepared_bundle_cannot_start_until_the_start_step_and_is_stored_only_by_the_commit() {
        FeatureTask task = task(feature("shop", bundle("shop", 1)));
        runtime.prepare(task).join();
        Bundle shop = featureBundles().findFirst().orElseThrow();
        assertThrows(BundleException.class, () -> shop.start(Bundle.START_TRANSIENT));
        assertEquals("feature:main/" + task.all().bundles().get(0).sha256(), shop.getLocation());

        runtime.start(task).join();
        assertBundles("shop 1 active");
        assertFalse(shop.adapt(BundleStartLevel.class).isPersistentlyStarted());
        assertEquals(Optional.empty(), runtime.storedAfter(0).join());

        runtime.commit(task).join();
        runtime.commit(task).join();
        assertEquals(List.of("start shop 1"), events);
        assertEquals(task.all(), runtime.storedAfter(0).join().orElseThrow().features());
    }

    @Test
    void feature_update_keeps_the_previous_version_installed_until_commit_or_rollback() {
        FeatureTask first = deploy(feature("shop", bundle("shop", 1)));
        Bundle previous = featureBundles().findFirst().orElseThrow();
        runtime.start(task(feature("shop", bundle("shop", 2)))).join();
        assertBundles("shop 1 installed", "shop 2 active");

        runtime.commit(first).join();
        assertEquals(List.of(previous), featureBundles().toList());
        assertEquals(List.of("start shop 1", "stop shop 1", "start shop 2", "stop shop 2", "start shop 1"), events);

        deploy(feature("shop", bundle("shop", 2)));
        assertBundles("shop 2 active");
    }

    @Test
    void feature_update_keeps_the_bundle_data_area_and_rollback_restores_its_original_contents() throws IOException {
        FeatureTask first = deploy(feature("shop", bundle("shop", 1)));
        Files.createDirectory(orders().getParent());
        Files.writeString(orders(), "two chairs");
        runtime.start(task(feature("shop", bundle("shop", 2)))).join();
        assertEquals("two chairs", Files.readString(orders()));
        Files.writeString(orders(), "damaged");

        runtime.commit(first).join();
        assertEquals("two chairs", Files.readString(orders()));
        deploy(feature("shop", bundle("shop", 3)));
        assertEquals("two chairs", Files.readString(orders()));
    }

    @Test
    void the_data_area_survives_a_rejoin_but_not_the_removal_of_its_feature() throws IOException {
        FeatureTask first = deploy(feature("shop", bundle("shop", 1)));
        Files.createDirectory(orders().getParent());
        Files.writeString(orders(), "two chairs");
        runtime.start(task(feature("shop", bundle("shop", 2)))).join();
        Files.writeString(orders(), "damaged");
        runtime.stop().join();
        runtime.commit(first).join();
        assertEquals("two chairs", Files.readString(orders()));

        Files.writeString(orders(), "a table");
        runtime.stop().join();
        deploy(feature("shop", bundle("shop", 3)));
        assertEquals("a table", Files.readString(orders()));

        deploy();
        deploy(feature("shop", bundle("shop", 1)));
        assertFalse(Files.exists(orders()));
    }

    private Path orders() {
        return featureBundles()
                .filter(each -> each.getState() == Bundle.ACTIVE)
                .findFirst()
                .orElseThrow()
                .getDataFile("open/orders")
                .toPath();
    }

    @Test
    void singleton_bundle_is_replaced_by_a_different_build_with_the_same_version() {
        TestJar shop = bundle("shop", 1).header("Bundle-SymbolicName", "shop;singleton:=true");
        deploy(feature("shop", shop));
        deploy(feature("shop", shop.entry("new", "")));

        assertEquals(List.of("start shop 1", "stop shop 1", "start shop 1"), events);
        assertEquals(
                List.of(true),
                featureBundles().map(each -> each.getEntry("new") != null).toList());
    }

    @Test
    void replacing_a_bundle_stops_its_dependents_first_on_a_deployer_thread_and_then_restarts_them() {
        FeatureDefinition shop = feature("shop", bundle("shop", 1).imports("api"), bundle("other", 1));
        deploy(feature("api", bundle("api", 1).exports("api;version=1")), shop);
        scripts.put("stop shop 1", bundle -> events.add(Thread.currentThread().getName()));
        events.clear();

        deploy(feature("api", bundle("api", 2).exports("api;version=2")), shop);
        assertEquals(
                List.of("stop shop 1", "consort-feature-call", "stop api 1", "start api 2", "start shop 1"), events);
    }

    @Test
    void a_service_is_hidden_from_bundles_of_the_container_that_can_not_import_its_package() throws Exception {
        Bundle importer =
                install("importer", library("importer", 1).header("DynamicImport-Package", "org.consort.deployer"));
        Bundle whiteboard = install("whiteboard", library("whiteboard", 1));
        List<String> notified = new ArrayList<>();
        for (Bundle each : List.of(importer, whiteboard)) {
            each.start();
            each.getBundleContext()
                    .addServiceListener((AllServiceListener) event -> notified.add(each.getLocation()), "(test=1)");
        }
        deploy(feature("api", bundle("api", 1).exports("org.consort.deployer")));

        Bundle provider = featureBundles().findAny().orElseThrow();
        String type = Scripted.class.getName();
        Object service = provider.loadClass(type).getConstructor().newInstance();
        provider.getBundleContext().registerService(type, service, FrameworkUtil.asDictionary(Map.of("test", 1)));

        assertEquals(List.of("whiteboard"), notified);
        assertNull(importer.getBundleContext().getAllServiceReferences(type, null));
        assertEquals(1, whiteboard.getBundleContext().getAllServiceReferences(type, null).length);
    }

    @Test
    void jar_shared_by_two_features_runs_once_and_stays_until_both_are_removed() {
        FeatureDefinition second = feature("second", bundle("shared", 1));
        deploy(feature("first", bundle("shared", 1)), second);
        deploy(second);
        assertEquals(List.of("start shared 1"), events);
        deploy();
        assertBundles();
    }

    @Test
    void fragment_bundles_attach_to_and_detach_from_a_running_host_bundle() {
        FeatureDefinition host = feature("host", bundle("host", 1));
        deploy(host);
        Bundle running = featureBundles().findFirst().orElseThrow();
        deploy(
                host,
                feature(
                        "part",
                        library("part", 1).header("Fragment-Host", "host").entry("text", "")));
        assertBundles("host 1 active", "part 1 resolved");
        assertTrue(running.getResource("text") != null);

        deploy(host);
        assertBundles("host 1 active");
        assertNull(running.getResource("text"));
    }

    @Test
    void bundle_with_a_lazy_activation_policy_is_activated_immediately() {
        deploy(feature("shop", bundle("shop", 1).header("Bundle-ActivationPolicy", "lazy")));
        assertEquals(List.of("start shop 1"), events);
    }

    @Test
    void member_stores_the_jars_of_a_feature_even_if_it_is_not_selected_to_run_it() {
        FeatureTask all = task(feature("shop", bundle("shop", 1).imports("absent")));
        FeatureTask task = new FeatureTask(all.all(), List.of(), all.jars(), LONG);
        runtime.prepare(task).join();
        runtime.commit(task).join();

        assertBundles();
        assertEquals(1, runtime.storedAfter(0).join().orElseThrow().jars().size());
    }

    @Test
    void bundles_outside_features_cannot_be_wired_to_feature_bundles() throws Exception {
        deploy(feature("api", library("api", 1).exports("api")));
        Bundle importer = install("deploy:importer", library("importer", 1).imports("api"));
        Bundle fragment = install("deploy:fragment", library("fragment", 1).header("Fragment-Host", "api"));
        deploy(feature("api", library("api", 2).exports("api")));
        framework.adapt(FrameworkWiring.class).resolveBundles(null);

        assertEquals(List.of(Bundle.INSTALLED, Bundle.INSTALLED), List.of(importer.getState(), fragment.getState()));
    }

    @Test
    void features_of_different_groups_are_isolated_and_may_contain_the_same_jar() throws Exception {
        FeatureDefinition api = feature("api", library("api", 1).exports("api"));
        FeatureDefinition shop = feature("shop", bundle("shop", 1).imports("api"));
        deploy(api);
        FrameworkRuntime other = new FrameworkRuntime(container, join("other"));
        assertFails(other.prepare(task(shop)), "package api");
        assertFails(other.start(task(shop)), "shop 1.0.0 failed to start");

        other.commit(task(api, shop)).join();
        deploy();
        assertBundles("api 1 active", "shop 1 active");
    }

    @Test
    void features_stop_with_their_group_and_stay_on_disk() throws Exception {
        FeatureTask task = deploy(feature("shop", "{'shop': {}}", bundle("shop", 1)));
        runtime.stop().join();

        assertBundles();
        assertNull(admin.listConfigurations(null));
        assertEquals(task.all(), runtime.storedAfter(0).join().orElseThrow().features());
        runtime.commit(task).join();
        assertBundles("shop 1 active");
    }

    @Test
    void commit_restores_stopped_or_uninstalled_bundles_and_removes_leftover_bundles() throws Exception {
        FeatureTask task = deploy(feature("shop", bundle("a", 1), bundle("b", 1)));
        List<Bundle> bundles = featureBundles().toList();
        bundles.get(0).stop();
        bundles.get(1).uninstall();
        install("feature:main/old", bundle("old", 1));

        runtime.commit(task).join();
        assertBundles("a 1 active", "b 1 active");
    }

    @Test
    void commit_still_starts_the_other_bundles_if_one_bundle_fails_to_start() {
        scripts.put("start a 1", bundle -> {
            throw new IllegalStateException("no database");
        });
        assertFails(
                runtime.commit(task(feature("shop", bundle("a", 1), bundle("b", 1)))),
                "bundle a 1.0.0 failed to start",
                "no database");
        assertBundles("a 1 resolved", "b 1 active");
    }

    private AtomicInteger offerLateStart(Runnable start) {
        AtomicInteger runs = new AtomicInteger();
        Runnable counted = () -> {
            runs.incrementAndGet();
            start.run();
        };
        context.registerService(Runnable.class, counted, new Hashtable<>(Map.of("consort.start", "late")));
        return runs;
    }
}
