package org.consort.deployer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consort.feature.BundleArtifact;
import org.consort.feature.FeatureArchive;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

class ArchiveReaderTest {

    private static final int LIMIT_BYTES = 10_000;

    @TempDir
    Path folder;

    private final ArchiveReader reader =
            new ArchiveReader(() -> List.of(folder.resolve("node").toUri()), LIMIT_BYTES);
    private final List<String> progress = new ArrayList<>();

    @Test
    void bundles_are_looked_up_by_file_path_then_in_the_folder_then_in_the_repositories() throws IOException {
        write("shop/lib/a.jar", "1");
        write("shop/b-1.jar", "22");
        write("first/g/h/b/1/b-1.jar", "hidden");
        write("first/g/h/c/1/c-1-all.jar", "333");
        write("node/g/h/c/1/c-1-all.jar", "hidden");
        write("node/g/h/d/1/d-1.jar", "4444");
        Path file = write(
                "shop/shop.json",
                "\ufeff" + json("{'id': 'g.h:a:1', 'file': 'lib/a.jar'}, 'g.h:b:1', 'g.h:c:jar:all:1', 'g.h:d:1'"));

        assertEquals(
                List.of(1, 2, 3, 4),
                sizes(reader.read(file, List.of(folder.resolve("first").toUri()), progress::add)));
    }

    @Test
    void feature_is_read_from_a_zip_file_with_its_document_and_jars() throws IOException {
        byte[] zip = TestJar.zip(Map.of(
                "feature.json",
                bytes(json("{'id': 'g:a:1', 'file': './lib/a.jar'}, 'g:b:1'")),
                "lib/a.jar",
                bytes("1"),
                "b-1.jar",
                bytes("22")));

        assertEquals(List.of(1, 2), sizes(read(zip)));
        assertEquals(
                List.of(1, 2),
                sizes(reader.read(Files.write(folder.resolve("shop.zip"), zip), List.of(), progress::add)));
    }

    @Test
    void paths_outside_the_folder_are_rejected_and_uploads_cannot_read_local_files() throws IOException {
        for (String path : List.of("../secret", write("secret", "1").toString())) {
            Path file = write("shop/shop.json", json("{'id': 'g:a:1', 'file': '" + path + "'}"));
            assertFails(
                    () -> reader.read(file, List.of(), progress::add),
                    "shop.json: the path '" + path + "' is not allowed");
            assertFails(() -> read(TestJar.zip(Map.of(path, new byte[1]))), "is not allowed");
        }
        assertFails(() -> read(bytes(json("{'id': 'g:a:1', 'file': 'pom.xml'}"))), "there is no file pom.xml");
    }

    @Test
    void oversized_documents_and_zip_files_are_rejected() {
        assertFails(() -> read(TestJar.zip(Map.of("a", new byte[LIMIT_BYTES + 1]))), "more than 10000 bytes");
        assertFails(() -> read(TestJar.zip(Map.of("a", new byte[6000], "b", new byte[6000]))), "more than 4000 bytes");
        assertFails(() -> read(new byte[1 << 20]), "the document has more than");
    }

    @Test
    void jars_on_disk_are_read_only_as_far_as_the_feature_has_room() throws IOException {
        write("shop/a-1.jar", "a".repeat(6000));
        write("shop/b-1.jar", "b".repeat(6000));
        write("node/g/c/1/c-1.jar", "c".repeat(6000));
        for (String second : List.of("b", "c")) {
            Path file = write("shop/shop.json", json("'g:a:1', 'g:" + second + ":1'"));

            assertFails(() -> reader.read(file, List.of(), progress::add), second + "-1.jar has more than 4000 bytes");
        }
    }

    @Test
    void error_messages_name_the_missing_bundle_or_file() {
        assertFails(() -> read(bytes(json("'g:a:1'"))), "bundle g:a:1 was not found: there is no file a-1.jar");
        assertFails(() -> read(TestJar.zip(Map.of("shop.json", new byte[1]))), "has no feature.json");
        assertFails(
                () -> reader.read(folder.resolve("absent.json"), List.of(), progress::add),
                "absent.json is not a file");
    }

