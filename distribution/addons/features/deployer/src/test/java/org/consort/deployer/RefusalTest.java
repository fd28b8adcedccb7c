package org.consort.deployer;

import static org.consort.deployer.TestJar.bundle;
import static org.consort.deployer.TestJar.library;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.consort.feature.FeatureDefinition;
import org.consort.spi.feature.FeatureTask;
import org.junit.jupiter.api.Test;

/** Tests the features that a member rejects without affecting the running bundles. */
class RefusalTest extends EmbeddedFelix {

    @Test
    void all_unsatisfied_requirements_are_reported_together() {
        TestJar shop = bundle("shop", 1)
                .imports("absent,api;version=\"[2,3)\",extra;resolution:=optional")
                .header("DynamicImport-Package", "*")
                .header("Require-Bundle", "base")
                .header("Require-Capability", "gpu;filter:=\"(cores>=8)\",later;effective:=active");
        assertFails(
                runtime.prepare(task(feature("shop", shop, library("api", 1).exports("api;version=1")))),
                "bundle shop 1.0.0 needs package absent, which no bundle provides; bundle shop 1.0.0 needs package api",
                "package api of version >= 2.0.0 and < 3.0.0, but the available versions are 1.0.0",
                "needs bundle base, which no bundle provides",
                "needs the capability gpu (cores>=8)");
        runtime.commit(task()).join();
        assertBundles();
    }

    @Test
    void removing_a_feature_that_another_feature_depends_on_is_rejected() {
        FeatureDefinition shop = feature("shop", bundle("shop", 1).imports("api"));
        deploy(feature("api", library("api", 1).exports("api")), shop);

        assertFails(runtime.prepare(task(shop)), "bundle shop 1.0.0 needs package api");
        assertEquals(List.of("start shop 1"), events);
    }

    @Test
    void uses_constraint_violation_is_detected_during_prepare() {
        FeatureDefinition feature = feature(
                "shop",
                library("log", 1).exports("log;version=1"),
                library("log", 2).exports("log;version=2"),
                library("api", 1).exports("api;uses:=log").imports("log;version=\"[1,2)\""),
                library("shop", 1).imports("api,log;version=2"));
        assertFails(runtime.prepare(task(feature)), "can't be resolved together", "Uses constraint violation");
    }

    @Test
    void fragment_whose_host_is_a_container_bundle_or_the_framework_is_refused() throws Exception {
        install("deploy:host", library("host", 1));
        assertFails(
                runtime.prepare(task(feature("part", library("part", 1).header("Fragment-Host", "host")))),
                "needs the host host, which must be a bundle of a feature");
        assertRefused(
                feature("part", library("part", 2).header("Fragment-Host", "system.bundle; extension:=framework")),
                "extends the framework");
    }

    @Test
    void bundles_that_are_part_of_consort_or_already_in_the_deploy_folder_are_refused() throws Exception {
        install("reference:ring", library("consort-ring", 1));
        install("deploy:mine", library("mine", 1));

        assertRefused(feature("a", library("consort-ring", 2)), "is part of Consort", "deploy/", "consort upgrade");
        assertRefused(feature("a", library("mine", 1)), "is already installed at this node, from deploy:mine");
    }

    @Test
    void only_library_bundles_may_run_beside_a_different_version_in_the_container() throws Exception {
        install("reference:server", bundle("server", 1));
        install("reference:json", library("json", 1));

        assertRefused(feature("a", library("server", 2)), "can't run beside the container's version 1.0.0");
        assertRefused(feature("a", bundle("json", 2)), "can't run beside");
        deploy(feature("a", bundle("server", 1), library("json", 2)));
        assertBundles("json 2 active");
    }

    @Test
    void two_different_jars_with_the_same_bundle_name_and_version_are_refused() {
        FeatureTask task = task(
                feature("a", library("api", 1)), feature("b", library("api", 1).entry("new", "")));
        assertFails(runtime.prepare(task), "two different jars of bundle api 1.0.0");
    }

    @Test
    void file_that_is_not_an_osgi_bundle_is_refused() {
        assertRefused(feature("a", "{}", Map.of("test:a:1", new byte[] {1})), "test:a:1 is not a valid jar");
        assertRefused(
                feature("a", "{}", Map.of("test:a:1", TestJar.zip(Map.of("a", new byte[1])))), "is not an OSGi bundle");
    }

    @Test
    void document_whose_id_or_bundles_differ_from_the_feature_definition_is_refused() {
        FeatureDefinition real = feature("a", library("api", 1));
        assertRefused(
                new FeatureDefinition("test:b:1", real.json(), real.bundles(), ""), "another ID or other bundles");
        assertRefused(new FeatureDefinition(real.id(), real.json(), List.of(), ""), "another ID or other bundles");
    }

    private void assertRefused(FeatureDefinition feature, String... parts) {
        assertFails(runtime.prepare(task(feature)), parts);
        assertFails(runtime.commit(task(feature)), parts);
    }
}
