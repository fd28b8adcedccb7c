package org.consort.objects;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.consort.Group;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.OutcomeUnknownException;
import org.consort.Receipt;
import org.consort.Registration;
import org.consort.RejectedException;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.Row;
import org.consort.spi.Blocking;
import org.consort.spi.CallbackFuture;
import org.consort.spi.ThreadRole;

/**
 * The asynchronous writes of a session. Each table has a queue, and only one {@link WriteBatch} from that queue is in
 * progress at a time. So a write that must be sent again, because the group was busy or the table was missing, is not
 * overtaken. The messages of topics are sent as a {@link MessageBatch} instead.
 *
 * <p>A write that has to wait for the {@linkplain Turns turn} of its row, or is {@linkplain WriteResult.Undecided
 * undecided}, moves to a separate queue for that row, as do all later writes to the row. The writes to other rows
 * continue, since the holder of the turn may be waiting for them. The node does not leave the group while a queue
 * exists. Thread-safe.
 */
final class AsyncWrites {

    /** How much memory the unfinished writes may take. */
    static final int LIMIT_BYTES = 16 << 20;

    /** The memory that a queued write takes in addition to its transaction steps. */
    private static final int WRITE_BYTES = 256;

    /**
     * How many writes may wait behind an earlier write to their row. Each may take a round trip of its own, so more
     * would hold up the other rows, and could not finish when the node leaves.
     */
    static final int REPEATS_LIMIT = 256;

    /** Beyond that limit, a row that keeps batches smaller than this gets a queue of its own. */
    private static final int FEW_WRITES = 16;

    private static final CompletableFuture<Void> SETTLED = CompletableFuture.completedFuture(null);

    /** The key of a write that clears its table. No row has it. */
    private static final Key ALL_ROWS = Key.of(new byte[0]);

    private final Semaphore room = new Semaphore(LIMIT_BYTES);
    private final AtomicInteger repeats = new AtomicInteger();

    /** Guards {@link #queues} and {@link #leaveDelay}. */
    private final Lock lock = new ReentrantLock();

    /** The queued writes, by table or row. A queue is in this map exactly while a task is sending its writes. */
    private final Map<QueueId, Deque<Pending<?>>> queues = new HashMap<>();

    private Registration leaveDelay = () -> {};

    /** The writes to each table. Changed under the lock, and cleared when no queue exists. */
    private final Map<String, UnfinishedWrites> byTable = new ConcurrentHashMap<>();

    /** For each row with unfinished writes, a future that completes when all of them have their outcomes. */
    private final Map<QueueId, CompletableFuture<Void>> unsettled = new ConcurrentHashMap<>();

    /**
     * Identifies the queue of a table or of a single row.
     *
     * @param row the key of the row, or empty for the queue of the whole table
     */
    private record QueueId(String table, Optional<Key> row) {}

    private record Pending<T>(
            Table table,
            WriteBatch.Write write,
            UnaryOperator<WriteBatch.Write> prepare,
            Function<Optional<Row>, WriteResult<T>> result,
            Deadline deadline,
            CompletableFuture<T> future,
            ListenerPool completer,
            CompletableFuture<Void> settled) {

        int bytes() {
            return WRITE_BYTES + write.bytes();
        }

        boolean isMessage() {
            return table.name().equals(Topic.TABLE);
        }

        boolean isClear() {
            return write.key().length() == 0;
        }

        QueueId rowQueue() {
            return new QueueId(table.name(), Optional.of(write.key()));
        }

        /**
         * Returns the task that completes the future, or empty if the write is undecided and must first move to the
         * queue of its row.
         */
        Optional<Runnable> completion(Outcome<Optional<Row>> outcome, boolean isInRowQueue) {
            try {
                WriteResult<T> next = result.apply(outcome.orThrow());
                if (next instanceof WriteResult.Undecided<T> undecided) {
                    if (!isInRowQueue) {
                        return Optional.empty();
                    }
                    Supplier<T> value =
                            undecided.write().apply(new Turns(table.fencedOnlyBy(write.fence()), write.key()));
                    return Optional.of(() -> complete(value));
                }
                return Optional.of(() -> complete(((WriteResult.Known<T>) next).value()));
            } catch (RuntimeException | Error e) {
                return Optional.of(() -> fail(e));
            }
        }

        private void complete(Supplier<T> value) {
            try {
                future.complete(value.get());
            } catch (RuntimeException | Error e) {
                fail(e);
            }
        }

        void fail(Throwable failure) {
            try {
                if (failure instanceof NotExecutedException refusal) {
                    table.opened().spi().reportRefusal(refusal);
                } else if (failure instanceof RejectedException rejection) {
                    table.opened()
                            .spi()
                            .reportRefusal(new NotExecutedException(Outcome.Reason.REFUSED, rejection.detail()));
                }
            } catch (NotExecutedException bundleHasStopped) {
                // The stop of a bundle with unfinished writes has been logged already.
            } finally {
                future.completeExceptionally(failure);
            }
        }
    }

