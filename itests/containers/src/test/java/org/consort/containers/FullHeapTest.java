package org.consort.containers;

import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.consort.launcher.client.ContainerProcess;
import org.consort.processes.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An application fills the heap of a container, while the node is idle, serves a request or reads an edit. */
class FullHeapTest extends ContainerFixture {

    private static final String GROUP = "/v1/groups/" + TestHome.GROUP;

    /** Longer than the node takes to find out that its member is stuck. */
    private static final Duration HEALING = Duration.ofSeconds(25);

    private static final String HEALED = "healed";

    private final HttpClient client = HttpClient.newHttpClient();
    private int port;

    @Test
    @Tag("full")
    void after_a_full_heap_the_node_works_or_reports_that_it_does_not() throws Exception {
        run(1);
    }

    @Test
    @Tag("full")
    @Tag("soak")
    @Timeout(3600)
    void two_hundred_full_heaps_leave_the_node_working_or_visibly_broken() throws Exception {
        run(Integer.getInteger("consort.heap.rounds", 200));
    }

    private void run(int rounds) throws Exception {
        TestHome home = prepare();
        start(home);
        Map<String, Integer> outcomes = new TreeMap<>();
        int first = Integer.getInteger("consort.heap.seed", 1);
        for (int seed = first; seed < first + rounds; seed++) {
            fillHeap(home, seed);
            String outcome = outcome(home, seed);
            System.out.println("seed " + seed + ": " + outcome);
            outcomes.merge(outcome, 1, Integer::sum);
            if (!outcome.equals(HEALED)) {
                home.kill();
                start(home);
            }
        }
        System.out.println("outcomes: " + outcomes);
    }

    private TestHome prepare() throws IOException {
        TestHome home = singleHome();
        port = TestHome.freePort();
        home.configure("org.consort.http", "port = " + port);
        home.addToGroup(
                "protocol = quorum",
                "quorum.storage = durable",
                "security = encrypted",
                "security.secrets = " + writeSecret(0));
        Files.writeString(home.folder().resolve("etc/jvm.options"), "-Xmx48m");
        Path properties = home.folder().resolve("etc/container.properties");
        Files.writeString(properties, TestHome.withLines(Files.readString(properties), "felix.fileinstall.poll=200"));
        home.deploy(Jars.heapFiller(folder));
        return home;
    }

    private void start(TestHome home) throws Exception {
        // The parallel collector of the other tests can take over a minute to give up on the last bytes of the heap.
        ConsortScript.program("start", "--home", home.folder(), "--wait", "60")
                .env("CONSORT_OPTS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC")
                .run()
                .expect(0);
        Await.until("a healthy node", () -> get("/health/healthy").startsWith("200"), home::log);
    }

    private void fillHeap(TestHome home, int seed) throws Exception {
        Random random = new Random(seed * 0x9E3779B97F4A7C15L);
        Await.elapse(Duration.ofMillis(random.nextInt(500)));
        Path order = home.folder().resolve("fill");
        Path draft = Files.writeString(folder.resolve("fill"), String.valueOf(20 + random.nextInt(1200)));
        Files.move(draft, order, StandardCopyOption.ATOMIC_MOVE);
        Await.elapse(Duration.ofMillis(random.nextInt(500)));
        switch (random.nextInt(5)) {
            case 0 -> edit(home, 2 * seed - 1);
            case 1 -> client.sendAsync(message(), HttpResponse.BodyHandlers.discarding());
            // Like a probe of Kubernetes, this request opens a connection.
            case 2 ->
                HttpClient.newHttpClient()
                        .sendAsync(request("/health/live").build(), HttpResponse.BodyHandlers.discarding());
            case 3 -> probeRepeatedly();
            default -> {}
        }
        Await.until("a heap with room", () -> !Files.exists(order), () -> printThreadsAndLog(home));
    }

    /** Keeps Jetty's selector busy, so that it often runs out of memory itself. */
    private void probeRepeatedly() {
        for (int i = 0; i < 30; i++) {
            client.sendAsync(request("/health/live").build(), HttpResponse.BodyHandlers.discarding());
            Await.elapse(Duration.ofMillis(20));
        }
    }

    /** Changes the secret and the group's file. Returns {@link #HEALED}, or what the node reports instead. */
    private String outcome(TestHome home, int seed) throws Exception {
        writeSecret(seed);
        String setting = edit(home, 2 * seed);
        long endNanos = System.nanoTime() + HEALING.toNanos();
        while (System.nanoTime() - endNanos < 0 && !get("/health/live").startsWith("503")) {
            if (get(GROUP + "/security").contains("\"k" + seed + "\"")
                    && get(GROUP + "/stack").contains("\"" + setting + "\"")
                    && send(message()).startsWith("2")
                    && get("/health/healthy").startsWith("200")) {
                return HEALED;
            }
            Await.elapse(Duration.ofMillis(100));
        }
        String health = get("/health/healthy");
        if (!health.startsWith("503")) {
            fail("seed " + seed + ": the node neither works nor says so: " + printThreadsAndLog(home) + health
                    + get(GROUP + "/security") + get(GROUP + "/stack") + send(message()) + home.status());
        }
        return health;
    }

    /** Returns a note for the failure's message, for which the texts are too long. */
    private static String printThreadsAndLog(TestHome home) throws IOException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        long pid = ContainerProcess.in(home.folder()).orElseThrow().pid();
        Process dump = new ProcessBuilder(jcmd, String.valueOf(pid), "Thread.print")
                .redirectErrorStream(true)
                .start();
        dump.getInputStream().transferTo(System.out);
        System.out.println(home.log());
        return "(the test's output has the node's threads and log) ";
    }

    private Path writeSecret(int number) throws IOException {
        Path draft = Files.createTempFile(folder, "secrets", "");
        Files.writeString(draft, "k%d = %032x%n".formatted(number, number * 0x9E3779B97F4A7C15L + 0x123456789abcdefL));
        return Files.move(draft, folder.resolve("secrets"), StandardCopyOption.ATOMIC_MOVE);
    }

    private static String edit(TestHome home, int number) throws IOException {
        String value = String.valueOf(200 + number % 500);
        home.addToGroup("quorum.election.timeout.ms = " + value);
        return value;
    }

    private HttpRequest message() {
        return request(GROUP + "/messages")
                .POST(HttpRequest.BodyPublishers.ofString("hello"))
                .build();
    }

    private String get(String path) {
        return send(request(path).build());
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .timeout(Duration.ofSeconds(5));
    }

    /** Returns the status and the body. */
    private String send(HttpRequest request) {
        return client.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .handle((response, failure) ->
                        failure == null ? response.statusCode() + " " + response.body() : "no answer")
                .join();
    }
}
