package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.consort.processes.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a group under load can change its security level and its secret, and that a node without the secret cannot
 * join.
 */
@Tag("full")
class SecurityTest {

    private static final String LINKS = "consort:group links";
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

    @ParameterizedTest
    @ValueSource(strings = {"ring tcp", "quorum aeron"})
    void a_group_under_load_becomes_encrypted_and_changes_its_secret_without_a_view_change(String stack)
            throws Exception {
        ContainerGroup.HomeSetup setup = home -> {
            secrets(home, ONE);
            home.addToGroup("security = none");
            home.configure("org.consort.transport.aeron-main", "bind = 127.0.0.1", "port = 0");
        };
        try (ContainerGroup group = new ContainerGroup(folder, setup, "a", "b", "c")) {
            for (int i = 0; i < group.size(); i++) {
                group.get(i).awaitService("org.consort.spi.transport.Transport", "(consort.transport=aeron)");
            }
            if (stack.endsWith("aeron")) {
                group.change(1, stack);
            }
            String members = group.get(0).shell("consort:group view");

            for (int i = 0; i < group.size(); i++) {
                group.home(i).addToGroup("security.transition = none", "security = encrypted");
                group.get(i).awaitOutput("consort:group show", "security.transition is set");
            }
            awaitLinks(group, "one");
            for (int i = 0; i < group.size(); i++) {
                group.home(i).addToGroup("security.transition =");
            }
            group.get(0).awaitOutput(LINKS, "true");

            // The other nodes do not have the new secret yet.
            Files.writeString(group.home(0).folder().resolve("secrets"), TWO + "\n" + ONE);
            group.get(0).awaitOutput("consort:group show", "'two', is denied by b, c");
            for (int i = 1; i < group.size(); i++) {
                Files.writeString(group.home(i).folder().resolve("secrets"), TWO + "\n" + ONE);
            }
            awaitLinks(group, "two");

            group.awaitEqual();
            group.assertOnlyBusy();
            assertEquals(members, group.get(0).shell("consort:group view"));
            assertEquals("0", group.ask(0, "report").get("frames.forged"));
        }
    }

    /** Waits until all four links of each node are encrypted with this secret. */
    private static void awaitLinks(ContainerGroup group, String secret) throws Exception {
        for (int i = 0; i < group.size(); i++) {
            EmbeddedContainer node = group.get(i);
            Await.until(
                    "links with the secret " + secret,
                    () -> node.shell(LINKS)
                                    .lines()
                                    .filter(line -> line.matches("[abc] .* encrypted +" + secret))
                                    .count()
                            == 4,
                    node::log);
            group.awaitProgress(i);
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
