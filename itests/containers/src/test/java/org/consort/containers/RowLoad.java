package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.consort.processes.Await;

/**
 * Writes new rows at all nodes over HTTP, and records which rows were acknowledged. The load keeps running when nodes
 * stop or restart.
 */
final class RowLoad implements AutoCloseable {
    private static final int PAGE_ROWS = 500;

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Map<String, TestHome> acknowledged = new ConcurrentHashMap<>();
    private final AtomicInteger numbers = new AtomicInteger();
    private final ScheduledExecutorService writers;

    RowLoad(List<TestHome> homes) throws Exception {
        assertEquals(2, send(homes.get(0), "PUT", "", "").statusCode() / 100);
        writers = Executors.newScheduledThreadPool(homes.size());
        for (TestHome home : homes) {
            writers.scheduleWithFixedDelay(() -> write(home), 0, 100, TimeUnit.MILLISECONDS);
        }
    }

    private void write(TestHome home) {
        int number = numbers.getAndIncrement();
        String key = number / PAGE_ROWS + "-" + number;
        try {
            if (send(home, "PUT", "/row?key=" + key, key).statusCode() / 100 == 2) {
                acknowledged.put(key, home);
            }
        } catch (IOException e) {
            // The node is not running. The row may or may not have been written.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Waits until each of these nodes has acknowledged further writes, and then compares their rows. The load
     * continues.
     */
    void assertEqualAndComplete(List<TestHome> homes) throws Exception {
        Set<String> before = Set.copyOf(acknowledged.keySet());
        for (TestHome home : homes) {
            Await.until(
                    "a write at " + home.name(),
                    () -> acknowledged.entrySet().stream()
                            .anyMatch(each -> each.getValue().equals(home) && !before.contains(each.getKey())),
                    home::log);
        }
        Set<String> expected = Set.copyOf(acknowledged.keySet());
        Set<Integer> hashes = new HashSet<>();
        for (TestHome home : homes) {
            Map<String, JsonNode> rows = rows(home);
            assertEquals(
                    List.of(),
                    expected.stream().filter(key -> !rows.containsKey(key)).toList(),
                    "lost at " + home.name());
            long last = expected.stream()
                    .mapToLong(key -> rows.get(key).get("revision").asLong())
                    .max()
                    .orElseThrow();
            rows.values().removeIf(row -> row.get("revision").asLong() > last);
            hashes.add(rows.hashCode());
        }
        assertEquals(1, hashes.size(), "the nodes have different rows");
        System.out.println(
                homes.size() + " nodes have all " + expected.size() + " acknowledged rows, with hash " + hashes);
    }

    private Map<String, JsonNode> rows(TestHome home) throws Exception {
        Map<String, JsonNode> rows = new HashMap<>();
        for (int page = numbers.get() / PAGE_ROWS; page >= 0; page--) {
            HttpResponse<String> response = send(home, "GET", "/rows?limit=" + PAGE_ROWS + "&prefix=" + page + "-", "");
            assertEquals(200, response.statusCode(), response.body());
            new ObjectMapper()
                    .readTree(response.body())
                    .get("rows")
                    .forEach(row -> rows.put(row.get("key").asText(), row));
        }
        return rows;
    }

    private HttpResponse<String> send(TestHome home, String method, String path, String body)
            throws IOException, InterruptedException {
        String port = Files.readString(home.folder().resolve("etc/org.consort.http.cfg"))
                .replaceAll("\\D", "");
        return client.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/v1/groups/main/tables/load" + path))
                        .timeout(Duration.ofSeconds(20))
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    @Override
    public void close() {
        writers.shutdownNow();
    }
}
