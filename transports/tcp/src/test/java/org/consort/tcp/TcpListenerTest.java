package org.consort.tcp;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.channel.Channel;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TcpListenerTest {

    @Test
    void listener_accepts_connections_again_if_netty_had_no_memory_to_resume_accepting() throws Exception {
        try (TcpTransport transport = Nodes.open(Map.of())) {
            Channel port = transport.listener().channel();
            // This is the state in which Netty leaves the port if the heap is full while it accepts a connection.
            port.eventLoop().submit(() -> port.config().setAutoRead(false)).get();

            try (Socket client = new Socket(
                    InetAddress.getLoopbackAddress(), transport.listener().port())) {
                client.setSoTimeout(20_000);
                client.shutdownOutput();

                // The listener closes the connection only after it has accepted the connection.
                assertEquals(-1, client.getInputStream().read());
            }
        }
    }
}
