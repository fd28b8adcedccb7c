package org.consort.host.base.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JvmEnvironmentTest {

    /** Such a thread closes a node in a try-with-resources block. The node still has to leave its groups. */
    @Test
    void an_interrupted_thread_waits_too_and_stays_interrupted(@TempDir Path directory) {
        try (JvmEnvironment environment = new JvmEnvironment("a", directory, false)) {
            CompletableFuture<Integer> left = new CompletableFuture<>();
            environment.after(50_000_000, () -> left.complete(1));
            Thread.currentThread().interrupt();

            environment.await(left, 60_000_000_000L);

            assertTrue(Thread.interrupted());
            assertEquals(1, left.getNow(0));
        }
    }
}
