package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.consort.processes.Await;
import org.consort.processes.Program;
import org.consort.processes.Program.Result;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the in-place upgrade of an unpacked distribution that is also the node's home. */
@Tag("full")
class UpgradeTest {

    private static final String VERSION = System.getProperty("consort.version");

    @TempDir
    private Path folder;

    private Path installed = Path.of("");
    private Path home = Path.of("");

    @BeforeEach
    void install() throws Exception {
        installed = copy("consort");
        home = installed;
        int port = TestHome.freePort();
        Path etc = installed.resolve("etc");
        Files.writeString(etc.resolve("org.consort.transport.tcp-main.cfg"), "port = " + port + "\n");
        Files.writeString(etc.resolve("org.consort.http.cfg"), "port = " + TestHome.freePort() + "\n");
        Files.writeString(
                etc.resolve("org.consort.group-main.cfg"),
                "name = main\nseeds = 127.0.0.1:" + port + "\nprotocol = quorum\nquorum.storage = durable\n");
        consort("start", "--wait", "60").expect(0);
        consort("db", "create", "t").expect(0);
        consort("db", "put", "t", "x", "kept").expect(0);
    }

    @AfterEach
    void stop() throws Exception {
        consort("stop", "--force");
    }

    private Path copy(String name) throws IOException, InterruptedException {
        Path copy = folder.resolve(name);
        String from = ConsortScript.distribution().toAbsolutePath().toString();
        shell("cp", "-R", from, copy.toString()).expect(0);
        return copy;
    }

    private Result shell(Object... command) throws IOException, InterruptedException {
        return Program.of(command).in(folder).run();
    }

    private Result consort(String... words) throws IOException, InterruptedException {
        return Program.of(installed.resolve("bin/consort"), words)
                .env("CONSORT_HOME", home)
                .in(folder)
                .run();
    }

    /** Returns a copy of the distribution with a higher version number. */
    private Path next() throws IOException, InterruptedException {
        Path next = copy("next");
        for (Path jar : bundles(next)) {
            String name = jar.getFileName().toString();
            if (name.startsWith("consort-")) {
                Path renamed = jar.resolveSibling(name.replaceFirst("-[0-9].*", "-99.0.0.jar"));
                Jars.with(jar, renamed, Map.of("Bundle-Version", "99.0.0"));
                Files.delete(jar);
            }
        }
        return next;
    }

    private static List<Path> bundles(Path distribution) throws IOException {
        try (Stream<Path> files = Files.walk(distribution.resolve("bundles"))) {
            return files.filter(Files::isRegularFile).toList();
        }
    }

    private void assertServes(String version) throws Exception {
        consort("status").expect(0);
        consort("db", "get", "t", "x").expect(0).prints("kept");
        consort("shell", "lb consort-host").expect(0).prints(version);
        assertTrue(
                Files.readString(home.resolve("etc/org.consort.group-main.cfg")).contains("durable"));
    }

    @Test
    void upgrade_replaces_the_version_and_rolls_back_if_the_new_version_does_not_start() throws Exception {
        Path next = next();
        shell("tar", "-czf", "next.tar.gz", "next").expect(0);

        // A problem that existed before the upgrade must not cause a rollback.
        Path stray = Files.writeString(installed.resolve("etc/org.consort.grup-main.cfg"), "name = main\n");

        Await.until("the file is read", () -> consort("status").code() == 2, () -> "see the container's log");

        consort("upgrade", folder.resolve("next.tar.gz").toString()).expect(0).prints("upgraded");

        Files.delete(stray);
        Await.until("no problem is left", () -> consort("status").code() == 0, () -> "see the container's log");
        assertServes("99.0.0");
        assertFalse(bundles(installed).toString().contains(VERSION));

        consort("upgrade", folder.resolve("output").toString()).expect(1).prints("cannot unpack");
        for (Path jar : bundles(next)) {
            Files.write(jar, new byte[1]);
        }
        Files.createFile(next.resolve("NEWS"));
        // A problem that existed before the upgrade must not prevent the rollback of a version that does not start.
        Files.writeString(stray, "name = main\n");
        Await.until("the file is read", () -> consort("status").code() == 2, () -> "see the container's log");
        consort("upgrade", next.toString()).expect(1).prints("restoring the old version");
        Files.delete(stray);
        Await.until("no problem is left", () -> consort("status").code() == 0, () -> "see the container's log");

        assertServes("99.0.0");
        assertFalse(Files.exists(installed.resolve("NEWS")));
        assertFalse(Files.exists(installed.resolve(".upgrade")));
    }

