package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.consort.Delivery;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.MemberId;
import org.consort.Message;
import org.consort.Outcome;
import org.consort.control.Change;
import org.consort.control.ChangeHandler;
import org.consort.control.Control;
import org.consort.control.Handler;
import org.consort.database.Database;
import org.consort.database.Key;
import org.consort.equilibrium.Average;
import org.consort.equilibrium.Equilibrium;
import org.consort.junit.ConsortExtension;
import org.consort.memory.Memory;
import org.consort.memory.NumberType;
import org.consort.memory.Region;
import org.consort.memory.Session;
import org.consort.objects.DistributedLock;
import org.consort.processes.Await;
import org.consort.service.Services;
import org.consort.spi.ThreadRole;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that a caller that is faster than the group waits for room, and loses no call. */
class FastCallersTest {

    private static final int BYTES = 30_000;

    @RegisterExtension
    final ConsortExtension consort = ConsortExtension.withMembers(2)
            .settings(settings -> settings.with("submission.limit.bytes", "1048576")
                    .with("callback.limit.bytes", "65536")
                    .with("suspicion.timeout.ms", "60000"));

    /** Blocks the application's code at a member until it is completed. */
    private final CompletableFuture<Boolean> resumed = new CompletableFuture<>();

    private final List<Integer> received = new CopyOnWriteArrayList<>();

    public interface Echo {
        CompletableFuture<Integer> echo(int number);
    }

    @AfterEach
    void resume() {
        resumed.complete(true);
    }

    @ParameterizedTest
    @EnumSource(names = {"ATOMIC", "RELIABLE"})
    void loop_of_messages_waits_for_a_slow_listener_and_arrives_in_order(Delivery level) {
        Group a = consort.group("a");
        listenSlowly(consort.group("b"));

        assertWaitsAndSucceeds(a, 300, i -> a.submit(numbered(i), level));

        assertReceived(300);
    }

    @Test
    void loop_of_direct_messages_waits_for_a_slow_receiver_and_arrives_in_order() {
        Group a = consort.group("a");
        Group b = consort.group("b");
        b.registerReceiver(message -> receiveSlowly(message.payload()));

        assertWaitsAndSucceeds(a, 400, i -> a.to(b.self()).send(numbered(i)));

        assertReceived(400);
    }

    @Test
    void node_leaves_after_its_direct_messages() {
        Group a = consort.group("a");
        Group b = consort.group("b");
        b.registerReceiver(message -> receiveSlowly(message.payload()));
        List<CompletableFuture<Void>> sent = IntStream.range(0, 20)
                .mapToObj(i -> a.to(b.self()).send(numbered(i)))
                .toList();

        CompletableFuture<Void> left = a.leave();
        a.readPoint().join();
        a.submit(numbered(0)).join();
        resumed.complete(true);

        sent.forEach(CompletableFuture::join);
        left.join();
    }

    @Test
    void loop_of_requests_to_all_members_waits_for_the_slowest() {
        Group a = consort.group("a");
        a.registerReceiver(message -> message.reply(ByteBuffer.allocate(0)));
        consort.group("b").registerReceiver(message -> {
            receiveSlowly(message.payload());
            message.reply(ByteBuffer.allocate(0));
        });

        List<Map<MemberId, Outcome<ByteBuffer>>> replies =
                assertWaitsAndSucceeds(a, 400, i -> a.askAll(numbered(i), Duration.ofMinutes(1)));

        replies.forEach(all -> all.values().forEach(Outcome::orThrow));
        assertReceived(400);
    }

    @Test
    void loop_of_puts_waits_for_a_paused_member_and_keeps_its_order() {
        Group a = consort.group("a");
        Database database = a.get(Database.class);
        database.create("t").join();
        pauseUntilResumed("b");

        List<Long> revisions = assertWaitsAndSucceeds(a, 200, i -> database.put("t", Key.of("k"), new byte[BYTES]));

        assertEquals(revisions.stream().sorted().toList(), revisions);
    }

    @Test
    void release_of_memory_that_had_to_wait_is_published_once() {
        Group a = consort.group("a");
        Memory memory = a.get(Memory.class);
        memory.create("r", 2 * BYTES).join();
        Session session = Session.on(memory);
        Region region = session.region("r");
        pauseUntilResumed("b");

        assertWaitsAndSucceeds(a, 100, i -> {
            byte[] bytes = new byte[BYTES];
            Arrays.fill(bytes, (byte) i);
            region.set(Long.BYTES, bytes);
            return region.getAndAdd(NumberType.LONG, 0, 1L);
        });

        assertEquals(100, region.getLong(0));
        assertEquals(0, session.unreleasedBytes());
    }

