package org.consort.launcher.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(value = OS.LINUX, disabledReason = "the kernel shows who listens only on Linux")
class PortOwnerTest {

    @TempDir
    private Path folder;

    @Test
    void the_owner_of_a_home_is_no_stranger_at_its_port() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertEquals(Optional.empty(), PortOwner.foreignOwner(server.getLocalPort(), 0, folder));
        }
    }

    @Test
    void another_user_at_the_port_of_a_home_is() throws IOException {
        int self = (int) Files.getAttribute(folder, "unix:uid");
        Assumptions.assumeTrue(self != 0, "root may have any port");
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            // Root owns this folder, and this process is not root's.
            assertEquals(
                    Optional.of(String.valueOf(self)), PortOwner.foreignOwner(server.getLocalPort(), 0, Path.of("/")));
        }
    }

    @Test
    void a_user_who_takes_the_port_after_the_client_was_made_gets_no_token() throws Exception {
        Assumptions.assumeTrue((int) Files.getAttribute(folder, "unix:uid") == 0, "only root can give a socket away");
        ApiClient client;
        int port;
        try (ServerSocket node = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = node.getLocalPort();
            Files.writeString(folder.resolve("tokens"), "a = confidential");
            Path etc = Files.createDirectory(folder.resolve("etc"));
            Files.writeString(etc.resolve("org.consort.http.cfg"), "credentials = tokens\nport = " + port);
            client = new EtcFolder(folder).api().orElseThrow();
        }
        Set<Path> before = sockets();
        try (ServerSocket thief = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            for (Path socket : sockets()) {
                if (!before.contains(socket)) {
                    Files.setAttribute(socket, "unix:uid", 65_534);
                }
            }

            IOException refusal = assertThrows(IOException.class, () -> client.send("GET", "/", Optional.empty()));

            assertTrue(refusal.toString().contains("another user (uid 65534"), refusal::toString);
            try (Socket connection = thief.accept()) {
                assertEquals(-1, connection.getInputStream().read());
            }
        }
    }

    private static Set<Path> sockets() throws IOException {
        try (Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
            return descriptors.filter(PortOwnerTest::isSocket).collect(Collectors.toSet());
        }
    }

    private static boolean isSocket(Path descriptor) {
        try {
            return Files.readSymbolicLink(descriptor).toString().startsWith("socket:");
        } catch (IOException e) {
            // Another thread has closed it.
            return false;
        }
    }
}
