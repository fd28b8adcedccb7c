package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import org.consort.processes.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests containers through their HTTP API only. */
@Tag("full")
@NeedsAddons
class HttpTest extends ContainerFixture {

    private static final Path DOCS = Path.of("../../docs");
    private static final String DOCUMENTED = "http://127.0.0.1:7880/v1/groups/main";
    private static final String GROUPS = "/v1/groups/" + TestHome.GROUP;

    private static final String PASSWORD = "0123456789abcdef0123456789abcdef";

    private final HttpClient client = HttpClient.newHttpClient();
    private final List<String> servers = new ArrayList<>();

    private void start(String... names) throws Exception {
        homes = TestHome.make(folder, names);
        Path tokens = homes.get(0).folder().resolve("data/http-tokens");
        Files.createDirectories(tokens.getParent());
        Files.createFile(tokens, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.write(
                tokens, List.of("ann = " + PASSWORD, "shop:write = w" + PASSWORD, "prometheus:read = r" + PASSWORD));
        for (TestHome home : homes) {
            int port = TestHome.freePort();
            home.configure("org.consort.http", "port = " + port, "events.always = true");
            home.configure(
                    "org.consort.scheduler-" + TestHome.GROUP,
                    "group = " + TestHome.GROUP,
                    "slots = 1",
                    "unprotected = true");
            home.addToGroup("features.unprotected = true");
            servers.add("http://127.0.0.1:" + port);
            home.run("start", "--wait", "90").expect(0);
        }
        Await.until(
                "all members",
                () -> ask(new Curl("GET", servers.get(0) + GROUPS + "/members", ""))
                        .contains('"' + names[names.length - 1] + '"'),
                homes.get(0)::log);
    }

    private String ask(Curl request) throws IOException, InterruptedException {
        return client.send(request.request(), BodyHandlers.ofString()).body();
    }

    private int status(Curl request) throws IOException, InterruptedException {
        return client.send(request.request(), BodyHandlers.discarding()).statusCode();
    }

    private JsonNode submit(int server, String id, String text) throws IOException, InterruptedException {
        String answer = ask(new Curl("POST", servers.get(server) + GROUPS + "/messages?id=" + id, text));
        JsonNode read = new ObjectMapper().readTree(answer);
        assertEquals("acked", read.path("outcome").asText(), answer);
        return read.get("receipt");
    }

    /** Returns the IDs of all messages that a server has delivered, up to and including {@code last}. */
    private List<String> messagesUntil(int server, String last) throws IOException, InterruptedException {
        List<String> ids = new ArrayList<>();
        try (BufferedReader lines = events(servers.get(server) + GROUPS + "/events?after=0:0")) {
            while (!ids.contains(last)) {
                JsonNode event = new ObjectMapper().readTree(lines.readLine());
                if (event.get("type").asText().equals("message")) {
                    ids.add(event.path("id").asText());
                }
            }
        }
        return ids;
    }

    private BufferedReader events(String address) throws IOException, InterruptedException {
        return new BufferedReader(new InputStreamReader(
                client.send(new Curl("GET", address, "").request(), BodyHandlers.ofInputStream())
                        .body(),
                StandardCharsets.UTF_8));
    }

    @Test
    void message_or_call_retried_after_its_node_was_killed_takes_effect_once() throws Exception {
        start("a", "b", "c");
        provideNotes(0);
        provideNotes(1);
        String call = GROUPS + "/services/notes/add?id=note-1";
        String added = ask(new Curl("POST", servers.get(0) + call, "[\"tea\"]"));
        JsonNode first = submit(0, "order-1", "two chairs");
        homes.get(0).kill();

        assertEquals(first, submit(1, "order-1", "two chairs"));
        submit(1, "end", "that is all");
        assertEquals(List.of("order-1", "end"), messagesUntil(2, "end"));
        // The call succeeds at a node that has neither a replica of the service nor the service's interface.
        assertEquals(added, ask(new Curl("POST", servers.get(2) + call, "[\"tea\"]")));
        String page = servers.get(2) + GROUPS + "/services/notes/page";
        assertTrue(ask(new Curl("POST", page, "[0, 10]")).contains("\"result\":[\"tea\"]"));
        assertEquals(422, status(new Curl("POST", page, "[5, 10]")));
        assertEquals(400, status(new Curl("POST", page, "[0, null]")));
        assertEquals(404, status(new Curl("POST", page + "s", "")));
    }

    private void provideNotes(int server) throws Exception {
        TestHome home = homes.get(server);
        Files.move(
                Jars.serviceProvider(folder),
                Files.createDirectories(home.folder().resolve("deploy")).resolve("test-notes.jar"));
        Await.until(
                "a replica on " + home.name(),
                () -> ask(new Curl("GET", servers.get(server) + GROUPS + "/services", ""))
                        .contains("\"" + home.name() + "\""),
                home::log);
    }

    @Test
    void response_to_every_documented_example_conforms_to_the_openapi_contract() throws Exception {
        start("a", "b", "c");
        OpenApiContract openApi = new OpenApiContract(DOCS.resolve("openapi.yaml"));
        List<Curl> examples = Curl.in(DOCS.resolve("reference/http.md"));
        provideNotes(1);
        assertTrue(examples.size() > 40, "only " + examples.size() + " examples");
        JsonNode lock = new ObjectMapper().createObjectNode();
        for (Curl example : examples) {
            Curl request = example.with(DOCUMENTED, servers.get(0) + GROUPS)
                    .with("http://127.0.0.1:7880", servers.get(0))
                    .with("LOCK", lock.path("lock").asText())
                    .with("TOKEN", lock.path("token").asText());
            if (!request.user().isEmpty()) {
                assertEquals(401, status(new Curl(request.method(), request.address(), request.body())));
                request = request.with("PASSWORD", PASSWORD);
            }
            if (request.address().contains("/events")) {
                try (BufferedReader lines = events(request.address())) {
                    openApi.check(request, 200, lines.readLine());
                }
                continue;
            }
            HttpResponse<String> response = client.send(request.request(), BodyHandlers.ofString());
            JsonNode answer = openApi.check(request, response.statusCode(), response.body());
            // The manual uses "TYPE" as a placeholder for the reader's own change type, and no bundle here handles that
            // type.
            int expected = request.body().contains("\"TYPE\"") ? 404 : 200;
            assertEquals(expected, response.statusCode(), request + ": " + response.body());
            lock = answer.has("token") ? answer : lock;
        }
    }

    @Test
    void token_grants_only_the_rights_of_its_role() throws Exception {
        start("a");
        String[] paths = {"", "/statistics", "/tables/stock/rows", "/events", "/services", "/jobs", "/jobs/none/output"
        };
        for (String path : paths) {
            boolean isData = path.startsWith("/tables") || path.equals("/events") || path.equals("/services");
            boolean isJob = path.startsWith("/jobs");
            assertEquals(isData || isJob, isDenied("r", "GET", path, ""), path);
            assertEquals(isJob, isDenied("w", "GET", path, ""), path);
            assertEquals(false, isDenied("", "GET", path, ""), path);
        }
        assertEquals(true, isDenied("r", "PUT", "/tables/stock", ""));
        assertEquals(false, isDenied("w", "PUT", "/tables/stock", ""));
        assertEquals(true, isDenied("w", "GET", "/tables/scheduler.jobs/rows", ""));
        String quorum = "{\"protocol\": \"quorum\"}";
        assertEquals(true, isDenied("w", "PUT", "/stack", quorum));
        assertEquals(false, isDenied("", "PUT", "/stack", quorum));

        assertEquals(true, isDenied("w", "POST", "/changes", "{}"));
        assertEquals(false, isDenied("", "POST", "/jobs", "{\"command\": [\"true\"]}"));
        assertEquals(200, status(new Curl("PUT", servers.get(0) + GROUPS + "/stack", "{\"protocol\": \"ring\"}")));

        for (String line : List.of(
                "denied client=127.0.0.1 user=prometheus GET " + GROUPS + "/tables/stock/rows status=403",
                "client=127.0.0.1 user=ann PUT " + GROUPS + "/stack status=200",
                "client=127.0.0.1 user=ann POST " + GROUPS + "/jobs status=200",
                "client=127.0.0.1 user=none PUT " + GROUPS + "/stack status=200")) {
            Await.until(line, () -> homes.get(0).log().contains(line), homes.get(0)::log);
        }
        String metrics = ask(new Curl("GET", servers.get(0) + "/metrics", ""));
        assertTrue(metrics.contains("consort_http_denied_requests_total 11.0"), metrics);
    }

    private boolean isDenied(String role, String method, String path, String body) throws Exception {
        Curl request = new Curl(method, servers.get(0) + GROUPS + path, body, "any:" + role + PASSWORD);
        HttpResponse<InputStream> response = client.send(request.request(), BodyHandlers.ofInputStream());
        response.body().close();
        return response.statusCode() == 403;
    }

    @Test
    void a_node_that_stops_answers_the_requests_in_progress() throws Exception {
        start("a", "b");
        String all = "{\"scopes\": [{\"table\": \"stock\"}], \"waitMillis\": 20000}";
        ask(new Curl("PUT", servers.get(1) + GROUPS + "/tables/stock", ""));
        ask(new Curl("POST", servers.get(1) + GROUPS + "/locks", all));
        CompletableFuture<HttpResponse<String>> waiting = client.sendAsync(
                new Curl("POST", servers.get(0) + GROUPS + "/locks", all).request(), BodyHandlers.ofString());
        Await.until(
                "it waits",
                () -> ask(new Curl("GET", servers.get(1) + GROUPS + "/locks", ""))
                        .contains("\"held\":false"),
                homes.get(0)::log);

        try (Socket upload =
                send("PUT " + GROUPS + "/tables/stock/row?key=slow", "Content-Length: 9\r\nExpect: 100-continue")) {
            // The server asks for the body when it begins to read it.
            assertEquals('H', upload.getInputStream().read());

            homes.get(0).run("stop").expect(0);

            String answer = readAll(upload);
            assertTrue(answer.contains("HTTP/1.1 503") && answer.contains("problem:stopping"), answer);
        }
        assertEquals(503, waiting.join().statusCode(), waiting.join()::body);
        assertTrue(waiting.join().body().contains("stopping"), waiting.join()::body);
        assertEquals(false, homes.get(0).log().contains("a request failed"), homes.get(0)::log);
    }

    @Test
    void refused_paths_get_problem_details_and_tokens_keep_their_case() throws Exception {
        start("a");
        for (String request :
                List.of("PUT " + GROUPS + "/tables/a%2Fb", "GET /v1/%zz", "GET /v1/" + "x".repeat(20_000))) {
            try (Socket socket = send(request, "Accept: */*")) {
                String answer = readAll(socket);
                assertTrue(answer.contains("application/problem+json") && answer.contains("Connection: close"), answer);
            }
        }
        HttpRequest.Builder guarded =
                HttpRequest.newBuilder(URI.create(servers.get(0) + GROUPS + "/tables/scheduler.none/rows"));
        List<Integer> statuses = new ArrayList<>();
        for (String token : List.of(PASSWORD, PASSWORD.toUpperCase(Locale.ROOT))) {
            guarded.setHeader("Authorization", "Bearer " + token);
            statuses.add(client.send(guarded.build(), BodyHandlers.discarding()).statusCode());
        }
        assertEquals(List.of(404, 401), statuses);
    }

    private Socket send(String request, String headers) throws IOException {
        Socket socket = new Socket(
                InetAddress.getLoopbackAddress(), URI.create(servers.get(0)).getPort());
        socket.setSoTimeout(60_000);
        socket.getOutputStream()
                .write((request + " HTTP/1.1\r\nHost: 127.0.0.1\r\n" + headers + "\r\n\r\n")
                        .getBytes(StandardCharsets.UTF_8));
        return socket;
    }

    private static String readAll(Socket socket) throws IOException {
        return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    @Test
    @Tag("soak")
    void ten_thousand_malformed_requests_change_nothing() throws Exception {
        start("a", "b");
        String server = servers.get(0);
        ask(new Curl("PUT", server + GROUPS + "/tables/stock", ""));
        ask(new Curl("PUT", server + GROUPS + "/tables/stock/row?key=chairs", "twelve"));
        ask(new Curl("PUT", server + GROUPS + "/memory/board", "{\"sizeBytes\": 4096}"));
        String job = "{\"id\": \"first\", \"command\": [\"true\"]}";
        assertEquals(200, status(new Curl("POST", server + GROUPS + "/jobs", job, "any:" + PASSWORD)));
        assertEquals(
                200, status(new Curl("GET", server + GROUPS + "/jobs/first?waitMillis=20000", "", "any:" + PASSWORD)));
        submit(0, "begin", "begin");
        String before = state(server);

        MalformedRequests malformed = new MalformedRequests(server, GROUPS, 17);
        malformed.send(10_000);

        assertEquals(before, state(server));
        // Anyone who can write to the table scheduler.jobs can make the members run arbitrary commands.
        String row = "{\"steps\": [{\"do\": \"put\", \"table\": \"scheduler.jobs\", \"key\": \"x\", \"text\": \"x\"}]}";
        assertEquals(401, status(new Curl("POST", server + GROUPS + "/transactions", row)));
        assertEquals(401, status(new Curl("PUT", server + GROUPS + "/tables/scheduler.jobs/row?key=x", "x")));
        assertEquals(401, status(new Curl("GET", server + GROUPS + "/tables/scheduler.jobs/rows", "")));
        assertEquals(
                401,
                status(new Curl(
                        "POST", server + GROUPS + "/locks", "{\"scopes\": [{\"table\": \"scheduler.jobs\"}]}")));
        objectsNeedAToken(server + GROUPS);
        String plain = "{\"protocol\": \"ring\", \"transport\": \"plain\"}";
        assertEquals(401, status(new Curl("PUT", server + GROUPS + "/stack", plain)));
        invalidFilesDoNotCloseTheGroup(homes.get(1));
        submit(0, "end", "end");
        assertEquals(List.of("begin", "end"), messagesUntil(1, "end"));
    }

    private void objectsNeedAToken(String group) throws Exception {
        String admin = "any:" + PASSWORD;
        String scope = "{\"scopes\": [{\"table\": \"objects.locks\"}]}";
        ask(new Curl("PUT", group + "/tables/objects.locks", "", admin));
        assertEquals(401, status(new Curl("DELETE", group + "/tables/objects.locks/row?key=x", "")));
        assertEquals(401, status(new Curl("POST", group + "/locks", scope)));
        JsonNode lock = new ObjectMapper().readTree(ask(new Curl("POST", group + "/locks", scope, admin)));
        String held = group + "/locks/" + lock.path("lock").asText() + "?token="
                + lock.path("token").asText();
        assertEquals(401, status(new Curl("DELETE", held, "")));
        assertEquals(200, status(new Curl("DELETE", held, "", admin)));
    }

    private static void invalidFilesDoNotCloseTheGroup(TestHome home) throws Exception {
        String pid = "org.consort.group-" + TestHome.GROUP;
        String valid = Files.readString(home.folder().resolve("etc/" + pid + ".cfg"));
        for (String key : List.of("polcy", "damping.ms")) {
            home.configure(pid, valid, key + " = x");
            Await.until("the file is refused", () -> home.log().contains("'" + key + "'"), home::log);
        }
        home.run("status").prints("ACTIVE").prints(pid + ".cfg is not used");
    }

    /** Returns all server state that a request could change, as text. */
    private String state(String server) throws Exception {
        StringBuilder all = new StringBuilder();
        for (String path : List.of(
                "",
                "/tables",
                "/tables/stock/rows",
                "/memory",
                "/changes",
                "/locks",
                "/agreements",
                "/jobs",
                "/jobs?finished=true")) {
            all.append(ask(new Curl("GET", server + GROUPS + path, "", "any:" + PASSWORD)))
                    .append('\n');
        }
        return all.append(ask(new Curl("GET", server + GROUPS + "/memory/board?offset=0&length=4096", ""))
                        .replaceAll("\"receipt\":\\{[^}]*}", ""))
                .toString();
    }
}
