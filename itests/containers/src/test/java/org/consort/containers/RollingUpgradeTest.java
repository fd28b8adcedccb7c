package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.consort.processes.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests two versions of a bundle in one group. Compatible versions are upgraded node by node under load, and
 * incompatible versions are rejected.
 */
@Tag("full")
class RollingUpgradeTest {

    @TempDir
    private Path folder;

    @Test
    void protocol_and_model_with_a_new_minor_wire_version_are_upgraded_node_by_node() throws Exception {
        Path ring = Jars.withWireVersion("consort-ring", "org/consort/ring/RingFactory.class", "1.9", folder);
        Path control = Jars.withWireVersion(
                "consort-control", "org/consort/control/machine/ControlFactory.class", "1.1", folder);
        try (ContainerGroup group = new ContainerGroup(folder, "a", "b", "c")) {
            String view = group.ask(0, "report").get("view.number");
            for (int i = 0; i < group.size(); i++) {
                group.update(i, "consort-ring", ring);
                group.update(i, "consort-control", control);
                assertEquals(
                        "0.1.1",
                        group.get(i).bundle("consort-ring").getVersion().toString());
                for (int each = 0; each < group.size(); each++) {
                    group.awaitProgress(each);
                }
            }

            group.awaitEqual();
            group.assertOnlyBusy();
            for (int i = 0; i < group.size(); i++) {
                assertTrue(group.ask(i, "report").get("wire.protocols").contains("ring/1.9"), "protocol of " + i);
                assertTrue(group.ask(i, "report").get("wire.models").contains("control/1.1"), "model of " + i);
            }
            assertEquals(view, group.ask(0, "report").get("view.number"), "a view was formed");
        }
    }

    @Test
    void member_with_a_different_major_wire_version_is_rejected_until_it_is_downgraded() throws Exception {
        Path incompatible = Jars.withWireVersion("consort-ring", "org/consort/ring/RingFactory.class", "2.0", folder);
        try (ContainerGroup group = new ContainerGroup(folder, "a", "b", "c")) {
            group.update(2, "consort-ring", incompatible);
            Await.until(
                    "a refusal by the group",
                    () -> group.ask(2, "report")
                            .get("why")
                            .contains("the joiner's protocol 'ring' uses wire version 2.0, but the group uses 1.1"),
                    () -> group.ask(2, "report") + group.get(0).log());
            group.awaitProgress(0);

            group.update(2, "consort-ring", Jars.of("consort-ring"));

            group.get(2).awaitMembers(3);
            group.awaitProgress(2);
            group.awaitEqual();
        }
    }
}
