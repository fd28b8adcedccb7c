package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that every model works with every protocol over every transport, and that groups can switch transports under
 * load.
 */
@Tag("full")
class TransportsTest {

    private static final String AERON = "org.consort.transport.aeron-main";

    @TempDir
    private Path folder;

    /** Configures Aeron in addition to TCP, on any free port. */
    private static void addAeron(TestHome home) throws Exception {
        home.configure(AERON, "bind = 127.0.0.1", "port = 0");
    }

    @Test
    void every_model_keeps_working_while_the_group_moves_through_all_protocols_and_transports() throws Exception {
        ContainerGroup.HomeSetup setup = home -> {
            home.useTransport("aeron");
            home.configure("org.consort.transport.tcp-main", "bind = 127.0.0.1", "port = 0");
            home.addToGroup("protocol = quorum");
        };
        List<Path> jars = List.of(
                Jars.databaseLoad(folder),
                Jars.memoryLoad(folder),
                Jars.equilibriumLoad(folder),
                Jars.serviceLoad(folder));
        try (ContainerGroup group = new ContainerGroup(folder, setup, "a", "b", "c")) {
            for (EmbeddedContainer container : group.containers()) {
                container.awaitService("org.consort.spi.transport.Transport", "(consort.transport=tcp)");
                for (Path jar : jars) {
                    container.add(jar);
                }
            }
            LoadBundles rows = DatabaseServiceTest.loads(group.containers());
            LoadBundles sums = MemoryServiceTest.loads(group.containers());
            LoadBundles numbers = EquilibriumServiceTest.loads(group.containers());
            LoadBundles calls = ReplicatedServiceTest.loads(group.containers());
            List<LoadBundles> loads = List.of(rows, sums, numbers, calls);
            String self = group.ask(0, "report").get("self");
            awaitProgress(group, loads);

            for (String stack : List.of("quorum tcp", "ring aeron", "ring tcp", "quorum aeron")) {
                group.change(1, stack);
                awaitProgress(group, loads);
            }

            assertEquals(self, group.ask(0, "report").get("self"), "it left the group meanwhile");
            group.awaitEqual();
            group.assertOnlyBusy();
            DatabaseServiceTest.assertNothingLost(rows);
            MemoryServiceTest.assertNothingLost(sums);
            EquilibriumServiceTest.assertAgreed(numbers);
            ReplicatedServiceTest.assertNothingLost(
                    ReplicatedServiceTest.callers(calls), () -> group.get(0).log());
        }
    }

    @Test
    void switch_to_aeron_is_rejected_with_the_reason_if_one_member_lacks_aeron() throws Exception {
        ContainerGroup.HomeSetup setup = home -> {
            if (!home.name().equals("c")) {
                addAeron(home);
            }
        };
        try (ContainerGroup group = new ContainerGroup(folder, setup, "a", "b", "c")) {
            Map<String, String> report = group.ask(0, "stack ring aeron");
            assertTrue(report.get("outcome").startsWith("NotExecuted[reason=REFUSED"), report.toString());
            assertTrue(report.get("outcome").contains("c"), report.get("outcome"));
            assertTrue(report.get("outcome").contains("aeron"), report.get("outcome"));
            System.out.println("refused: " + report.get("outcome"));
            group.awaitProgress(2);
            group.awaitEqual();
            group.assertOnlyBusy();
        }
    }

    private static void awaitProgress(ContainerGroup group, List<LoadBundles> loads) throws Exception {
        for (int i = 0; i < group.size(); i++) {
            group.awaitProgress(i);
        }
        for (LoadBundles each : loads) {
            each.awaitMore();
        }
    }
}
