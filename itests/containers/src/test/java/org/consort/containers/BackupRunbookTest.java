package org.consort.containers;

import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import org.consort.processes.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the commands of {@code docs/operations/backup.md}. */
@Tag("full")
class BackupRunbookTest extends ContainerFixture {
    @Test
    void the_commands_print_the_documented_output() throws Exception {
        homes = TestHome.create(folder, "a");
        TestHome home = homes.get(0);
        Files.writeString(
                home.folder().resolve("etc/org.consort.group-main.cfg"),
                "protocol = quorum\nquorum.storage = durable\n",
                StandardOpenOption.APPEND);
        home.run("start").expect(0);
        new DocumentedSession(folder, ConsortScript.distribution().resolve("bin"))
                .follow("docs/operations/backup.md", 11, page -> page);
        Await.until(
                "the node has deleted its copy",
                () -> Files.notExists(home.folder().resolve("data/log-main/backup")),
                home::log);
        home.run("restore", folder.resolve("main.backup").toString()).expect(1).prints("is running");
        home.run("log", "verify", home.folder().resolve("data/log-main").toString())
                .expect(1)
                .prints("in use");
    }
}
