package org.consort.containers;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of {@code docs/operations/backup.md}. */
@Tag("full")
class BackupRunbookTest {
    @Test
    void the_commands_print_what_the_page_says(@TempDir Path folder) throws Exception {
        TestHome home = TestHome.create(folder, "a").get(0);
        Files.writeString(
                home.folder().resolve("etc/org.consort.group-main.cfg"),
                "protocol = quorum\nquorum.storage = durable\n",
                StandardOpenOption.APPEND);
        try {
            home.run("start").expect(0);
            new DocumentedSession(folder, ConsortScript.distribution().resolve("bin"))
                    .follow("docs/operations/backup.md", page -> page);
            Await.until(
                    "the node has deleted its copy",
                    () -> Files.notExists(home.folder().resolve("data/log-main/backup")),
                    home::log);
            home.run("restore", folder.resolve("main.backup").toString())
                    .expect(1)
                    .says("is running");
            home.run("log", "verify", home.folder().resolve("data/log-main").toString())
                    .expect(1)
                    .says("in use");
        } finally {
            home.run("stop", "--force");
        }
    }
}
