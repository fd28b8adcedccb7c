package org.consort.tcp;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TcpListenerTest {

    @Test
    void listener_accepts_connections_again_if_netty_had_no_memory_to_resume_accepting() throws Exception {
        try (TcpTransport transport = Nodes.open(Map.of())) {
            Channel port = transport.listener().channel();
            // This is the state in which Netty leaves the port if the heap is full while it accepts a connection.
            port.eventLoop().submit(() -> port.config().setAutoRead(false)).get();

            assertAccepts(transport);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"auto", "nio"})
    void port_stays_open_if_the_heap_is_full_while_it_accepts(String io) throws Exception {
        try (TcpTransport transport = Nodes.open(Map.of("io", io))) {
            ChannelConfig port = transport.listener().channel().config();
            RecvByteBufAllocator real = port.getRecvByteBufAllocator();
            port.setRecvByteBufAllocator(() -> new FailingHandle(real.newHandle()));

            connect(transport).close();

            assertAccepts(transport);
        }
    }

    /** Netty calls this handle in its loop that accepts connections. */
    @SuppressWarnings("deprecation") // Netty's allocators still return the deprecated type.
    private static final class FailingHandle extends RecvByteBufAllocator.DelegatingHandle
            implements RecvByteBufAllocator.ExtendedHandle {

        FailingHandle(RecvByteBufAllocator.Handle real) {
            super(real);
        }

        @Override
        public boolean continueReading() {
            throw new OutOfMemoryError("planted");
        }

        @Override
        public boolean continueReading(UncheckedBooleanSupplier more) {
            return continueReading();
        }
    }

    private static Socket connect(TcpTransport transport) throws IOException {
        return new Socket(InetAddress.getLoopbackAddress(), transport.listener().port());
    }

    private static void assertAccepts(TcpTransport transport) throws IOException {
        try (Socket client = connect(transport)) {
            client.setSoTimeout(20_000);
            client.shutdownOutput();

            // The listener closes the connection only after it has accepted the connection.
            assertEquals(-1, client.getInputStream().read());
        }
    }
}
