package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.consort.processes.Await;
import org.consort.processes.Program;
import org.consort.processes.Program.Result;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a container under the restrictions of a container image: its user cannot write to {@code etc}, and no locale is
 * set.
 */
@Tag("full")
@NeedsAddons
class RestrictedHomeTest {

    private static final int NOBODY = 65_534;
    private static final int OTHER_USER = 65_533;

    @TempDir
    private Path folder;

    private int port;

    @BeforeEach
    void start() throws Exception {
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
        TestHome home = TestHome.make(folder, "a").get(0);
        port = TestHome.freePort();
        home.configure("org.consort.http", "port = " + port);
        home.configure("org.consort.scheduler-test", "group = test", "slots = 1", "unprotected = true");
        // Copy the distribution, because the unprivileged user may not be able to read the build folder.
        String distribution = ConsortScript.distribution().toAbsolutePath().toString();
        as("", "cp -R " + distribution + " dist && mv home0 größe && chmod 555 größe/etc")
                .expect(0);
        if (isRoot()) {
            as("", "chown " + NOBODY + " größe").expect(0);
        }
        consort("start --wait 90").expect(0);
    }

    @AfterEach
    void stop() throws Exception {
        consort("stop --force");
        as("", "chmod 755 größe/etc");
    }

    private static boolean isRoot() {
        return System.getProperty("user.name").equals("root");
    }

    /** Runs a {@code bin/consort} command as an unprivileged user. */
    private Result consort(String command) throws IOException, InterruptedException {
        return as(isRoot() ? user(NOBODY) : "", "dist/bin/consort " + command + " --home größe");
    }

    private static String user(int id) {
        return "setpriv --reuid=" + id + " --regid=" + id + " --clear-groups";
    }

    /**
     * Runs a shell command without a locale. The command is passed in a file, because this JVM may have no locale
     * either and would then corrupt non-ASCII characters.
     */
    private Result as(String user, String line) throws IOException, InterruptedException {
        Path script = Files.writeString(folder.resolve("line.sh"), line + "\n");
        return Program.of("sh", "-c", "exec " + user + " sh \"$0\"", script)
                .in(folder)
                .unset("LC_.*|LANG")
                .env("HOME", folder)
                .run();
    }

    @Test
    void container_preserves_non_ascii_text_and_reports_that_its_read_only_configuration_is_outdated()
            throws Exception {
        consort("db create t").expect(0);
        consort("db put t größe zwölf").expect(0);
        consort("db put t grüße elf").expect(0);
        consort("db get t größe").expect(0).prints("zwölf");
        consort("db get t grüße").expect(0).prints("elf");
        runJob("größe");
        consort("job output j").expect(0).prints("größe");
        consort("status").expect(0);

        consort("stack set quorum").expect(0);

        Await.until("the notice", () -> consort("status").output().contains("the group runs on \"quorum over tcp\""));
        consort("status").expect(0);
    }

    @Test
    void other_users_of_the_machine_reach_neither_the_data_nor_the_stack_nor_the_jobs() throws Exception {
        assertTrue(isRoot(), "only root can be another user");
        runJob("confidential");
        for (String words : List.of("job show j", "job output j")) {
            String command = "dist/bin/consort " + words + " --at 127.0.0.1:" + port;
            as(user(OTHER_USER), command).expect(1).prints("own user");
            as(user(NOBODY), command).expect(0).prints("confidential");
        }
        as(user(OTHER_USER), "dist/bin/consort stack set quorum --at 127.0.0.1:" + port)
                .expect(1)
                .prints("token");
        as(user(OTHER_USER), "dist/bin/consort db create t --home größe").prints("belongs to another user");
        String curl = "curl -s --noproxy '*' -o /dev/null -w 'status %{http_code}' http://127.0.0.1:" + port;
        for (String path : List.of("/", "/v1/groups/test/tables", "/v1/groups/test/events")) {
            as(user(OTHER_USER), curl + path).prints("status 401");
        }
        for (String path : List.of("/metrics", "/health/live")) {
            as(user(OTHER_USER), curl + path).prints("status 200");
        }
        for (String own : List.of("log", "data")) {
            as(user(OTHER_USER), "ls größe/" + own).prints("Permission denied");
        }
    }

    private void runJob(String word) throws IOException, InterruptedException {
        consort("shell 'job submit --id j -- /bin/echo " + word + "'").expect(0);
        consort("shell job wait j").expect(0);
    }
}
