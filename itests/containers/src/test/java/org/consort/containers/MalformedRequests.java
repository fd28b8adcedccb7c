package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import org.consort.processes.Await;

/** Generates invalid HTTP requests from a random seed. The server must reject each request and keep running. */
final class MalformedRequests {

    private static final List<String> BODIES = List.of(
            "/memory/board/put",
            "/memory/board/cas",
            "/memory/board/add",
            "/transactions",
            "/locks",
            "/changes",
            "/agreements/load/propose",
            "/agreements/load/freeze",
            "/jobs",
            "/jobs/none/cancel");
    private static final List<String> WRONG = List.of(
            "{\"offset\": \"x\", \"value\": 1, \"expected\": 1}",
            "{\"offset\": 99999999, \"value\": 1, \"expected\": 1}",
            "{\"offset\": 0, \"value\": {}, \"expected\": []}",
            "{\"offset\": 0, \"type\": \"byte\", \"value\": 300, \"expected\": 300}",
            "{\"steps\": [{\"do\": \"put\", \"table\": \"stock\", \"key\": \"\", \"text\": \"x\"}]}",
            "{\"steps\": [{\"do\": \"put\", \"table\": \"none\", \"key\": \"k\", \"text\": \"x\"}]}",
            "{\"steps\": [{\"do\": \"put\", \"table\": \"stock\", \"key\": \"k\", \"text\": \"x\"}, {\"do\": \"no\"}]}",
            "{\"scopes\": []}",
            "{\"scopes\": [{\"table\": \"none\"}]}",
            "{\"type\": \"none\", \"rule\": \"0\"}",
            "{\"value\": \"x\"}",
            "{\"command\": []}",
            "{\"command\": [\"true\"], \"after\": [\"none\"]}",
            "{\"shell\": \"true\", \"attempts\": 99999999999}");
    private static final List<String> LINES = List.of(
            "POST GROUP/messages?id=no%20id HTTP/1.1",
            "POST GROUP/messages?id=a&id=b HTTP/1.1",
            "POST GROUP/messages?di=a HTTP/1.1",
            "POST GROUPS/messages HTTP/1.1",
            "PATCH GROUP/messages HTTP/1.1",
            "PUT GROUP/tables/stock/row?key=%zz HTTP/1.1",
            "PUT GROUP/tables/stock/row HTTP/1.1",
            "PUT GROUP/tables/no%2Fname HTTP/1.1",
            "DELETE GROUP/locks/1?token=1 HTTP/1.1",
            "DELETE GROUP HTTP/1.1",
            "GET GROUP/events?after=x HTTP/1.1",
            "GET GROUP/../../etc/passwd HTTP/1.1",
            "POST GROUP/messages HTTP/9",
            "POST GROUP/mes\u0000sages HTTP/1.1",
            "nonsense");

    private final URI server;
    private final String group;
    private final Random random;

    MalformedRequests(String server, String group, long seed) {
        this.server = URI.create(server);
        this.group = group;
        this.random = new Random(seed);
    }

    /** Sends this many requests, and checks that each gets an error status or no response at all. */
    void send(int count) throws IOException {
        Socket socket = connect();
        try {
            for (int i = 0; i < count; i++) {
                byte[] request = next();
                String answer = exchange(socket, request);
                assertTrue(
                        answer.isEmpty() || answer.matches("HTTP/1.1 (4\\d\\d|505).*"),
                        () -> answer + " to " + new String(request, StandardCharsets.ISO_8859_1));
                if (answer.isEmpty() || !answer.endsWith("+")) {
                    socket.close();
                    socket = connect();
                }
            }
        } finally {
            socket.close();
        }
    }

    private Socket connect() throws IOException {
        Socket socket = new Socket(server.getHost(), server.getPort());
        socket.setSoTimeout((int) Await.LONG.toMillis());
        socket.setTcpNoDelay(true);
        return socket;
    }

    private byte[] next() {
        return switch (random.nextInt(4)) {
            case 0 -> request(one(LINES).replace("GROUP", group), "x", "");
            case 1 -> request("POST " + group + one(BODIES) + " HTTP/1.1", one(WRONG), "");
            case 2 -> request("POST " + group + one(BODIES) + " HTTP/1.1", noise(), "");
            default ->
                request(
                        "POST " + group + "/messages HTTP/1.1",
                        "x",
                        random.nextBoolean()
                                ? "Origin: http://elsewhere.example\r\n"
                                : "Content-Length: 99999999999\r\n");
        };
    }

    private byte[] request(String line, String body, String header) {
        String length = header.contains("Length") ? "" : "Content-Length: " + body.length() + "\r\n";
        return (line + "\r\nHost: " + server.getAuthority() + "\r\n" + header + length + "\r\n" + body)
                .getBytes(StandardCharsets.ISO_8859_1);
    }

    private String one(List<String> of) {
        return of.get(random.nextInt(of.size()));
    }

    private String noise() {
        byte[] bytes = new byte[random.nextInt(64)];
        random.nextBytes(bytes);
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    /**
     * Sends a request and returns the status line of the response, followed by a plus sign if the connection can be
     * reused. Returns an empty string if there was no response.
     */
    private static String exchange(Socket socket, byte[] request) throws IOException {
        OutputStream out = socket.getOutputStream();
        out.write(request);
        out.flush();
        InputStream in = socket.getInputStream();
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            int next = in.read();
            if (next < 0) {
                return head.toString().lines().findFirst().orElse("");
            }
            head.append((char) next);
        }
        String first = head.toString().lines().findFirst().orElse("");
        java.util.regex.Matcher length =
                java.util.regex.Pattern.compile("(?i)content-length: (\\d+)").matcher(head);
        if (!length.find() || head.toString().toLowerCase(java.util.Locale.ROOT).contains("connection: close")) {
            return first;
        }
        in.readNBytes(Integer.parseInt(length.group(1)));
        return first + "+";
    }
}
