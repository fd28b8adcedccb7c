package org.consort.launcher.cli;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.consort.commands.CommandLine;
import org.consort.launcher.client.AdminSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class StatusWaitTest {

    @Test
    void stale_socket_of_a_killed_container_does_not_end_the_wait_early(@TempDir Path home) throws IOException {
        Files.createDirectories(home.resolve("run"));
        try (ServerSocketChannel killed = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            killed.bind(UnixDomainSocketAddress.of(new AdminSocket(home).file()));
        }
        Process starting = new ProcessBuilder("sh", "-c", "read line", "-Dconsort.home=" + home, "-jar", "x")
                .directory(home.toFile())
                .start();
        try {
            Files.writeString(home.resolve("run/consort.pid"), String.valueOf(starting.pid()));
            CommandLine line =
                    new CommandLine("status [--wait TIME] [--json] [--local] [--watch]", List.of("--wait", "500ms"));
            long began = System.nanoTime();

            assertThrows(ConnectException.class, () -> new Lifecycle(home, home).status(line));

            assertTrue(System.nanoTime() - began >= 500_000_000L);
        } finally {
            starting.destroyForcibly();
        }
    }
}
