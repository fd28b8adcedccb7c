package org.consort.features.commands;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FeatureZipTest {

    @TempDir
    private Path folder;

    private Path write(String name, String text) throws IOException {
        Path file = folder.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text);
    }

    private static byte[] pack(Path file, String... repositories) throws IOException {
        return new FeatureZip(Path.of(""), file.toString(), List.of(repositories), line -> {}).bytes();
    }

    private static Map<String, String> unpack(byte[] bytes) throws IOException {
        Map<String, String> entries = new TreeMap<>();
        try (ZipInputStream zip = new ZipInputStream(new ByteArrayInputStream(bytes))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                entries.put(entry.getName(), new String(zip.readAllBytes(), UTF_8));
            }
        }
        return entries;
    }

    @Test
    void packs_locally_available_jars_and_leaves_the_other_jars_to_the_node() throws IOException {
        String document = """
                { // a comment with a "quote
                  "id": "g:shop:1", "docURL": "https://example.com/*", /* another */
                  "bundles": [{"id": "g:a:1", "file": "target/a.jar"}, "g:b:1", {"id": "g.h:c:jar:osgi:2"}, "g:d:1"]
                }""";
        write("shop/target/a.jar", "a");
        write("shop/b-1.jar", "b");
        write("repository/g/h/c/2/c-2-osgi.jar", "c");

        byte[] zip = pack(
                write("shop/shop.json", document), folder.resolve("repository").toString());

        assertEquals(
                Map.of("feature.json", document, "target/a.jar", "a", "b-1.jar", "b", "c-2-osgi.jar", "c"),
                unpack(zip));
        assertEquals(unpack(zip), unpack(pack(Files.write(folder.resolve("shop.zip"), zip))));
    }

    @Test
    void error_for_a_missing_jar_contains_its_path() throws IOException {
        Path file = write("shop.json", "{\"bundles\": [{\"id\": \"g:a:1\", \"file\": \"a.jar\"}]}");

        String message =
                String.valueOf(assertThrows(IOException.class, () -> pack(file)).getMessage());

        assertTrue(message.contains(folder.resolve("a.jar").toString()), message);
    }

    @Test
    void jar_path_outside_the_documents_folder_is_rejected() throws IOException {
        write("private", "secret");
        Path file = write("shop/shop.json", "{\"bundles\": [{\"id\": \"g:a:1\", \"file\": \"../private\"}]}");

        assertThrows(IOException.class, () -> pack(file));
    }

    @Test
    void packing_rejects_a_repository_that_does_not_exist() throws IOException {
        Path file = write("shop.json", "{}");

        assertThrows(IllegalArgumentException.class, () -> pack(file, "repo.example.com/maven"));
    }

    @Test
    void packing_refuses_to_download_jars_without_tls() {
        assertThrows(IllegalArgumentException.class, () -> pack(folder, "http://repo.example.com/maven"));
    }
}
