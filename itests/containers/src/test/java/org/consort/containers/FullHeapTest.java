package org.consort.containers;

import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An application fills the heap of a container, while the node is idle, serves a request or reads an edit. */
class FullHeapTest extends FullHeapFixture {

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
        TestHome home = singleHome();
        prepare(home);
        home.addToGroup(
                "protocol = quorum",
                "quorum.storage = durable",
                "security = encrypted",
                "security.secrets = " + writeSecret(0));
        run(home, rounds, seed -> new Edits(home, seed));
    }

    /** Changes the secret and the group's file after the full heap. */
    private final class Edits implements Round {

        private final TestHome home;
        private final int seed;
        private String setting = "";

        Edits(TestHome home, int seed) {
            this.home = home;
            this.seed = seed;
        }

        @Override
        public void disturb(Random random) throws IOException {
            switch (random.nextInt(5)) {
                case 0 -> edit(home, 2 * seed - 1);
                case 1 -> client.sendAsync(message(), HttpResponse.BodyHandlers.discarding());
                // Like a probe of Kubernetes, this request opens a connection.
                case 2 ->
                    HttpClient.newHttpClient()
                            .sendAsync(request("/health/live").build(), HttpResponse.BodyHandlers.discarding());
                case 3 -> repeat(request("/health/live").build());
                default -> {}
            }
        }

        @Override
        public void afterwards() throws IOException {
            writeSecret(seed);
            setting = edit(home, 2 * seed);
        }

        @Override
        public boolean works() {
            return get(GROUP + "/security").contains("\"k" + seed + "\"")
                    && get(GROUP + "/stack").contains("\"" + setting + "\"")
                    && send(message()).startsWith("2");
        }

        @Override
        public String toString() {
            return get(GROUP + "/security") + get(GROUP + "/stack") + send(message());
        }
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
}