    /**
     * Queues a write that returns one row. If the queues are full, waits for room as all calls of the group do.
     *
     * @param result converts the returned row. It may run application code
     */
    <T> CompletableFuture<T> submit(Table table, WriteBatch.Write write, Function<Optional<Row>, T> result) {
        return submitTentative(
                table, write, UnaryOperator.identity(), row -> new WriteResult.Known<>(() -> result.apply(row)));
    }

    /**
     * Like {@link #submit}, for a write that the returned row may show to be undecided.
     *
     * @param prepare runs before each attempt, and returns the write to send. It may block, and the write fails if it
     *     throws
     */
    <T> CompletableFuture<T> submitTentative(
            Table table,
            WriteBatch.Write write,
            UnaryOperator<WriteBatch.Write> prepare,
            Function<Optional<Row>, WriteResult<T>> result) {
        WriteBatch.Write fenced = write.fencedBy(table.fence());
        Supplier<Optional<CompletableFuture<T>>> attempt = () -> tryAdd(new Pending<>(
                table,
                fenced,
                prepare,
                result,
                Deadline.forRequest(),
                new CallbackFuture<>(),
                ListenerPool.completions(),
                new CompletableFuture<>()));
        return attempt.get()
                .orElseGet(() ->
                        table.opened().spi().waitForRoom(() -> attempt.get().orElseGet(AsyncWrites::busy)));
    }

    /** Queues the deletion of all rows of a table. It takes several transactions, so its preparation does the work. */
    CompletableFuture<Void> clear(Table table) {
        // Earlier writes may have moved to the queues of their rows.
        CompletableFuture<Void> earlier = Table.written(() -> settled(table.name()));
        UnaryOperator<WriteBatch.Write> deleteAll = write -> {
            Blocking.join(earlier);
            table.session().catchUp();
            WriteBatch.deleteAll(table.fencedOnlyBy(write.fence()), new RowPages(table, KeyRange.all()));
            return write;
        };
        WriteBatch.Write write = new WriteBatch.Write(ALL_ROWS, List.of(), 0, Fence.NONE);
        return submitTentative(table, write, deleteAll, none -> new WriteResult.Known<>(() -> true))
                .thenAccept(cleared -> {});
    }

    private static <T> CompletableFuture<T> busy() {
        return CallbackFuture.failed(
                new NotExecutedException(Outcome.Reason.BUSY, "this node has too many unfinished asynchronous writes"));
    }

    /** Queues a write and returns its future, or returns empty if there is no room. */
    private <T> Optional<CompletableFuture<T>> tryAdd(Pending<T> pending) {
        boolean isRepeat =
                !pending.write().isAddition() && !pending.isMessage() && unsettled.containsKey(pending.rowQueue());
        // A caller that can't wait would lose its write, so only the memory limits it.
        boolean mustWait = isRepeat
                && repeats.get() >= REPEATS_LIMIT
                && ThreadRole.mayWait()
                && !pending.table().opened().equals(pending.table().session().group());
        if (mustWait || !room.tryAcquire(pending.bytes())) {
            return Optional.empty();
        }
        if (isRepeat) {
            repeats.incrementAndGet();
            pending.settled().thenRun(repeats::decrementAndGet);
        }
        track(pending);
        add(new QueueId(pending.table().name(), Optional.empty()), pending);
        return Optional.of(pending.future());
    }

