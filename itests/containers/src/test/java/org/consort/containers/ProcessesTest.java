package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import org.consort.processes.Await;
import org.consort.processes.Program.Result;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests containers as separate processes, controlled by the same script that users run. */
@Tag("full")
class ProcessesTest extends ContainerFixture {

    @Test
    void start_waits_for_the_group_and_status_reports_whether_the_container_is_running() throws Exception {
        TestHome home = make("a").get(0);

        // The group's name has a trailing space, which a text editor may leave in the file.
        home.configure("org.consort.group-" + TestHome.GROUP, "name = " + TestHome.GROUP + " ");
        home.run("status").expect(1).prints("not running");
        // The launcher itself uses a different garbage collector, which must not conflict with this option.
        ConsortScript.run(
                        Map.of("CONSORT_OPTS", "", "JAVA_TOOL_OPTIONS", "-XX:+UseG1GC"),
                        "start",
                        "--home",
                        home.folder().toString())
                .expect(0)
                .prints("ACTIVE");
        assertTrue(Files.readString(home.folder().resolve("log/console.log")).contains("-XX:+UseG1GC"));
        // Hide the PID file, as if two starts were racing and the file had not been written yet.
        Path pid = home.folder().resolve("run/consort.pid");
        Path hidden = Files.move(pid, pid.resolveSibling("hidden"));
        try {
            home.run("run").expect(1).prints("already running");
        } finally {
            Files.move(hidden, pid, StandardCopyOption.REPLACE_EXISTING);
        }
        home.run("status").expect(0).prints(TestHome.GROUP);
        assertTrue(home.status().contains("\"healthy\":true"), home.status());
        home.run("start").expect(0).prints("already running");
        home.run("stop").expect(0).prints("stopped");
        home.run("status").expect(1);
        assertFalse(Files.exists(home.folder().resolve("run/shell.sock")));
    }

    @Test
    void stop_works_although_the_container_sees_its_home_under_another_path() throws Exception {
        TestHome home = make("a").get(0);
        Path inner = Files.createDirectory(folder.resolve("inner"));
        String mount = "mount --bind \"$OUTER\" \"$CONSORT_HOME\"; \"$0\" start --wait 60; \"$0\" db create t";
        ConsortScript.program()
                .prefix("env", "unshare", "--mount", "sh", "-ec", mount)
                .env("OUTER", home.folder())
                .env("CONSORT_HOME", inner)
                .run()
                .expect(0);

        home.run("stop").expect(0).prints("stopped");
    }

    @Test
    void status_times_out_if_the_container_does_not_respond() throws Exception {
        TestHome home = make("a").get(0);
        home.run("start").expect(0);
        home.signal("STOP");

        home.run("status").expect(2).prints("did not answer");

        home.signal("CONT");
        home.run("status").expect(0);
    }

    @Test
    void port_that_is_in_use_is_reported_and_retried_until_it_is_free() throws Exception {
        TestHome home = make("a").get(0);
        try (java.net.ServerSocket taken =
                new java.net.ServerSocket(home.port(), 1, java.net.InetAddress.getLoopbackAddress())) {
            home.run("start").expect(2);
            Await.until(
                    "the reason",
                    () -> home.run("status").output().contains("cannot listen on 127.0.0.1:" + taken.getLocalPort()),
                    home::log);
        }
        Await.until("it listens when the port is free", () -> home.run("status").code() == 0, home::log);
    }

    @Test
    void unknown_configuration_key_is_reported_by_start_by_status_and_in_the_log() throws Exception {
        TestHome home = make("a").get(0);
        home.configure("org.consort.group-" + TestHome.GROUP, "name = " + TestHome.GROUP, "hartbeat.ms = 100");

        home.run("start").expect(2).prints("hartbeat.ms").prints("heartbeat.ms");
        home.run("status").expect(2).prints("hartbeat.ms");
        assertTrue(home.log().contains("hartbeat.ms"), home.log());

        home.configure("org.consort.group-" + TestHome.GROUP, "name = " + TestHome.GROUP, "heartbeat.ms = 100");
        Await.until("the repaired group is joined", () -> home.run("status").code() == 0, home::log);
    }

    @Test
    void a_second_member_of_the_same_name_is_refused_with_the_reason() throws Exception {
        List<TestHome> two = make("a", "a");
        two.get(0).run("start").expect(0);

        two.get(1).run("start", "--wait", "1");
        Await.until(
                "the second one reports why it is rejected",
                () -> {
                    Result now = two.get(1).run("status");
                    return now.code() == 2 && now.output().contains("name");
                },
                two.get(1)::log);
        two.get(0).run("status").expect(0);
        assertEquals(1, count(two.get(0).status(), "\"a\""), two.get(0).status());
    }

    @Test
    @NeedsAddons
    void status_reports_that_a_scheduler_runs_no_jobs_in_an_unprotected_group() throws Exception {
        TestHome home = make("a").get(0);
        home.run("start").expect(0);

        home.configure("org.consort.scheduler-" + TestHome.GROUP, "group = " + TestHome.GROUP, "slots = 1");

        Await.until("the refusal", () -> home.run("status").output().contains("runs no jobs here"), home::log);
        home.run("status").expect(2).prints("set 'unprotected = true'");
    }

    @ParameterizedTest
    @ValueSource(strings = {"start", "doctor"})
    void start_and_doctor_report_a_full_disk(String verb) throws Exception {
        assertTrue(onSmallDisk("true").code() == 0, "needs the right to mount a file system");

        onSmallDisk("""
    "$0" create --port %d
    cat /dev/zero >"$HOME/filler" 2>/dev/null
    "$0" %s
    """.formatted(TestHome.freePort(), verb))
                .expect(1)
                .prints("is full")
                .prints("free some space");
    }

    @Test
    void first_http_token_is_created_once_the_disk_has_free_space_again() throws Exception {
        assertTrue(onSmallDisk("true").code() == 0, "needs the right to mount a file system");

        onSmallDisk("""
                "$0" create --port %d
                mkdir "$HOME/secrets" && mount -t tmpfs -o size=4k,mode=700 tmpfs "$HOME/secrets"
                cat /dev/zero >"$HOME/secrets/filler" 2>/dev/null
                printf 'port = %d\\ncredentials = %%s\\n' "$HOME/secrets/tokens" >"$CONSORT_HOME/etc/org.consort.http.cfg"
                mount -o remount,size=200m "$HOME"
                "$0" start --wait 60
                "$0" stop --force
                rm "$HOME/secrets/filler"
                "$0" start --wait 60
                """.formatted(TestHome.freePort(), TestHome.freePort()))
                .prints("No space left")
                .expect(0);
    }

    /**
     * Runs a shell script with a 2 MB file system as its home directory. When the script ends, that file system and all
     * processes that the script started are removed.
     */
    private Result onSmallDisk(String script) throws Exception {
        Path disk = Files.createDirectories(folder.resolve("disk"));
        String mount = "mount -t tmpfs -o size=2m tmpfs \"$HOME\" || exit\n";
        return ConsortScript.program()
                .prefix("env", "unshare", "--pid", "--kill-child", "--mount-proc", "sh", "-c", mount + script)
                .unset("XDG_CONFIG_HOME")
                .env("HOME", disk)
                .env("CONSORT_HOME", disk + "/a")
                .run();
    }

    private List<TestHome> make(String... names) throws Exception {
        homes = TestHome.make(folder, names);
        return homes;
    }

    private static int count(String text, String part) {
        return text.split(java.util.regex.Pattern.quote(part), -1).length - 1;
    }
}
