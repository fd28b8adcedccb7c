package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every model works with every protocol over every transport, and groups move between transports while they work. */
class TransportsTest {

    private static final String AERON = "org.consort.transport.aeron-main";

    @TempDir
    private Path folder;

    /** Aeron beside TCP, at any free port. */
    private static void addAeron(TestHome home) throws Exception {
        home.configure(AERON, "bind = 127.0.0.1", "port = 0");
    }

    private static void awaitTransports(ContainerGroup group) throws Exception {
        for (int i = 0; i < group.size(); i++) {
            group.get(i).awaitService("org.consort.spi.transport.Transport", "(consort.transport=aeron)");
        }
    }

    @ParameterizedTest(name = "{0} over {1}")
    @CsvSource({"ring, tcp", "ring, aeron", "quorum, tcp", "quorum, aeron"})
    void every_model_works_with_every_protocol_over_every_transport(String protocol, String transport)
            throws Exception {
        ContainerGroup.Furnishing furnishing = home -> {
            if (!transport.equals("tcp")) {
                home.meetBy(transport);
            }
            home.addToGroup("protocol = " + protocol);
        };
        List<Path> jars = List.of(
                Jars.databaseLoad(folder),
                Jars.memoryLoad(folder),
                Jars.equilibriumLoad(folder),
                Jars.serviceLoad(folder));
        try (ContainerGroup group = new ContainerGroup(folder, furnishing, "a", "b", "c")) {
            for (EmbeddedContainer container : group.containers()) {
                for (Path jar : jars) {
                    container.add(jar);
                }
            }
            LoadBundles rows = DatabaseServiceTest.loads(group.containers());
            LoadBundles sums = MemoryServiceTest.loads(group.containers());
            LoadBundles numbers = EquilibriumServiceTest.loads(group.containers());
            LoadBundles calls = ReplicatedServiceTest.loads(group.containers());
            for (LoadBundles each : List.of(rows, sums, numbers, calls)) {
                each.awaitMore();
            }
            group.awaitEqual();
            group.assertOnlyBusy();
            DatabaseServiceTest.assertNothingLost(rows);
            MemoryServiceTest.assertNothingLost(sums);
            EquilibriumServiceTest.assertAgreed(numbers);
            ReplicatedServiceTest.assertNothingLost(
                    ReplicatedServiceTest.tellers(calls), () -> group.get(0).log());
        }
    }

    @Test
    void a_group_under_load_moves_from_tcp_to_aeron_and_back_and_no_line_is_lost_or_doubled() throws Exception {
        try (ContainerGroup group = new ContainerGroup(folder, TransportsTest::addAeron, "a", "b", "c")) {
            awaitTransports(group);
            String self = group.ask(0, "report").get("self");
            for (String stack : new String[] {"ring aeron", "ring tcp", "quorum aeron", "quorum tcp", "ring aeron"}) {
                group.change(1, stack);
                for (int i = 0; i < group.size(); i++) {
                    group.awaitProgress(i);
                }
            }
            group.awaitEqual();
            group.assertOnlyBusy();
            assertEquals(self, group.ask(0, "report").get("self"), "it left the group meanwhile");
        }
    }

    @Test
    void a_group_with_a_member_that_lacks_aeron_stays_where_it_is_and_says_why() throws Exception {
        ContainerGroup.Furnishing furnishing = home -> {
            if (!home.name().equals("c")) {
                addAeron(home);
            }
        };
        try (ContainerGroup group = new ContainerGroup(folder, furnishing, "a", "b", "c")) {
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
}
