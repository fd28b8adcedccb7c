package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import org.consort.processes.Await;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a group runs on, changed by the configuration of one of two containers, and shown by that of both. */
@Tag("full")
class StackConfigurationTest extends ContainerFixture {

    private static final String GROUP = "org.consort.group-" + TestHome.GROUP;

    private String seeds = "";

    @BeforeEach
    void startTwo() throws Exception {
        homes = TestHome.make(folder, "a", "b");
        seeds = "seeds = " + homes.get(0).address() + "," + homes.get(1).address();
        for (TestHome home : homes) {
            home.run("start").expect(0);
        }
        Await.until("both in one view", () -> members(homes.get(0)) == 2, homes.get(1)::log);
    }

    private static int members(TestHome home) throws IOException, InterruptedException {
        String output = home.run("shell", "group members --json").output();
        return output.split("\"name\"", -1).length - 1;
    }

    private static String file(TestHome home) throws IOException {
        return Files.readString(home.folder().resolve("etc/" + GROUP + ".cfg"));
    }

    private void configure(TestHome home, String... stack) throws IOException {
        List<String> lines = new ArrayList<>(
                List.of("# Written by a person.", "name = " + TestHome.GROUP, "found.delay.ms = 0", seeds));
        lines.addAll(List.of(stack));
        home.configure(GROUP, lines.toArray(String[]::new));
    }

    private static void awaitInFile(TestHome home, String what) throws Exception {
        Await.until(home.name() + "'s file contains " + what, () -> file(home).contains(what), home::log);
    }

    private static void awaitStack(TestHome home, String what) throws Exception {
        Await.until(
                home.name() + " runs on " + what,
                () -> home.run("shell", "group statistics").output().contains(what),
                home::log);
    }

    @Test
    void a_stack_that_one_container_configures_is_proposed_and_shown_by_both() throws Exception {
        TestHome a = homes.get(0);
        TestHome b = homes.get(1);
        configure(a, "protocol = quorum");
        awaitInFile(b, "protocol = quorum");
        awaitStack(a, "quorum over tcp");
        awaitInFile(a, "# Written by a person.");

        configure(b, "protocol = ring", "transport = tcp", "ring.windw.bytes = 9");
        Await.until("the refusal", () -> b.log().contains("closest match: 'window.bytes'"), b::log);
        awaitInFile(b, "protocol = quorum");
        assertFalse(file(a).contains("windw"), file(a));

        b.run("shell", "stack set ring window.bytes=90000").expect(0);
        awaitInFile(a, "ring.window.bytes = 90000");
        awaitInFile(b, "ring.window.bytes = 90000");
        for (TestHome home : homes) {
            assertFalse(home.log().contains("is joined again"), home.log());
            assertFalse(home.log().contains("leaves"), home.log());
        }
    }

    @Test
    void a_transport_that_one_container_configures_is_moved_to_by_both_and_adopted_after_a_restart() throws Exception {
        TestHome a = homes.get(0);
        TestHome b = homes.get(1);
        for (TestHome home : homes) {
            home.configure("org.consort.transport.tcp-fast", "name = fast", "bind = 127.0.0.1", "port = 0");
        }
        for (TestHome home : homes) {
            Await.until("the port", () -> home.log().split("listening port", -1).length == 3, home::log);
        }
        configure(b, "transport = fast");
        awaitInFile(a, "transport = fast");
        awaitStack(a, "ring over fast");
        awaitInFile(a, "tcp@" + a.address());
        assertTrue(a.log().contains("transport=fast previous=tcp"), a.log());

        b.run("stop").expect(0);
        configure(b, "transport = tcp");
        b.run("start").expect(0);
        Await.until("both in one view again", () -> members(a) == 2, b::log);
        awaitStack(b, "ring over fast");
        awaitInFile(b, "transport = fast");
        assertTrue(b.log().contains("its configuration said \"ring over tcp\""), b.log());
    }
}
