package org.consort.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.UdpChannel;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class SendEndpointTest {

    private final AtomicLong nowNanos = new AtomicLong();
    private final ByteBuffer buffer = ByteBuffer.allocate(16);

    @Test
    void socket_is_not_read_for_a_while_after_it_was_empty_and_without_a_pause_after_it_had_data() throws Exception {
        try (AeronTransport transport = Nodes.open(Map.of());
                DatagramSocket peer = new DatagramSocket(0, InetAddress.getLoopbackAddress());
                Selector selector = Selector.open();
                SendEndpoint endpoint = endpoint(transport.driver().context(), peer.getLocalPort())) {
            endpoint.receiveDatagramChannel().register(selector, SelectionKey.OP_READ);
            SocketAddress address = endpoint.receiveDatagramChannel().getLocalAddress();
            assertNull(endpoint.receive(buffer));

            peer.send(new DatagramPacket(new byte[1], 1, address));
            selector.select(key -> {});
            assertNull(endpoint.receive(buffer));

            nowNanos.addAndGet(SendEndpoint.PAUSE_NANOS);
            assertEquals(peer.getLocalSocketAddress(), endpoint.receive(buffer));

            peer.send(new DatagramPacket(new byte[1], 1, address));
            selector.select(key -> {});
            assertEquals(peer.getLocalSocketAddress(), endpoint.receive(buffer));
        }
    }

    private SendEndpoint endpoint(MediaDriver.Context driver, int port) {
        SendEndpoint endpoint = new SendEndpoint(
                UdpChannel.parse("aeron:udp?endpoint=127.0.0.1:" + port),
                driver.countersManager().newCounter("status"),
                driver.clone().nanoClock(nowNanos::get));
        endpoint.openDatagramChannel(null);
        return endpoint;
    }
}
