package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consort.processes.Program;
import org.consort.processes.Program.Result;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the original etcdctl against {@code consort etcd}. {@code .ci/outside etcd} checks that the same session
 * produces the same output with etcd itself.
 */
@Tag("full")
@NeedsAddons
class EtcdTest {

    private static final Path SESSION = Path.of("../etcd/etcdctl-session").toAbsolutePath();

    @TempDir
    private Path folder;

    private final List<Integer> ports = new ArrayList<>();

    @BeforeEach
    void start_three_nodes() throws Exception {
        assertTrue(
                Stream.of(System.getenv("PATH").split(File.pathSeparator))
                        .anyMatch(bin -> Files.isExecutable(Path.of(bin, "etcdctl"))),
                "etcdctl is not installed; Debian has it in etcd-client");
        for (int i = 0; i < 3; i++) {
            ports.add(TestHome.freePort());
        }
        consortEtcd(
                        "--wait",
                        "150",
                        "--ports",
                        ports.stream().map(String::valueOf).collect(Collectors.joining(",")))
                .expect(0)
                .prints("etcdctl put");
    }

    @AfterEach
    void stop_the_nodes() throws Exception {
        consortEtcd("stop");
    }

    @Test
    void output_of_every_etcdctl_subcommand_matches_the_recorded_session() throws Exception {
        assertEquals(
                Files.readString(SESSION.resolveSibling("etcdctl-session.txt")),
                run(SESSION.toString()).expect(0).output());
    }

    @Test
    void keys_leases_and_users_survive_a_crash_of_all_nodes_and_http_access_to_them_needs_a_token() throws Exception {
        String lease =
                run("etcdctl", "lease", "grant", "600").expect(0).output().split(" ", 3)[1];
        run("etcdctl", "put", "greeting", "hello", "--lease=" + lease).expect(0);
        at("b", "db", "get", "etcd", "greeting").expect(0).prints("hello");
        run("etcdctl", "user", "add", "root:secret").expect(0);
        run("etcdctl", "auth", "enable").expect(0);

        for (String name : List.of("a", "b", "c")) {
            new TestHome(home(name), name, "").kill();
        }
        consortEtcd("--wait", "150").expect(0);

        run("etcdctl", "get", "greeting").expect(1).prints("user name is empty");
        run("etcdctl", "--user=root:secret", "lease", "timetolive", lease, "--keys")
                .expect(0)
                .prints("[greeting]");
        assertEquals(401, statusWithoutToken("etcd/row?key=greeting"));
        assertEquals(401, statusWithoutToken("etcd.auth/rows"));
        assertFalse(Files.readString(home("a").resolve("log/consort.log")).contains("guarantees less"));
        at("a", "stack", "set", "quorum", "storage=durable", "window.bytes=2097152")
                .expect(0);
        run("etcdctl", "--user=root:secret", "get", "greeting").expect(0).prints("hello");
    }

    private int statusWithoutToken(String path) throws IOException {
        Matcher port = Pattern.compile("(?m)^port = (\\d+)")
                .matcher(Files.readString(home("a").resolve("etc/org.consort.http.cfg")));
        assertTrue(port.find());
        URI uri = URI.create("http://127.0.0.1:" + port.group(1) + "/v1/groups/main/tables/" + path);
        return ((HttpURLConnection) uri.toURL().openConnection()).getResponseCode();
    }

    private Result run(String... words) throws Exception {
        return Program.of(List.of(words))
                .env(
                        "ETCDCTL_ENDPOINTS",
                        ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(",")))
                .env("ETCDCTL_COMMAND_TIMEOUT", "30s")
                .env("ETCDCTL_DIAL_TIMEOUT", "30s")
                .run();
    }

    private Result consortEtcd(String... words) throws Exception {
        return ConsortScript.program("etcd", "--folder", folder.resolve("e"), words)
                .run();
    }

    private Result at(String name, String... words) throws Exception {
        return ConsortScript.program(words, "--home", home(name)).run();
    }

    private Path home(String name) {
        return folder.resolve("e").resolve(name);
    }
}