    /** Lets later calls for the row wait for a write, and also the release of any grant that may guard it. */
    private void track(Pending<?> pending) {
        QueueId row = pending.rowQueue();
        CompletableFuture<Void> all = unsettled.merge(row, pending.settled(), CompletableFuture::allOf);
        all.thenRun(() -> unsettled.remove(row, all));
        UnfinishedWrites.ofThread().add(pending.settled());
        pending.write().fence().grants().forEach(grant -> grant.hold().writes().add(pending.settled()));
    }

    /** Returns a future that completes when the writes to a row that were queued so far have their outcomes. */
    CompletableFuture<Void> settled(String table, Key row) {
        if (unsettled.isEmpty()) {
            return SETTLED;
        }
        CompletableFuture<Void> writes = unsettled.getOrDefault(new QueueId(table, Optional.of(row)), SETTLED);
        CompletableFuture<Void> clears = unsettled.get(new QueueId(table, Optional.of(ALL_ROWS)));
        return clears == null ? writes : CompletableFuture.allOf(writes, clears);
    }

    /** Like {@link #settled(String, Key)}, for all rows of a table. */
    CompletableFuture<Void> settled(String table) {
        UnfinishedWrites writes = byTable.get(table);
        return writes == null ? SETTLED : writes.settled();
    }

    private void add(QueueId id, Pending<?> pending) {
        lock.lock();
        try {
            if (queues.isEmpty()) {
                leaveDelay = delayLeave(pending.table().session().group());
            }
            if (id.row().isEmpty()) {
                byTable.computeIfAbsent(id.table(), name -> new UnfinishedWrites())
                        .add(pending.settled());
            }
            boolean isIdle = !queues.containsKey(id);
            queues.computeIfAbsent(id, same -> new ArrayDeque<>()).add(pending);
            if (isIdle) {
                sendSoon(id);
            }
        } finally {
            lock.unlock();
        }
    }

    private static Registration delayLeave(Group group) {
        try {
            return group.delayLeave(limit -> {});
        } catch (NotExecutedException isLeaving) {
            // The write is still sent. If a leader or a holder makes it, the release of that grant waits for it.
            return () -> {};
        }
    }

    /** Adds a write to the queue of its row. Returns false if that row has no queue. */
    private boolean tryAddToRowQueue(Pending<?> pending) {
        lock.lock();
        try {
            Deque<Pending<?>> queue = queues.get(pending.rowQueue());
            return queue != null && queue.add(pending);
        } finally {
            lock.unlock();
        }
    }

    private void sendSoon(QueueId id) {
        ListenerPool pool = id.row().isPresent() ? ListenerPool.ROW_WRITERS : ListenerPool.REQUESTS;
        pool.execute(() -> take(id).ifPresent(writes -> {
            try {
                while (!writes.isEmpty()) {
                    if (writes.getFirst().isMessage()) {
                        sendMessages(writes);
                    } else if (writes.getFirst().isClear()) {
                        sendClear(writes.removeFirst());
                    } else {
                        sendBatch(writes, id.row().isPresent());
                    }
                }
            } finally {
                sendSoon(id);
            }
        }));
    }

    /** Takes all writes from a queue. If the queue is empty, removes it and returns empty. */
    private Optional<Deque<Pending<?>>> take(QueueId id) {
        lock.lock();
        try {
            Optional<Deque<Pending<?>>> writes =
                    Optional.ofNullable(queues.remove(id)).filter(queue -> !queue.isEmpty());
            writes.ifPresent(taken -> queues.put(id, new ArrayDeque<>()));
            if (queues.isEmpty()) {
                byTable.clear();
                leaveDelay.close();
            }
            return writes;
        } finally {
            lock.unlock();
        }
    }

