package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.consort.processes.Await;
import org.consort.processes.Program;
import org.consort.processes.Program.Result;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the operator's interface to features: the commands, the HTTP API and readiness. All tests share one group, and
 * each test leaves the group without features.
 */
@Tag("full")
@NeedsAddons
class FeatureCommandsTest {

    private static final Path DOCS = Path.of("../../docs");
    private static final String TOKEN = "0123456789abcdef0123456789abcdef";
    private static final String SECRET_FEATURE =
            "{\"id\": \"org.example:secret:1\", \"configurations\": {\"org.example.db\": {\"password\": \"sesame\"}}}";

    /** A jar size that exceeds both the limit for other request bodies and the size of a socket buffer. */
    private static final int JAR_BYTES = 8 << 20;

    private static final HttpClient CLIENT = HttpClient.newHttpClient();
    private static final List<String> SERVERS = new ArrayList<>();
    private static List<TestHome> homes = List.of();

    @TempDir
    private static Path folder;

    @BeforeAll
    static void startTwo() throws Exception {
        homes = TestHome.make(folder, "a", "b");
        for (TestHome home : homes) {
            Path tokens = Files.createDirectories(home.folder().resolve("data")).resolve("http-tokens");
            Files.createFile(
                    tokens, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            Files.write(tokens, List.of("ann = " + TOKEN, "shop:write = w" + TOKEN, "prometheus:read = r" + TOKEN));
            int port = TestHome.freePort();
            SERVERS.add("127.0.0.1:" + port);
            home.configure("org.consort.http", "port = " + port);
            home.configure("org.consort.node", "name = " + home.name(), "properties = role=" + home.name());
            home.addToGroup("features.unprotected = true");
            home.run("start", "--wait", "90").expect(0);
        }
    }

    @AfterAll
    static void stopAll() throws Exception {
        TestHome.destroy(homes);
    }

    /** Runs {@code bin/consort} in the folder that contains the feature files. That folder is not a home. */
    private static Result consort(String arguments) throws IOException, InterruptedException {
        String script = ConsortScript.distribution().resolve("bin/consort").toString();
        return Program.of("sh", "-c", script + " " + arguments).in(folder).run();
    }

    /** Writes {@code src/NAME.json}, and a bundle in {@code src/target} that imports a package. */
    private static void write(String name, int version, String imported, int bytes) throws IOException {
        Manifest manifest = new Manifest();
        Attributes headers = manifest.getMainAttributes();
        headers.putValue("Manifest-Version", "1.0");
        headers.putValue("Bundle-ManifestVersion", "2");
        headers.putValue("Bundle-SymbolicName", name);
        headers.putValue("Bundle-Version", String.valueOf(version));
        headers.putValue("Import-Package", imported);
        byte[] content = new byte[bytes];
        new Random(version).nextBytes(content);
        Path file = Files.createDirectories(folder.resolve("src/target")).resolve(name + ".jar");
        try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(file), manifest)) {
            jar.putNextEntry(new JarEntry("content"));
            jar.write(content);
        }
        Files.writeString(
                Files.createDirectories(folder.resolve("src")).resolve(name + ".json"), """
                {
                  // The specification allows comments.
                  "id": "org.example:%1$s:%2$d",
                  "bundles": [{"id": "org.example:%1$s-core:%2$d", "file": "target/%1$s.jar"}]
                }
                """.formatted(name, version));
    }

    private static Curl request(String method, String path, String body, String token) {
        String address = "http://" + SERVERS.get(0) + "/v1/groups/" + TestHome.GROUP + path;
        return new Curl(method, address, body, token.isEmpty() ? "" : "any:" + token);
    }

    /** Sends a request, and checks the response against the contract. */
    private static JsonNode send(int status, Curl request) throws IOException, InterruptedException {
        HttpResponse<String> response = CLIENT.send(request.request(), BodyHandlers.ofString());
        assertEquals(status, response.statusCode(), response::body);
        return new OpenApiContract(DOCS.resolve("openapi.yaml")).check(request, status, response.body());
    }

    @Test
    void remote_feature_commands_upload_local_files_and_report_the_result_at_each_member() throws Exception {
        write("shop", 1, "org.osgi.framework", JAR_BYTES);
        consort("feature install src/shop.json --at " + SERVERS.get(0))
                .expect(1)
                .prints("--token FILE");
        consort("feature install src/shop.json --home home0")
                .expect(0)
                .prints("transferred 100 %")
                .prints("b: healthy")
                .prints("installed org.example:shop:1");
        consort("feature show shop --home home1")
                .expect(0)
                .prints("shop-core:1")
                .prints("allows comments");

        write("shop", 2, "org.example.missing", 1);
        consort("feature update src/shop.json --dry-run --home home1")
                .expect(1)
                .prints("a: failed")
                .prints("b: failed")
                .prints("org.example.missing");
        consort("feature update src/shop.json --where role=b --timeout 30s --json --home home1")
                .expect(1)
                .prints("\"phase\":\"ROLLED_BACK\"")
                .prints("rolled back: b: ");

        consort("feature remove shop --at " + SERVERS.get(1) + " --token home1/data/http-tokens")
                .expect(0)
                .prints("removed org.example:shop:1");
        consort("feature remove shop --home home0").expect(1).prints("is not installed");
        consort("feature history --home home0").expect(0).prints("ROLLED_BACK").prints("org.example.missing");
    }

    @Test
    void the_shell_reads_files_relative_to_the_users_directory() throws Exception {
        write("desk", 1, "org.osgi.framework", 1);
        consort("shell --home home0 feature install src/desk.json --where role=b")
                .expect(0)
                .prints("b: healthy");
        consort("shell --home home1 feature list").expect(0).prints("role=b");

        write("desk", 2, "org.example.missing", 1);
        consort("shell --home home0 feature update src/desk.json")
                .expect(1)
                .prints("rolled back: b: ")
                .prints("org.example.missing");
        consort("shell --home home0 feature remove desk --json").expect(0).prints("\"succeeded\":true");
    }

    @Test
    void deploying_or_reading_a_feature_document_needs_an_operator_token_and_browsers_cannot_deploy() throws Exception {
        send(401, request("POST", "/features", SECRET_FEATURE, ""));
        send(401, request("POST", "/features?dryRun=true&progress=true", SECRET_FEATURE, ""));
        send(403, request("POST", "/features", SECRET_FEATURE, "w" + TOKEN));
        Curl install = request("POST", "/features", SECRET_FEATURE, TOKEN);
        for (String page : List.of("http://example.com", "http://" + SERVERS.get(0))) {
            HttpRequest fromPage = HttpRequest.newBuilder(install.request(), (name, value) -> true)
                    .header("Origin", page)
                    .build();
            assertEquals(403, CLIENT.send(fromPage, BodyHandlers.discarding()).statusCode());
        }
        send(400, request("POST", "/features", "{", TOKEN));
        assertEquals(
                0,
                send(200, request("GET", "/features", "", "")).get("features").size());

        assertTrue(send(200, install).get("succeeded").asBoolean());
        assertEquals("ALREADY_INSTALLED", send(409, install).get("reason").asText());
        for (String path : List.of("/features", "/features/secret", "/deployments")) {
            for (String token : List.of("", "r" + TOKEN, "w" + TOKEN)) {
                assertFalse(
                        send(200, request("GET", path, "", token)).toString().contains("sesame"), path);
            }
        }
        assertTrue(send(200, request("GET", "/features/secret", "", TOKEN))
                .toString()
                .contains("sesame"));

        send(401, request("DELETE", "/features/secret", "", ""));
        send(200, request("DELETE", "/features/secret", "", TOKEN));
        send(404, request("GET", "/features/secret", "", TOKEN));
        String audited = "user=ann POST /v1/groups/test/features action=INSTALL feature=org.example:secret:1";
        Await.until(audited, () -> homes.get(0).log().contains(audited), homes.get(0)::log);
    }

    @Test
    void a_node_that_can_not_run_the_features_is_not_ready_and_shows_the_reason_only_to_operators() throws Exception {
        send(200, request("POST", "/features", SECRET_FEATURE, TOKEN));
        TestHome b = homes.get(1);
        b.addToGroup("features.unprotected = false");
        Await.until("b refuses the feature", () -> b.status().contains("security level none"), b::log);
        b.run("status").expect(2).prints("can't run the group's features");
        Await.until("the probe fails", () -> readiness().body().contains("a model of group 'test' has failed"), b::log);
        assertEquals(503, readiness().statusCode());
        assertFalse(readiness().body().contains("security"), readiness()::body);
        consort("feature list --home home0").expect(0).prints("security level none");

        b.addToGroup("features.unprotected = true");
        Await.until(
                "b is ready", () -> b.run("status").code() == 0 && readiness().statusCode() == 200, b::log);
        send(200, request("DELETE", "/features/secret", "", TOKEN));
    }

    private static HttpResponse<String> readiness() throws IOException, InterruptedException {
        return CLIENT.send(
                new Curl("GET", "http://" + SERVERS.get(1) + "/health/ready", "").request(), BodyHandlers.ofString());
    }

    /** The test of the tutorial installs this feature file, so it is not installed here. */
    @Test
    void features_guide_contains_the_template_feature() throws IOException {
        String feature = Files.readString(DOCS.resolve("templates/feature/checks.json"));

        assertTrue(feature.lines().count() <= 10);
        assertTrue(Files.readString(DOCS.resolve("guide/features.md")).contains(feature));
    }
}
