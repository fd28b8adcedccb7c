package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTimeout;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.consort.processes.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the responses to liveness and readiness probes while a container starts, and when its protocol fails. */
@Tag("full")
class ProbeTest extends ContainerFixture {

    /**
     * The interval of the shipped {@code livenessProbe}. Two consecutive probes can fail only if the node is
     * unresponsive for at least this long.
     */
    private static final long PROBE_PERIOD_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final Duration LESS_THAN_A_TIMEOUT = Duration.ofSeconds(5);

    private static final int NO_ANSWER = 0;

    private final HttpClient client = HttpClient.newHttpClient();
    private long answeredNanos;

    private int status(int port, String probe) throws InterruptedException {
        URI address = URI.create("http://127.0.0.1:" + port + "/health/" + probe);
        try {
            return client.send(
                            HttpRequest.newBuilder(address).timeout(Await.LONG).build(),
                            HttpResponse.BodyHandlers.discarding())
                    .statusCode();
        } catch (HttpTimeoutException e) {
            throw new AssertionError(address + " neither answers nor closes the connection", e);
        } catch (IOException e) {
            return NO_ANSWER;
        }
    }

    @Test
    void a_node_is_live_from_the_start_and_ready_when_its_group_has_formed() throws Exception {
        TestHome home = singleHome();
        int port = TestHome.freePort();
        home.configure("org.consort.http", "port = " + port);
        // The group's name has a trailing space, which a text editor may leave in the file.
        home.configure("org.consort.group-" + TestHome.GROUP, "name = " + TestHome.GROUP + " ");
        home.run("start", "--wait", "0");
        Await.until("an answer", () -> status(port, "live") == 200, home::log);
        assertEquals(503, status(port, "ready"));

        answeredNanos = System.nanoTime();
        Await.until(
                "ready",
                () -> {
                    if (status(port, "live") == 200) {
                        answeredNanos = System.nanoTime();
                    }
                    assertTrue(System.nanoTime() - answeredNanos < PROBE_PERIOD_NANOS, "nobody has answered for long");
                    return status(port, "ready") == 200;
                },
                home::log);
    }

    /**
     * Regression test: depending on the order of two listeners, Felix HTTP used to be stopped by two threads at once,
     * or a node waited 5 s for its port.
     */
    @Test
    void http_server_moves_to_a_newly_configured_port_and_stops_without_delay_or_error() throws Exception {
        TestHome home = singleHome();
        for (int start = 0; start < 3; start++) {
            int first = TestHome.freePort();
            home.configure("org.consort.http", "port = " + first);
            home.run("start", "--wait", "60").expect(0);
            Await.until("ready", () -> status(first, "ready") == 200, home::log);

            int second = TestHome.freePort();
            home.configure("org.consort.http", "port = " + second);
            Await.until("the first port closes", () -> statusUnlessMissing(first) == NO_ANSWER, home::log);
            assertTimeout(
                    LESS_THAN_A_TIMEOUT,
                    () -> Await.until("the second port opens", () -> statusUnlessMissing(second) == 200, home::log));

            assertTimeout(LESS_THAN_A_TIMEOUT, () -> home.run("stop")).expect(0);
        }
        assertFalse(home.log().contains("ERROR") || home.log().contains("did not start within"), home::log);
    }

    /**
     * Returns the status of the readiness probe, and fails if it is 404, because clients do not retry a request after a
     * 404.
     */
    private int statusUnlessMissing(int port) throws InterruptedException {
        int status = status(port, "ready");
        assertNotEquals(404, status);
        return status;
    }

    @Test
    void node_restarted_after_a_kill_does_not_reopen_its_old_http_port_without_access_control() throws Exception {
        TestHome home = singleHome();
        int port = TestHome.freePort();
        home.configure("org.consort.http", "port = " + port);
        home.run("start", "--wait", "60").expect(0);
        Await.until("ready", () -> status(port, "ready") == 200, home::log);
        home.kill();

        home.configure("org.consort.http", "port = " + TestHome.freePort(), "prot = 1");
        home.run("start", "--wait", "60").prints("'prot'");

        assertEquals(NO_ANSWER, status(port, "live"));
    }

    @Test
    void protocol_that_stalls_or_throws_is_reported_and_the_group_recovers() throws Exception {
        TestHome home = singleHome();
        int port = TestHome.freePort();
        home.configure("org.consort.http", "port = " + port);
        Jars.faultyProtocol(Files.createDirectories(home.folder().resolve("deploy")));
        home.run("start", "--wait", "60").expect(0);
        Await.until(
                "the protocol", () -> home.run("shell", "stack list").output().contains("faulty"), home::log);
        home.run("shell", "stack set faulty window.bytes=90000").expect(0);

        stall(home, port);
        assertEquals(200, status(port, "live"));
        String command = home.advice();
        home.run("status").expect(2).prints("BLOCKED").prints("nothing was ordered for 5 s");
        home.run("doctor").expect(1).prints("nothing was ordered for 5 s").prints(command);
        assertTrue(
                home.log().lines().anyMatch(line -> line.matches(".*WARN.*CONSORT-H306.*") && line.contains(command)),
                home::log);

        home.run("shell", command + " --yes").expect(0);
        home.run("shell", "submit again").expect(0);
        home.run("shell", "group statistics").prints("faulty{window.bytes=90000}");

        Files.createFile(home.folder().resolve("throw"));
        home.run("shell", "submit fatal");
        Await.until(
                "the previous protocol",
                () -> home.run("shell", "group statistics").output().contains("ring over"),
                home::log);
        assertTrue(home.log().contains("protocol 'faulty' (bundle test-faulty"), home::log);
        home.run("shell", "submit again").expect(0);
    }

    /** Makes the protocol of a ready node stall, and waits until the node is not ready. */
    private void stall(TestHome home, int port) throws Exception {
        Await.until("ready", () -> status(port, "ready") == 200, home::log);
        Files.createFile(home.folder().resolve("stall"));
        Curl message = new Curl("POST", "http://127.0.0.1:" + port + "/v1/groups/test/messages", "hello");
        client.sendAsync(message.request(), HttpResponse.BodyHandlers.discarding());
        Await.until("not ready", () -> status(port, "ready") == 503, home::log);
    }
}
