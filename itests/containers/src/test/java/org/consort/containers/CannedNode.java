package org.consort.containers;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.jar.JarFile;
import java.util.zip.ZipEntry;
import org.consort.Health;
import org.consort.commands.Extension;
import org.consort.commands.LocalEndpoint;
import org.consort.commands.NodeServices;
import org.consort.monitoring.HealthFacts;

/**
 * A fake node that serves the distribution's console with a group state supplied by the test. It covers states and
 * group sizes that take too long to produce with real containers. Each response is validated against
 * {@code docs/openapi.yaml}.
 */
final class CannedNode implements AutoCloseable {

    private static final String PULSE = "v1/groups/main/pulse/latest";

    private static final ObjectMapper JSON = new ObjectMapper();
    private final OpenApiContract openApi = new OpenApiContract(Path.of("../../docs/openapi.yaml"));
    private final JarFile console = new JarFile(Jars.of("consort-console").toFile());
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private volatile ObjectNode pulse = JSON.createObjectNode();
    private final NodeServices node = new NodeServices();
    private volatile String health = "";
    private volatile int refusalStatus;
    private volatile String refusal = "";

    CannedNode() throws IOException {
        server.createContext("/", this::page);
        server.createContext(
                "/v1/groups", exchange -> answer(exchange, 200, "{\"groups\": [" + pulse.get("group") + "]}"));
        server.createContext(
                "/v1/modules",
                exchange -> answer(
                        exchange,
                        200,
                        "{\"protocols\": [\"quorum\", \"ring\"], \"transports\": [\"aeron\", \"tcp\"]}"));
        server.createContext("/" + PULSE, exchange -> answer(exchange, 200, pulse.toString()));
        server.createContext("/v1/health", exchange -> answer(exchange, 200, health));
        showProblems();
        server.createContext(
                "/v1/groups/main/stack",
                exchange -> answer(exchange, refusalStatus, JSON.writeValueAsString(Map.of("detail", refusal))));
        server.createContext(
                "/v1/groups/main/inventory", exchange -> answer(exchange, 200, "{\"total\": 0, \"items\": []}"));
        ServiceLoader.load(Extension.class).forEach(node::addExtension);
        String extensions = JSON.writeValueAsString(new LocalEndpoint(node, () -> false).get("/v1/extensions"));
        openApi.check(new Curl("GET", address() + "v1/extensions", ""), 200, extensions);
        server.createContext("/v1/extensions", exchange -> answer(exchange, 200, extensions));
        server.start();
    }

    String address() {
        return "http://127.0.0.1:" + server.getAddress().getPort() + "/";
    }

    /**
     * Returns the status update (pulse) of a healthy group whose members have these names. The first name is the
     * reporting node.
     */
    static ObjectNode pulse(String protocol, List<String> names) throws IOException {
        ObjectNode pulse = read("""
                {"before": [], "events": [], "rates": {"time": %d, "entries": 1200, "bytes": 90000, "read": {}, "delivery": {}},
                 "group": {"name": "main", "state": "ACTIVE", "why": "", "self": "%s", "epoch": 1, "models": ["control"], "members": [],
                  "security": "encrypted", "healthy": true, "failureTolerance": 1,
                           "stack": {"protocol": "%s", "transport": "tcp", "settings": {}}}}
                """, System.currentTimeMillis(), names.get(0), protocol);
        String first = protocol.equals("ring") ? "sequencer" : "leader";
        for (int i = 0; i < names.size(); i++) {
            ((ArrayNode) pulse.at("/group/members"))
                    .add(read("""
                            {"name": "%s", "self": %b, "role": "%s", "addresses": {"tcp": "127.0.0.1:%d"}, "properties": {}, "linkTo": true,
                             "linkFrom": true, "suspected": false, "roundTripMicros": 1200, "inFlightBytes": 0, "behind": 0}
                            """, names.get(i), i == 0, i == 0 ? first : "member", 7801 + i));
        }
        return pulse;
    }

    private static ObjectNode read(String text, Object... values) throws IOException {
        return (ObjectNode) JSON.readTree(text.formatted(values));
    }

    /** Sets the status update that the console page receives from now on. */
    void show(ObjectNode next) throws IOException {
        openApi.check(new Curl("GET", address() + PULSE, ""), 200, next.toString());
        pulse = next.deepCopy();
    }

    /** Sets the node's list of problems. */
    void showProblems(Health.Problem... problems) throws IOException {
        String next = JSON.writeValueAsString(HealthFacts.of(new Health(List.of(problems))));
        openApi.check(new Curl("GET", address() + "v1/health", ""), 200, next);
        health = next;
    }

    /** Makes the node report a scheduler with these open and finished jobs, both given as JSON. */
    void showJobs(String open, String finished) throws IOException {
        for (String page : List.of(open, finished)) {
            openApi.check(new Curl("GET", address() + "v1/groups/main/jobs", ""), 200, page);
        }
        server.createContext(
                "/v1/groups/main/jobs",
                exchange -> answer(exchange, 200, exchange.getRequestURI().getQuery() == null ? open : finished));
    }

    /** Makes the node return these JSON items for the named inventory list. */
    void showList(String list, String... items) throws IOException {
        String path = "v1/groups/main/inventory/" + list;
        String page = "{\"total\": " + items.length + ", \"items\": " + List.of(items) + "}";
        openApi.check(new Curl("GET", address() + path, ""), 200, page);
        server.createContext("/" + path, exchange -> answer(exchange, 200, page));
    }

    /** Sets the HTTP status and the reason with which the node rejects stack changes. */
    void refuse(int status, String why) {
        refusalStatus = status;
        refusal = why;
    }

    private void page(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        String name = path.equals("/") ? "index.html" : path.replaceFirst(".*/", "");
        Optional<URL> script = node.extensions().consoleScript(name.replaceAll("^extension-|\\.js$", ""));
        ZipEntry file = console.getEntry("org/consort/console/page/" + name);
        if (file == null && script.isEmpty()) {
            answer(exchange, 404, "{}");
            return;
        }
        String type = Map.of("html", "text/html", "css", "text/css", "js", "text/javascript", "svg", "image/svg+xml")
                .get(name.replaceFirst(".*\\.", ""));
        try (InputStream in = file == null ? script.get().openStream() : console.getInputStream(file)) {
            send(exchange, 200, type, new String(in.readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    private static void answer(HttpExchange exchange, int status, String text) throws IOException {
        send(exchange, status, "application/json", text);
    }

    private static void send(HttpExchange exchange, int status, String type, String text) throws IOException {
        try (exchange) {
            exchange.getRequestBody().readAllBytes();
            exchange.getResponseHeaders().set("Content-Type", type + ";charset=utf-8");
            exchange.getResponseHeaders().set("Content-Security-Policy", "default-src 'self'");
            byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(status, bytes.length);
            exchange.getResponseBody().write(bytes);
        }
    }

    @Override
    public void close() throws IOException {
        server.stop(0);
        console.close();
    }
}
