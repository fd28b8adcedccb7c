package org.consort.objects;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.ServiceLoader;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.consort.Group;
import org.consort.GroupAdmin;
import org.consort.GroupSettings;
import org.consort.Node;
import org.consort.NodeSettings;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.Registration;
import org.consort.database.Database;
import org.consort.database.DatabaseSnapshot;
import org.consort.database.ExtendedDatabase;
import org.consort.database.Key;
import org.consort.database.LockHandle;
import org.consort.database.LockRequest;
import org.consort.database.Transaction;
import org.consort.host.ConsortNode;
import org.consort.internal.ClientScope;
import org.consort.junit.ConsortExtension;
import org.consort.node.GroupClient;
import org.consort.spi.Settings;
import org.consort.spi.model.Cancellable;
import org.consort.spi.model.Model;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.model.StateMachine;
import org.consort.spi.model.StateMachineContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests that the locks, permits and registrations of a bundle are released when the bundle stops and its
 * {@code GroupClient} is closed, while the node stays in the group.
 */
class GroupClientTest {

    private final ModelFactory factory = ServiceLoader.load(ModelFactory.class).stream()
            .map(ServiceLoader.Provider::get)
            .filter(each -> each.type() == Database.class)
            .findFirst()
            .orElseThrow();

    @RegisterExtension
    final ConsortExtension consort = ConsortExtension.withMembers(1)
            .models(factory, new GateFactory())
            .settings(group -> group.with("leave.grace.ms", "1000"));

    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

    @Test
    void closing_the_client_interrupts_its_leader_task_and_resigns_the_leadership() throws InterruptedException {
        Group group = consort.group("a");
        GroupClient client = new GroupClient(group, "bundle shop");
        LeaderElection.of(client.group(), "e").run(grant -> {
            events.add("leads");
            try {
                new CountDownLatch(1).await();
            } finally {
                events.add("stops");
            }
        });
        assertEquals("leads", Caller.next(events));
        client.close().join();

        assertEquals("stops", events.poll());
        Caller.awaitAt(group, () -> LeaderElection.of(group, "e").leader().isEmpty());
        Caller.awaitLocks(group, 0);
    }

    @Test
    void non_blocking_view_belongs_to_the_client_and_does_not_wait_for_a_join() {
        try (Node node = Node.start(NodeSettings.named("lone").with("tcp", "port", "0"))) {
            Group group = node.join(
                    GroupSettings.named("g").with("bootstrap", "never").seeds("127.0.0.1:1"));
            GroupClient client = new GroupClient(group, "bundle shop");
            Group view = client.group().nonBlocking();

            assertSame(view, view.nonBlocking());
            assertInstanceOf(ClientScope.class, view);
            assertTrue(view.readPoint().isCompletedExceptionally());
            assertTrue(view.to(view.self()).send(ByteBuffer.allocate(0)).isCompletedExceptionally());
            assertTrue(view.get(Database.class).create("t").isCompletedExceptionally());
            assertTrue(view.spi().waitForRoom(view::readPoint).isCompletedExceptionally());
            assertEquals(0, group.statistics().number("calls.waited"));
            client.close().join();
            assertEquals(Group.State.LEFT, view.state());
        }
    }

    @Test
    void closing_the_client_releases_its_locks_permits_and_queue_items_and_fails_waiting_calls()
            throws InterruptedException {
        Group group = consort.group("a");
        GroupClient client = new GroupClient(group, "bundle shop");
        DistributedLock others = DistributedLock.of(group, "others");
        others.lock();
        Caller<Boolean> waiter =
                Caller.start(() -> DistributedLock.of(client.group(), "others").tryLock(1, TimeUnit.HOURS));
        Caller<?> worker = Caller.start(
                () -> WorkQueue.of(client.group(), "empty", String.class).take());
        Caller.awaitLocks(group, 2);
        DistributedLock own = DistributedLock.of(client.group(), "own");
        own.lock();
        DistributedSemaphore.of(client.group(), "s", 1).acquire();
        WorkQueue.of(group, "q", String.class).add("chair");
        WorkQueue.of(client.group(), "q", String.class).take();
        client.close().join();

        assertThrows(LockLostException.class, own::unlock);
        assertInstanceOf(NotExecutedException.class, waiter.failure());
        assertInstanceOf(NotExecutedException.class, worker.failure());
        DistributedSemaphore.of(group, "s", 1).acquire().close();
        assertTrue(WorkQueue.of(group, "q", String.class).take().ack());
        Caller.awaitLocks(group, 1);
        others.unlock();
        Caller.awaitLocks(group, 0);
    }

