package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Updates bundles repeatedly in containers whose group is under load. */
@Tag("full")
class BundleUpdateTest {

    private static final int TIMES = Integer.getInteger("consort.replacements", 20);

    @TempDir
    private Path folder;

    @Test
    void model_bundle_is_replaced_20_times_under_load_without_a_view_change_or_leak() throws Exception {
        replaces("consort-control");
    }

    @Test
    void protocol_bundle_is_replaced_20_times_under_load_without_a_view_change_or_leak() throws Exception {
        replaces("consort-ring");
    }

    @Test
    @Tag("soak")
    void leader_based_protocol_bundle_is_replaced_20_times_under_load_without_a_view_change_or_leak() throws Exception {
        replaces("consort-quorum", home -> home.addToGroup("protocol = quorum"));
    }

    @Test
    void durable_protocol_bundle_is_replaced_20_times_under_load_without_a_view_change_or_leak() throws Exception {
        replaces("consort-quorum", home -> home.addToGroup("protocol = quorum", "quorum.storage = durable"));
    }

    @Test
    @Tag("soak")
    void ratis_bundle_is_replaced_10_times_under_load_without_a_view_change_or_leak() throws Exception {
        // With a small log, members that join later receive snapshots, and this starts Ratis's static timers.
        replaces("consort-ratis", TIMES / 2, home -> {
            home.deploy(Jars.ratis());
            home.addToGroup("protocol = ratis", "ratis.log.bytes = 262144");
        });
    }

    @Test
    void tcp_transport_bundle_is_replaced_20_times_under_load_without_a_view_change_or_leak() throws Exception {
        replaces("consort-tcp");
    }

    @Test
    @Tag("soak")
    void aeron_transport_bundle_is_replaced_20_times_under_load_without_a_view_change_or_leak() throws Exception {
        replaces("consort-aeron", home -> home.useTransport("aeron"));
    }

    private void replaces(String name) throws Exception {
        replaces(name, home -> {});
    }

    private void replaces(String name, ContainerGroup.HomeSetup setup) throws Exception {
        replaces(name, TIMES, setup);
    }

    private void replaces(String name, int times, ContainerGroup.HomeSetup setup) throws Exception {
        try (ContainerGroup group = new ContainerGroup(folder, setup, "a", "b", "c")) {
            Map<String, String> before = group.ask(1, "report");
            Map<String, String> others = group.ask(0, "report");
            // Replace the bundle once before the leak check starts, because the first replacement creates long-lived
            // threads and files.
            replace(group, name);
            LeakCheck check = new LeakCheck();
            for (int i = 0; i < times; i++) {
                check.watch(group.get(1).bundle(name));
                replace(group, name);
            }

            group.awaitEqual();
            group.assertOnlyBusy();
            Map<String, String> after = group.ask(1, "report");
            assertEquals(before.get("self"), after.get("self"), "it left the group");
            assertEquals(before.get("view.number"), after.get("view.number"), "a view was formed");
            assertEquals(others.get("suspicions"), group.ask(0, "report").get("suspicions"), "others suspected it");
            check.awaitNone();
        }
    }

    private static void replace(ContainerGroup group, String name) throws Exception {
        group.update(1, name, name.equals("consort-ratis") ? Jars.ratis() : Jars.of(name));
        group.awaitProgress(1);
    }
}
