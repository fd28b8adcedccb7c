package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.GroupSettings;
import org.consort.Message;
import org.consort.Node;
import org.consort.NodeSettings;
import org.consort.Outcome;
import org.consort.control.Control;
import org.consort.database.Database;
import org.consort.database.Key;
import org.consort.database.LockRequest;
import org.consort.equilibrium.Equilibrium;
import org.consort.memory.Memory;
import org.consort.memory.NumberType;
import org.consort.memory.Session;
import org.consort.service.Replicated;
import org.consort.service.Services;
import org.junit.jupiter.api.Test;

/** Futures that complete on the callback thread throw if a callback waits for them. */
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

    private static void waitForAll(Group group) {
        Session session = Session.on(group.get(Memory.class));
        Services services = group.get(Services.class);
        CompletableFuture<Boolean> saved = new CompletableFuture<>();
        services.replicate(Runnable.class, "s", new SlowToSave(saved)).active();
        List<CompletableFuture<?>> futures = List.of(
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
                group.changeStack(group.stack()));
        saved.complete(true);
        for (CompletableFuture<?> future : futures) {
            for (CompletableFuture<?> each : List.of(future, future.thenApply(value -> value), Outcome.of(future))) {
                String message = assertThrows(
                                IllegalStateException.class,
                                () -> each.get(0, TimeUnit.SECONDS),
                                "future " + futures.indexOf(future))
                        .getMessage();
                assertTrue(message.contains("use thenAccept or thenCompose"), message);
                assertThrows(IllegalStateException.class, each::join);
                assertThrows(IllegalStateException.class, each::get);
            }
        }
    }

    /** A service whose method returns a future. */
    public interface Later {
        CompletableFuture<String> call();
    }

    /** Is not live before the test allows it. */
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
