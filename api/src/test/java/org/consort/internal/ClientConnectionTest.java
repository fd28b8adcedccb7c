package org.consort.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(value = OS.LINUX, disabledReason = "the kernel shows its connections only on Linux")
class ClientConnectionTest {

    @Test
    void os_socket_table_shows_whether_a_client_is_connected_and_runs_as_this_user() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            ClientConnection connection;
            try (Socket client = new Socket(server.getInetAddress(), server.getLocalPort())) {
                InetSocketAddress end = (InetSocketAddress) client.getLocalSocketAddress();
                connection = new ClientConnection((InetSocketAddress) server.getLocalSocketAddress(), end);
                assertEquals(false, connection.isClosed());
                assertEquals(true, connection.isOwn());

                // Another user's process can use the same port on a different address.
                InetSocketAddress other = new InetSocketAddress("127.0.0.2", end.getPort());
                ClientConnection foreign = new ClientConnection(connection.server(), other);
                assertEquals(false, foreign.isOwn());
                assertEquals(Set.of(connection), ClientConnection.own(List.of(foreign, connection)));

                // Programs such as nc end their output before they read the response.
                client.shutdownOutput();
                assertEquals(true, connection.isOwn());
            }
            assertEquals(true, connection.isClosed());
            assertEquals(false, connection.isOwn());
        }
    }
}
