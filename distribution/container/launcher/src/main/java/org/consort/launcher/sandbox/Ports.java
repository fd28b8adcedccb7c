package org.consort.launcher.sandbox;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds free ports on the loopback interface, and returns each port only once. The ports stay reserved until this
 * object is closed. They will probably still be free a moment later; if a port is not, the container reports that.
 */
final class Ports implements AutoCloseable {

    static final int FIRST = 7801;
    static final int FIRST_HTTP = 7881;
    static final int FIRST_SPARE = 7901;

    private final List<ServerSocket> held = new ArrayList<>();

    /** Reserves and returns the wanted port if it is free, otherwise the usual port, otherwise any free port. */
    String reserve(Optional<Integer> wanted, int usual) throws IOException {
        for (int port : List.of(wanted.orElse(usual), usual, 0)) {
            ServerSocket socket = new ServerSocket();
            // Otherwise a port would seem to be in use for a minute after its last connection.
            socket.setReuseAddress(true);
            try {
                socket.bind(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), port));
                // Aeron needs the port for UDP too.
                new DatagramSocket(socket.getLocalSocketAddress()).close();
                held.add(socket);
                return String.valueOf(socket.getLocalPort());
            } catch (IOException e) {
                socket.close();
                if (port == 0) {
                    throw new IOException("no free port on 127.0.0.1: " + e.getMessage(), e);
                }
            }
        }
        throw new IllegalStateException("0 is always tried");
    }

    @Override
    public void close() throws IOException {
        for (ServerSocket socket : held) {
            socket.close();
        }
    }
}
