package org.consort.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.ServerChannel;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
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
    @SuppressWarnings("deprecation") // Netty's allocators still return the deprecated type of handle.
    void port_stays_open_if_the_heap_is_full_while_it_accepts() throws Exception {
        CountDownLatch served = new CountDownLatch(2);
        PortSharing port = new PortSharing(
                EtcdSettings.of(Map.of(), Path.of("")),
                client -> CompletableFuture.completedFuture(true),
                peer -> true,
                () -> false,
                connection -> served.countDown());
        Threads threads = Threads.start();
        try {
            ServerChannel server = port.newServerChannel();
            RecvByteBufAllocator real = server.config().getRecvByteBufAllocator();
            server.config().setRecvByteBufAllocator(() -> new RecvByteBufAllocator.DelegatingHandle(real.newHandle()) {
                @Override
                public boolean continueReading() {
                    throw new OutOfMemoryError("planted");
                }
            });
            threads.loop().register(server).sync();
            InetAddress host = InetAddress.getLoopbackAddress();
            server.bind(new InetSocketAddress(host, 0)).sync();
            int number = ((InetSocketAddress) server.localAddress()).getPort();

            try (Socket first = new Socket(host, number);
                    Socket second = new Socket(host, number)) {
                first.getOutputStream().write(new byte[Integer.BYTES]);
                second.getOutputStream().write(new byte[Integer.BYTES]);

                assertTrue(served.await(20, TimeUnit.SECONDS));
            }
            assertTrue(port.isOpen());
            server.close().sync();
            assertFalse(port.isOpen());
        } finally {
            threads.stop();
        }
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
