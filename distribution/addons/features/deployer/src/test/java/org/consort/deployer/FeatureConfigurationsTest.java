package org.consort.deployer;

import static org.consort.deployer.TestJar.bundle;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.consort.feature.FeatureDefinition;
import org.consort.spi.feature.FeatureTask;
import org.junit.jupiter.api.Test;
import org.osgi.service.cm.Configuration;

class FeatureConfigurationsTest extends EmbeddedFelix {

    @Test
    void configurations_are_applied_before_bundles_start_and_are_restored_by_a_rollback() throws Exception {
        scripts.put("start shop 1", bundle -> events.add("port " + value("shop~a", "port")));
        FeatureTask first = deploy(feature("shop", "{'shop~a': {'port': 1}}", bundle("shop", 1)));
        assertEquals("shop", admin.listConfigurations(null)[0].getFactoryPid());
        runtime.start(task(feature("shop", "{'shop~a': {'port': 2}, 'new': {}}", bundle("shop", 1))))
                .join();
        runtime.commit(first).join();

        assertEquals(
                List.of("port 1", "port 2", "port 1"),
                events.stream().filter(each -> each.startsWith("port")).toList());
        assertEquals(1, admin.listConfigurations(null).length);
    }

    @Test
    void redeployment_does_not_rewrite_unchanged_configurations_or_restart_their_bundles() throws Exception {
        String configurations = "{'shop': {'hosts': ['a', 'b'], 'ports:int[]': [1], 'tags:Collection<String>': ['x']}}";
        deploy(feature("shop", configurations, bundle("shop", 1)));
        long changes = admin.getConfiguration("shop").getChangeCount();
        deploy(feature("shop", configurations, bundle("shop", 1), bundle("more", 1)));

        assertEquals(changes, admin.getConfiguration("shop").getChangeCount());
        assertEquals(List.of("start shop 1", "start more 1"), events);
    }

    @Test
    void commit_deletes_stale_configurations_of_its_own_group_but_not_of_other_groups() throws Exception {
        configure("stale", Map.of(FeatureConfigurations.OWNER, "main"));
        configure("foreign", Map.of(FeatureConfigurations.OWNER, "other"));
        runtime.commit(task()).join();

        assertEquals(
                List.of("foreign"),
                Stream.of(admin.listConfigurations(null))
                        .map(Configuration::getPid)
                        .toList());
    }

    @Test
    void feature_cannot_set_configurations_that_belong_to_the_container() {
        for (String pid : List.of(
                "org.consort.group~x",
                "org.apache.felix.http",
                "org.apache.felix.fileinstall~x",
                "org.apache.felix.webconsole.internal.servlet.OsgiManager",
                "org.apache.felix.http|jetty")) {
            FeatureTask task = task(feature("a", "{'" + pid + "': {}}"));
            assertFails(runtime.prepare(task), pid + " belongs to the container");
            assertFails(runtime.commit(task), pid + " belongs to the container");
        }
    }

    @Test
    void configuration_that_a_file_also_sets_is_accepted_only_with_the_same_values() throws Exception {
        configure("shop", Map.of("port", "1", "felix.fileinstall.filename", "etc/shop.cfg"));
        assertFails(
                runtime.prepare(task(feature("a", "{'shop': {'port': 2}}"))),
                "already set differently at this node, by etc/shop.cfg");

        deploy(feature("a", "{'shop': {'port': 1}}"));
        deploy();
        assertEquals("1", value("shop", "port"));
    }

    @Test
    void file_install_filename_property_is_removed_from_feature_configurations() throws Exception {
        deploy(
                feature(
                        "a",
                        "{'one': {'felix.fileinstall.filename': 'file:/etc/a.cfg'}, 'two': {'Felix.FileInstall.Filename': 'b'}}"));
        assertEquals(List.of(), FeatureConfigurations.list(admin, "(felix.fileinstall.filename=*)"));
    }

    @Test
    void two_features_may_set_the_same_configuration_only_with_the_same_values() throws Exception {
        FeatureDefinition first = feature("a", "{'shop': {'port': 1}}");
        assertFails(
                runtime.prepare(task(first, feature("b", "{'shop': {'port': 2}}"))),
                "test:a:1 and test:b:1 set configuration shop differently");

        deploy(first, feature("b", "{'shop': {'port': 1}}"));
        deploy(first);
        assertEquals(1L, value("shop", "port"));
    }

    private void configure(String pid, Map<String, Object> values) throws IOException {
        admin.getConfiguration(pid, "?").update(new Hashtable<>(values));
    }

    private Object value(String pid, String key) throws Exception {
        return admin.listConfigurations("(service.pid=" + pid + ")")[0]
                .getProperties()
                .get(key);
    }
}
