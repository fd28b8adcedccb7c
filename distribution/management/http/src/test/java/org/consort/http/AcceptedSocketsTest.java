package org.consort.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.channels.SelectableChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.eclipse.jetty.io.SelectorManager;
import org.eclipse.jetty.server.ServerConnector;
import org.junit.jupiter.api.Test;

class AcceptedSocketsTest {

    @Test
    void a_socket_that_is_accepted_while_the_server_stops_is_closed() throws Exception {
        var server = new org.eclipse.jetty.server.Server();
        ServerConnector connector = new ServerConnector(server, 1, 1);
        connector.setHost(InetAddress.getLoopbackAddress().getHostAddress());
        server.addConnector(connector);
        CompletableFuture<Boolean> accepting = new CompletableFuture<>();
        CompletableFuture<Boolean> stopped = new CompletableFuture<>();
        AcceptedSockets.install(connector);
        connector.getSelectorManager().addEventListener(new SelectorManager.AcceptListener() {
            @Override
            public void onAccepting(SelectableChannel channel) {
                accepting.complete(true);
                stopped.join();
            }
        });
        server.start();

        try (Socket client = new Socket(connector.getHost(), connector.getLocalPort())) {
            accepting.join();
            connector.getSelectorManager().stop();

            assertEquals(-1, read(client));
        } finally {
            stopped.complete(true);
            server.stop();
        }
    }

    @Test
    void acceptor_is_given_time_to_finish_before_it_is_interrupted() throws Exception {
        List<String> steps = new ArrayList<>();
        var server = new org.eclipse.jetty.server.Server();
        ServerConnector connector = new ServerConnector(server, 1, 1) {
            @Override
            public void join(long millis) {
                steps.add(isOpen() ? "wait while the port is open" : "wait");
            }

            @Override
            protected void interruptAcceptors() {
                steps.add("interrupt");
                super.interruptAcceptors();
            }
        };
        connector.setHost(InetAddress.getLoopbackAddress().getHostAddress());
        server.addConnector(connector);
        AcceptedSockets.install(connector);
        server.start();

        server.stop();

        assertEquals(List.of("wait", "interrupt"), steps);
    }

    private static int read(Socket client) throws IOException {
        client.setSoTimeout(10_000);
        return client.getInputStream().read();
    }
}
