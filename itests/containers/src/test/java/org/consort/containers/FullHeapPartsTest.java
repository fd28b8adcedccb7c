package org.consort.containers;

import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Base64;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.consort.processes.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An application fills the heap of a container that uses Aeron, serves etcd's clients or runs jobs. */
@Tag("full")
@Tag("soak")
@Timeout(1800)
class FullHeapPartsTest extends FullHeapFixture {

    private static final int ROUNDS = Integer.getInteger("consort.heap.rounds", 20);

    @Test
    void aeron_carries_messages_again() throws Exception {
        homes = TestHome.make(folder, "a", "b");
        for (TestHome home : homes) {
            home.useTransport("aeron");
            // The files of a killed driver must not stay in shared memory.
            home.configure(
                    "org.consort.transport.aeron-main",
                    "bind = 127.0.0.1",
                    "port = " + home.port(),
                    "directory = " + Files.createDirectories(home.folder().resolve("aeron")));
            home.addToGroup("policy = last-survivor");
        }
        homes.get(0).run("start", "--wait", "60").expect(0);
        prepare(homes.get(1));
        run(homes.get(1), ROUNDS, seed -> new Round() {
            @Override
            public void disturb(Random random) {
                if (random.nextInt(3) == 0) {
                    repeat(message());
                }
            }

            @Override
            public boolean works() {
                return send(message()).startsWith("2")
                        && get(GROUP + "/members").contains("\"a\"");
            }
        });
    }

    @Test
    @NeedsAddons
    void etcd_port_serves_again_and_no_watch_misses_an_event_silently() throws Exception {
        TestHome home = singleHome();
        prepare(home);
        int port = TestHome.freePort();
        home.configure("org.consort.etcd", "group = " + TestHome.GROUP, "port = " + port);
        run(home, ROUNDS, seed -> new Watching(port, base64("key" + seed)));
    }

    /** Writes a key that a client watches. The watch has to get every version of the key, or end. */
    private final class Watching implements Round {

        private final int port;
        private final String key;
        private final StringBuffer events = new StringBuffer();
        private final CompletableFuture<?> watch;

        Watching(int port, String key) {
            this.port = port;
            this.key = key;
            Await.until("a write", () -> send(put()).startsWith("200"));
            InputStream stream = client.sendAsync(
                            call("watch", "{\"create_request\": {\"key\": \"" + key + "\"}}"),
                            HttpResponse.BodyHandlers.ofInputStream())
                    .join()
                    .body();
            watch = CompletableFuture.runAsync(() -> read(stream), task -> new Thread(task).start());
            Await.until("a watch", () -> events.indexOf("created") >= 0);
        }

        private void read(InputStream stream) {
            try (stream) {
                for (int next = stream.read(); next >= 0; next = stream.read()) {
                    events.append((char) next);
                }
            } catch (IOException ended) {
                events.append(ended);
            }
        }

        @Override
        public void disturb(Random random) {
            repeat(random.nextBoolean() ? put() : call("kv/range", "{\"key\": \"" + key + "\"}"));
        }

        @Override
        public boolean works() {
            String[] row = send(call("kv/range", "{\"key\": \"" + key + "\"}")).split("\"version\":\"", -1);
            if (row.length < 2) {
                return false;
            }
            int version = Integer.parseInt(row[1].substring(0, row[1].indexOf('"')));
            boolean isComplete = events.toString().split("\"version\"", -1).length == version;
            return (isComplete || watch.isDone()) && send(put()).startsWith("200");
        }

        private HttpRequest put() {
            return call("kv/put", "{\"key\": \"" + key + "\", \"value\": \"dg==\"}");
        }

        private HttpRequest call(String method, String body) {
            return request(port, "/v3/" + method)
                    .version(HttpClient.Version.HTTP_1_1)
                    .POST(HttpRequest.BodyPublishers.ofString(body))
                    .build();
        }

        @Override
        public String toString() {
            return send(put()) + events;
        }
    }

    @Test
    @NeedsAddons
    void scheduler_ends_its_jobs_and_runs_new_ones() throws Exception {
        TestHome home = singleHome();
        prepare(home);
        home.addToGroup("protocol = quorum", "quorum.storage = durable");
        home.configure(
                "org.consort.scheduler-test",
                "group = " + TestHome.GROUP,
                "slots = 2",
                "unprotected = true",
                "uncontained = true",
                "disk.reserve.bytes = 0");
        run(home, ROUNDS, seed -> new Jobs(home, seed));
    }

    /** Queues jobs that start and end while the heap is full. */
    private final class Jobs implements Round {

        private static final int COUNT = 8;

        private final TestHome home;
        private final int seed;

        Jobs(TestHome home, int seed) throws Exception {
            this.home = home;
            this.seed = seed;
            for (int i = 0; i < COUNT; i++) {
                String id = id(i);
                Await.until("a job", () -> submit(id, "sleep 0.4").startsWith("2"), () -> submit(id, "sleep 0.4"));
            }
        }

        @Override
        public void disturb(Random random) {}

        @Override
        public boolean works() throws IOException {
            for (int i = 0; i < COUNT; i++) {
                if (!get(GROUP + "/jobs/" + id(i)).matches("(?si)200.*\"(succeeded|failed|lost)\".*")) {
                    return false;
                }
            }
            submit(id(COUNT), "true");
            try (var folders = Files.list(home.folder().resolve("data/attempts-" + TestHome.GROUP))) {
                return get(GROUP + "/jobs/" + id(COUNT)).matches("(?si)200.*\"succeeded\".*")
                        && folders.noneMatch(
                                each -> each.getFileName().toString().startsWith(id(COUNT)));
            }
        }

        private String id(int number) {
            return "job" + seed + "-" + number;
        }

        private String submit(String id, String command) throws IOException {
            String token = Files.readAllLines(home.folder().resolve("data/http-tokens")).stream()
                    .filter(line -> !line.startsWith("#") && line.contains("="))
                    .findFirst()
                    .orElseThrow()
                    .replaceFirst(".*= *", "");
            return send(request(GROUP + "/jobs")
                    .header("Authorization", "Bearer " + token)
                    .POST(HttpRequest.BodyPublishers.ofString(
                            "{\"id\": \"" + id + "\", \"shell\": \"" + command + "\"}"))
                    .build());
        }

        @Override
        public String toString() {
            return get(GROUP + "/jobs");
        }
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }
}
