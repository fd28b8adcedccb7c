package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.consort.processes.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Applies every kind of edit to each configuration file, at one of three nodes and at all three. Like stock Felix,
 * these containers keep Config Admin's cache when they restart.
 */
@Tag("full")
class ConfigurationEditsTest extends ContainerFixture {

    private static final String NODE = "org.consort.node";
    private static final String TCP = "org.consort.transport.tcp-main";
    private static final String FAST = "org.consort.transport.tcp-fast";
    private static final String GROUP = "org.consort.group-test";
    private static final String STATUS = "consort:status --json";
    private static final String MEMBERS = "consort:group members --json";

    private final Map<TestHome, EmbeddedContainer> running = new HashMap<>();
    private final Map<Path, String> written = new HashMap<>();
    private List<TestHome> edited = List.of();

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void no_configuration_edit_loses_state_or_makes_the_node_rewrite_a_file(int nodes) throws Exception {
        form("a", "b", "c");
        edited = homes.subList(3 - nodes, 3);
        invalidEditsAndCorrections();
        validEdits();
        twoKeysAtOnce();
        editsWhileStopped();
    }

    private void invalidEditsAndCorrections() throws Exception {
        List<Object> members = members();
        refused(NODE, "propertis = x", "closest match: 'properties'");
        refused(NODE, "name = not valid", "not valid");
        refused(TCP, "lops = 2", "closest match: 'loops'");
        refused(TCP, "tls.keystore = x\ntls.truststore = x\ntls.password = absent", "is not used");
        refused(TCP, "bind = 0.0.0.0\nadvertised = 127.0.0.1", "which is not protected");
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            refused(TCP, "port = " + taken.getLocalPort(), "cannot listen");
        }
        refused(GROUP, "protocl = quorum", "closest match: 'protocol'");
        refused(GROUP, "protocol = quorum\nheartbeat.ms = x", "'heartbeat.ms' is 'x'");
        refused(GROUP, "ring.windw.bytes = 9", "closest match: 'window.bytes'");
        refused(GROUP, "database.limit.bytes = much", "'much'");
        refused(GROUP, "abstractions = databse", "'databse'");
        refused(GROUP, "abstractions = database", "listed in 'abstractions'");
        refused(GROUP, "name = tset", "can't be renamed");
        refused(TCP, "name = fast", "can't be renamed");
        refused(GROUP, "Protocol = quorum", "repeats the key 'protocol'");
        refused(GROUP, "quorum.storage = durable", "has no effect, because the protocol is ring");
        refused(GROUP, "seeds = ${env:CONSORT_NOT_SET}", "which is not set");
        refused(TCP, "bind = 127.0.0.1 # local", "has a comment after the value of 'bind'");
        for (TestHome home : edited) {
            Files.delete(file(home, GROUP));
        }
        edited.forEach(home -> running.get(home).awaitOutput(STATUS, "waits for a replacement"));
        for (TestHome home : edited) {
            write(file(home, GROUP), written.get(file(home, GROUP)));
        }
        awaitStack("ring over tcp");
        assertEquals(members, members());
    }

    private void validEdits() throws Exception {
        refused(NODE, "properties = zone=eu", "restart the containers one at a time");
        moveTransports("");
        List<Object> members = members();
        edit(GROUP, "protocol = quorum");
        awaitStack("quorum over tcp");
        assertEquals(members, members());
    }

    private void twoKeysAtOnce() throws Exception {
        refused(NODE, "name = other\nproperties = zone=eu", "restart the containers one at a time");
        moveTransports("loops = 1");
        edit(GROUP, "protocol = ring\nsuspicion.timeout.ms = 9000");
        awaitTimeout("PT9S");
        awaitStack("ring over tcp");
    }

    /**
     * Edits the files while each node is stopped. A node that started from its cached configuration would reject the
     * first edit, and would propose the last edit to the group.
     */
    private void editsWhileStopped() throws Exception {
        for (TestHome home : edited) {
            running.get(home).close();
            append(home, NODE, "properties = zone=new-" + home.name());
            append(home, TCP, "port = " + home.port());
            append(home, GROUP, "protocol = quorum\nsuspicion.timeout.ms = 8000");
            // File Install reads nothing until the start level is raised.
            Path framework = home.folder().resolve("etc/container.properties");
            Files.writeString(
                    framework,
                    TestHome.withLines(
                            Files.readString(framework),
                            "felix.fileinstall.noInitialDelay=false\nfelix.fileinstall.active.level=11"));
            EmbeddedContainer node = start(home);
            node.awaitOutput(STATUS, NODE + ".cfg waits for File Install");
            node.awaitOutput(STATUS, TCP + ".cfg waits for File Install");
            node.shell("frameworklevel 11");
            node.awaitOutput(MEMBERS, "new-" + home.name());
            node.awaitOutput(MEMBERS, home.address());
            node.awaitOutput(STATUS, "is out of date");
            awaitStack("ring over tcp");
        }
        awaitTimeout("PT8S");
    }

    @Test
    void outdated_configuration_lines_do_not_revert_the_stack_even_after_a_full_restart() throws Exception {
        form("a", "b");
        TestHome a = homes.get(0);
        TestHome b = homes.get(1);
        edited = homes;
        Path secrets = write(folder.resolve("secrets"), "k1 = " + "0123456789abcdef".repeat(2));
        edit(GROUP, "security = encrypted\nsecurity.secrets = " + secrets);
        for (TestHome home : homes) {
            running.get(home).awaitService("org.consort.Group", "(consort.security=encrypted)");
        }
        awaitStack("ring over tcp");
        running.get(a).shell("consort:stack set quorum storage=durable");
        awaitStack("quorum{storage=durable} over tcp");

        write(file(b, FAST), "name = fast\nport = " + TestHome.freePort());
        edited = List.of(b);
        refused(GROUP, "transport = fast", "the group has refused");
        write(file(a, FAST), "name = fast\nport = " + TestHome.freePort());
        running.get(a).awaitService("org.consort.spi.transport.Transport", "(consort.transport.name=fast)");
        edit(GROUP, "transport = fast");
        awaitStack("quorum{storage=durable} over fast");

        for (TestHome home : homes) {
            running.get(home).close();
        }
        start(a);
        start(b);
        awaitStack("quorum{storage=durable} over fast");
    }

    @Test
    void stronger_security_level_applies_despite_an_invalid_line_and_stays_when_its_setting_is_removed()
            throws Exception {
        form("a");
        TestHome home = homes.get(0);
        EmbeddedContainer node = running.get(home);
        Path secrets = write(folder.resolve("secrets"), "k1 = " + "0123456789abcdef".repeat(2));
        String security = "security = encrypted\nsecurity.secrets = " + secrets;

        String unprotected = append(home, GROUP, security + "\nprotocl = quorum");
        node.awaitOutput(STATUS, "closest match: 'protocol'");
        node.awaitService("org.consort.Group", "(consort.security=encrypted)");

        write(file(home, GROUP), unprotected);
        node.awaitOutput(STATUS, "the setting 'security' is missing");
        node.awaitOutput("consort:group links --json", "\"minimum\":\"encrypted\"");

        append(home, GROUP, security);
        awaitHealthy();
    }

    @Test
    void status_reports_a_security_edit_that_cannot_be_applied_and_a_removed_operators_setting() throws Exception {
        form("a");
        TestHome home = homes.get(0);
        EmbeddedContainer node = running.get(home);

        String plain = append(home, GROUP, "security = encrypted\nsecurity.secrets = " + folder.resolve("absent"));
        node.awaitOutput(STATUS, "SECURITY_NOT_APPLIED");
        write(file(home, GROUP), plain + "security.operators = a");
        awaitHealthy();

        write(file(home, GROUP), plain);
        node.awaitOutput(STATUS, "the setting 'security.operators' is missing");
        write(file(home, GROUP), plain + "security.operators =");
        awaitHealthy();
    }

    @Test
    void errors_in_the_initial_configuration_can_be_corrected_without_a_restart() throws Exception {
        TestHome home = singleHome();
        String tcp = append(home, TCP, "lops = 2");
        String group = append(home, GROUP, "protocl = ring");
        write(file(home, "org.consort.group-gone"), "name = gone");
        EmbeddedContainer node = start(home);
        node.awaitOutput(STATUS, "'lops'");
        node.awaitOutput(STATUS, "'protocl'");
        write(file(home, GROUP), group + "abstractions = databse");
        node.awaitOutput(STATUS, "waits for the model 'databse'");
        write(file(home, GROUP), group);
        write(file(home, TCP), tcp);
        node.awaitOutput(STATUS, "\"healthy\":true");
        write(file(home, TCP), "");
        node.awaitOutput(STATUS, "it is empty");
        try (ServerSocket taken = new ServerSocket(home.port(), 1, InetAddress.getByName("127.0.0.2"))) {
            write(file(home, TCP), TestHome.withLines(tcp, "bind = 127.0.0.2"));
            node.awaitOutput(STATUS, "cannot listen on 127.0.0.2:" + taken.getLocalPort());
        }
        node.awaitService("org.consort.spi.transport.Transport", "(consort.address=127.0.0.2:*)");
        write(file(home, TCP), tcp);

        node.close();
        write(file(home, TCP), "");
        Files.delete(file(home, "org.consort.group-gone"));
        node = start(home);
        node.awaitOutput(STATUS, "it is empty");
        write(file(home, TCP), tcp);
        node.awaitOutput(STATUS, "\"healthy\":true");
        assertEquals(-1, node.shell(STATUS).indexOf("gone"));
    }

    @Test
    void a_mistake_that_does_not_change_the_values_is_reported_until_it_is_corrected() throws Exception {
        TestHome home = singleHome();
        write(file(home, GROUP), "name = test\nseeds = ${env:CONSORT_NOT_SET}");
        EmbeddedContainer node = start(home);
        node.awaitOutput(STATUS, "which is not set");
        assertEquals(-1, node.shell(STATUS).indexOf("ACTIVE"));

        write(file(home, GROUP), "name = test\nseeds = ${env:CONSORT_NOT_SET:-}");
        node.awaitOutput(STATUS, "\"healthy\":true");

        write(file(home, GROUP), "seeds = 127.0.0.1:9\nname = test\nseeds =");
        node.awaitOutput(STATUS, "line 3 repeats the key 'seeds' of line 1");
    }

    @Test
    void a_group_that_has_left_the_protocol_of_its_file_rejoins_and_restarts() throws Exception {
        form("a");
        TestHome home = homes.get(0);
        edited = homes;
        edit(GROUP, "ring.window.bytes = 64KiB");
        awaitStack("ring{window.bytes=64KiB} over tcp");
        refused(GROUP, "protocol = QUORUM", "remove all settings ring.*");

        running.get(home).shell("consort:stack set quorum storage=durable");
        awaitStack("quorum{storage=durable} over tcp");
        edit(GROUP, "suspicion.timeout.ms = 9s");
        awaitTimeout("PT9S");
        running.get(home).close();
        start(home);
        awaitStack("quorum{storage=durable} over tcp");
    }

    private void form(String... names) throws Exception {
        homes = TestHome.make(folder, names);
        for (TestHome home : homes) {
            append(home, NODE, "# Written by a person.");
            append(home, TCP, "bind = ${org.apache.felix.http.host}");
            append(home, GROUP, "protocol = ${env:CONSORT_NOT_SET:-ring}\nsuspicion.timeout.ms = 10000");
            start(home);
        }
        EmbeddedContainer first = containers.get(0);
        first.awaitMembers(names.length);
        first.shell("consort:db create stock; consort:db put stock chairs twelve");
        awaitHealthy();
    }

    private EmbeddedContainer start(TestHome home) throws Exception {
        running.put(home, embed(home));
        return running.get(home);
    }

    /**
     * Applies an edit that must be rejected with the given reason. Checks that the group keeps serving, and that it is
     * healthy again once the edit is undone.
     */
    private void refused(String pid, String lines, String reason) throws Exception {
        Map<Path, String> before = Map.copyOf(written);
        edit(pid, lines);
        edited.forEach(home -> running.get(home).awaitOutput(STATUS, reason));
        assertKept();
        for (TestHome home : edited) {
            write(file(home, pid), before.get(file(home, pid)));
        }
        awaitHealthy();
    }

    /** Gives the edited nodes new ports, and all nodes the new seeds. */
    private void moveTransports(String more) throws Exception {
        List<String> seeds = new ArrayList<>();
        for (TestHome home : homes) {
            int port = edited.contains(home) ? TestHome.freePort() : home.port();
            seeds.add("127.0.0.1:" + port);
            append(home, TCP, edited.contains(home) ? "port = " + port + "\n" + more : "");
        }
        for (TestHome home : homes) {
            append(home, GROUP, "seeds = " + String.join(",", seeds));
        }
        seeds.forEach(seed -> running.values().forEach(node -> node.awaitOutput(MEMBERS, seed)));
        awaitHealthy();
    }

    private void awaitStack(String stack) throws Exception {
        for (EmbeddedContainer node : running.values()) {
            node.awaitService("org.consort.Group", "(consort.stack=" + stack + ")");
        }
        awaitHealthy();
    }

    private void awaitTimeout(String timeout) {
        edited.forEach(home -> Await.until(
                timeout + " at " + home.name(),
                () -> running.get(home).ask("status").toString().contains(timeout)));
    }

    private void awaitHealthy() throws Exception {
        for (EmbeddedContainer node : running.values()) {
            node.awaitOutput(STATUS, "\"healthy\":true");
            homes.forEach(home -> node.awaitOutput(MEMBERS, "\"name\":\"" + home.name() + "\""));
        }
        assertKept();
    }

    private void assertKept() throws Exception {
        running.values().forEach(node -> node.awaitOutput("consort:db get stock chairs", "twelve"));
        for (Map.Entry<Path, String> file : written.entrySet()) {
            assertEquals(file.getValue(), Files.readString(file.getKey()));
            assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file.getKey())));
        }
    }

    private List<Object> members() throws Exception {
        List<Object> members = new ArrayList<>();
        for (TestHome home : homes) {
            members.add(running.get(home).ask("self"));
        }
        return members;
    }

    private void edit(String pid, String lines) throws IOException {
        for (TestHome home : edited) {
            append(home, pid, lines);
        }
    }

    /** Adds lines to a configuration file, as {@link TestHome#withLines} does, and returns its previous text. */
    private String append(TestHome home, String pid, String lines) throws IOException {
        String before = Files.readString(file(home, pid));
        write(file(home, pid), TestHome.withLines(before, lines));
        return before;
    }

    /** Replaces the file atomically. The new file has mode 600, because it is created as a temporary file. */
    private Path write(Path file, String text) throws IOException {
        written.put(file, text);
        return Files.move(
                Files.writeString(Files.createTempFile(folder, "", ""), text), file, StandardCopyOption.ATOMIC_MOVE);
    }

    private static Path file(TestHome home, String pid) {
        return home.folder().resolve("etc/" + pid + ".cfg");
    }
}