    @Test
    void upgrade_keeps_the_jvm_options_and_does_not_advise_forcing_the_group() throws Exception {
        Path script = installed.resolve("bin/consort");
        consort("stop").expect(0);
        Program.of(script, "start", "--wait", "60")
                .env("CONSORT_OPTS", "-Xmx321m")
                .run()
                .expect(0);
        Files.writeString(installed.resolve("etc/jvm.options"), "-Xms32m");

        Result upgrade = Program.of(script, "upgrade", copy("next"), "--wait", "60")
                .unset("CONSORT_OPTS")
                .run();

        assertFalse(upgrade.expect(0).output().contains("--force"), upgrade.output());
        shell("ps", "-ww", "-o", "args", "-p", pid()).prints("-Xms32m -Xmx321m");
    }

    @Test
    void state_is_neither_left_behind_nor_deleted_if_the_data_directory_is_not_the_default() throws Exception {
        Path script = installed.resolve("bin/consort");
        Path next = copy("next");
        consort("stop").expect(0);
        Files.writeString(
                installed.resolve("etc/container.properties"),
                "consort.data = ${env:DISK:-data}\n",
                StandardOpenOption.APPEND);
        Program.of(script, "start").env("DISK", "disk").run().expect(1).prints("the node's state is in");
        Files.move(installed.resolve("data"), installed.resolve("disk"));
        Program.of(script, "start", "--wait", "60").env("DISK", "disk").run().expect(0);

        consort("upgrade", next.toString()).expect(1).prints("the node's state is in");

        consort("db", "get", "t", "x").expect(0).prints("kept");
        consort("stop").expect(0);
        consort("doctor").expect(1).prints("the node's state is in");
        consort("stop", "--drop-state").expect(1).prints("the node's state is in");
        Files.move(installed.resolve("disk"), installed.resolve("lib/disk"));

        consort("upgrade", next.toString()).expect(1).prints("away from its node");

        Files.move(installed.resolve("lib/disk"), installed.resolve("disk"));
        consort("create", "--home", installed.resolve("bin/home").toString()).expect(0);

        consort("upgrade", next.toString()).expect(1).prints("would take " + installed.resolve("bin/home"));

        assertTrue(Files.exists(installed.resolve("disk/log-main/owner")));
    }

    /**
     * The second half of the test moves the home out of the distribution, and replaces the distribution with a symbolic
     * link.
     */
    @Test
    void node_under_a_service_manager_can_be_upgraded_only_by_switching_a_symlink() throws Exception {
        Path next = next();
        consort("stop").expect(0);
        try (var unused = Program.of(installed.resolve("bin/consort"), "run").start()) {
            consort("status", "--wait", "60").expect(0);
            consort("upgrade", next.toString()).expect(1).prints("Stop the service");
            consort("stop").expect(0);
        }

        shell("sh", "-ec", "mv consort home; ln -s " + copy("old").getFileName() + " consort")
                .expect(0);
        home = folder.resolve("home");
        try (var unused = Program.of(installed.resolve("bin/consort"), "run", "--home", home)
                .start()) {
            consort("status", "--wait", "60").expect(0);
            String before = pid();

            // Without --home, the command finds the node by its process.
            shell(installed.resolve("bin/consort"), "upgrade", next)
                    .expect(0)
                    .prints(home + " still runs the old version. Restart it now with its service manager");

            assertEquals(before, pid());
            assertFalse(bundles(folder.resolve("old")).toString().contains("99.0.0"));
            consort("stop").expect(0);
        }
        consort("start", "--wait", "60").expect(0);
        assertServes("99.0.0");
    }

