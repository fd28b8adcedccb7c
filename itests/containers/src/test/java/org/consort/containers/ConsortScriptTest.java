package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.consort.processes.Program;
import org.consort.processes.Program.Result;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the error messages of {@code bin/consort}. */
@Tag("full")
class ConsortScriptTest {

    @TempDir
    private Path folder;

    @Test
    void help_lists_the_commands() throws Exception {
        ConsortScript.run("help").expect(0).prints("start").prints("demo");
    }

    @Test
    void error_message_names_the_unknown_command_or_option() throws Exception {
        ConsortScript.run("strat").expect(2).prints("unknown command 'strat'").prints("closest match: start");
        ConsortScript.run("group", "membres").expect(2).prints("'membres'; closest match: members");
        ConsortScript.run("group", "list", "--jsn").expect(2).prints("closest match: --json");
        ConsortScript.run("group", "list", "--at", "127.0.0.1:1")
                .expect(2)
                .prints("no answer from http://127.0.0.1:1/");
        ConsortScript.run("stop", "--now").expect(1).prints("unknown option '--now'");
        ConsortScript.run(
                        "start", "--wait", "soon", "--home", folder.resolve("x").toString())
                .expect(1)
                .prints("'soon'");
    }

    @Test
    void missing_or_outdated_java_is_reported() throws Exception {
        ConsortScript.run(Map.of("JAVA_HOME", "/nowhere"), "status").expect(1).prints("JAVA_HOME is '/nowhere'");
        Path java = Files.createDirectories(folder.resolve("old/bin")).resolve("java");
        Files.writeString(java, "#!/bin/sh\necho 'openjdk version \"11.0.2\"' >&2\n");
        Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwxr-xr-x"));

        ConsortScript.run(Map.of("JAVA_HOME", folder.resolve("old").toString()), "status")
                .expect(1)
                .prints("version 11")
                .prints("needs 17");
    }

    @Test
    void new_home_has_the_requested_name_port_and_seeds() throws Exception {
        Path home = folder.resolve("new");
        String[] words = {
            "create",
            "--home",
            home.toString(),
            "--name",
            "b",
            "--port",
            "7801",
            "--seeds",
            "127.0.0.1:7800,127.0.0.1:7801"
        };

        ConsortScript.run(words).expect(0).prints("created");
        ConsortScript.run(words).expect(1).prints("is already a home");

        assertTrue(Files.readString(home.resolve("etc/org.consort.node.cfg")).contains("name = b\n"));
        assertTrue(Files.readString(home.resolve("etc/org.consort.transport.tcp-main.cfg"))
                .contains("port = 7801\n"));
        assertTrue(Files.readString(home.resolve("etc/org.consort.http.cfg")).contains("\nport = 7881\n"));
        assertTrue(Files.readString(home.resolve("etc/org.consort.group-main.cfg"))
                .contains("\nseeds = 127.0.0.1:7800,127.0.0.1:7801\n"));
    }

    @Test
    void invalid_port_or_name_is_rejected_before_the_home_is_created() throws Exception {
        String home = folder.resolve("new").toString();
        for (String port : new String[] {"abc", "99999", "0", "1234567890123"}) {
            ConsortScript.run("create", "--home", home, "--port", port)
                    .expect(1)
                    .prints("--port must be")
                    .prints(port);
        }
        ConsortScript.run("create", "--home", home, "--name", "a b").expect(1).prints("not 'a b'");
        ConsortScript.run("group", "list", "--at", "127.0.0.1:99999").expect(2).prints("127.0.0.1:99999");
        ConsortScript.run("group", "list", "--at", ":7880").expect(2).prints("has no host");
        assertFalse(Files.exists(folder.resolve("new")));
    }

    @Test
    void home_is_not_created_if_the_secrets_file_is_unreadable() throws Exception {
        Path home = folder.resolve("new");
        ConsortScript.run("create", "--home", home.toString(), "--secrets", "/nowhere")
                .expect(1)
                .prints("can't read secrets in /nowhere");
        assertFalse(Files.exists(home));
    }

    /**
     * System services and containers often run without a home directory. Regression test: the secret used to be created
     * in the new home's {@code etc} folder, which then looked as if it were fully populated.
     */
    @Test
    void create_writes_all_configuration_files_even_if_the_user_has_no_home_directory() throws Exception {
        Path home = folder.resolve("new");
        ConsortScript.run(Map.of("HOME", "", "XDG_CONFIG_HOME", ""), "create", "--home", home.toString(), "--name", "a")
                .expect(0);

        assertTrue(Files.readString(home.resolve("etc/org.consort.node.cfg")).contains("name = a"));
        assertTrue(Files.exists(home.resolve("etc/container.properties")));
    }

