package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Runs the bundles that an earlier commit has built from its templates. See {@code templates/README.md}. */
class FrozenTemplatesTest extends ContainerFixture {

    private static final Path FROZEN = Path.of("src/test/resources/templates/0a8d3a74e");

    @Test
    void frozen_model_and_service_run_on_the_frozen_protocols_over_the_frozen_transport() throws Exception {
        Path[] bundles = Stream.of("sequencer", "token", "unix", "counter", "tickets")
                .map(name -> FROZEN.resolve(name + "-1.0.0.jar").toAbsolutePath())
                .toArray(Path[]::new);
        for (TestHome home : TestHome.make(folder, "a", "b")) {
            home.configure("com.example.unix-main", "path = " + folder.resolve(home.name() + ".sock"));
            // The service names its group.
            home.addToGroup("name = main", "abstractions = services, counter");
            embed(home, bundles);
        }
        for (EmbeddedContainer container : containers) {
            container.awaitMembers(2);
            container.awaitService("org.consort.spi.transport.Transport", "(consort.transport=unix)");
            container.awaitService("com.example.tickets.office.TicketCommand", "");
            container.awaitOutput("counter show", "NUMBER");
        }
        EmbeddedContainer a = containers.get(0);
        EmbeddedContainer b = containers.get(1);

        int calls = 0;
        for (String protocol : List.of("sequencer", "token")) {
            String changed = a.shell("stack set " + protocol + " --transport unix");
            assertTrue(changed.contains("changed"), changed);
            calls++;
            assertEquals("NUMBER\n" + calls, b.shell("counter add 1").strip());
            assertEquals(
                    protocol + " has number " + calls,
                    b.shell("echo (ticket:next " + protocol + ")").strip());
            assertTrue(
                    b.ask("stack").toString().matches(".*" + protocol + ".*unix.*"),
                    b.ask("stack").toString());
        }

        // The view change is the part of the copied library that links to the most of the API.
        assertTrue(a.stop());
        b.awaitMembers(1);
        assertEquals("NUMBER\n3", b.shell("counter add 1").strip());
    }
}
