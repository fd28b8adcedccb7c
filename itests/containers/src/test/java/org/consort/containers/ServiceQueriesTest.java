package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.agrona.collections.ObjectHashSet;
import org.consort.OutcomeUnknownException;
import org.consort.junit.ConsortExtension;
import org.consort.processes.Await;
import org.consort.service.ReadOnly;
import org.consort.service.Replicated;
import org.consort.service.ServiceInvocationException;
import org.consort.service.ServiceSpec;
import org.consort.service.Services;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the calls that bypass the log: a query can fail only itself, and an endpoint runs calls concurrently. */
class ServiceQueriesTest {

    @RegisterExtension
    final ConsortExtension consort = ConsortExtension.withMembers(3);

    public interface Orders {
        int add();

        @ReadOnly
        int overflow();

        @ReadOnly
        CompletableFuture<Integer> slow();
    }

    public interface Meeting {
        CompletableFuture<Integer> attend();
    }

    private final AtomicInteger queries = new AtomicInteger();
    private final CompletableFuture<String> slowAt = new CompletableFuture<>();
    private final CompletableFuture<Integer> slowResult = new CompletableFuture<>();

    private final class Book implements Orders, Replicated {
        private final String node;
        private int count;

        Book(String node) {
            this.node = node;
        }

        @Override
        public int add() {
            return ++count;
        }

        @Override
        public int overflow() {
            queries.incrementAndGet();
            throw new StackOverflowError();
        }

        @Override
        public CompletableFuture<Integer> slow() {
            queries.incrementAndGet();
            slowAt.complete(node);
            return slowResult;
        }

        @Override
        public void save(OutputStream out) throws IOException {
            out.write(count);
        }

        @Override
        public void load(InputStream in) throws IOException {
            count = in.read();
        }
    }

    private static final class Blocking implements Replicated, Runnable {
        private final Set<String> blocked = new ObjectHashSet<>();

        Blocking(String customer) {
            blocked.add(customer);
        }

        @Override
        public void run() {
            blocked.clear();
        }

        @Override
        public void save(OutputStream out) {}

        @Override
        public void load(InputStream in) {}
    }

    @AfterEach
    void endSlowQuery() {
        slowResult.complete(0);
    }

    private Services services(String node) {
        return consort.group(node).get(Services.class);
    }

    private Orders orders(String node) {
        return services(node).proxy(Orders.class, "orders");
    }

    private void replicate(String algorithm, String... nodes) {
        for (String node : nodes) {
            services(node)
                    .replicateWith(Orders.class, "orders", () -> new Book(node))
                    .release("1")
                    .using(algorithm);
            services(node).ready("orders").join();
        }
        Stream.of("a", "b", "c").forEach(node -> consort.group(node).readPoint().join());
    }

    @Test
    void query_that_throws_an_error_runs_once_and_leaves_its_replica_serving() {
        replicate(ServiceSpec.ACTIVE, "a", "b");
        CompletableFuture<Object> inListener = new CompletableFuture<>();

        assertThrows(ServiceInvocationException.class, orders("a")::overflow);
        assertThrows(ServiceInvocationException.class, orders("c")::overflow);
        services("c").watch(all -> {
            if (!inListener.isDone()) {
                inListener.complete(assertThrows(RuntimeException.class, orders("c")::overflow));
            }
        });

        assertInstanceOf(ServiceInvocationException.class, inListener.join());
        assertEquals(List.of(1, 2), List.of(orders("a").add(), orders("b").add()));
        assertEquals(3, queries.get());
        Stream.of("a", "b")
                .forEach(node -> assertEquals(0, services(node).statistics().number("services.failures")));
    }

    @ParameterizedTest
    @CsvSource({"active, a b c", "active, a b", "hot-standby, a b c"})
    void slow_query_blocks_no_write_at_another_node(String algorithm, String nodes) {
        replicate(algorithm, nodes.split(" "));

        CompletableFuture<Integer> query = orders("a").slow();
        String reader = slowAt.join();

        int count = 0;
        for (String node : List.of("a", "b", "c")) {
            if (!node.equals(reader)) {
                assertEquals(++count, orders(node).add());
            }
        }
        slowResult.complete(7);
        assertEquals(7, query.join());
    }

    @Test
    void query_is_not_repeated_after_its_node_has_crashed() {
        replicate(ServiceSpec.ACTIVE, "a", "b");
        CompletableFuture<Integer> query = orders("c").slow();

        consort.kill(slowAt.join());

        assertInstanceOf(
                OutcomeUnknownException.class,
                assertThrows(CompletionException.class, query::join).getCause());
        assertEquals(1, queries.get());
    }

    @Test
    void another_replica_answers_a_query_whose_node_stops_gracefully() throws Exception {
        replicate(ServiceSpec.HOT_STANDBY, "a", "b");
        CompletableFuture<Integer> query = orders("c").slow();

        CompletableFuture<Void> left = consort.group(slowAt.join()).leave();
        Await.until("the query at the other replica", () -> queries.get() == 2, query::toString);
        slowResult.complete(7);

        assertEquals(7, query.join());
        left.join();
    }

    @Test
    void replica_with_other_elements_in_a_collection_of_a_library_does_not_serve() {
        services("a").replicate(Runnable.class, "list", new Blocking("eve")).active();
        services("a").ready("list").join();

        services("b").replicate(Runnable.class, "list", new Blocking("bob")).active();

        String message = assertThrows(CompletionException.class, services("b").ready("list")::join)
                .getMessage();
        assertTrue(message.contains("this.blocked"), message);
    }

    @Test
    void calls_of_an_endpoint_run_at_the_same_time() {
        CyclicBarrier all = new CyclicBarrier(20);
        Meeting object = () -> {
            try {
                return CompletableFuture.completedFuture(all.await(1, TimeUnit.MINUTES));
            } catch (Exception e) {
                return CompletableFuture.failedFuture(e);
            }
        };
        String name = ServiceSpec.ENDPOINT_PREFIX + "meeting";
        Executor threads = task -> new Thread(task).start();
        services("a")
                .register(new ServiceSpec<>(
                        Meeting.class,
                        name,
                        object,
                        Optional.empty(),
                        ServiceSpec.HOT_STANDBY,
                        true,
                        Optional.empty(),
                        Map.of(),
                        Optional.empty(),
                        Optional.of(threads)));
        services("a").ready(name).join();
        consort.group("b").readPoint().join();

        List<CompletableFuture<Integer>> calls = Stream.of("a", "b")
                .map(node -> services(node).proxy(Meeting.class, name))
                .flatMap(proxy -> Stream.generate(proxy::attend).limit(10))
                .toList();

        assertEquals(20, calls.stream().map(CompletableFuture::join).distinct().count());
    }
}