    @Test
    void closing_the_client_cancels_only_the_cancellable_calls_of_a_third_party_model() {
        GroupClient client = new GroupClient(consort.group("a"), "bundle shop");
        CompletableFuture<Void> waiting = client.group().get(Gate.class).awaitOpening();
        CompletableFuture<Void> running = client.group().get(Gate.class).lock();
        client.close().join();

        assertTrue(waiting.isCompletedExceptionally());
        assertFalse(running.isDone());
    }

    /** The API of a test model whose futures never complete. */
    public interface Gate {
        @Cancellable
        CompletableFuture<Void> awaitOpening();

        CompletableFuture<Void> lock();
    }

    private final class GateFactory implements ModelFactory {
        @Override
        public String name() {
            return "gate";
        }

        @Override
        public Class<?> type() {
            return Gate.class;
        }

        @Override
        public Model create(Settings settings, Group group) {
            Model anyState = factory.create(settings, group);
            Gate gate = new Gate() {
                @Override
                public CompletableFuture<Void> awaitOpening() {
                    return new CompletableFuture<>();
                }

                @Override
                public CompletableFuture<Void> lock() {
                    return new CompletableFuture<>();
                }
            };
            return new Model() {
                @Override
                public Object api() {
                    return gate;
                }

                @Override
                public StateMachine machine(StateMachineContext context) {
                    return anyState.machine(context);
                }
            };
        }
    }

    @Test
    void leader_of_a_closed_client_is_removed_even_if_its_task_ignores_the_interrupt() throws InterruptedException {
        Group group = consort.group("a");
        GroupClient client = new GroupClient(group, "bundle shop");
        Semaphore end = new Semaphore(0);
        LeaderElection.of(client.group(), "e").run(grant -> {
            events.add("leads");
            end.acquireUninterruptibly();
        });
        assertEquals("leads", Caller.next(events));
        client.close().join();

        Caller.awaitAt(group, () -> LeaderElection.of(group, "e").leader().isEmpty());
        end.release();
    }

    @Test
    void leader_that_resigns_and_closes_its_client_during_a_model_update_loses_the_leadership_after_the_update()
            throws InterruptedException {
        Group group = consort.group("a");
        GroupClient client = new GroupClient(group, "bundle shop");
        Registration candidate = LeaderElection.of(client.group(), "e").run(grant -> events.add("leads"));
        assertEquals("leads", Caller.next(events));
        assertTrue(ConsortNode.releaseModule(group, factory).join());
        candidate.close();
        client.close().join();
        assertTrue(ConsortNode.reconcileModules(group).join());
        Caller.awaitLocks(group, 0);
        Caller.awaitAt(group, () -> LeaderElection.of(group, "e").leader().isEmpty());
    }

    @Test
    void lock_that_is_granted_after_the_client_was_closed_is_released() throws InterruptedException {
        Group group = consort.group("a");
        GroupClient client = new GroupClient(group, "bundle shop");
        Database others = group.get(Database.class);
        others.create("t").join();
        LockRequest request = LockRequest.exclusive("t", Key.of("k"));
        LockHandle lock = others.lock(request).join();
        // Run inside a callback, so that the reply to the lock request cannot arrive before the client is closed.
        others.onRelease(lock, () -> {
            var outcome = Outcome.of(client.group().get(Database.class).lock(request));
            client.close().thenRun(() -> events.add(String.valueOf(outcome.getNow(null))));
        });
        others.unlock(lock).join();
        assertTrue(Caller.next(events).startsWith("Unknown"));
        others.create("after").join();
        Caller.awaitLocks(group, 0);
    }