    @Test
    void loop_of_voted_changes_waits_for_slow_handlers() {
        Group a = consort.group("a");
        consort.groups()
                .forEach(group -> group.get(Control.class).register("slow", (ChangeHandler) execution -> {
                    resumed.join();
                    return Handler.EMPTY;
                }));

        assertWaitsAndSucceeds(a, 1100, i -> a.get(Control.class).submit(Change.of("slow", "")));
    }

    @Test
    void loop_of_service_calls_waits_for_a_slow_object() {
        Group a = consort.group("a");
        Services services = a.get(Services.class);
        Echo object = number -> CompletableFuture.completedFuture(resumed.join() ? number : -1);
        services.replicate(Echo.class, "echo", object).stateless().hotStandby();
        services.ready("echo").join();

        assertWaitsAndSucceeds(a, 1100, services.proxy(Echo.class, "echo")::echo);
    }

    @Test
    void loop_of_freezes_waits_for_a_paused_member() {
        Group a = consort.group("a");
        Equilibrium equilibrium = a.get(Equilibrium.class);
        Average kind = new Average(1);
        equilibrium.open("load", kind).join();
        equilibrium.propose("load", kind, 1.0);
        pauseUntilResumed("b");

        assertWaitsAndSucceeds(a, 4200, i -> equilibrium.freeze("load", kind));
    }

    @Test
    void view_and_callbacks_are_refused_at_once_and_only_callbacks_are_counted() {
        Group a = consort.group("a");
        Group view = a.nonBlocking();
        view.get(Database.class).create("t").join();
        pauseUntilResumed("b");

        assertEndsBusy(() -> view.submit(numbered(0)));
        assertEndsBusy(() -> view.to(consort.group("b").self()).send(numbered(0)));
        assertEndsBusy(() -> view.get(Database.class).put("t", Key.of("k"), new byte[BYTES]));
        assertEquals(0, a.statistics().number("calls.refused"));
        ThreadRole.CALLBACK.run(
                () -> assertEndsBusy(() -> a.get(Database.class).put("t", Key.of("k"), new byte[BYTES])));

        assertEquals(1, a.statistics().number("calls.refused"));
        assertEquals(0, a.statistics().number("calls.waited"));
    }

    @Test
    void messages_that_were_accepted_but_end_with_their_member_are_counted() {
        Group a = consort.group("a");
        pauseUntilResumed("b");
        IntStream.range(0, 3).forEach(i -> a.submit(numbered(i)));

        consort.kill("a");

        Await.until("they are counted", () -> a.statistics().number("calls.refused") == 3);
    }

    @Test
    void objects_of_the_group_and_of_its_view_share_their_locks() {
        Group a = consort.group("a");
        DistributedLock lock = DistributedLock.of(a, "shared");
        DistributedLock same = DistributedLock.of(a.nonBlocking(), "shared");

        lock.lock();
        assertTrue(same.isHeldByCurrentThread());
        same.unlock();

        assertFalse(lock.isHeldByCurrentThread());
    }

    /**
     * Makes the calls in a loop on another thread, resumes the group once that thread waits, and returns the results.
     */
    private <T> List<T> assertWaitsAndSucceeds(Group at, int count, IntFunction<CompletableFuture<T>> call) {
        CompletableFuture<List<CompletableFuture<T>>> loop = CompletableFuture.supplyAsync(
                () -> IntStream.range(0, count).mapToObj(call).toList());
        Await.until("the caller waits", () -> at.statistics().number("calls.waited") > 0 || loop.isDone());
        resumed.complete(true);
        List<T> results = new ArrayList<>();
        loop.join().forEach(future -> results.add(future.join()));
        assertTrue(at.statistics().number("calls.waited") > 0);
        assertEquals(0, at.statistics().number("calls.refused"));
        return results;
    }

    private static void assertEndsBusy(Supplier<CompletableFuture<?>> call) {
        CompletableFuture<?> last = call.get();
        while (!last.isCompletedExceptionally()) {
            last = call.get();
        }
        assertTrue(Outcome.of(last).join() instanceof Outcome.NotExecuted<?> no && no.reason() == Outcome.Reason.BUSY);
    }

    private void pauseUntilResumed(String member) {
        consort.pause(member);
        resumed.thenRun(() -> consort.resume(member));
    }

    private void listenSlowly(Group at) {
        at.listen(new GroupListener() {
            @Override
            public void onMessage(Message message) {
                receiveSlowly(message.payload());
            }
        });
    }

    private void receiveSlowly(ByteBuffer payload) {
        resumed.join();
        received.add(payload.get() & 0xff | (payload.get() & 0xff) << 8);
    }

    private void assertReceived(int count) {
        Await.until("all messages", () -> received.size() >= count);
        assertEquals(IntStream.range(0, count).boxed().toList(), received);
    }

    private static ByteBuffer numbered(int number) {
        return ByteBuffer.allocate(BYTES).put(0, (byte) number).put(1, (byte) (number >> 8));
    }
}
