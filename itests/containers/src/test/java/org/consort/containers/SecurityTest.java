package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.consort.processes.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A group changes its security level and its secret while it works, and a node without a secret stays outside. */
@Tag("full")
class SecurityTest {

    private static final String ONE = "one = the first secret of the test, long enough";
    private static final String TWO = "two = the second secret of the test, long enough";

    @TempDir
    private Path folder;

    private static void secrets(TestHome home, String... lines) throws Exception {
        Path file = home.folder().resolve("secrets");
        Files.writeString(file, String.join("\n", lines));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        home.addToGroup("security.secrets = " + file);
    }

    @Test
    void a_group_under_load_goes_from_level_to_level_and_from_secret_to_secret() throws Exception {
        ContainerGroup.HomeSetup setup = home -> {
            secrets(home, ONE, TWO);
            home.configure("org.consort.transport.aeron-main", "bind = 127.0.0.1", "port = 0");
        };
        try (ContainerGroup group = new ContainerGroup(folder, setup, "a", "b", "c")) {
            for (int i = 0; i < group.size(); i++) {
                group.get(i).awaitService("org.consort.spi.transport.Transport", "(consort.transport=aeron)");
            }
            String self = group.ask(0, "report").get("self");
            for (String stack : new String[] {
                "ring tcp authenticated:one",
                "ring tcp encrypted:one",
                "quorum tcp encrypted:two",
                "quorum aeron encrypted:two",
                "ring tcp none"
            }) {
                group.change(1, stack);
                for (int i = 0; i < group.size(); i++) {
                    group.awaitProgress(i);
                }
                String level = stack.split(" ")[2];
                assertEquals(level, group.ask(2, "report").get("security"));
                // All paths that the group used before are over the same transport, and have to close and open with it.
                group.update(0, "consort-tcp", Jars.of("consort-tcp"));
                group.awaitProgress(0);
            }
            group.awaitEqual();
            group.assertOnlyBusy();
            assertEquals(self, group.ask(0, "report").get("self"), "it left the group meanwhile");
            assertEquals("0", group.ask(0, "report").get("frames.forged"));
        }
    }

    @Test
    void a_secret_that_is_put_into_the_files_later_can_be_changed_to_and_one_that_a_member_lacks_is_refused()
            throws Exception {
        ContainerGroup.HomeSetup setup = home -> {
            secrets(home, ONE);
            home.addToGroup("security = encrypted");
        };
        try (ContainerGroup group = new ContainerGroup(folder, setup, "a", "b", "c")) {
            for (int i = 0; i < 2; i++) {
                Files.writeString(group.home(i).folder().resolve("secrets"), ONE + "\n" + TWO);
            }
            Map<String, String> report = group.ask(0, "stack ring tcp encrypted:two");
            assertTrue(report.get("outcome").startsWith("NotExecuted[reason=REFUSED"), report.toString());
            assertTrue(report.get("outcome").contains("c can't"), report.get("outcome"));
            assertTrue(report.get("outcome").contains("there is no secret 'two'"), report.get("outcome"));
            Files.writeString(group.home(2).folder().resolve("secrets"), ONE + "\n" + TWO);
            group.change(0, "ring tcp encrypted:two");
            for (int i = 0; i < group.size(); i++) {
                group.awaitProgress(i);
            }
            group.awaitEqual();
        }
    }

    @Test
    void a_node_without_the_secret_is_rejected_and_reports_the_likely_cause() throws Exception {
        ContainerGroup.HomeSetup setup = home -> {
            secrets(home, ONE);
            home.addToGroup("security = encrypted");
        };
        Path here = Files.createDirectories(folder.resolve("fleet"));
        try (ContainerGroup group = new ContainerGroup(here, setup, "a", "b")) {
            TestHome unauthorized =
                    TestHome.make(folder.resolve("unauthorized"), "x").get(0);
            unauthorized.configure(
                    "org.consort.group-" + TestHome.GROUP,
                    "name = " + TestHome.GROUP,
                    "seeds = " + group.home(0).address() + ", " + unauthorized.address());
            try (EmbeddedContainer outside = new EmbeddedContainer(unauthorized)) {
                Await.until(
                        "an explanation",
                        () -> outside.why().contains("at another security level"),
                        () -> "its log: " + outside.log());
            }
            group.awaitEqual();
        }
    }
}