    @Test
    void upgrade_by_root_refuses_to_stop_another_users_node_that_cannot_save_its_state() throws Exception {
        assertTrue(System.getProperty("user.name").equals("root"), "only root can make files of another user");
        consort("stop").expect(0);
        home = Files.createDirectory(folder.resolve("home"));
        shell("cp", "-R", installed.resolve("etc"), home).expect(0);
        Files.writeString(home.resolve("etc/org.consort.group-main.cfg"), "name = main\n");
        consort("start", "--wait", "60").expect(0);
        consort("db", "create", "t").expect(0);
        Files.move(home.resolve("data/log-main"), home.resolve("aside"));
        Files.createFile(home.resolve("data/log-main"));
        shell("chown", "65534", home).expect(0);

        consort("upgrade", "none").expect(1).prints("can't save the state");
        shell(installed.resolve("bin/consort"), "upgrade", "none").expect(1).prints("can't save the state");
    }

    @Test
    void upgrade_by_root_does_not_restart_another_users_node_as_root() throws Exception {
        assertTrue(System.getProperty("user.name").equals("root"), "only root can run a node as another user");
        consort("stop").expect(0);
        shell("chown", "-R", "65534", folder).expect(0);
        Program.of("setpriv", "--reuid=65534", installed.resolve("bin/consort"), "start", "--wait", "60")
                .env("HOME", folder)
                .run()
                .expect(0);
        String before = pid();

        consort("upgrade", copy("next").toString()).expect(0).prints("as the user who runs it");

        assertEquals(before, pid());
    }

    @Test
    void slow_start_after_an_upgrade_does_not_cause_a_rollback() throws Exception {
        consort("upgrade", next().toString(), "--wait", "1ms").expect(2).prints("keeps running the new version");

        consort("status", "--wait", "60").expect(0);
        assertServes("99.0.0");
    }

    private String pid() throws IOException {
        return Files.readString(home.resolve("run/consort.pid")).strip();
    }

    @Test
    @Tag("soak")
    void upgrade_to_a_version_with_a_damaged_http_bundle_is_rolled_back() throws Exception {
        Path next = next();
        Files.write(next.resolve("bundles/20/consort-http-99.0.0.jar"), new byte[1]);

        consort("upgrade", next.toString()).expect(1).prints("cannot install").prints("restoring the old version");

        // OSGi writes 0.1.0-SNAPSHOT as 0.1.0.SNAPSHOT.
        assertServes(VERSION.replace('-', '.'));
    }

    @ParameterizedTest
    @ValueSource(strings = {"quorum", "database"})
    @Tag("soak")
    void upgrade_to_a_version_without_a_module_of_the_group_is_rolled_back(String module) throws Exception {
        Path next = next();
        Files.delete(next.resolve("bundles/3/consort-" + module + "-99.0.0.jar"));

        consort("upgrade", next.toString(), "--wait", "30").expect(1).prints("restoring the old version");

        assertServes(VERSION.replace('-', '.'));
    }

    @Test
    void only_the_newer_bundles_run_if_a_new_version_is_unpacked_over_an_old_one() throws Exception {
        consort("stop").expect(0);
        shell("cp", "-R", next().resolve("bundles").toString(), installed.toString())
                .expect(0);

        consort("start", "--wait", "60").expect(0);

        assertServes("99.0.0");
        String hosts = consort("shell", "lb consort-host").output();
        assertEquals(1, hosts.lines().filter(line -> line.contains(":: Host")).count(), hosts);
        shell("cat", "consort/log/console.log").prints(Jars.of("consort-host").getFileName() + ", because ");
    }
}
