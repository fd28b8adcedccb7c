package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.consort.ConsortException;
import org.consort.NotExecutedException;
import org.consort.junit.ConsortExtension;
import org.consort.processes.Await;
import org.consort.service.ReadOnly;
import org.consort.service.Replicated;
import org.consort.service.Services;
import org.consort.spi.service.JsonCall;
import org.consort.spi.service.ServiceInvoker;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests read-only calls, calls made before the node has joined, and planned stops, in a durable group of real nodes.
 */
class ServiceCallsTest {

    @RegisterExtension
    final ConsortExtension consort = ConsortExtension.withMembers(3)
            .settings(settings -> settings.protocol("quorum").with("quorum.storage", "durable"));

    public interface Counter {
        int add(int amount);

        CompletableFuture<Integer> addLater(int amount);

        @ReadOnly
        int get();

        /** Returns a value that differs between the replicas. */
        @ReadOnly
        int identity();

        /** Marked as read-only in the implementation, but not in this interface. */
        byte[] echo(byte[] bytes);
    }

    private static final class PlainCounter implements Counter, Replicated {
        final AtomicInteger executed = new AtomicInteger();
        private int sum;

        @Override
        public int add(int amount) {
            executed.incrementAndGet();
            sum += amount;
            return sum;
        }

        @Override
        public CompletableFuture<Integer> addLater(int amount) {
            return CompletableFuture.completedFuture(add(amount));
        }

        @Override
        public int get() {
            return sum;
        }

        @Override
        public int identity() {
            return System.identityHashCode(this);
        }

        @Override
        @ReadOnly
        public byte[] echo(byte[] bytes) {
            return bytes;
        }

        @Override
        public void save(OutputStream out) throws IOException {
            new DataOutputStream(out).writeInt(sum);
        }

        @Override
        public void load(InputStream in) throws IOException {
            sum = new DataInputStream(in).readInt();
        }
    }

    private Services services(String node) {
        return consort.group(node).get(Services.class);
    }

    private PlainCounter replicate(String node, String algorithm) {
        PlainCounter object = new PlainCounter();
        services(node).replicate(Counter.class, "counter", object).using(algorithm);
        return object;
    }

    private Counter counter(String node) {
        return services(node).proxy(Counter.class, "counter");
    }

    @ParameterizedTest
    @ValueSource(strings = {"active", "hot-standby"})
    void read_only_calls_see_all_earlier_calls_and_write_nothing_to_the_log(String algorithm) {
        for (String node : List.of("a", "b")) {
            replicate(node, algorithm);
            services(node).ready("counter").join();
        }
        for (int sum = 1; sum <= 20; sum++) {
            counter("a").add(1);
            assertEquals(
                    List.of(sum, sum), List.of(counter("b").get(), counter("c").get()));
        }
        long index = consort.group("a").readPoint().join().index();

        for (String node : List.of("a", "b", "c")) {
            for (int i = 0; i < 10; i++) {
                assertEquals(20, counter(node).get());
            }
            assertEquals(500_000, counter(node).echo(new byte[500_000]).length);
            JsonCall json = new JsonCall("counter", "get", List.of(), "id");
            assertEquals(
                    BigDecimal.valueOf(20),
                    ((ServiceInvoker) services(node)).invoke(json).join());
        }

        // Allow one more log entry, because the second replica's last vote may still have been in flight.
        assertTrue(consort.group("a").readPoint().join().index() <= index + 1);
    }

    @Test
    void a_listener_on_a_node_without_a_replica_may_wait_for_a_read_only_call() {
        replicate("a", "active");
        counter("a").add(3);
        consort.group("c").readPoint().join();
        CompletableFuture<Integer> read = new CompletableFuture<>();

        services("c").watch(list -> read.complete(counter("c").get()));

        assertEquals(3, read.orTimeout(20, TimeUnit.SECONDS).join());
    }

    @Test
    void read_only_call_that_goes_through_the_log_ejects_no_replica_although_their_results_differ() {
        for (String node : List.of("a", "b")) {
            replicate(node, "active");
            services(node).ready("counter").join();
        }
        consort.group("c").readPoint().join();
        CompletableFuture<Integer> read = new CompletableFuture<>();

        services("c").watch(list -> read.complete(counter("c").identity()));
        read.orTimeout(20, TimeUnit.SECONDS).join();
        counter("b").add(1);

        assertEquals(0, services("b").statistics().number("services.failures"));
    }

    @Test
    void calls_wait_for_the_join_and_keep_their_order() {
        replicate("a", "active");
        counter("a").add(1);

        consort.start("d");
        List<CompletableFuture<Integer>> early =
                List.of(counter("d").addLater(1), counter("d").addLater(10));
        int blocking = counter("d").add(0);

        assertEquals(List.of(2, 12), early.stream().map(CompletableFuture::join).toList());
        assertTrue(blocking >= 1);
    }

    @Test
    void a_blocking_call_fails_at_once_when_its_node_has_left() {
        Counter counter = services("c").proxy(Counter.class, "counter", Duration.ofDays(1));
        consort.stop("c");

        assertThrows(NotExecutedException.class, () -> counter.add(1));
    }

    @Test
    void no_acknowledged_call_is_executed_again_after_the_nodes_were_stopped_under_load() throws Exception {
        Await.until("three voters", () -> consort.group("a").status().voters().size() == 3);
        // Place the replica on c, so that b, whose stop costs the group its majority, has no replica.
        replicate("c", "active");
        Counter counter = counter("c");
        AtomicInteger acknowledged = new AtomicInteger(counter.add(1));
        CompletableFuture<Void> load = CompletableFuture.runAsync(() -> {
            while (true) {
                acknowledged.set(counter.add(1));
            }
        });

        List.of("a", "b", "c").forEach(consort::stop);
        assertInstanceOf(
                ConsortException.class,
                assertThrows(CompletionException.class, load::join).getCause());
        List.of("a", "b", "c").forEach(consort::start);
        PlainCounter next = replicate("a", "active");
        services("a").ready("counter").join();

        int sum = counter("a").get();
        assertTrue(
                sum - next.executed.get() >= acknowledged.get(), sum + " after " + next.executed + " replayed calls");
    }
}
