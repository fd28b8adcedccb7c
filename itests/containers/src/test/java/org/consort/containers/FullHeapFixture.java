package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertFalse;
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

/** Lets an application fill the heap of a container, and requires that the node then works or says that it does not. */
abstract class FullHeapFixture extends ContainerFixture {

    static final String GROUP = "/v1/groups/" + TestHome.GROUP;

    /** Longer than the node takes to find out that its member is stuck. */
    private static final Duration HEALING = Duration.ofSeconds(25);

    private static final String HEALED = "healed";

    final HttpClient client = HttpClient.newHttpClient();
    private int port;

    /** What a test does in one round. */
    interface Round {
        /** Called while the heap fills. */
        void disturb(Random random) throws Exception;

        /** Called once, when the heap has room again. */
        default void afterwards() throws Exception {}

        /** Returns true if the node works, and is asked until it does. */
        boolean works() throws Exception;
    }

    interface Rounds {
        Round begin(int seed) throws Exception;
    }

    /** Gives the node an HTTP server, a small heap, and the application that fills it. */
    void prepare(TestHome home) throws IOException {
        port = TestHome.freePort();
        home.configure("org.consort.http", "port = " + port);
        Files.writeString(home.folder().resolve("etc/jvm.options"), "-Xmx48m");
        Path properties = home.folder().resolve("etc/container.properties");
        Files.writeString(properties, TestHome.withLines(Files.readString(properties), "felix.fileinstall.poll=200"));
        home.deploy(Jars.heapFiller(folder));
    }

    void run(TestHome home, int count, Rounds rounds) throws Exception {
        start(home);
        Map<String, Integer> outcomes = new TreeMap<>();
        int first = Integer.getInteger("consort.heap.seed", 1);
        for (int seed = first; seed < first + count; seed++) {
            Round round = rounds.begin(seed);
            fillHeap(home, seed, round);
            String outcome = outcome(home, seed, round);
            System.out.println("seed " + seed + ": " + outcome);
            outcomes.merge(outcome, 1, Integer::sum);
            if (!outcome.equals(HEALED)) {
                if (Boolean.getBoolean("consort.heap.log")) {
                    printThreadsAndLog(home);
                }
                home.kill();
                start(home);
            }
        }
        System.out.println("outcomes: " + outcomes);
        assertFalse(home.log().contains("status=401"), () -> "the node's own user was denied: " + home.log());
    }

    private void start(TestHome home) throws Exception {
        // The parallel collector of the other tests can take over a minute to give up on the last bytes of the heap.
        ConsortScript.program("start", "--home", home.folder(), "--wait", "60")
                .env("CONSORT_OPTS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC")
                .run()
                .expect(0);
        Await.until("a healthy node", () -> get("/health/healthy").startsWith("200"), home::log);
    }

    private void fillHeap(TestHome home, int seed, Round round) throws Exception {
        Random random = new Random(seed * 0x9E3779B97F4A7C15L);
        Await.elapse(Duration.ofMillis(random.nextInt(500)));
        Path order = home.folder().resolve("fill");
        Path draft = Files.writeString(folder.resolve("fill"), String.valueOf(20 + random.nextInt(1200)));
        Files.move(draft, order, StandardCopyOption.ATOMIC_MOVE);
        Await.elapse(Duration.ofMillis(random.nextInt(500)));
        round.disturb(random);
        Await.until("a heap with room", () -> !Files.exists(order), () -> printThreadsAndLog(home));
    }

    /** Returns {@link #HEALED}, or what the node reports instead. */
    private String outcome(TestHome home, int seed, Round round) throws Exception {
        round.afterwards();
        long endNanos = System.nanoTime() + HEALING.toNanos();
        while (System.nanoTime() - endNanos < 0 && !get("/health/live").startsWith("503")) {
            if (round.works() && get("/health/healthy").startsWith("200")) {
                return HEALED;
            }
            Await.elapse(Duration.ofMillis(100));
        }
        String health = get("/health/healthy");
        if (!health.startsWith("503")) {
            fail("seed " + seed + ": the node neither works nor says so: " + printThreadsAndLog(home) + health + round
                    + home.status());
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

    /** Sends a request many times without waiting, so that the threads that serve it often run out of memory. */
    void repeat(HttpRequest request) {
        for (int i = 0; i < 30; i++) {
            client.sendAsync(request, HttpResponse.BodyHandlers.discarding());
            Await.elapse(Duration.ofMillis(20));
        }
    }

    HttpRequest message() {
        return request(GROUP + "/messages")
                .POST(HttpRequest.BodyPublishers.ofString("hello"))
                .build();
    }

    String get(String path) {
        return send(request(path).build());
    }

    HttpRequest.Builder request(String path) {
        return request(port, path);
    }

    static HttpRequest.Builder request(int port, String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .timeout(Duration.ofSeconds(5));
    }

    /** Returns the status and the body. */
    String send(HttpRequest request) {
        return client.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .handle((response, failure) ->
                        failure == null ? response.statusCode() + " " + response.body() : "no answer")
                .join();
    }
}
