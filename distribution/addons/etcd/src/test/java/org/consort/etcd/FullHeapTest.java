package org.consort.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.consort.internal.ClientConnection;
import org.consort.junit.ConsortExtension;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Throws the errors of a full heap in the front end. */
class FullHeapTest {

    @RegisterExtension
    final ConsortExtension consort = ConsortExtension.withMembers(1);

    private final Call call = new JsonCall(new EmbeddedChannel(), new Credentials("", "", false, Instant.EPOCH), false);

    @Test
    void call_that_has_lost_a_step_takes_no_further_one() {
        call.run(() -> {
            throw new OutOfMemoryError("planted");
        });
        call.run(() -> fail("a watch would skip an event"));

        assertTrue(call.isAbandoned());
    }

    @Test
    void class_that_could_not_be_initialized_is_remembered() {
        NoClassDefFoundError error = new NoClassDefFoundError("planted");

        call.run(() -> {
            throw new CompletionException(error);
        });

        assertEquals(Optional.of(error), BrokenClasses.first());
    }

    @Test
    void periodic_checks_survive_a_full_heap_and_their_end_is_reported() throws Exception {
        CountDownLatch checks = new CountDownLatch(2);
        // Without clients, only the periodic check asks this future.
        CompletableFuture<Void> stackChosen = new CompletableFuture<>() {
            @Override
            public boolean isDone() {
                checks.countDown();
                throw checks.getCount() == 1 ? new OutOfMemoryError("planted") : new AssertionError("planted");
            }
        };
        EtcdSettings settings = EtcdSettings.of(Map.of("port", "0"), Path.of(""));
        try (EtcdServer server =
                EtcdServer.start(consort.group("a"), settings, stackChosen, ClientConnection::owners)) {
            assertTrue(checks.await(1, TimeUnit.MINUTES));

            Instant deadline = Instant.now().plusSeconds(60);
            while (!server.failure().orElse("").contains("periodic checks")) {
                assertTrue(Instant.now().isBefore(deadline), "the end of the checks is not reported");
            }
        }
    }
}
