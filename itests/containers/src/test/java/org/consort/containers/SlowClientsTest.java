package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.consort.processes.Await;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that HTTP clients that are slow, wait for a long time, or disappear do not block other clients. There are far
 * more such clients than server threads.
 */
@Tag("full")
class SlowClientsTest {

    private static final int CLIENTS = 150;
    private static final int CONNECTIONS = 400;
    private static final String GROUP = "/v1/groups/" + TestHome.GROUP;
    private static final String LOCK = "{\"scopes\":[{\"table\":\"t\",\"key\":\"x\"}],\"leaseMillis\":600000}";

    @TempDir
    private static Path folder;

    private static TestHome home = new TestHome(Path.of(""), "", "");
    private static int port;

    private final HttpClient client = HttpClient.newHttpClient();
    private final List<Closeable> open = new ArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        home = TestHome.make(folder, "a").get(0);
        port = TestHome.freePort();
        home.configure("org.consort.http", "port = " + port, "connections.limit = " + CONNECTIONS);
        home.run("start", "--wait", "90").expect(0);
    }

    @AfterAll
    static void stop() throws Exception {
        home.run("stop", "--force").expect(0).prints("stopped");
        // All requests have ended now, so the log is complete.
        assertFalse(home.log().contains("ERROR") || home.log().contains("\tat "), home::log);
    }

    @AfterEach
    void disconnect() throws IOException {
        for (Closeable each : open) {
            each.close();
        }
    }

    private HttpResponse<String> ask(String method, String path, String body) throws IOException, InterruptedException {
        String address = "http://127.0.0.1:" + port + GROUP + path;
        return client.send(new Curl(method, address, body).request(), BodyHandlers.ofString());
    }

    private JsonNode read(String method, String path, String body) throws IOException, InterruptedException {
        HttpResponse<String> response = ask(method, path, body);
        assertEquals(200, response.statusCode(), response.body());
        return new ObjectMapper().readTree(response.body());
    }

    /** Sends a complete or partial request without reading the response. */
    private Socket send(String method, String path, int length, String body) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        open.add(socket);
        String request = method + " " + GROUP + path + " HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: " + length
                + "\r\n\r\n" + body;
        socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
        return socket;
    }

    @Test
    void response_sent_before_the_request_body_is_complete_has_connection_close() throws IOException {
        for (String path : List.of("/no-such-path", "/features")) {
            String head = readUntil(send("POST", path, 2, "{"), "\r\n\r\n");
            assertTrue(head.startsWith("HTTP/1.1 40") && head.contains("Connection: close"), head);
        }
        String head = readUntil(send("POST", "/locks", 2, "{}"), "\r\n\r\n");
        assertTrue(head.startsWith("HTTP/1.1 400") && !head.contains("Connection: close"), head);
    }

    private int locks() throws IOException, InterruptedException {
        return read("GET", "/locks", "").get("locks").size();
    }

    private void unlock(JsonNode lock) throws IOException, InterruptedException {
        read(
                "DELETE",
                "/locks/" + lock.get("lock").asText() + "?token="
                        + lock.get("token").asText(),
                "");
    }

    /** Reads from the socket until the response contains the text {@code end}. */
    private static String readUntil(Socket socket, String end) throws IOException {
        // This timeout is shorter than the server's idle timeout for connections.
        socket.setSoTimeout(20_000);
        StringBuilder text = new StringBuilder();
        while (text.indexOf(end) < 0) {
            int next = socket.getInputStream().read();
            assertTrue(next >= 0 && text.indexOf("\"quiet\"") == text.lastIndexOf("\"quiet\""), text::toString);
            text.append((char) next);
        }
        return text.toString();
    }

    @Test
    void connection_limit_closes_idle_connections_but_not_streams_or_waiting_requests() throws Exception {
        read("PUT", "/tables/idle", "");
        String lock = LOCK.replace("\"t\"", "\"idle\"");
        JsonNode held = read("POST", "/locks", lock);
        Socket waiter = send("POST", "/locks", lock.length(), lock);
        Socket reader = send("GET", "/events", 0, "");
        readUntil(reader, "begin");
        List<Socket> idle = new ArrayList<>();
        for (int i = 0; i < CONNECTIONS + 20; i++) {
            idle.add(new Socket(InetAddress.getLoopbackAddress(), port));
        }
        open.addAll(idle);

        readUntil(send("POST", "/messages", 5, "still"), "acked");
        assertTrue(home.log().contains("has reached its limit"), home::log);
        readUntil(reader, "still");
        for (Socket each : idle) {
            each.close();
        }
        unlock(held);
        readUntil(waiter, "\r\n\r\n");
        unlock(new ObjectMapper().readTree(readUntil(waiter, "\"}")));
    }

    @Test
    void clients_that_send_their_headers_byte_by_byte_do_not_lock_others_out() throws Exception {
        List<Socket> slow = new ArrayList<>();
        for (int i = 0; i < CONNECTIONS + 20; i++) {
            Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
            open.add(socket);
            slow.add(socket);
            socket.getOutputStream().write("GET / HTTP/1.1\r\nX: ".getBytes(StandardCharsets.UTF_8));
        }
        Socket other = send("GET", "/view", 0, "");

        Await.until(
                "another client is answered",
                () -> {
                    slow.removeIf(socket -> !sendsOneByte(socket));
                    return other.getInputStream().available() > 0;
                },
                home::log);
    }

    private static boolean sendsOneByte(Socket socket) {
        try {
            socket.getOutputStream().write('x');
            return true;
        } catch (IOException closedByTheServer) {
            return false;
        }
    }

    @Test
    void waiting_client_that_half_closes_its_connection_gets_504_and_is_not_granted_the_lock() throws Exception {
        read("PUT", "/tables/half", "");
        String lock = LOCK.replace("\"t\"", "\"half\"");
        JsonNode held = read("POST", "/locks", lock);
        Socket waiter = send("POST", "/locks", lock.length(), lock);

        waiter.shutdownOutput();

        assertTrue(readUntil(waiter, "abandoned the request").startsWith("HTTP/1.1 504"));
        unlock(held);
        Await.until("no lock is left", () -> locks() == 0, home::log);
    }

    @Test
    void request_for_an_event_stream_is_served_even_if_it_has_a_body() throws Exception {
        assertTrue(readUntil(send("GET", "/pulse", 1, "x"), "\r\n\r\n").contains("text/event-stream"));
    }

    @Test
    void event_reader_resuming_from_another_timeline_is_notified_and_gets_the_new_messages() throws Exception {
        readUntil(send("GET", "/events", 0, ""), "begin");
        String seen = "1:" + read("POST", "/messages", "first").at("/receipt/index");
        String timeline = read("GET", "/view", "").get("timeline").asText();
        read("POST", "/messages", "second");

        String resumed = readUntil(send("GET", "/events?after=" + seen + ":" + timeline, 0, ""), "second");
        assertTrue(!resumed.contains("compacted") && !resumed.contains("first"), resumed);
        for (String id : List.of("1:1000000", "9" + seen, seen)) {
            String events = readUntil(send("GET", "/events?after=" + id + ":abc", 0, ""), "second");
            assertTrue(events.contains("compacted") && events.contains("first"), events);
        }
        String refusal = readUntil(send("GET", "/events?after=" + seen, 0, ""), "\r\n");
        assertTrue(refusal.startsWith("HTTP/1.1 400"), refusal);
    }

    @Test
    void unfinished_request_bodies_and_unread_responses_do_not_block_other_clients() throws Exception {
        read("PUT", "/tables/large", "");
        String value = "x".repeat(500_000);
        for (int i = 0; i < 20; i++) {
            read("PUT", "/tables/large/row?key=" + i, value);
        }
        for (int i = 0; i < CLIENTS; i++) {
            send("POST", "/messages", 100, "x");
            if (i % 4 == 0) {
                send("GET", "/tables/large/rows", 0, "");
            }
        }
        for (int i = 0; i < 20; i++) {
            read("POST", "/messages", "hello");
        }
    }

    @Test
    void clients_that_wait_for_a_lock_do_not_keep_its_holder_from_releasing_it() throws Exception {
        read("PUT", "/tables/t", "");
        JsonNode held = read("POST", "/locks", LOCK);
        CompletableFuture<HttpResponse<String>> second = client.sendAsync(
                new Curl("POST", "http://127.0.0.1:" + port + GROUP + "/locks", LOCK).request(),
                BodyHandlers.ofString());
        Await.until("one waits", () -> locks() == 2, home::log);
        for (int i = 0; i < CLIENTS; i++) {
            send("POST", "/locks", LOCK.length(), LOCK);
        }
        Await.until("all wait", () -> locks() == CLIENTS + 2, home::log);

        unlock(held);
        JsonNode passedOn =
                new ObjectMapper().readTree(second.get(60, TimeUnit.SECONDS).body());
        assertEquals(CLIENTS + 1, locks());
        disconnect();
        unlock(passedOn);

        Await.until("no lock is left for a client that has gone", () -> locks() == 0, home::log);
        JsonNode next = read("POST", "/locks", LOCK);
        assertTrue(next.has("token"));
        unlock(next);
    }

    /** The log is checked afterwards, in {@link #stop}. */
    @Test
    void readers_of_streams_disconnect_without_an_error_in_the_log() throws Exception {
        for (int i = 0; i < 8; i++) {
            Socket reader = send("GET", i < 4 ? "/events" : "/pulse", 0, "");
            reader.setSoTimeout(60_000);
            assertEquals("HTTP/1.1 200", new String(reader.getInputStream().readNBytes(12), StandardCharsets.UTF_8));
            // Every second reader closes its connection with a TCP reset.
            reader.setSoLinger(i % 2 == 0, 0);
        }
        disconnect();

        for (int i = 0; i < 20; i++) {
            read("POST", "/messages", "nobody reads this");
        }
    }
}
