package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.consort.processes.Await;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests commands and invalid input at a single container that all tests share. Each test must leave the container
 * healthy.
 */
@Tag("full")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RunningContainerTest {

    private static TestHome home;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        home = TestHome.make(folder, "a").get(0);
        home.run("start").expect(0);
    }

    @AfterAll
    static void stop() throws Exception {
        home.run("stop", "--force");
    }

    @Test
    @Order(1) // This test must run first, because it expects the group's initial protocol stack.
    void shell_commands_show_the_groups_state_and_submit_a_message() throws Exception {
        home.run("shell", "group", "list").expect(0).prints(TestHome.GROUP).prints("ACTIVE");
        home.run("shell", "group members --json").expect(0).prints("\"name\":\"a\"");
        home.run("shell", "group view").expect(0).prints("MAJORITY");
        home.run("shell", "versions list").expect(0).prints("host");
        home.run("shell", "group history").expect(0).prints("CHANGES");
        home.run("shell", "submit hello").expect(0).prints("INDEX");
        home.run("shell", "stack show").expect(0).prints("ring");
    }

    @Test
    void shell_changes_the_protocol_stack() throws Exception {
        home.run("shell", "stack set ring window.bytes=90000").expect(0).prints("EPOCH");
        home.run("shell", "stack show").expect(0).prints("window.bytes=90000");
        home.run("shell", "stack set rign")
                .expect(1)
                .prints("nothing was changed")
                .prints("no protocol 'rign'");
        home.run("shell", "stack set quorum").expect(0).prints("changed");
        home.run("shell", "submit hello").expect(0).prints("INDEX");
        home.run("shell", "stack set ring").expect(0).prints("changed");
        home.run("shell", "stack set ring windw.bytes=9").expect(1).prints("closest match: 'window.bytes'");
        home.run("shell", "stack set").expect(2).prints("PROTOCOL is missing");
    }

    @Test
    void shell_suggests_corrections_for_invalid_input() throws Exception {
        home.run("shell", "group view tset").expect(1).prints("no group 'tset'").prints("closest match: 'test'");
        home.run("shell", "group veiw").expect(2).prints("closest match: view").prints("usage: group");
        home.run("shell", "group list --jsno").expect(2).prints("unknown option '--jsno'");
        home.run("shell", "submit test x --level atmoic").expect(1).prints("'level' is 'atmoic'");
        home.run("shell", "submit more words than one").expect(2).prints("quotes");
        home.run("shell", "nonsense")
                .expect(1)
                .prints("unknown command 'nonsense'")
                .prints("'help' lists all commands");
        home.run("shell", "help").expect(0).prints("group list|").prints("submit");
        home.run("shell", "help group").expect(0).prints("group members [GROUP]");
        home.run("shell", "group --help").expect(0).prints("group members [GROUP]");
    }

    @Test
    void node_keeps_accepting_messages_after_random_bytes_are_sent_to_its_port() throws Exception {
        byte[] noise = new byte[1 << 16];
        new Random(42).nextBytes(noise);

        for (int attempt = 0; attempt < 20; attempt++) {
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), home.port())) {
                socket.getOutputStream().write(noise, attempt, 1 << (attempt % 16));
            } catch (java.io.IOException e) {
                // The node may close the connection before all random bytes are written, which is also acceptable.
                assertTrue(home.run("status").code() == 0);
            }
        }

        home.run("shell", "submit still-here").expect(0);
        home.run("status").expect(0);
    }

    @Test
    void misnamed_configuration_files_and_invalid_jars_are_reported_until_they_are_deleted() throws Exception {
        Path junk = Files.writeString(home.folder().resolve("deploy/junk.jar"), "not a jar file");
        home.configure("org.consort.group", "name = other");
        home.configure("org.consort.node-b", "name = b");

        Await.until(
                "both folders are read",
                () -> {
                    String status = home.run("status").output();
                    return status.contains("org.consort.node-b")
                            && status.contains("junk.jar")
                            && !status.contains("has not been applied yet");
                },
                home::log);
        home.run("status")
                .expect(2)
                .prints("its name must be org.consort.group-NAME.cfg")
                .prints("a container has only one node")
                .prints("deploy/junk.jar was not installed");

        Files.delete(junk);
        Files.delete(home.folder().resolve("etc/org.consort.group.cfg"));
        Files.delete(home.folder().resolve("etc/org.consort.node-b.cfg"));
        Await.until("all is well", () -> home.run("status").code() == 0, home::log);
    }
}
