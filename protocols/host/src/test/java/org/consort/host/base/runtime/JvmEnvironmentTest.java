package org.consort.host.base.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JvmEnvironmentTest {

    /**
     * An interrupted thread may close a node at the end of a try-with-resources block. The node must still leave its
     * groups.
     */
    @Test
    void await_on_an_interrupted_thread_still_waits_and_preserves_the_interrupt_flag(@TempDir Path directory) {
        try (JvmEnvironment environment = new JvmEnvironment("a", directory, false)) {
            CompletableFuture<Integer> left = new CompletableFuture<>();
            environment.after(50_000_000, () -> left.complete(1));
            Thread.currentThread().interrupt();

            environment.await(left, 60_000_000_000L);

            assertTrue(Thread.interrupted());
            assertEquals(1, left.getNow(0));
        }
    }

    @Test
    void known_host_name_resolves_to_ip_addresses_and_an_unknown_name_fails() throws Exception {
        try (JvmEnvironment jvm = new JvmEnvironment("a", Path.of("target"), false)) {
            assertTrue(jvm.addressesOf("localhost", "7800").contains("127.0.0.1:7800"));
            assertThrows(IOException.class, () -> jvm.addressesOf("no-such-host.invalid", "7800"));
        }
    }

    @Test
    void address_is_reported_as_vacant_only_if_it_is_a_loopback_port_without_a_listener(@TempDir Path data)
            throws IOException {
        try (JvmEnvironment environment = new JvmEnvironment("a", data, false)) {
            int port;
            try (ServerSocket member = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
                port = member.getLocalPort();
                assertEquals(false, environment.isVacant("127.0.0.1:" + port));
            }
            assertTrue(environment.isVacant("127.0.0.1:" + port));
            assertEquals(false, environment.isVacant("192.0.2.1:" + port));
        }
    }
}