    @Test
    void admin_api_of_a_closed_client_fails_requests_as_not_executed() {
        GroupClient client = new GroupClient(consort.group("a"), "bundle shop");
        GroupAdmin admin = client.group().admin();
        admin.backup(OutputStream.nullOutputStream()).join();
        client.close().join();

        assertInstanceOf(
                Outcome.NotExecuted.class,
                Outcome.of(admin.backup(OutputStream.nullOutputStream())).join());
    }

    @Test
    void closing_the_client_releases_its_transaction_reservation_on_a_row() throws InterruptedException {
        Group group = consort.group("a");
        GroupClient client = new GroupClient(group, "bundle shop");
        group.get(Database.class).create("t").join();
        LockRequest request = LockRequest.exclusive("t", Key.of("k"));
        LockHandle turn = ExtendedDatabase.of(client.group().get(Database.class))
                .acquireTurn(request)
                .join();
        assertTrue(group.get(Database.class).isHeld(turn));
        client.close().join();

        Caller.awaitAt(group, () -> !group.get(Database.class).isHeld(turn));
    }

    @Test
    void closing_the_client_releases_the_lock_of_a_transaction_whose_body_hangs() throws InterruptedException {
        Group group = consort.group("a");
        GroupClient client = new GroupClient(group, "bundle shop");
        Database database = client.group().get(Database.class);
        database.create("t").join();
        Semaphore end = new Semaphore(0);
        database.transact(LockRequest.exclusive("t", Key.of("k")), context -> {
            events.add("runs");
            end.acquireUninterruptibly();
            return 1;
        });
        assertEquals("runs", Caller.next(events));
        client.close().join();

        Caller.awaitLocks(group, 0);
        end.release();
    }

    @Test
    void item_of_a_cancelled_claim_returns_to_the_queue_when_the_client_is_closed() throws InterruptedException {
        Group group = consort.group("a");
        GroupClient client = new GroupClient(group, "bundle shop");
        Database own = client.group().get(Database.class);
        Database others = group.get(Database.class);
        Key queue = Key.of("q");
        own.create("t").join();
        Transaction add = Transaction.builder().enqueue("t", queue, new byte[1]).build();
        own.submit(add).join();
        Transaction claim = Transaction.builder().claim("t", queue).build();
        LockHandle lock = others.lock(LockRequest.exclusive("t", Key.of("k"))).join();
        // Run inside a callback, so that the reply to the claim cannot arrive before the claim is cancelled.
        others.onRelease(lock, () -> events.add("cancelled " + own.submit(claim).cancel(false)));
        others.unlock(lock).join();
        assertEquals("cancelled true", Caller.next(events));
        assertTrue(others.submit(claim).join().rows().get(0).isEmpty());
        client.close().join();

        Caller.awaitAt(group, () -> others.submit(claim).join().rows().get(0).isPresent());
    }

    @Test
    void closing_the_client_removes_its_registrations_and_rejects_further_calls() throws InterruptedException {
        Group group = consort.group("a");
        GroupClient client = new GroupClient(group, "bundle shop");
        Database database = client.group().get(Database.class);
        database.create("t").join();
        LockHandle lock = group.get(Database.class)
                .lock(LockRequest.exclusive("t", Key.of("k")))
                .join();
        database.onRelease(lock, () -> events.add("called"));
        DatabaseSnapshot snapshot = database.snapshot();
        client.group().registerReceiver(message -> {});
        client.group().subject("s").registerReceiver(message -> {});
        client.close().join();

        group.registerReceiver(message -> {});
        group.subject("s").registerReceiver(message -> {});
        group.get(Database.class).unlock(lock).join();
        group.readPoint().join();
        assertEquals(List.of(), List.copyOf(events));
        assertEquals(Group.State.LEFT, client.group().state());
        assertThrows(IllegalStateException.class, () -> snapshot.get("t", Key.of("k")));
        assertTrue(Outcome.of(database.drop("t")).join().toString().contains("bundle shop has stopped"));
    }
}
