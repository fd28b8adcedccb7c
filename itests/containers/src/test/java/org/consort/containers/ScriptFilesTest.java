package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.consort.processes.Program;
import org.consort.processes.Program.Result;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests which files the scripts trust, copy and replace. The test's copy of the distribution has only the jars that the
 * launcher needs, so no container starts.
 */
@Tag("full")
class ScriptFilesTest {

    @TempDir
    private Path folder;

    @BeforeEach
    void install() throws Exception {
        shell("""
                mkdir -p dist/lib dist/bundles/3
                cp -R "$0/bin" "$0/etc" "$0/deployment" dist
                cp "$0"/lib/consort-* dist/lib
                cp "$0"/bundles/3/consort-api-* "$0"/bundles/3/consort-host-* dist/bundles/3
                """).expect(0);
    }

    private Result shell(String lines) throws Exception {
        return Program.of("sh", "-ec", lines, ConsortScript.distribution().toAbsolutePath())
                .in(folder)
                .unset("CONSORT_.*|XDG_.*|LC_.*|LANG")
                .env("HOME", folder)
                .env("PATH", folder.resolve("dist/bin") + ":" + System.getenv("PATH"))
                .run();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "mkdir h; chown 65534 h; consort create --home h",
                "mkdir own; ln -s own link; chown -h 65534 link; ln -s link h; consort create --home h",
                "mkdir -p h/etc x/log; chown 65534 x; ln -s ../x/log h/log; consort start --home h",
                "mkdir sandbox; chown 65534 sandbox; consort sandbox",
                "mkdir -p s/a/log; chown 65534 s/a/log; consort sandbox --folder s",
                "mkdir d; chown 65534 d; consort demo --folder d",
                "consort create --home a; chown 65534 .config; consort create --home b",
                "consort create --home a; chown 65534 .config/consort/secrets; consort create --home b"
            })
    void files_and_folders_controlled_by_another_user_are_rejected(String lines) throws Exception {
        assertTrue(System.getProperty("user.name").equals("root"), "only root can make files of another user");
        shell(lines).expect(1).prints("belongs to another user");
    }

    @Test
    void world_writable_folder_is_rejected_unless_it_is_sticky_or_trusted() throws Exception {
        shell("mkdir -m 777 p; consort create --home p/a").expect(1).prints("all users can write to");
        assertFalse(Files.exists(folder.resolve("p/a")));
        shell("CONSORT_TRUST_FOLDERS=yes consort create --home p/a").expect(0);
        shell("chmod +t p; ln -s \"$PWD/p\" link; consort create --home link/b").expect(0);
        shell("consort create --home p").expect(1).prints("all users can write to");
    }

    @Test
    void create_makes_world_readable_folders_private() throws Exception {
        shell("mkdir h; mkdir -m 755 h/log; mkdir -m 750 h/data; consort create --home h")
                .expect(0);
        shell("ls -ld h/log").prints("drwx------");
        shell("ls -ld h/data").prints("drwxr-x---");
    }

    @Test
    void home_gets_a_writable_copy_of_a_read_only_symlinked_etc_folder() throws Exception {
        shell("mv dist/etc .; ln -s \"$PWD/etc\" dist/etc; chmod -R a-w etc; consort create --home h --name a")
                .expect(0);
        shell("ls -l h/etc/org.consort.node.cfg").prints("-rw");
        shell("cat etc/org.consort.node.cfg").prints("name = node-1");
    }

    @Test
    void create_rejects_seeds_names_and_secrets_that_a_node_would_reject() throws Exception {
        for (String seeds : new String[] {"a:1,a:99999", "a:x", "a:1;b:2"}) {
            shell("consort create --home h --seeds '" + seeds + "'").expect(1).prints("--seeds must be");
        }
        shell("consort create --home h --name " + "x".repeat(65)).expect(1).prints("at most 64");
        shell("echo 'k1 =' >s; consort create --home h --secrets s").expect(1).prints("at least 32");

        Files.writeString(folder.resolve("s"), "\ufeffk1 = " + "x".repeat(32) + "\r\n\r\nk2 = " + "y".repeat(32));
        shell("consort create --home h --secrets s --seeds 'a:1, [::1]:2,fast@dns:b:3,file:/s'")
                .expect(0);
        shell("cat h/etc/org.consort.group-main.cfg").prints("\nsecurity = encrypted\n");
    }

    /** Runs the launcher's part of {@code consort run}, which prepares the home and prints the container's command. */
    private Result prepare(String before, String options) throws Exception {
        return shell(before + "; sed 's/eval \"$command\"/echo \"$command\" >command/' dist/bin/consort >dist/bin/dry;"
                + " sh dist/bin/dry run " + options);
    }

    private void assertHasUsersSecret(String home) throws Exception {
        shell("cat " + home + "/etc/org.consort.group-main.cfg")
                .prints("\nname = main\n")
                .prints("\nsecurity = encrypted\nsecurity.secrets = secrets\n");
        shell("cmp .config/consort/secrets " + home + "/secrets; ls -l " + home + "/secrets")
                .expect(0)
                .prints("-rw-------");
    }

    @Test
    void first_start_protects_a_new_home_and_the_distribution_with_the_users_secret() throws Exception {
        prepare(":", "--home a").expect(0);
        assertHasUsersSecret("a");
        prepare(":", "").expect(0);
        assertHasUsersSecret("dist");
        prepare(":", "--home b").expect(0);
        assertHasUsersSecret("b");
    }

    @Test
    void new_home_gets_its_own_secret_if_the_users_folder_cannot_be_written() throws Exception {
        prepare("touch .config", "--home h").expect(0).prints("gets its own secret");

        shell("cat h/secrets").prints("k1 = ");
        assertTrue(Files.readString(folder.resolve("command")).startsWith("cd "));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "mkdir dist/log",
                "echo 'seeds = 127.0.0.1:7801' >>dist/etc/org.consort.group-main.cfg",
                "echo 'security = none' >>dist/etc/org.consort.group-main.cfg",
                "echo 'bind = 0.0.0.0' >dist/etc/org.consort.transport.tcp-main.cfg"
            })
    void start_does_not_change_a_distribution_that_has_run_or_is_configured_for_other_nodes(String lines)
            throws Exception {
        prepare(lines + "; cp -R dist/etc before", "").expect(0);

        shell("diff -r before dist/etc; test ! -e dist/secrets").expect(0);
    }

    @Test
    void entry_point_refuses_missing_folders_and_secrets_without_a_configuration() throws Exception {
        String entryPoint = " CONSORT_HOME=h dist/deployment/container/entrypoint";

        shell("CONSORT_CONFIG=typo" + entryPoint).expect(1).prints("CONSORT_CONFIG is 'typo'");
        shell("CONSORT_SECRETS=typo" + entryPoint).expect(1).prints("CONSORT_SECRETS is 'typo'");
        shell("mkdir s; CONSORT_SECRETS=s" + entryPoint).expect(1).prints("no configuration that uses them");
        assertFalse(Files.exists(folder.resolve("h")));
    }

    /** Under an init process, the container ends with the entry point, and so does the node's crash reporter. */
    @Test
    void entry_point_outlives_a_crashed_node_even_if_it_is_not_process_1() throws Exception {
        Files.writeString(folder.resolve("dist/bin/consort"), "#!/bin/sh\necho $PPID >parent; kill -KILL $$\n");

        shell("CONSORT_HOME=h dist/deployment/container/entrypoint & echo $! >entry; wait $!")
                .expect(137);

        assertEquals(Files.readString(folder.resolve("entry")), Files.readString(folder.resolve("parent")));
    }

    @Test
    void mounted_secrets_do_not_overwrite_the_secrets_of_an_existing_home() throws Exception {
        shell("consort create --home h; mkdir s; CONSORT_HOME=h CONSORT_SECRETS=s dist/deployment/container/entrypoint")
                .expect(1)
                .prints("would replace h/secrets");
        assertEquals(-1, Files.mismatch(folder.resolve("h/secrets"), folder.resolve(".config/consort/secrets")));
    }

    @Test
    void an_upgrade_restores_no_deleted_configuration_and_keeps_the_operators_files() throws Exception {
        shell("""
                cp -R dist next
                touch next/lib/consort-launcher.jar next/secrets next/tokens
                echo mine | tee dist/secrets dist/tokens dist/lib/driver.jar
                rm dist/etc/org.consort.http.cfg
                consort upgrade next
                consort upgrade next
                """).expect(0);

        assertFalse(Files.exists(folder.resolve("dist/etc/org.consort.http.cfg")));
        assertEquals(
                "mine\n".repeat(3),
                shell("cat dist/secrets dist/tokens dist/replaced-*/lib/driver.jar")
                        .output());
        shell("consort upgrade dist").expect(1).prints("is the installed version");
        shell("mkdir -p dist/.upgrade/old/lib; consort upgrade next").expect(1).prints("did not finish");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "mv dist old; ln -s old dist"})
    void upgrade_by_root_keeps_the_file_owner_and_leaves_files_readable_with_any_umask(String layout) throws Exception {
        assertTrue(System.getProperty("user.name").equals("root"), "only root can make files of another user");
        shell("chmod -R a+rX dist; chown -R 65534:65534 dist; " + layout).expect(0);

        shell("""
                umask 077
                cp -R dist/. next
                mkdir next/added
                chown -R 4321 next
                tar -czf next.tar.gz next
                consort upgrade next.tar.gz
                test -d dist/added -a ! -e old/added
                """).expect(0);

        assertEquals(
                "",
                shell("find dist/ ! -user 65534 -o ! -perm -444 -o -perm -100 ! -perm -111")
                        .output());
    }

    @ParameterizedTest
    @ValueSource(strings = {"mkdir dist/data", "consort create --home dist/nodes/a", "mkdir -p dist/state/log-main"})
    void upgrade_does_not_switch_the_symlink_if_the_distribution_has_a_nodes_data(String data) throws Exception {
        shell("cp -R dist next; mv dist old; ln -s old dist; " + data + "; consort upgrade next; readlink dist")
                .expect(0)
                .prints("\nold\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"LANG=xx_XX.UTF-8", "LC_CTYPE=UTF-8", "LANG=C.UTF-8 LC_TIME=xx_XX.UTF-8"})
    void non_ascii_arguments_are_preserved_if_the_locale_is_not_installed(String locale) throws Exception {
        Files.writeString(folder.resolve("word"), "Köln");
        shell(locale + " \"$0/bin/consort\" $(cat word)").prints("unknown command 'Köln'");
    }

    @Test
    void doctor_reports_a_full_data_volume() throws Exception {
        String mount = "unshare --mount sh -ec 'mount -t tmpfs -o size=4k tmpfs h/data; \"$@\"' sh ";
        shell("consort create --home h").expect(0);
        assertTrue(shell(mount + "true").code() == 0, "needs the right to mount a file system");

        shell(mount + "\"$0/bin/consort\" doctor --home h").expect(1).prints("h/data is full");
    }
}
