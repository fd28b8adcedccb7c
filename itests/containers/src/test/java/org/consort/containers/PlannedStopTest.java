package org.consort.containers;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.consort.launcher.client.ContainerProcess;
import org.consort.processes.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what the commands and a signal do with the state of a container's group in memory. */
class PlannedStopTest {
    @TempDir
    private Path folder;

    private TestHome home;

    @BeforeEach
    void writeRow() throws Exception {
        home = TestHome.make(folder, "a").get(0);
        home.run("start", "--wait", "90").expect(0);
        home.run("shell", "db create stock; db put stock chairs twelve").expect(0);
    }

    @AfterEach
    void destroy() throws Exception {
        TestHome.destroy(List.of(home));
    }

    @Tag("full")
    @Test
    void stop_keeps_the_rows_unless_it_is_asked_to_drop_them() throws Exception {
        home.run("stop").expect(0);
        assertRowIsBack();

        home.run("stop", "--drop-state").expect(0).prints("dropped");
        home.run("start", "--wait", "90").expect(0);
        home.run("shell", "db get stock chairs").expect(1);
    }

    @Test
    @Tag("full")
    void container_that_cannot_save_refuses_the_command_and_outlasts_a_signal() throws Exception {
        // A file in place of the folder makes it unwritable even for root.
        Path log = home.folder().resolve("data/log-" + TestHome.GROUP);
        Files.move(log, log.resolveSibling("aside"));
        Files.createFile(log);

        home.run("stop").expect(1).prints("keeps running");
        home.run("shell", "db get stock chairs").expect(0).prints("twelve");

        ProcessHandle process = ContainerProcess.in(home.folder()).orElseThrow();
        home.signal("TERM");
        Await.until("the failure", () -> home.log().contains("CONSORT-H425"), home::log);
        home.run("stop", "--force").expect(1).prints("exits when it has saved the state");

        Files.delete(log);
        Await.until("the exit", () -> !ContainerProcess.isAlive(process.pid()), home::log);
        assertRowIsBack();
    }

    private void assertRowIsBack() throws Exception {
        home.run("start", "--wait", "90").expect(0);
        home.run("shell", "db get stock chairs").expect(0).prints("twelve");
    }
}