    /** Removes as many writes from the head of the queue as fit into one batch, and sends them. */
    private void sendBatch(Deque<Pending<?>> writes, boolean isRowQueue) {
        WriteBatch batch = new WriteBatch(writes.getFirst().table());
        Deque<Pending<?>> sent = new ArrayDeque<>();
        while (!writes.isEmpty() && !writes.getFirst().isClear()) {
            if (!isRowQueue && tryAddToRowQueue(writes.getFirst())) {
                writes.removeFirst();
                continue;
            }
            Optional<WriteBatch.Write> write = prepareOrFail(writes.getFirst());
            if (write.isEmpty()) {
                writes.removeFirst();
            } else if (batch.tryAdd(write.get())) {
                sent.add(writes.removeFirst());
            } else {
                break;
            }
        }
        boolean isHotRow = !isRowQueue
                && !writes.isEmpty()
                && repeats.get() > REPEATS_LIMIT
                && sent.size() < FEW_WRITES
                && batch.has(writes.getFirst().write().key());
        send(sent, isRowQueue, isRowQueue ? batch::send : batch::sendWithoutWaiting);
        if (!sent.isEmpty()) {
            Pending<?> waiting = sent.removeFirst();
            add(waiting.rowQueue(), waiting);
            sent.descendingIterator().forEachRemaining(writes::addFirst);
        } else if (isHotRow) {
            add(writes.getFirst().rowQueue(), writes.removeFirst());
        }
    }

    /** Like {@link #sendBatch}, for messages. Those that have to be sent again return to the head of the queue. */
    private void sendMessages(Deque<Pending<?>> messages) {
        Table table = messages.getFirst().table();
        Deque<Pending<?>> sent = new ArrayDeque<>();
        int bytes = 0;
        while (!messages.isEmpty() && sent.size() < MessageBatch.LIMIT && bytes < WriteBatch.LIMIT_BYTES) {
            Pending<?> message = messages.removeFirst();
            prepareOrFail(message).ifPresent(write -> sent.add(message));
            bytes += message.write().bytes();
        }
        if (!sent.isEmpty()) {
            send(
                    sent,
                    false,
                    receiver -> receiver.accept(MessageBatch.send(
                            table, sent.stream().map(Pending::write).toList())));
            sent.descendingIterator().forEachRemaining(messages::addFirst);
        }
    }

    private void sendClear(Pending<?> clear) {
        if (prepareOrFail(clear).isPresent()) {
            complete(
                    new ArrayDeque<>(List.of(clear)),
                    false,
                    List.of(new Outcome.Done<>(Receipt.NONE, Optional.empty())));
        }
    }

    /** Sends writes, and removes those that get an outcome. */
    private void send(
            Deque<Pending<?>> sent, boolean isRowQueue, Consumer<Consumer<List<Outcome<Optional<Row>>>>> batch) {
        try {
            batch.accept(outcomes -> complete(sent, isRowQueue, outcomes));
        } catch (RuntimeException | Error e) {
            sent.forEach(pending -> fail(pending, new OutcomeUnknownException("the write failed: " + e, e)));
            sent.clear();
        }
    }

    /**
     * Returns the write to send, or fails its future and returns empty. A write may wait behind other writes
     * indefinitely, but it fails if its deadline has passed while the group is unavailable.
     */
    private Optional<WriteBatch.Write> prepareOrFail(Pending<?> pending) {
        Group group = pending.table().session().group();
        try {
            if (pending.deadline().isOver() && group.state() != Group.State.ACTIVE) {
                throw new NotExecutedException(
                        Outcome.Reason.BLOCKED,
                        "the write has waited too long behind earlier writes; this node is " + group.state() + " "
                                + group.stateDetail());
            }
            return Optional.of(pending.prepare().apply(pending.write()));
        } catch (RuntimeException | Error e) {
            fail(pending, e);
            return Optional.empty();
        }
    }

    /**
     * Completes the futures of the sent writes on other threads, because their dependent stages are application code
     * that may wait for a later write.
     */
    private void complete(Deque<Pending<?>> sent, boolean isRowQueue, List<Outcome<Optional<Row>>> outcomes) {
        ListenerPool.Batch completions = new ListenerPool.Batch();
        int bytes = 0;
        for (Outcome<Optional<Row>> outcome : outcomes) {
            Pending<?> pending = sent.removeFirst();
            Optional<Runnable> completion = pending.completion(outcome, isRowQueue);
            if (completion.isEmpty()) {
                add(pending.rowQueue(), pending);
                continue;
            }
            bytes += pending.bytes();
            completions.add(pending.completer(), completion.get());
            pending.settled().complete(null);
        }
        room.release(bytes);
        completions.execute();
    }

    private void fail(Pending<?> pending, Throwable failure) {
        room.release(pending.bytes());
        pending.settled().complete(null);
        pending.completer().execute(() -> pending.fail(failure));
    }
}
