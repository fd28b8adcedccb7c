package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.GroupSettings;
import org.consort.Message;
import org.consort.Node;
import org.consort.NodeSettings;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.ProtocolStack;
import org.consort.RejectedException;
import org.consort.control.Change;
import org.consort.control.Control;
import org.consort.control.Handler;
import org.consort.control.InlineHandler;
import org.consort.database.Database;
import org.consort.database.DatabaseError;
import org.consort.database.Key;
import org.consort.database.LockHandle;
import org.consort.database.LockRequest;
import org.consort.equilibrium.Agreement;
import org.consort.equilibrium.AgreementError;
import org.consort.equilibrium.Average;
import org.consort.equilibrium.Equilibrium;
import org.consort.memory.Memory;
import org.consort.memory.MemoryError;
import org.consort.memory.NumberType;
import org.consort.memory.Region;
import org.consort.memory.Session;
import org.consort.service.Services;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Tests that a failed request throws an exception that reports the request's outcome. */
class FailedRequestsTest {

    private static final Key KEY = Key.of("key");

    private final Node node = Node.start(NodeSettings.named("a").with("tcp", "port", "0"));

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void request_for_an_unknown_table_region_or_agreement_is_rejected_with_the_models_error_code() throws Exception {
        Group group = joined();
        Database database = group.get(Database.class);
        result(database.create("orders"));
        Region none = Session.on(group.get(Memory.class)).region("none");

        RejectedException rejected = failure(RejectedException.class, database.put("order", KEY, new byte[1]));

        assertEquals(DatabaseError.NO_SUCH_TABLE, rejected.errorCode());
        assertTrue(rejected.getMessage().contains("'order'"), rejected.getMessage());
        assertEquals(
                MemoryError.NO_SUCH_REGION,
                failure(RejectedException.class, none.getAndAdd(NumberType.LONG, 0, 1L))
                        .errorCode());
        assertEquals(
                AgreementError.NO_SUCH_AGREEMENT,
                failure(RejectedException.class, group.get(Equilibrium.class).freeze("none", new Average(1)))
                        .errorCode());
        assertFalse(failure(NotExecutedException.class, group.get(Control.class).submit(Change.of("none", "")))
                .isRetryable());
        assertFalse(failure(NotExecutedException.class, group.admin().changeStack(ProtocolStack.of("none")))
                .isRetryable());
    }

    @Test
    void transaction_that_reads_an_unknown_table_is_rejected_with_no_such_table() throws Exception {
        Database database = joined().get(Database.class);

        RejectedException rejected =
                failure(RejectedException.class, database.transact(reads -> reads.get("order", KEY)));

        assertEquals(DatabaseError.NO_SUCH_TABLE, rejected.errorCode());
    }

    @Test
    void removing_an_unknown_service_fails() throws Exception {
        assertEquals(
                Outcome.Reason.NO_SUCH_TARGET,
                failure(NotExecutedException.class, joined().get(Services.class).remove("none"))
                        .reason());
    }

    @Test
    void proposing_a_value_to_an_agreement_fails_after_the_node_has_left() throws Exception {
        Group group = joined();
        Agreement<Double> load = group.get(Equilibrium.class).agreement("load", new Average(1));
        result(load.open());

        result(group.leave());

        assertEquals(
                Outcome.Reason.NOT_A_MEMBER,
                assertThrows(NotExecutedException.class, () -> load.propose(1.0))
                        .reason());
    }

    @Test
    void waiting_for_a_service_fails_after_the_node_has_left() throws Exception {
        Group group = joined();
        Services services = group.get(Services.class);
        services.replicate(Runnable.class, "s", () -> {}).stateless().active();
        result(services.ready("s"));

        result(group.leave());

        assertEquals(
                Outcome.Reason.NOT_A_MEMBER,
                failure(NotExecutedException.class, services.ready("s")).reason());
    }

    @Test
    void failed_transaction_has_the_exception_from_its_body_as_cause() throws Exception {
        IOException thrown = new IOException("the price list is missing");

        RejectedException rejected =
                failure(RejectedException.class, joined().get(Database.class).transact(session -> {
                    throw thrown;
                }));

        assertEquals(DatabaseError.BODY_FAILED, rejected.errorCode());
        assertSame(thrown, rejected.getCause());
    }

    @Test
    void a_request_for_a_lock_is_withdrawn_when_its_future_is_cancelled_or_times_out() throws Exception {
        Database database = joined().get(Database.class);
        result(database.create("t"));
        LockRequest request = LockRequest.exclusive("t", KEY);
        LockHandle held = result(database.lock(request));

        assertTrue(database.lock(request).cancel(false));
        result(database.lock(request).orTimeout(1, TimeUnit.MILLISECONDS).handle((lock, timeout) -> true));
        result(database.unlock(held));

        assertTrue(result(database.lock(request)).lock() > held.lock());
    }

