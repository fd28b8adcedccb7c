package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.consort.Delivery;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.GroupSettings;
import org.consort.Node;
import org.consort.NodeSettings;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.collectives.Collectives;
import org.consort.control.Control;
import org.consort.database.Database;
import org.consort.equilibrium.Average;
import org.consort.equilibrium.Equilibrium;
import org.consort.junit.ConsortExtension;
import org.consort.memory.Memory;
import org.consort.processes.Await;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that calls wait for a node that is joining or rejoining. */
class CallsWhileJoiningTest {

    private static final ByteBuffer MESSAGE = ByteBuffer.allocate(1);

    @Nested
    class Rejoining {

        @RegisterExtension
        final ConsortExtension consort =
                ConsortExtension.withMembers(3).settings(settings -> settings.with("suspicion.timeout.ms", "500"));

        @Test
        void call_at_an_excluded_node_waits_until_it_has_rejoined() {
            Group c = consort.group("c");
            CompletableFuture<CompletableFuture<?>> call = new CompletableFuture<>();
            c.listen(new GroupListener() {
                @Override
                public void onState(Group.State state, String why) {
                    if (state == Group.State.JOINING) {
                        call.complete(onOwnThread(() -> c.get(Database.class).transact(reads -> 1)));
                    }
                }
            });
            consort.cut("c");
            consort.awaitView("a", "b");

            consort.heal();

            assertEquals(1, call.join().join());
        }
    }

    @Test
    void loop_right_after_join_loses_nothing_and_keeps_its_order() {
        try (Node node = start()) {
            Group group = node.join(GroupSettings.named("early").with("bootstrap.delay.ms", "200"));

            List<CompletableFuture<Receipt>> futures = IntStream.range(0, 1000)
                    .mapToObj(i -> group.submit(MESSAGE))
                    .toList();

            List<Long> indexes =
                    futures.stream().map(future -> future.join().index()).toList();
            assertEquals(indexes.stream().sorted().toList(), indexes);
        }
    }

    @Test
    void every_kind_of_call_waits_for_the_join() {
        try (Node node = start()) {
            Group group = node.join(GroupSettings.named("early").with("bootstrap.delay.ms", "500"));
            group.registerReceiver(message -> message.reply(MESSAGE));
            List<Supplier<CompletableFuture<?>>> calls = List.of(
                    () -> group.submit(MESSAGE, Delivery.BEST_EFFORT),
                    () -> group.submit(MESSAGE, "id"),
                    group::readPoint,
                    () -> group.to(group.self()).send(MESSAGE),
                    () -> group.askAny(MESSAGE, Duration.ofMinutes(1)),
                    () -> group.get(Database.class).create("t"),
                    () -> group.get(Database.class).transact(reads -> 1),
                    () -> group.get(Memory.class).create("r", 8),
                    () -> group.get(Control.class).compareHeads(),
                    () -> group.get(Equilibrium.class).open("load", new Average(1)),
                    () -> group.get(Collectives.class).status());

            calls.stream().map(CallsWhileJoiningTest::onOwnThread).toList().forEach(CompletableFuture::join);

            assertEquals(0, group.statistics().number("calls.refused"));
        }
    }

    @Test
    void wait_ends_at_the_limit_or_the_timeout_and_is_counted_once() {
        try (Node node = start()) {
            Group group = node.join(neverJoins().with("submission.wait.ms", "50"));

            // This method calls another method of the model, which has already waited.
            assertRefused("submission.wait.ms=50", group.get(Database.class).create("t"));
            assertRefused("its whole timeout", group.askAny(MESSAGE, Duration.ofMillis(10)));

            assertEquals(2, group.statistics().number("calls.waited"));
            assertEquals(2, group.statistics().number("calls.refused"));
        }
    }

    @Test
    void wait_ends_when_the_node_closes() {
        CompletableFuture<?> call;
        try (Node node = start()) {
            Group group = node.join(neverJoins().with("submission.wait.ms", "3600000"));
            call = onOwnThread(() -> group.submit(MESSAGE));
            Await.until("the caller waits", () -> group.statistics().number("calls.waited") > 0);
        }

        assertRefused("began to leave", call);
    }

    private static Node start() {
        return Node.start(NodeSettings.named("a").with("tcp", "port", "0"));
    }

    private static GroupSettings neverJoins() {
        return GroupSettings.named("early").seeds("127.0.0.1:1").with("bootstrap", "never");
    }

    private static CompletableFuture<?> onOwnThread(Supplier<CompletableFuture<?>> call) {
        return CompletableFuture.supplyAsync(call, task -> new Thread(task).start())
                .thenCompose(future -> future);
    }

    private static void assertRefused(String why, CompletableFuture<?> call) {
        Outcome.NotExecuted<?> refusal =
                assertInstanceOf(Outcome.NotExecuted.class, Outcome.of(call).join());
        assertEquals(Outcome.Reason.NOT_A_MEMBER, refusal.reason());
        assertTrue(refusal.detail().contains(why), refusal.detail());
    }
}
