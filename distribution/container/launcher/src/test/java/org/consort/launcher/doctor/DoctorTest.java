package org.consort.launcher.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import org.consort.GroupSettings;
import org.consort.MemberId;
import org.consort.Node;
import org.consort.NodeSettings;
import org.consort.launcher.FreePorts;
import org.consort.spi.Settings;
import org.consort.spi.transport.Transport;
import org.consort.spi.transport.TransportFactory;
import org.consort.testkit.transport.Await;
import org.consort.testkit.transport.RecordingHandler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what {@code consort doctor} reports about nodes that cannot join, each for a different reason. */
class DoctorTest {

    private static final long HOUR_MILLIS = 3_600_000;

    @TempDir
    private Path home;

    private final List<Transport> open = new ArrayList<>();
    private final List<String> met = new ArrayList<>();

    @AfterEach
    void closeAll() {
        open.forEach(Transport::close);
    }

    /** Starts a member of a group, and returns its address. */
    private String member(String name, long startedMillis, String group) {
        return member(name, startedMillis, Map.of("name", group));
    }

    private String member(String name, long startedMillis, Map<String, String> group) {
        return member(name, startedMillis, group, Map.of("port", "0"));
    }

    private String member(String name, long startedMillis, Map<String, String> group, Map<String, String> port) {
        TransportFactory tcp =
                ServiceLoader.load(TransportFactory.class).findFirst().orElseThrow();
        Transport transport = tcp.open(new Settings("transport tcp", port));
        open.add(transport);
        SeedProbe.Protected request =
                SeedProbe.request(CheckedNode.Group.of("", group), new MemberId(name, startedMillis << 16));
        request.protection().apply(transport).open(request.channel(), new RecordingHandler(Await.real(20_000)));
        return transport.address();
    }

    private String encryptedMember() throws IOException {
        Path secrets = Files.writeString(Files.createTempFile(home, "other", ""), "k1 = " + "other".repeat(8));
        return member(
                "a",
                System.currentTimeMillis(),
                Map.of("name", "main", "security", "encrypted", "security.secrets", secrets.toString()));
    }

    private static String freeAddress() throws IOException {
        return "127.0.0.1:" + FreePorts.next();
    }

    private void write(String pid, String... lines) throws IOException {
        Files.createDirectories(home.resolve("etc"));
        Files.write(home.resolve("etc").resolve(pid + ".cfg"), List.of(lines));
    }

    /** Configures a node named {@code d} with the given address and seeds. */
    private void node(String address, String... seeds) throws IOException {
        write("org.consort.node", "name = d");
        write("org.consort.transport.tcp-main", "port = " + address.substring(address.indexOf(':') + 1));
        write("org.consort.group-main", "name = main", "seeds = " + String.join(", ", seeds));
    }

    private String findings() throws IOException, InterruptedException {
        StringBuilder all = new StringBuilder();
        Doctor.findings(CheckedNode.of(home, Optional.empty()), met)
                .forEach(finding -> all.append(finding.what())
                        .append(" | ")
                        .append(finding.remedy())
                        .append('\n'));
        return all.toString();
    }

    private void assertFinds(String... parts) throws IOException, InterruptedException {
        String found = findings();
        assertEquals(1, found.lines().count(), found);
        for (String part : parts) {
            assertTrue(found.contains(part), "'" + part + "' is missing in: " + found);
        }
    }

    @Test
    void reports_no_problem_for_a_node_that_could_join() throws Exception {
        String a = member("a", System.currentTimeMillis(), "main");
        node(freeAddress(), a);

        assertEquals("", findings());
        assertEquals(List.of("a at " + a + " answers for group 'main'"), met);
    }

    @Test
    void reports_a_node_name_that_another_live_node_uses() throws Exception {
        node(freeAddress(), member("d", System.currentTimeMillis(), "main"));

        assertFinds("another node named 'd'", "org.consort.node.cfg");
    }

    @Test
    void running_node_is_not_reported_as_its_own_duplicate_however_its_seed_is_written() throws Exception {
        String own = member("d", System.currentTimeMillis(), "main");
        String named = own.replace("127.0.0.1", "localhost");
        Path file = Files.writeString(home.resolve("seeds"), "\ufefftcp@" + own + " # this node\n");
        for (String seed : List.of("dns:" + named, "tcp@dns:" + named, named, "file:" + file)) {
            node(own, seed);

            assertEquals(
                    List.of(), Doctor.findings(CheckedNode.of(home, Optional.of(ProcessHandle.current())), met), seed);
        }
    }

