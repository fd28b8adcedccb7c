package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.GroupSettings;
import org.consort.Message;
import org.consort.Node;
import org.consort.NodeSettings;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.database.Database;
import org.consort.database.Key;
import org.consort.database.LockRequest;
import org.consort.processes.Await;
import org.consort.service.Services;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests application code that blocks where it should not. The nodes run in one JVM, with real threads. */
class BlockingCallsTest {

    private static final ByteBuffer PING = ByteBuffer.wrap(new byte[] {1, 2, 3, 4});

    private final List<Node> nodes = new ArrayList<>();

    private final Logger logger = (Logger) LoggerFactory.getLogger("org.consort");
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    @BeforeEach
    void listen() {
        log.start();
        logger.addAppender(log);
    }

    /**
     * Closes the nodes and checks that no member has failed. A failed member also completes its pending calls, so only
     * the log reveals the failure.
     */
    @AfterEach
    void close() {
        nodes.forEach(Node::close);
        logger.detachAppender(log);
        assertEquals(
                List.of(),
                List.copyOf(log.list).stream()
                        .filter(event -> event.getMessage().contains("CONSORT-H104"))
                        .toList());
    }

    private Group join(String name, int port, int firstPort) {
        Node node = Node.start(NodeSettings.named(name).with("tcp", "port", String.valueOf(port)));
        nodes.add(node);
        Group group = node.join(
                GroupSettings.named("g").seeds("127.0.0.1:" + firstPort).with("bootstrap.delay.ms", "0"));
        group.joined().join();
        return group;
    }

    private List<Group> two() throws IOException {
        int port = TestHome.freePort();
        return List.of(join("a", port, port), join("b", TestHome.freePort(), port));
    }

    @Test
    void listener_that_blocks_on_a_future_of_its_own_group_gets_an_exception() throws Exception {
        List<Group> groups = two();
        Group group = groups.get(0);
        CompletableFuture<Throwable> thrown = new CompletableFuture<>();
        group.listen(new GroupListener() {
            @Override
            public void onMessage(Message message) {
                if (message.payload().equals(PING)) {
                    try {
                        group.submit(ByteBuffer.allocate(1))
                                .thenApply(outcome -> outcome)
                                .join();
                    } catch (IllegalStateException e) {
                        thrown.complete(e);
                    }
                }
            }
        });

        groups.get(1).submit(PING.duplicate());

        assertInstanceOf(IllegalStateException.class, thrown.get(60, TimeUnit.SECONDS));
        assertInstanceOf(
                Outcome.Done.class,
                Outcome.of(group.submit(ByteBuffer.allocate(1))).get(60, TimeUnit.SECONDS));
    }

    @Test
    void callback_that_waits_for_leave_gets_an_exception_but_can_close_its_node() throws Exception {
        Group group = two().get(0);
        CompletableFuture<Throwable> thrown = new CompletableFuture<>();
        CompletableFuture<Boolean> closed = new CompletableFuture<>();
        group.listen(new GroupListener() {
            @Override
            public void onMessage(Message message) {
                try {
                    group.leave().join();
                } catch (IllegalStateException e) {
                    thrown.complete(e);
                }
                nodes.get(0).close();
                closed.complete(true);
            }
        });

        group.submit(PING.duplicate());

        assertInstanceOf(IllegalStateException.class, thrown.get(60, TimeUnit.SECONDS));
        assertEquals(true, closed.get(3, TimeUnit.SECONDS));
        Await.until("it has left", () -> group.state() == Group.State.LEFT, group::stateDetail);
    }

    @Test
    void waiting_for_a_service_to_be_ready_fails_after_the_node_is_closed() throws Exception {
        int port = TestHome.freePort();
        Group group = join("a", port, port);
        Services services = group.get(Services.class);
        nodes.get(0).close();

        services.replicate(Text.class, "late", text -> text).stateless().active();

        ExecutionException late = assertThrows(
                ExecutionException.class, () -> services.ready("late").get(20, TimeUnit.SECONDS));
        assertInstanceOf(NotExecutedException.class, late.getCause());
    }

    /** Each restarted node needs the files that its predecessor used. */
    @Test
    @Tag("full")
    void node_can_be_closed_and_restarted_repeatedly(@TempDir Path folder) throws Exception {
        String before = System.setProperty("consort.data", folder.toString());
        try {
            for (int i = 0; i < 60; i++) {
                try (Node node = Node.start(NodeSettings.named("z").with("tcp", "port", "0"))) {
                    node.join(GroupSettings.named("z").with("bootstrap.delay.ms", "0"))
                            .joined()
                            .get(10, TimeUnit.SECONDS);
                }
            }
        } finally {
            if (before == null) {
                System.clearProperty("consort.data");
            } else {
                System.setProperty("consort.data", before);
            }
        }
    }

