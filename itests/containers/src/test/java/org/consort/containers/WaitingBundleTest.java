package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.consort.processes.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that an application bundle that blocks while waiting for the group delays neither the node's reconfiguration
 * nor its shutdown.
 */
class WaitingBundleTest extends ContainerFixture {

    private static final String GROUP = "org.consort.group-test";

    @Test
    @Tag("full")
    void node_joins_rejoins_and_stops_while_another_bundle_blocks_in_a_service_listener() throws Exception {
        TestHome home = singleHome();
        Path file = home.folder().resolve("etc/" + GROUP + ".cfg");
        String good = Files.readString(file) + "\nleave.grace.ms = 100\n";
        home.configure(GROUP, good.replaceFirst("(?m)^seeds.*", "seeds = 127.0.0.1:" + TestHome.freePort()));
        EmbeddedContainer container = embed(home, Jars.waiter(folder));
        container.awaitOutput("consort:status", "JOINING");
        assertFalse(container.hasService("org.consort.Group"), "a component could wait for the join");

        home.configure(GROUP, good);
        container.awaitOutput("consort:status", "Waiter.serviceChanged blocks an event of the service");

        home.configure(GROUP, good + "suspicion.timeout.ms = 9000");
        Await.until("the rejoin", () -> container.ask("status").toString().contains("PT9S"), container::log);
        container.awaitOutput("consort:status --json", "SLOW_CALLBACKS");

        assertTrue(container.stop(), container::log);
    }
}
