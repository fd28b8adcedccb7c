package org.consort.host.base.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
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
}
