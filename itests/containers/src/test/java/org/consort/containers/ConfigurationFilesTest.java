package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Stream;
import org.consort.processes.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A container starts with the current contents of its files. */
@Tag("full")
class ConfigurationFilesTest extends ContainerFixture {

    @Test
    void configuration_is_read_as_utf_8_and_deleted_or_invalid_files_do_not_apply_after_a_restart() throws Exception {
        TestHome home = singleHome();
        home.configure("org.consort.node", "\ufeffname = a", "properties = city=Köln");
        home.configure("org.consort.group-gone", "\ufeff# A comment", "name = gone");
        home.configure("org.consort.group-broken", "name = broken");
        home.configure("org.consort.http", "\ufeffport = " + TestHome.freePort(), "credentials = tokens");
        Path tokens = Files.writeString(home.folder().resolve("tokens"), "\ufeff# A comment\na = " + "x".repeat(32));
        Files.setPosixFilePermissions(tokens, PosixFilePermissions.fromString("rw-------"));
        home.run("start", "--wait", "90").expect(0).prints("gone");
        ConsortScript.run(
                        "group",
                        "members",
                        "test",
                        "--json",
                        "--home",
                        home.folder().toString())
                .expect(0)
                .prints("Köln");
        home.run("stop").expect(0);
        Files.delete(home.folder().resolve("etc/org.consort.group-gone.cfg"));
        Files.delete(home.folder().resolve("etc/org.consort.http.cfg"));
        home.configure("org.consort.group-broken", "name = broken", "security.secrets = conf\\users");
        storeGroupWithoutFile(home);

        home.run("start", "--wait", "90").expect(2).prints("group-broken.cfg can't be read");

        Await.until("the group without a file", () -> home.status().contains("\"group\":\"kept\""), home::log);
        String status = home.status();
        assertFalse(status.contains("gone") || status.contains("\"group\":\"broken\""), status);
        home.run("doctor").expect(1).prints("group-broken.cfg can't be read");
    }

    /** Adds the group {@code kept} to Config Admin's cache, as if a program had configured it without a file. */
    private static void storeGroupWithoutFile(TestHome home) throws Exception {
        try (Stream<Path> cache = Files.walk(home.folder().resolve("cache"))) {
            Path gone = cache.filter(file -> file.toString().endsWith("gone.config"))
                    .findFirst()
                    .orElseThrow();
            Files.writeString(
                    gone.resolveSibling(gone.getFileName().toString().replace("gone", "kept")),
                    Files.readString(gone)
                            .replaceFirst("felix.fileinstall.*\\R", "")
                            .replace("gone", "kept"));
        }
    }
}
