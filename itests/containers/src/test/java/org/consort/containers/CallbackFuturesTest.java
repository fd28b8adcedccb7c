package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.GroupSettings;
import org.consort.Message;
import org.consort.Node;
import org.consort.NodeSettings;
import org.consort.Outcome;
import org.consort.ProtocolStack;
import org.consort.control.Change;
import org.consort.control.Control;
import org.consort.control.Handler;
import org.consort.control.InlineHandler;
import org.consort.database.Database;
import org.consort.database.Key;
import org.consort.database.LockRequest;
import org.consort.equilibrium.Equilibrium;
import org.consort.memory.Memory;
import org.consort.memory.NumberType;
import org.consort.memory.Session;
import org.consort.service.Replicated;
import org.consort.service.Services;
import org.consort.spi.ValueFuture;
import org.consort.spi.model.Model;
import org.junit.jupiter.api.Test;

/** Futures that complete on the callback thread throw if a callback or the group's thread waits for them. */
class CallbackFuturesTest {

    @Test
    void a_callback_cannot_wait_for_a_future_of_the_group_or_its_models() throws Exception {
        try (Node node = Node.start(NodeSettings.named("a").with("tcp", "port", "0"))) {
            Group group = node.join(GroupSettings.named("callbacks"));
            group.joined().get(60, TimeUnit.SECONDS);
            group.get(Memory.class).create("r", 8).get(60, TimeUnit.SECONDS);
            CompletableFuture<Group> called = new CompletableFuture<>();
            CompletableFuture<Void> checked = called.thenAccept(CallbackFuturesTest::waitForAll);
            group.listen(new GroupListener() {
                @Override
                public void onMessage(Message message) {
                    called.complete(group);
                }
            });

            group.submit(ByteBuffer.allocate(1));

            checked.get(60, TimeUnit.SECONDS);
        }
    }

    @Test
    void inline_handler_that_blocks_on_a_group_call_gets_an_exception() throws Exception {
        try (Node node = Node.start(NodeSettings.named("a").with("tcp", "port", "0"))) {
            Group group = node.join(GroupSettings.named("inline"));
            group.joined().get(60, TimeUnit.SECONDS);
            Services services = group.get(Services.class);
            CompletableFuture<Group> called = new CompletableFuture<>();
            CompletableFuture<Void> checked = called.thenRun(() -> {
                assertRefusesToWait(group.submit(ByteBuffer.allocate(1)), "submit");
                assertThrows(
                        IllegalStateException.class, services.proxy(Runnable.class, "s", Duration.ofSeconds(1))::run);
            });
            group.get(Control.class).register("waits", (InlineHandler) change -> {
                called.complete(group);
                return Handler.EMPTY;
            });

            group.get(Control.class).submit(Change.of("waits", "")).get(60, TimeUnit.SECONDS);

            checked.get(60, TimeUnit.SECONDS);
        }
    }

    @Test
    void callback_of_one_group_can_block_on_a_future_of_another_group() throws Exception {
        try (Node node = Node.start(NodeSettings.named("a").with("tcp", "port", "0"))) {
            Group group = node.join(GroupSettings.named("waits"));
            Group other = node.join(GroupSettings.named("other"));
            CompletableFuture.allOf(group.joined(), other.joined()).get(60, TimeUnit.SECONDS);
            CompletableFuture<Group> called = new CompletableFuture<>();
            CompletableFuture<?> waited = called.thenApply(in -> Session.on(other.get(Memory.class))
                    .acquire()
                    .thenCompose(position -> other.submit(ByteBuffer.allocate(1)))
                    .join());
            group.listen(new GroupListener() {
                @Override
                public void onMessage(Message message) {
                    called.complete(group);
                }
            });

            group.submit(ByteBuffer.allocate(1));

            waited.get(60, TimeUnit.SECONDS);
        }
    }

    /** Returns futures that are each chained to a future that was already complete when it was returned. */
    private static List<CompletableFuture<?>> afterCompleted(Group group) {
        Session session = Session.on(group.get(Memory.class));
        return Stream.<CompletableFuture<?>>of(
                        session.acquire(),
                        session.release(),
                        session.region("none").getAndAdd(NumberType.LONG, 0, 1L),
                        group.get(Services.class).ready("none"),
                        group.admin().changeStack(ProtocolStack.of("x".repeat(1 << 16))),
                        ValueFuture.failed(Model.notJoined(group)))
                .<CompletableFuture<?>>map(
                        done -> done.handle((value, failure) -> group).thenCompose(Group::readPoint))
                .toList();
    }

    private static void waitForAll(Group group) {
        Session session = Session.on(group.get(Memory.class));
        Services services = group.get(Services.class);
        CompletableFuture<Boolean> saved = new CompletableFuture<>();
        services.replicate(Runnable.class, "s", new SlowToSave(saved)).active();
        List<CompletableFuture<?>> futures = new ArrayList<>(afterCompleted(group));
        Collections.addAll(
                futures,
                group.readPoint().minimalCompletionStage().toCompletableFuture(),
                group.readPoint(),
                group.submit(ByteBuffer.allocate(1)),
                group.submit(ByteBuffer.allocate(1 << 20)),
                group.get(Database.class).put("none", Key.of("k"), new byte[1]),
                group.get(Database.class).lock(LockRequest.exclusive("none", Key.of("k"))),
                services.proxy(Later.class, "none").call(),
                session.awaitBarrier("clean", 1),
                session.region("r").getVolatile(NumberType.LONG, 0),
                session.region("r").setRelease(NumberType.LONG, 0, 1L),
                session.acquire(),
                session.sync(),
                session.awaitBarrier("written", 1),
                services.ready("s"),
                services.remove("other"),
                group.get(Database.class).transact(reads -> 1),
                group.get(Control.class).compareHeads(),
                group.get(Equilibrium.class).drop("none"),
                group.admin().changeStack(group.stack()));
        saved.complete(true);
        for (CompletableFuture<?> future : futures) {
            assertRefusesToWait(future, "future " + futures.indexOf(future));
        }
    }

    private static void assertRefusesToWait(CompletableFuture<?> future, String name) {
        for (CompletableFuture<?> each : List.of(future, future.thenApply(value -> value), Outcome.of(future))) {
            String message = assertThrows(IllegalStateException.class, () -> each.get(0, TimeUnit.SECONDS), name)
                    .getMessage();
            assertTrue(message.contains("use thenAccept or thenCompose"), message);
            assertThrows(IllegalStateException.class, each::join);
            assertThrows(IllegalStateException.class, each::get);
        }
    }

    /** A service whose method returns a future. */
    public interface Later {
        CompletableFuture<String> call();
    }

    /**
     * A service whose {@code save} blocks, so that its replica does not become live until the test completes
     * {@code saved}.
     */
    private record SlowToSave(CompletableFuture<Boolean> saved) implements Runnable, Replicated {
        @Override
        public void run() {}

        @Override
        public void save(OutputStream out) {
            saved.join();
        }

        @Override
        public void load(InputStream in) {}
    }
}