    @Test
    void busy_exception_is_retryable_has_no_stack_trace_and_is_not_wrapped() throws Exception {
        Group group = joined();
        CompletableFuture<Boolean> resumed = new CompletableFuture<Boolean>().orTimeout(60, TimeUnit.SECONDS);
        group.listen(new GroupListener() {
            @Override
            public void onMessage(Message message) {
                resumed.join();
            }
        });
        ByteBuffer payload = ByteBuffer.allocate(1 << 16);
        CompletableFuture<?> last;
        do {
            last = group.nonBlocking().submit(payload);
        } while (!last.isCompletedExceptionally() && !resumed.isDone());
        resumed.complete(true);

        NotExecutedException busy =
                assertInstanceOf(NotExecutedException.class, result(last.handle((receipt, thrown) -> thrown)));

        assertEquals(Outcome.Reason.BUSY, busy.reason());
        assertTrue(busy.isRetryable());
        assertEquals(0, busy.getStackTrace().length);
    }

    @Test
    void non_blocking_requests_before_the_first_join_fail_with_a_hint_to_wait_for_joined() {
        Group group = neverJoined().nonBlocking();
        Database database = group.get(Database.class);
        Control control = group.get(Control.class);
        control.register("note", (InlineHandler) execution -> Handler.EMPTY);
        Session session = Session.on(group.get(Memory.class));
        List<CompletableFuture<?>> requests = List.of(
                group.submit(ByteBuffer.allocate(1)),
                group.submit(ByteBuffer.allocate(1), "id"),
                group.readPoint(),
                group.admin().changeStack(group.stack()),
                control.submit(Change.of("note", "")),
                control.compareHeads(),
                database.put("t", KEY, new byte[1]),
                database.read("t", KEY),
                database.lock(LockRequest.exclusive("t", KEY)),
                database.transact(reads -> 1),
                group.get(Memory.class).create("r", 8),
                session.sync(),
                session.awaitBarrier("b", 1),
                session.region("r").getAcquire(NumberType.LONG, 0),
                session.region("r").getAndAdd(NumberType.LONG, 0, 1L),
                group.get(Equilibrium.class).open("load", new Average(1)),
                group.get(Equilibrium.class).freeze("load", new Average(1)),
                group.get(Services.class).remove("s"));

        requests.forEach(request -> assertNotJoined(failure(NotExecutedException.class, request)));
    }

    @Tag("full")
    @Test
    void synchronous_calls_before_the_first_join_fail_with_a_hint_to_wait_for_joined() {
        Group group = neverJoined();
        Database database = group.get(Database.class);
        Region region = Session.on(group.get(Memory.class)).region("r");
        Agreement<Double> load = group.get(Equilibrium.class).agreement("load", new Average(1));
        List<Executable> calls = List.of(
                () -> database.get("t", KEY),
                database::snapshot,
                () -> database.snapshotAt(0),
                () -> region.getLong(0),
                () -> region.setLong(0, 1),
                () -> load.propose(1.0),
                load::status,
                load::frozen,
                group.get(Services.class).proxy(Runnable.class, "s")::run);

        calls.forEach(call -> assertNotJoined(assertThrows(NotExecutedException.class, call)));
    }

    @Test
    void joined_future_fails_if_the_node_leaves_before_it_has_joined() throws Exception {
        Group group = neverJoined();

        result(group.leave());

        assertEquals(
                Outcome.Reason.NOT_A_MEMBER,
                failure(NotExecutedException.class, group.joined()).reason());
    }

    private Group joined() throws Exception {
        Group group = node.join(GroupSettings.named("failures").with("bootstrap.delay.ms", "0"));
        result(group.joined());
        return group;
    }

    private Group neverJoined() {
        return node.join(GroupSettings.named("failures").seeds("127.0.0.1:1").with("bootstrap", "never"));
    }

    private static void assertNotJoined(NotExecutedException failure) {
        assertEquals(Outcome.Reason.NOT_A_MEMBER, failure.reason());
        assertTrue(failure.getMessage().contains("group.joined().join()"), failure.getMessage());
    }

    private static <T> T result(CompletableFuture<T> future) throws Exception {
        return future.get(60, TimeUnit.SECONDS);
    }

    private static <E extends Throwable> E failure(Class<E> type, CompletableFuture<?> future) {
        return assertInstanceOf(
                type,
                assertThrows(ExecutionException.class, () -> result(future)).getCause());
    }
}