    /** A service that does not block its callers. */
    public interface Countdown {
        CompletableFuture<Integer> from(int n);
    }

    @Test
    void service_can_call_back_its_calling_service_asynchronously() throws Exception {
        int port = TestHome.freePort();
        Services services = join("a", port, port).get(Services.class);
        Countdown outer = services.proxy(Countdown.class, "outer");
        Text inner = services.proxy(Text.class, "inner");
        CompletableFuture<CompletableFuture<Integer>> notification = new CompletableFuture<>();
        Countdown caller = n ->
                CompletableFuture.completedFuture(n == 0 ? 0 : inner.of("x").length());
        Text notifier = text -> {
            notification.complete(outer.from(0));
            return text;
        };
        services.replicate(Countdown.class, "outer", caller).stateless().hotStandby();
        services.replicate(Text.class, "inner", notifier).stateless().hotStandby();

        assertEquals(1, outer.from(1).get(20, TimeUnit.SECONDS));
        assertEquals(0, notification.join().get(20, TimeUnit.SECONDS));
    }

    @Test
    void call_from_a_service_to_itself_is_rejected_and_other_calls_still_succeed() throws Exception {
        int port = TestHome.freePort();
        Services services = join("a", port, port).get(Services.class);
        Countdown proxy = services.proxy(Countdown.class, "countdown");
        services.replicate(
                        Countdown.class,
                        "countdown",
                        n -> n == 0 ? CompletableFuture.completedFuture(0) : proxy.from(n - 1))
                .stateless()
                .hotStandby();
        services.ready("countdown").get(60, TimeUnit.SECONDS);

        ExecutionException refused =
                assertThrows(ExecutionException.class, () -> proxy.from(1).get(20, TimeUnit.SECONDS));

        assertTrue(refused.toString().contains("one of its own methods"), refused::toString);
        assertEquals(0, proxy.from(0).get(20, TimeUnit.SECONDS));
    }

    /** A service with one method. */
    public interface Text {
        String of(String text);
    }

    @Test
    void nested_service_calls_complete_when_callers_outnumber_the_worker_threads() throws Exception {
        int port = TestHome.freePort();
        Services services = join("a", port, port).get(Services.class);
        services.replicate(Text.class, "journal", text -> "noted " + text)
                .stateless()
                .hotStandby();
        List<Future<String>> answers = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            String name = "shop" + i;
            services.replicate(
                            Text.class,
                            name,
                            text -> services.proxy(Text.class, "journal").of(text))
                    .stateless()
                    .hotStandby();
            services.ready(name).get(60, TimeUnit.SECONDS);
        }
        for (int i = 0; i < 10; i++) {
            Text shop = services.proxy(Text.class, "shop" + i);
            answers.add(CompletableFuture.supplyAsync(() -> shop.of("book"), task -> new Thread(task).start()));
        }
        for (Future<String> answer : answers) {
            assertEquals("noted book", answer.get(20, TimeUnit.SECONDS));
        }
    }

    @Test
    void all_pending_calls_complete_when_a_busy_node_closes() throws Exception {
        Group group = two().get(1);
        Database database = group.get(Database.class);
        database.create("t").get(60, TimeUnit.SECONDS);
        Key key = Key.of("x");
        List<Supplier<Future<?>>> calls = List.of(
                () -> database.read("t", key),
                database::locks,
                () -> database.lock(LockRequest.exclusive("t", key)),
                () -> database.transact(session -> session.get("t", Key.of("y")).isPresent()),
                () -> group.submit(ByteBuffer.allocate(1)));
        Queue<Future<?>> answers = new ConcurrentLinkedQueue<>();
        List<Thread> threads = new ArrayList<>();
        for (Supplier<Future<?>> call : calls) {
            Thread thread = new Thread(() -> {
                for (int i = 0; i < 20_000; i++) {
                    answers.add(call.get());
                }
            });
            threads.add(thread);
            thread.start();
        }
        Await.until("load", () -> answers.size() > 20_000, group::stateDetail);

        nodes.get(1).close();

        for (Thread thread : threads) {
            thread.join();
        }
        Await.until("all answers", () -> answers.stream().allMatch(Future::isDone), () -> {
            long open = answers.stream().filter(answer -> !answer.isDone()).count();
            return open + " of " + answers.size() + " are open";
        });
    }
}