    @Test
    void dns_and_file_seeds_are_resolved_in_the_same_way_as_by_a_node() throws Exception {
        String a = member("a", System.currentTimeMillis(), "main");
        node(freeAddress());
        String seeds = "seeds = tcp@dns:" + a.replace("127.0.0.1", "localhost") + ", file:" + home.resolve("none");
        write("org.consort.group-main", "name = main", seeds, "bootstrap.quorum = 2");

        assertFinds("none has no addresses: there is no such file");
        assertTrue(met.contains("a at " + a + " answers for group 'main'"), met::toString);
    }

    @Test
    void unreachable_first_seed_is_not_reported_if_the_seeds_come_from_dns() throws Exception {
        node(freeAddress());
        write("org.consort.group-main", "name = main", "seeds = dns:" + freeAddress(), "bootstrap.quorum = 1");

        assertEquals("", findings());
    }

    @Test
    void probe_of_a_protected_group_authenticates_with_the_configured_secret() throws Exception {
        Path secrets = Files.writeString(home.resolve("secrets"), "k1 = 0123456789abcdef0123456789abcdef\n");
        Files.setPosixFilePermissions(secrets, PosixFilePermissions.fromString("rw-------"));
        Map<String, String> group = Map.of("name", "main", "security", "encrypted", "security.secrets", "" + secrets);
        String d = member("d", System.currentTimeMillis(), group);
        node(freeAddress(), d);
        String[] lines = group.entrySet().stream().map(Object::toString).toArray(String[]::new);
        write("org.consort.group-main", lines);
        Files.writeString(home.resolve("etc/org.consort.group-main.cfg"), "seeds = " + d, StandardOpenOption.APPEND);

        assertFinds("another node named 'd'", "org.consort.node.cfg");

        Files.writeString(secrets, "k1 = another-secret-0123456789abcdef0123\n");
        assertFinds("denies this node access", "different secret");
    }

    @Test
    void reports_invalid_container_properties_and_logback_xml() throws Exception {
        node(freeAddress(), member("a", System.currentTimeMillis(), "main"));
        Path properties = Files.writeString(home.resolve("etc/container.properties"), "x = C:\\users\n");
        assertFinds("container.properties can't be read");
        Files.delete(properties);
        Files.writeString(home.resolve("etc/logback.xml"), "<configuration><appender></configuration>");
        assertFinds("logback.xml can't be read", "delete it");
    }

    @Test
    void reports_jvm_options_that_prevent_a_start() throws Exception {
        String address = freeAddress();
        node(address, address);
        Path options = Files.writeString(home.resolve("etc/jvm.options"), "-Xmxx1g");
        assertFinds("-Xmxx1g", "etc/jvm.options");
        Files.writeString(options, "-XX:+UseNoSuchGC");
        assertFinds("UseNoSuchGC");
        Files.writeString(options, "-Da=b Xmx1g");
        assertFinds("'Xmx1g' is not a JVM option");

        Path log = home.resolve("gc.log");
        Files.writeString(options, "-Xms900g -Xlog:gc:" + log + " --add-opens java.base/java.io=ALL-UNNAMED # big");
        assertEquals("", findings());
        assertFalse(Files.exists(log));
    }

    @Test
    void reports_a_port_in_use_and_identifies_the_node_that_uses_it() throws Exception {
        String a = member("a", System.currentTimeMillis(), "main");
        node(a, a);

        assertFinds("can't listen on " + a, "another process is using that port");
        assertEquals(List.of("a at " + a + " answers for group 'main'"), met);
    }

    @Test
    void reports_a_udp_port_that_another_process_uses() throws Exception {
        try (DatagramSocket other = new DatagramSocket(new InetSocketAddress("127.0.0.1", 0))) {
            node(freeAddress(), member("a", System.currentTimeMillis(), "main"));
            write("org.consort.transport.aeron-main", "port = " + other.getLocalPort());

            assertFinds("can't listen on 127.0.0.1:" + other.getLocalPort(), "'ss -ulnp");
        }
    }