    @Test
    void jar_given_instead_of_a_feature_zip_is_rejected_with_an_error_that_says_it_is_a_jar() {
        assertFails(() -> read(TestJar.zip(Map.of("META-INF/MANIFEST.MF", new byte[1]))), "is a jar, not a feature");
    }

    @Test
    void explicitly_given_repository_directory_must_exist() throws IOException {
        Path file = write("shop.json", json(""));
        assertFails(
                () -> reader.read(file, List.of(folder.resolve("absent").toUri()), progress::add),
                "absent is not a directory");
    }

    @Test
    void a_repository_without_tls_is_refused() throws IOException {
        Path file = write("shop.json", json(""));
        assertFails(() -> reader.read(file, List.of(URI.create("http://example.org/")), progress::add), "use https://");
    }

    @Test
    void repositories_setting_replaces_the_default_repositories() {
        assertEquals(2, new DeployerSettings(Map.of(), folder).repositories().size());
        assertEquals(List.of(), new DeployerSettings(Map.of("repositories", ""), folder).repositories());
        assertEquals(
                List.of(URI.create("file:/a"), URI.create("https://b")),
                new DeployerSettings(Map.of("repositories", "file:/a, https://b"), folder).repositories());
    }

    @Test
    void downloaded_jar_that_does_not_match_its_checksum_is_rejected() throws IOException {
        HttpServer server = serveFolder();
        try {
            MavenRepositories maven = new MavenRepositories(
                    List.of(URI.create("http://127.0.0.1:" + server.getAddress().getPort())), progress::add);
            assertEquals(Optional.empty(), maven.find("g:a:1", LIMIT_BYTES));
            write("g/a/1/a-1.jar", "abc");
            assertFails(() -> maven.find("g:a:1", LIMIT_BYTES), "has no .sha256 or .sha1 file");
            write("g/a/1/a-1.jar.sha1", "a9993e364706816aba3e25717850c26c9cd0d89d  a-1.jar\n");
            assertArrayEquals(
                    bytes("abc"), maven.find("g:a:1", LIMIT_BYTES).orElseThrow().joined());
            write("g/a/1/a-1.jar.sha256", "00");
            assertFails(() -> maven.find("g:a:1", LIMIT_BYTES), "does not match its .sha256 file");
            write("g/a/1/a-1.jar.sha256", "0".repeat(100_000));
            assertFails(() -> maven.find("g:a:1", LIMIT_BYTES), "more than 4096 bytes");
            assertEquals("downloading g:a:1 from 127.0.0.1", progress.get(0));
        } finally {
            server.stop(0);
        }
    }

    private HttpServer serveFolder() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                Optional<byte[]> file = ArchiveReader.readFile(
                                Path.of(folder + exchange.getRequestURI().getPath()), 1 << 20)
                        .map(Pieces::joined);
                exchange.sendResponseHeaders(file.isPresent() ? 200 : 404, 0);
                exchange.getResponseBody().write(file.orElse(new byte[1]));
            }
        });
        server.start();
        return server;
    }

    private FeatureArchive read(byte[] content) throws IOException {
        return reader.read(new ByteArrayInputStream(content), progress::add);
    }

    private Path write(String path, String text) throws IOException {
        Files.createDirectories(folder.resolve(path).getParent());
        return Files.writeString(folder.resolve(path), text);
    }

    private static String json(String bundles) {
        return ("{'id': 'g:shop:1', 'bundles': [" + bundles + "]}").replace('\'', '"');
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static List<Integer> sizes(FeatureArchive archive) {
        return archive.definition().bundles().stream()
                .map(BundleArtifact::sizeBytes)
                .toList();
    }

    private static void assertFails(Executable call, String part) {
        EmbeddedFelix.assertSays(assertThrows(IOException.class, call), part);
    }
}
