package org.consort.launcher.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.consort.commands.CommandLine;
import org.consort.launcher.client.AdminSocket;
import org.consort.launcher.client.ContainerProcess;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the checks that precede an upgrade. The archive is missing, so an upgrade that passes the checks fails when it
 * tries to unpack the archive.
 */
@EnabledOnOs(OS.LINUX)
class UpgradeCommandTest {

    private static final String UNPACKS = "cannot unpack";

    private Path base;
    private Path home;
    private Process container;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        base = folder.resolve("base");
        home = folder.resolve("home");
        Files.createDirectories(base.resolve("lib"));
        Files.createDirectories(home.resolve("run"));
        container = new ProcessBuilder(
                        "sh", "-c", "read line", "-Dconsort.base=" + base, "-Dconsort.home=" + home, "-jar", "x")
                .directory(home.toFile())
                .start();
    }

    @AfterEach
    void stop() {
        container.destroyForcibly();
    }

    @Test
    void upgrade_of_an_unresponsive_node_requires_the_force_option() throws IOException {
        writePid();
        try (ServerSocketChannel socket = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            socket.bind(UnixDomainSocketAddress.of(new AdminSocket(home).file()));
            new Thread(new FutureTask<Void>(() -> {
                        while (true) {
                            socket.accept().close();
                        }
                    }))
                    .start();

            assertFails("cannot check whether the node in " + home);
            assertFails(UNPACKS, "--force");
        }
    }

    @Test
    void node_that_is_stuck_during_startup_can_be_upgraded_without_the_force_option() throws IOException {
        writePid();
        assertFails(UNPACKS);
    }

    /**
     * The pid file is untrusted, because any user can start a process that looks like a container of the distribution.
     */
    @Test
    void pid_file_that_is_a_named_pipe_does_not_block_an_upgrade() throws Exception {
        assertEquals(
                0,
                new ProcessBuilder("mkfifo", home + "/run/consort.pid").start().waitFor());
        assertTimeoutPreemptively(Duration.ofSeconds(30), () -> assertFails(UNPACKS));
    }

    private void writePid() throws IOException {
        Files.writeString(home.resolve("run/consort.pid"), String.valueOf(container.pid()));
        assertTrue(ContainerProcess.in(home).isPresent());
    }

    private void assertFails(String reason, String... options) {
        List<String> words = new ArrayList<>(List.of(base + "/missing.tar"));
        words.addAll(List.of(options));
        var command = new UpgradeCommand(base, base, new CommandLine("upgrade ARCHIVE [--force]", words));
        String message =
                String.valueOf(assertThrows(IOException.class, command::run).getMessage());
        assertTrue(message.startsWith(reason), message);
    }
}