    @Test
    void reports_an_http_port_that_another_process_uses() throws Exception {
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            node(freeAddress(), member("a", System.currentTimeMillis(), "main"));
            write("org.consort.http", "port = " + other.getLocalPort());

            assertFinds("can't listen on 127.0.0.1:" + other.getLocalPort(), "etc/org.consort.http.cfg");
        }
    }

    @Test
    void reports_a_bind_address_that_does_not_belong_to_this_machine() throws Exception {
        node(freeAddress(), member("a", System.currentTimeMillis(), "main"));
        write("org.consort.transport.tcp-main", "bind = 192.0.2.1", "port = 7800");

        assertTrue(findings().contains("can't listen on 192.0.2.1:7800"));
    }

    @Test
    void reports_a_node_that_listens_on_loopback_but_has_remote_seeds() throws Exception {
        String a = member("a", System.currentTimeMillis(), "main");
        node(freeAddress(), a, "192.0.2.1:7800");

        // Run only the file checks, because a test must not contact these addresses.
        List<Finding> found = FileChecks.read(CheckedNode.of(home, Optional.empty()));

        assertEquals(1, found.size(), found::toString);
        assertTrue(found.get(0).what().contains("other machines can't reach this node"), found::toString);
    }

    @Test
    void reports_that_the_first_seed_that_must_bootstrap_the_group_is_not_running() throws Exception {
        String first = freeAddress();
        String own = freeAddress();
        node(own, first, own);

        assertFinds("no other node of group 'main' is running", "only the node at the first seed, " + first);
    }

    @Test
    void node_with_a_damaged_log_in_another_data_directory_does_not_need_the_first_seed() throws Exception {
        String own = freeAddress();
        node(own, freeAddress(), own);
        Files.writeString(home.resolve("etc/container.properties"), "consort.data = elsewhere");
        Path log = Files.createDirectories(home.resolve("elsewhere/log-main"));
        Files.createFile(log.resolve("000001-000001.snapshot"));

        List<String> found = findings().lines().toList();

        assertEquals(1, found.size(), found::toString);
        assertTrue(found.get(0).startsWith(log + " can't be read"), found::toString);
    }

    @Test
    void reports_a_seed_that_is_not_a_valid_address() throws Exception {
        node(freeAddress(), "127.0.0.1:78O0");

        assertFinds("'127.0.0.1:78O0' is not a valid address", "correct 'seeds' in etc/org.consort.group-main.cfg");
    }

    @Test
    void reports_a_seed_that_accepts_connections_but_never_answers() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"))) {
            node(freeAddress(), "127.0.0.1:" + silent.getLocalPort());
            write("org.consort.transport.tcp-main", "port = 0", "handshake.ms = 100");

            assertFinds("no answer from the seed 127.0.0.1:" + silent.getLocalPort(), "firewall");
        }
    }

    @Test
    void reports_a_seed_that_speaks_another_protocol_as_incompatible() throws Exception {
        try (ServerSocket other = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"))) {
            answer(other, "HTTP/1.1 400 Bad Request\r\n\r\n");
            node(freeAddress(), "127.0.0.1:" + other.getLocalPort());

            assertFinds("is not compatible with this one", "same version");
        }
    }

    @Test
    void reports_denied_access_if_the_group_is_encrypted_but_this_node_is_not() throws Exception {
        String a = encryptedMember();
        node(freeAddress(), a);

        assertFinds("denies this node access", "same 'security'");
    }

    @Tag("full")
    @Test
    void names_an_expired_certificate_instead_of_blaming_the_secrets() throws Exception {
        Path password = Files.writeString(Files.createTempFile(home, "password", ""), "changeit");
        String keys = home.resolve("keys.p12").toString();
        List<String> keytool = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString()));
        keytool.addAll(
                List.of("-genkeypair -keyalg EC -dname CN=a -ext san=dns:d -startdate -2d -validity 1".split(" ", -1)));
        keytool.addAll(List.of("-keystore", keys, "-storepass", "changeit"));
        assertEquals(0, new ProcessBuilder(keytool).start().waitFor());
        Map<String, String> tls =
                Map.of("port", "0", "tls.keystore", keys, "tls.truststore", keys, "tls.password", password.toString());
        node(freeAddress(), member("a", System.currentTimeMillis(), Map.of("name", "main"), tls));
        Path port = home.resolve("etc/org.consort.transport.tcp-main.cfg");
        Files.writeString(
                port,
                Files.readString(port) + "tls.keystore = keys.p12\ntls.truststore = keys.p12\ntls.password = "
                        + password + "\n");

        String found = findings();

        assertTrue(found.contains(keys + " expired at") && found.contains("no TLS connection"), found);
        assertFalse(found.contains("secret"), found);
    }

    @Test
    void reports_a_secrets_file_that_is_missing_or_world_readable_or_has_the_wrong_secret() throws Exception {
        node(freeAddress(), encryptedMember());
        Path group = home.resolve("etc/org.consort.group-main.cfg");
        Files.writeString(group, Files.readString(group) + "security = encrypted\nsecurity.secrets = secrets\n");
        assertFinds(home.resolve("secrets").toString(), "etc/org.consort.group-main.cfg");

        Path secrets = Files.writeString(home.resolve("secrets"), "k1 = 0123456789012345678901234567890123456789\n");
        Files.setPosixFilePermissions(secrets, PosixFilePermissions.fromString("rw-r--r--"));
        assertFinds("can be read or changed by other users", "chmod 600");

        Files.setPosixFilePermissions(secrets, PosixFilePermissions.fromString("rw-------"));
        assertFinds("denies this node access", "different secret");
    }

    @Test
    void reports_a_member_clock_that_is_ahead_and_a_local_clock_that_was_set_back() throws Exception {
        node(freeAddress(), member("a", System.currentTimeMillis() + HOUR_MILLIS, "main"));
        assertFinds("the clock of a is 3", "ahead of this machine's", "NTP");

        node(freeAddress(), member("a", System.currentTimeMillis(), "main"));
        Path log = Files.createDirectories(home.resolve("log")).resolve("consort.log");
        Files.writeString(log, "");
        Files.setLastModifiedTime(log, FileTime.fromMillis(System.currentTimeMillis() + HOUR_MILLIS));
        assertFinds("clock was set back");
    }

    @Test
    void detects_clock_skew_from_the_date_header_of_a_members_http_response() throws Exception {
        try (ServerSocket http = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"))) {
            answer(http, "HTTP/1.1 404 Not Found\r\nDate: Sat, 01 Jan 2000 00:00:00 GMT\r\nContent-Length: 0\r\n\r\n");
            node(freeAddress());
            CheckedNode node = CheckedNode.of(home, Optional.empty());
            AnsweringMember a = new AnsweringMember(new MemberId("a", 1), "127.0.0.1:" + (http.getLocalPort() - 80));

            List<Finding> found = a.compare(node, node.groups().get(0));

            assertEquals(1, found.size(), found::toString);
            assertTrue(found.get(0).what().contains("behind this machine's"), found::toString);
        }
    }

    @Test
    void reports_typos_in_the_group_configuration_of_a_stopped_node() throws Exception {
        node(freeAddress());
        write("org.consort.group-main", "name = main", "seds = x");
        assertFinds("unknown setting 'seds'; closest match: 'seeds'");
        write("org.consort.group-main", "name = main", "ring.resilence = 1");
        assertFinds("closest match: 'resilience'");
        write("org.consort.group-main", "name = main", "protocol = rign");
        assertFinds("no protocol 'rign'", "org.consort.group-main.cfg");

        Files.createFile(Files.createDirectory(home.resolve("deploy")).resolve("rign.jar"));
        assertEquals("", findings());
    }

    @Test
    void byte_order_mark_and_latin_1_comment_are_accepted_but_a_latin_1_value_is_reported() throws Exception {
        node(freeAddress());
        write("org.consort.node", "\ufeffname = d");
        Path group = home.resolve("etc/org.consort.group-main.cfg");
        Files.writeString(group, "# Köln\nname = main\n", StandardCharsets.ISO_8859_1);
        assertEquals("", findings());

        Files.writeString(group, "name = Köln\n", StandardCharsets.ISO_8859_1);
        assertTrue(FileChecks.unreadable(home).toString().contains("save it as UTF-8"));
    }

    @Test
    void reports_an_unknown_transport_setting_with_the_closest_match() throws Exception {
        node(freeAddress(), member("a", System.currentTimeMillis(), "main"));
        write("org.consort.transport.tcp-main", "prot = 7800", "port = 0");

        assertFinds("unknown setting 'prot'; closest match: 'port'");
    }

    @Test
    void reports_mistakes_in_the_nodes_file_and_in_a_transport_that_no_group_uses() throws Exception {
        node(freeAddress());
        write("org.consort.node", "name = d", "propertis = a=1");
        assertFinds("closest match: 'properties'", "org.consort.node.cfg");

        node(freeAddress());
        write("org.consort.transport.tcp-spare", "name = spare", "port = 78OO");
        assertFinds("'port' is '78OO'", "tcp-spare.cfg");
    }

    @Test
    void resolves_variables_as_the_container_does_and_reports_one_that_is_not_set() throws Exception {
        node(freeAddress());
        Files.writeString(home.resolve("etc/container.properties"), "stack = ${kind}");
        Files.writeString(home.resolve("etc/jvm.options"), "-Dkind=rign");
        write("org.consort.group-main", "name = main", "protocol = ${stack}", "x.y = ${env:CONSORT_HOME}");
        assertEquals(List.of(), FileChecks.unreadable(home));
        assertFinds("no protocol 'rign'");

        write("org.consort.group-main", "name = main", "seeds = ${env:CONSORT_NOT_SET}");
        assertTrue(FileChecks.unreadable(home).toString().contains("CONSORT_NOT_SET}, which is not set"));
    }

    @Test
    void reports_a_token_that_the_http_server_would_refuse() throws Exception {
        node(freeAddress());
        Path tokens = Files.writeString(Files.createTempFile(home, "tokens", ""), "a = '" + "x".repeat(32) + "'");
        write("org.consort.http", "port = " + FreePorts.next(), "credentials = " + tokens);

        assertFinds("line 1 has quotes");
    }

    @Test
    void a_node_in_a_plain_jvm_also_refuses_a_mistake_in_a_transport_that_no_group_uses() {
        NodeSettings settings = NodeSettings.named("a")
                .data(home)
                .with("tcp", "port", "0")
                .with("spare", "type", "tcp")
                .with("spare", "prot", "1");
        try (Node node = Node.start(settings)) {
            Exception refusal = assertThrows(IllegalArgumentException.class, () -> node.join(GroupSettings.named("g")));
            assertTrue(refusal.toString().contains("transport spare: unknown setting 'prot'"), refusal::toString);
        }
    }

    @Test
    void problems_reported_by_a_running_container_get_matching_remedies() {
        List<Finding> found = RunningChecks.read("""
                {"problems":[{"message":"org.consort.group: waits for org.consort.spi.protocol.ProtocolFactory"},
                {"severity":"NOTICE","message":"nothing to do"},
                {"code":"UNAVAILABLE","subject":"x","message":"a node with the same name as this node"}]}""");

        assertEquals(2, found.size(), found::toString);
        assertTrue(found.get(0).remedy().contains("deploy/"), found::toString);
        assertTrue(found.get(1).remedy().contains("a unique name"), found::toString);
    }

    @Test
    void the_remedy_for_a_blocked_group_is_to_bring_its_nodes_back() {
        List<Finding> found = RunningChecks.read("""
                {"problems":[{"code":"UNAVAILABLE","subject":"x","message":"too few of the voters [a, b, c] are reachable"},
                {"code":"UNAVAILABLE","subject":"y","message":"this node waits for b, which may still have the group's state"}]}""");

        assertEquals(2, found.size(), found::toString);
        found.forEach(each -> assertTrue(each.remedy().startsWith("bring the missing nodes back"), each::toString));
    }

    /** Starts a thread that sends the same response to each client as soon as the client has sent something. */
    private static void answer(ServerSocket server, String words) {
        Thread thread = new Thread(
                () -> {
                    while (!server.isClosed()) {
                        try (Socket client = server.accept()) {
                            InputStream in = client.getInputStream();
                            if (in.read() >= 0) {
                                client.getOutputStream().write(words.getBytes(StandardCharsets.US_ASCII));
                            }
                        } catch (IOException e) {
                            // The test or the client has closed the socket, so there is no client to answer.
                            continue;
                        }
                    }
                },
                "answers");
        thread.setDaemon(true);
        thread.start();
    }
}
