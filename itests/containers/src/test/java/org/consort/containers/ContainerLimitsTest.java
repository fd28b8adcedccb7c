package org.consort.containers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.consort.processes.Await;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Like {@link LimitsTest}, for the limits that need a container. It has a heap of 128 MiB, and exits if that is full.
 * Jobs and rows stay, so that the later tests meet a full store.
 */
@Tag("full")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ContainerLimitsTest {

    private static final int MIB = 1 << 20;
    private static final int LARGEST_JAR_BYTES = 16 * MIB - 4096;
    private static final Duration TIME_LIMIT = Duration.ofSeconds(60);
    private static final String TOKEN = "0123456789abcdef0123456789abcdef";
    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir
    private static Path folder;

    private static TestHome home = new TestHome(Path.of(""), "", "");
    private static int httpPort;
    private static int etcdPort;

    @BeforeAll
    static void start() throws Exception {
        home = TestHome.make(folder, "a").get(0);
        Path tokens = Files.createDirectories(home.folder().resolve("data")).resolve("http-tokens");
        Files.createFile(tokens, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(tokens, "ann = " + TOKEN);
        httpPort = TestHome.freePort();
        etcdPort = TestHome.freePort();
        home.configure("org.consort.http", "port = " + httpPort, "timeout.ms = " + TIME_LIMIT.toMillis());
        home.addToGroup("protocol = ring");
        if (ConsortScript.hasAddons()) {
            home.addToGroup("features.unprotected = true");
            home.configure("org.consort.etcd", "group = " + TestHome.GROUP, "port = " + etcdPort, "anonymous = true");
            home.configure(
                    "org.consort.scheduler-main",
                    "group = " + TestHome.GROUP,
                    "slots = 0",
                    "unprotected = true",
                    "uncontained = true");
        }
        ConsortScript.program("start", "--home", home.folder(), "--wait", "90")
                .env("CONSORT_OPTS", "-Xmx128m -XX:+UseG1GC -XX:TieredStopAtLevel=1 -XX:+ExitOnOutOfMemoryError")
                .run()
                .expect(0);
    }

    @AfterAll
    static void stop() throws IOException {
        TestHome.destroy(List.of(home));
    }

    @AfterEach
    void node_still_serves() {
        assertStatus(200, send(http("POST", "/messages", "next")));
        assertFalse(home.log().contains("OutOfMemoryError"), home::log);
    }

    @Test
    @Order(1)
    @NeedsAddons
    void largest_documents_of_features_are_refused_at_the_budget() {
        String document = "{\"id\": \"g:f%d:1\", \"variables\": {\"v\": \"" + "\u20ac".repeat(128_000) + "\"},"
                + " \"configurations\": {\"p%<d\": {\"a\": \"" + "${v}".repeat(8) + "\"}}}";

        int installed = untilRefused(128, "memory budget", i -> http("POST", "/features", document.formatted(i)));

        IntStream.range(0, installed).forEach(i -> assertStatus(200, send(http("DELETE", "/features/f" + i, ""))));
    }

    @Test
    @Order(2)
    @NeedsAddons
    void largest_features_are_refused_at_the_budget() {
        int installed = untilRefused(128, "memory budget", i -> feature(i, LARGEST_JAR_BYTES));

        IntStream.range(0, installed).forEach(i -> assertStatus(200, send(http("DELETE", "/features/f" + i, ""))));
    }

    @Test
    @Order(3)
    @NeedsAddons
    void largest_jobs_are_refused_at_the_budget_and_can_be_listed() throws Exception {
        String variables = IntStream.range(0, 3_000)
                .mapToObj(i -> "\"V" + Integer.toString(i, 36) + "\": \"x\"")
                .collect(Collectors.joining(","));
        String job = "{\"command\": [\"true\"], \"environment\": {" + variables + "}}";
        Await.until("a scheduler", () -> send(http("GET", "/jobs", "")).statusCode() == 200, home::log);

        untilRefused(50_000, "memory budget", i -> http("POST", "/jobs", job));

        assertEquals(Set.of(200), atOnce(12, http("GET", "/jobs?limit=1", "")));
    }

    @Test
    @Order(4)
    @NeedsAddons
    void largest_etcd_requests_fill_the_store_and_all_keys_can_be_read() throws Exception {
        Await.until("the etcd port is open", () -> home.log().contains("to etcd clients at"), home::log);
        String put = "{\"key\": \"%04d\", \"value\": \""
                + Base64.getEncoder().encodeToString(new byte[3 * MIB / 2 - 64]) + "\"}";

        untilRefused(100, "database space exceeded", i -> etcd("put", put.formatted(i)));

        assertEquals(Set.of(429), atOnce(4, etcd("put", put.formatted(9999))));
        assertEquals(Set.of(200), atOnce(1, etcd("range", "{\"key\": \"AA==\", \"range_end\": \"AA==\"}")));
    }

    @Test
    @Order(5)
    void largest_http_bodies_and_scans_are_served_or_refused_beside_a_full_store() {
        assertStatus(200, send(http("PUT", "/tables/t", "")));
        // A zero byte takes six bytes in JSON.
        String zeros = "\0".repeat(100_000);
        untilRefused(1000, "QUOTA", i -> http("PUT", "/tables/t/row?key=" + i, zeros));

        Set<Integer> scans = atOnce(24, http("GET", "/tables/t/rows?limit=1000", ""));
        assertTrue(scans.contains(200) && Set.of(200, 503).containsAll(scans), scans::toString);
        String steps = "{\"steps\": [" + "{},".repeat(MIB / 3 - 10) + "{}]}";
        assertStatus(413, send(http("POST", "/transactions", steps)));
    }

    @Test
    @Order(6)
    void all_event_streams_may_stop_reading_the_largest_messages() throws Exception {
        List<InputStream> streams = new ArrayList<>();
        try {
            for (int i = 0; i < 32; i++) {
                HttpResponse<InputStream> stream =
                        CLIENT.send(http("GET", "/events", ""), BodyHandlers.ofInputStream());
                streams.add(stream.body());
                assertEquals(200, stream.statusCode());
            }
            for (int i = 0; i < 3; i++) {
                assertStatus(200, send(http("POST", "/messages", "\0".repeat(MIB))));
            }
        } finally {
            for (InputStream stream : streams) {
                stream.close();
            }
        }
    }

    @Test
    @Order(7)
    @NeedsAddons
    void largest_feature_is_read_and_refused_beside_a_full_store() throws Exception {
        HttpResponse<String> refused = send(feature(0, LARGEST_JAR_BYTES));
        assertTrue(refused.body().contains("memory budget"), refused.body());

        try (RandomAccessFile jar =
                new RandomAccessFile(folder.resolve("huge-1.jar").toFile(), "rw")) {
            jar.setLength(128 * MIB);
        }
        Path document =
                Files.writeString(folder.resolve("huge.json"), "{\"id\": \"g:huge:1\", \"bundles\": [\"g:huge:1\"]}");
        home.run("shell", "feature install " + document).expect(1).prints("an eighth of this node's heap");
    }

    /** Sends one request after the other, until one is refused for this reason. Returns how many were accepted. */
    private static int untilRefused(int most, String reason, IntFunction<HttpRequest> request) {
        for (int i = 0; i < most; i++) {
            HttpResponse<String> response = send(request.apply(i));
            if (response.statusCode() != 200) {
                assertTrue(i > 0 && response.body().contains(reason), i + ": " + response.body());
                return i;
            }
            assertFalse(response.body().contains("\"succeeded\":false"), response.body());
        }
        throw new AssertionError("all " + most + " requests were accepted");
    }

    /** Sends a request many times at once, and returns the statuses. */
    private static Set<Integer> atOnce(int count, HttpRequest request) {
        return IntStream.range(0, count)
                .mapToObj(i -> CLIENT.sendAsync(request, BodyHandlers.discarding()))
                .toList()
                .stream()
                .map(response -> response.join().statusCode())
                .collect(Collectors.toSet());
    }

    private static HttpResponse<String> send(HttpRequest request) {
        return CLIENT.sendAsync(request, BodyHandlers.ofString()).join();
    }

    private static void assertStatus(int expected, HttpResponse<String> response) {
        assertEquals(expected, response.statusCode(), response.body());
    }

    private static HttpRequest http(String method, String path, String body) {
        return http(method, path, body.getBytes(UTF_8));
    }

    private static HttpRequest http(String method, String path, byte[] body) {
        return HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + httpPort + "/v1/groups/" + TestHome.GROUP + path))
                .header("Authorization", "Bearer " + TOKEN)
                .method(method, body.length == 0 ? BodyPublishers.noBody() : BodyPublishers.ofByteArray(body))
                .timeout(TIME_LIMIT)
                .build();
    }

    private static HttpRequest etcd(String method, String body) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + etcdPort + "/v3/kv/" + method))
                .POST(BodyPublishers.ofString(body))
                .timeout(TIME_LIMIT)
                .build();
    }

    /** Returns the upload of a feature with one bundle of about this size. */
    private static HttpRequest feature(int number, int jarBytes) {
        String manifest = "Manifest-Version: 1.0\nBundle-ManifestVersion: 2\nBundle-SymbolicName: b" + number + "\n";
        String document = "{\"id\": \"g:f%d:1\", \"bundles\": [{\"id\": \"g:b%<d:1\", \"file\": \"b.jar\"}]}";
        byte[] jar = zip("META-INF/MANIFEST.MF", manifest, "filler", new byte[jarBytes - 8192]);
        return http("POST", "/features", zip("feature.json", document.formatted(number), "b.jar", jar));
    }

    private static byte[] zip(String textName, String text, String fileName, byte[] file) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
            zip.setLevel(Deflater.NO_COMPRESSION);
            zip.putNextEntry(new ZipEntry(textName));
            zip.write(text.getBytes(UTF_8));
            zip.putNextEntry(new ZipEntry(fileName));
            zip.write(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }
}
