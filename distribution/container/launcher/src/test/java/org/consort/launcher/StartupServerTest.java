package org.consort.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.consort.commands.Json;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that health probes are answered before the HTTP server opens, and that the HTTP server can then use the port.
 */
class StartupServerTest {

    private static final int TIMEOUT_MILLIS = 20_000;

    @TempDir
    private Path folder;

    private static ServerSocket bound(int port) throws IOException {
        ServerSocket socket = new ServerSocket();
        socket.setReuseAddress(true);
        socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        return socket;
    }

    /**
     * Waits until the server closes the connection. A reset also counts, because a connection that the server has not
     * accepted yet is reset.
     */
    private static void awaitEnd(Socket client) throws IOException {
        try {
            assertEquals(-1, client.getInputStream().read());
        } catch (SocketException e) {
            assertTrue(e.getMessage().contains("reset"), e.toString());
        }
    }

    private Path configure(int port) throws IOException {
        return Files.write(folder.resolve("http.cfg"), List.of("# where", "host = ", "port = " + port));
    }

    private static StartupServer open(Path configuration) {
        StartupServer startupServer = new StartupServer(configuration);
        startupServer.open();
        return startupServer;
    }

    /** Connects to the port, and retries because the server opens the port asynchronously. */
    private static Socket connect(int port) throws IOException {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS);
        while (true) {
            try {
                Socket client = new Socket(InetAddress.getLoopbackAddress(), port);
                client.setSoTimeout(TIMEOUT_MILLIS);
                return client;
            } catch (ConnectException e) {
                if (System.nanoTime() > deadline) {
                    throw e;
                }
                Thread.onSpinWait();
            }
        }
    }

    private static String ask(int port, String request) throws IOException {
        try (Socket client = connect(port)) {
            client.getOutputStream()
                    .write((request + "\r\nHost: localhost\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
            return new String(client.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        }
    }

    @Test
    void liveness_probe_gets_200_and_all_other_requests_get_503() throws IOException {
        int port = FreePorts.next();
        try (StartupServer unused = open(configure(port))) {
            String live = ask(port, "GET /health/live HTTP/1.1");
            assertTrue(live.startsWith("HTTP/1.1 200 OK\r\n"), live);
            for (String request : List.of(
                    "GET /health/ready HTTP/1.1",
                    "GET /health/healthy HTTP/1.1",
                    "GET /v1/groups HTTP/1.1",
                    "nonsense")) {
                String answer = ask(port, request);
                assertTrue(answer.startsWith("HTTP/1.1 503 "), answer);
                assertTrue(answer.contains("the node is starting"), answer);
            }
        }
    }

    @Test
    void answers_are_json_and_give_the_same_reason() throws IOException {
        int port = FreePorts.next();
        try (StartupServer unused = open(configure(port))) {
            Map<String, Object> problem = json(port, "/v1/groups");
            assertEquals("urn:consort:problem:starting", problem.get("type"));
            assertEquals(
                    Map.of("status", "not ready", "reasons", List.of(problem.get("detail"))),
                    json(port, "/health/ready"));
            assertEquals(Map.of("status", "live", "reasons", List.of()), json(port, "/health/live"));
        }
    }

    private static Map<String, Object> json(int port, String path) throws IOException {
        return Json.parse(ask(port, "GET " + path + " HTTP/1.1").split("\r\n\r\n", 2)[1]);
    }

    @Test
    void silent_client_does_not_delay_probes_and_close_frees_the_port_immediately() throws IOException {
        int port = FreePorts.next();
        StartupServer open = open(configure(port));
        try (Socket silent = connect(port)) {
            assertTrue(ask(port, "GET /health/live HTTP/1.1").contains("200 OK"));
            open.close();
            try (ServerSocket next = bound(port)) {
                assertEquals(port, next.getLocalPort());
            }
            assertEquals(-1, silent.getInputStream().read());
        }
    }

    @Test
    void server_stops_when_the_http_configuration_file_is_deleted() throws IOException {
        int port = FreePorts.next();
        Path configuration = configure(port);
        StartupServer open = open(configuration);
        try (Socket client = connect(port)) {
            Files.delete(configuration);
            awaitEnd(client);
        }
        open.close();
    }

    @Test
    void server_does_not_take_over_a_port_that_is_already_in_use() throws IOException {
        try (ServerSocket owner = bound(0);
                StartupServer unused = open(configure(owner.getLocalPort()));
                Socket client = connect(owner.getLocalPort());
                Socket accepted = owner.accept()) {
            assertEquals(client.getLocalPort(), accepted.getPort());
        }
    }

    @Test
    void idle_connections_do_not_lock_out_a_probe() throws IOException {
        int port = FreePorts.next();
        List<Socket> idle = new ArrayList<>();
        try (StartupServer unused = open(configure(port))) {
            while (idle.size() < 100) {
                idle.add(connect(port));
                assertTrue(ask(port, "GET /health/live HTTP/1.1").contains("200 OK"));
            }
            awaitEnd(idle.get(0));
        } finally {
            for (Socket each : idle) {
                each.close();
            }
        }
    }
}
