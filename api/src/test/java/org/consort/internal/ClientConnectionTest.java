package org.consort.internal;

import static org.consort.internal.ClientConnection.Owner.OTHER;
import static org.consort.internal.ClientConnection.Owner.OWN;
import static org.consort.internal.ClientConnection.Owner.UNKNOWN;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.consort.internal.ClientConnection.Owner;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(value = OS.LINUX, disabledReason = "the kernel shows its connections only on Linux")
class ClientConnectionTest {

    // This address is written alike in both byte orders.
    private static final String SERVER = "7F00007F:0001";
    private static final String CLIENT = "7F00007F:0002";

    @Test
    void os_socket_table_shows_whether_a_client_is_connected_and_runs_as_this_user() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            ClientConnection connection;
            try (Socket client = new Socket(server.getInetAddress(), server.getLocalPort())) {
                InetSocketAddress end = (InetSocketAddress) client.getLocalSocketAddress();
                connection = new ClientConnection((InetSocketAddress) server.getLocalSocketAddress(), end);
                assertEquals(false, connection.isClosed());
                assertEquals(OWN, connection.owner());

                Thread.currentThread().interrupt();
                try {
                    assertEquals(OWN, connection.owner());
                } finally {
                    Thread.interrupted();
                }

                // Another user's process can use the same port on a different address.
                InetSocketAddress other = new InetSocketAddress("127.0.0.2", end.getPort());
                ClientConnection foreign = new ClientConnection(connection.server(), other);
                assertEquals(
                        Map.of(connection, OWN, foreign, UNKNOWN),
                        ClientConnection.owners(List.of(foreign, connection)));

                // Programs such as nc end their output before they read the response.
                client.shutdownOutput();
                assertEquals(OWN, connection.owner());
            }
            assertEquals(true, connection.isClosed());
            assertEquals(UNKNOWN, connection.owner());
        }
    }

    @Test
    void client_is_a_stranger_only_if_the_table_shows_that() throws IOException {
        String server = row(SERVER, CLIENT, "1000", "7");
        String other = row(SERVER, "00000000:0000", "1000", "6");

        assertEquals(OWN, ownerIn(server + row(CLIENT, SERVER, "1000", "8")));
        assertEquals(OTHER, ownerIn(server + row(CLIENT, SERVER, "1001", "8")));
        assertEquals(OTHER, ownerIn(server, server), "on another machine");
        assertEquals(OTHER, ownerIn("", "", ""), "a system that lists nothing");
        assertEquals(UNKNOWN, ownerIn(server + row(CLIENT, SERVER, "0", "0")), "closed");
        assertEquals(UNKNOWN, ownerIn(other, other, other), "reset");
        assertEquals(OWN, ownerIn(server, server + row(CLIENT, SERVER, "1000", "8")), "skipped once");
    }

    private static String row(String local, String remote, String user, String inode) {
        return "   0: " + local + " " + remote + " 01 0:0 0:0 0 " + user + " 0 " + inode + "\n";
    }

    /** @param tables what each scan reads */
    private static Owner ownerIn(String... tables) throws IOException {
        ClientConnection connection =
                new ClientConnection(new InetSocketAddress("127.0.0.127", 1), new InetSocketAddress("127.0.0.127", 2));
        Iterator<String> scans = List.of(tables).iterator();
        ClientConnection.Table table = lines -> {
            Iterator<String> rest = scans.next().lines().iterator();
            for (boolean wantsMore = true; wantsMore && rest.hasNext(); ) {
                wantsMore = lines.test(rest.next());
            }
        };
        return Objects.requireNonNull(
                ClientConnection.owners(table, "1000", List.of(connection)).get(connection));
    }
}