    @Test
    void existing_secrets_file_in_a_new_home_is_not_overwritten() throws Exception {
        Path home = Files.createDirectory(folder.resolve("new"));
        Path secrets = Files.writeString(home.resolve("secrets"), "k7 = 0123456789012345678901234567890123\n");

        ConsortScript.run("create", "--home", home.toString()).expect(1).prints(secrets + " already exists");
        ConsortScript.run("create", "--home", home.toString(), "--secrets", secrets.toString())
                .expect(0);

        assertEquals("k7 = 0123456789012345678901234567890123\n", Files.readString(secrets));
        assertTrue(
                Files.readString(home.resolve("etc/org.consort.group-main.cfg")).contains("\nsecurity = encrypted\n"));
    }

    /** Regression test: an existing folder used to be mistaken for a new one, and was deleted with all its contents. */
    @Test
    void failed_create_keeps_the_existing_files_in_the_target_folder() throws Exception {
        Path file = Files.createFile(
                Files.createDirectory(folder.resolve("precious")).resolve("thesis"));

        ConsortScript.run("create", "--home", folder + "/missing/../precious", "--secrets", folder.toString())
                .expect(1);

        assertTrue(Files.exists(file));
        assertFalse(Files.exists(folder.resolve("precious/etc")));
    }

    @Test
    void only_one_of_several_concurrent_creates_of_a_home_succeeds() throws Exception {
        String home = folder.resolve("new").toString();
        Callable<Result> create = () -> ConsortScript.run("create", "--home", home);
        ExecutorService terminals = Executors.newFixedThreadPool(4);
        try {
            int made = 0;
            for (Future<Result> result : terminals.invokeAll(Collections.nCopies(4, create))) {
                made += result.get().code() == 0 ? 1 : 0;
            }
            assertEquals(1, made);
        } finally {
            terminals.shutdown();
        }
        assertFalse(Files.exists(Path.of(home, "etc/etc")));
        assertTrue(Files.exists(Path.of(home, "secrets")));
    }

    @Test
    void failure_to_create_a_home_is_reported() throws Exception {
        Path file = Files.createFile(folder.resolve("file"));

        ConsortScript.run("start", "--home", file.toString()).expect(1).prints("cannot create a home in " + file);
    }

    @Test
    void home_owned_by_another_user_in_a_shared_folder_is_rejected() throws Exception {
        assertTrue(System.getProperty("user.name").equals("root"), "only root can make files of another user");
        Files.setAttribute(folder, "unix:mode", 01777);
        Path home = Files.createDirectory(folder.resolve("h"));
        Path configuration = Files.createDirectory(home.resolve("etc"));

        Files.setAttribute(home, "unix:uid", 65_534);
        ConsortScript.run("start", "--home", home.toString()).expect(1).prints(home + " belongs to another user");

        Files.setAttribute(home, "unix:uid", 0);
        Files.setAttribute(configuration, "unix:uid", 65_534);
        ConsortScript.run("start", "--home", home.toString()).expect(1).prints(configuration + " belongs to another");

        Files.setAttribute(home, "unix:uid", 65_534);
        ConsortScript.run("create", "--home", home.resolve("inner").toString())
                .expect(1)
                .prints(home + " belongs to another user");
    }

    @Test
    void stopping_a_container_that_is_not_running_succeeds() throws Exception {
        String home = folder.resolve("h").toString();

        ConsortScript.run("stop", "--home", home).expect(0).prints("not running");
        ConsortScript.run("status", "--home", home, "--json").expect(1).prints("\"running\":false");
        ConsortScript.run("shell", "--home", home, "group list").expect(1).prints("not running");
    }

    @Test
    @Tag("full")
    void every_command_has_help_and_tab_completion(@TempDir Path empty) throws Exception {
        ConsortScript.run("--version").expect(0).prints("consort " + System.getProperty("consort.version"));
        Map<String, String> noHome =
                Map.of("CONSORT_HOME", empty.resolve("home").toString());
        for (String command : ConsortScript.run("completion", "commands")
                .prints("upgrade\n")
                .prints("feature\n")
                .output()
                .lines()
                .toList()) {
            ConsortScript.run(noHome, command, "--help").expect(0).prints("consort " + command);
        }
        assertFalse(Files.exists(empty.resolve("home")));

        String script = """
                eval "$("$0" completion bash)"
                tab() { COMP_WORDS=("$0" "$@") COMP_CWORD=$#; _consort; echo "${COMPREPLY[*]}"; }
                tab upg; tab stop --f; tab group mem
                """;
        Program.of("bash", "-c", script, ConsortScript.distribution() + "/bin/consort")
                .run()
                .prints("upgrade\n--force\nmembers\n");
    }
}
