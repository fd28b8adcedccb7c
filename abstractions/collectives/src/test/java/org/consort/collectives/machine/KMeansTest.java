package org.consort.collectives.machine;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.consort.Group;
import org.consort.junit.ConsortExtension;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KMeansTest {

    @RegisterExtension
    final ConsortExtension consort = ConsortExtension.withMembers(4);

    /**
     * With 8 clusters the sums are small enough to go through the log. With 400 clusters the members pass them around a
     * ring.
     */
    @ParameterizedTest
    @ValueSource(ints = {8, 400})
    void the_survivors_of_a_crash_get_the_result_of_an_undisturbed_run(int clusters) throws Exception {
        int[] points = new Random(1).ints(10_000, 0, 1_000_000_000).toArray();
        CompletableFuture<Void> halfway = new CompletableFuture<>();
        CompletableFuture<Void> killed = new CompletableFuture<>();
        Map<String, Future<long[]>> results = new TreeMap<>();
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            for (Group group : consort.groups()) {
                String name = group.self().name();
                results.put(
                        name,
                        threads.submit(() -> new KMeans(points, clusters).run(group, 4, iteration -> {
                            if (name.equals("a") && iteration == KMeans.ITERATIONS / 2) {
                                halfway.complete(null);
                                killed.join();
                            }
                        })));
            }
            halfway.get();
            consort.kill("a");
            killed.complete(null);
            long[] expected = new KMeans(points, clusters).runAlone();
            for (String survivor : List.of("b", "c", "d")) {
                assertArrayEquals(expected, results.get(survivor).get(), survivor);
            }
            assertThrows(ExecutionException.class, results.get("a")::get);
        } finally {
            threads.shutdownNow();
        }
    }
}
