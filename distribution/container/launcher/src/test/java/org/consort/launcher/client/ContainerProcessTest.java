package org.consort.launcher.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class ContainerProcessTest {

    @Test
    void jvm_options_in_etc_override_the_built_in_options(@TempDir Path home) throws IOException {
        Path etc = Files.createDirectory(home.resolve("etc"));
        Files.writeString(etc.resolve("jvm.options"), "# -Xmx1g\r\n-Xmx2g # the heap\n#\n\n-Da=b#c -Xss1m");

        String command = String.join(" ", ContainerProcess.command(home, home, List.of("-Xmx3g")));

        assertTrue(command.contains(" -Xmx3g -Xmx2g -Da=b#c -Xss1m "), command);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void zombie_container_process_is_not_reported_as_running(@TempDir Path home)
            throws IOException, InterruptedException {
        // The shell replaces itself with 'sleep', which never reaps its children, so the child stays a zombie.
        Process parent = new ProcessBuilder(
                        "sh", "-c", "exec 3<&0; sh -c 'read end <&3; : -Dconsort.home=.' & echo $!; exec sleep 60")
                .directory(home.toFile())
                .start();
        try (BufferedReader output =
                new BufferedReader(new InputStreamReader(parent.getInputStream(), StandardCharsets.UTF_8))) {
            long pid = Long.parseLong(output.readLine());
            Files.createDirectories(home.resolve("run"));
            Files.writeString(home.resolve("run/consort.pid"), pid + "\n");
            assertEquals(pid, ContainerProcess.in(home).orElseThrow().pid());
            Path other = Files.createDirectories(home.resolve("other/run")).getParent();
            Files.writeString(other.resolve("run/consort.pid"), pid + "\n");
            assertEquals(Optional.empty(), ContainerProcess.in(other), "it works in another home");

            // Wait until the parent has become 'sleep'. Until then it is a shell, which would reap the child.
            awaitStatus(parent.pid(), "Name:\tsleep");
            parent.getOutputStream().close();
            awaitStatus(pid, "Z (zombie)");

            assertTrue(ProcessHandle.of(pid).isPresent());
            assertEquals(Optional.empty(), ContainerProcess.in(home));
        } finally {
            parent.destroyForcibly().waitFor();
        }
    }

    /** A starting container does that several times, and a second 'consort start' must not overlook it. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void container_is_running_while_it_replaces_its_program(@TempDir Path home)
            throws IOException, InterruptedException {
        String script = "exec sh -c \"$0\" \"$0\" -Dconsort.home=.";
        Process container = new ProcessBuilder("sh", "-c", script, script)
                .directory(home.toFile())
                .start();
        try {
            Files.writeString(
                    Files.createDirectory(home.resolve("run")).resolve("consort.pid"), container.pid() + "\n");
            for (int i = 0; i < 2000; i++) {
                assertTrue(ContainerProcess.in(home).isPresent(), "look " + i);
            }
        } finally {
            container.destroyForcibly().waitFor();
        }
    }

    private static void awaitStatus(long pid, String text) {
        assertTimeoutPreemptively(Duration.ofSeconds(20), () -> {
            while (!Files.readString(Path.of("/proc/" + pid + "/status")).contains(text)) {
                Thread.onSpinWait();
            }
        });
    }
}
