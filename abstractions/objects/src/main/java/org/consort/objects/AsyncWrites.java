package org.consort.objects;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.consort.Group;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.OutcomeUnknownException;
import org.consort.database.Key;
import org.consort.database.Row;
import org.consort.spi.CallbackFuture;

/**
 * The asynchronous writes of a session. Each table has a queue, and one {@link WriteBatch} of that queue is in progress
 * at a time. So a write that must be sent again, because the group was busy or the table was missing, is not overtaken.
 *
 * <p>A write that has to wait for the {@linkplain Turns turn} of its row moves to a queue of that row, and later writes
 * to the row follow it there. The writes to other rows continue, since the holder of the turn may be waiting for them.
 * Thread-safe.
 */
final class AsyncWrites {

    /** How much memory the unfinished writes may take. */
    static final int LIMIT_BYTES = 16 << 20;

    /** What a waiting write takes in addition to its steps. */
    private static final int WRITE_BYTES = 256;

    private final Semaphore room = new Semaphore(LIMIT_BYTES, true);

    /** Guards {@link #queues}. */
    private final Lock lock = new ReentrantLock();

    /** A queue exists for as long as a task sends its writes. */
    private final Map<QueueId, Deque<Pending<?>>> queues = new HashMap<>();

    /** @param row empty for the queue of the whole table */
    private record QueueId(String table, Optional<Key> row) {}

    private record Pending<T>(
            Table table,
            WriteBatch.Write write,
            Runnable check,
            Function<Optional<Row>, T> result,
            Deadline deadline,
            CompletableFuture<T> future) {

        int bytes() {
            return WRITE_BYTES + write.bytes();
        }

        QueueId rowQueue() {
            return new QueueId(table.name(), Optional.of(write.key()));
        }

        void complete(Outcome<Optional<Row>> outcome) {
            try {
                future.complete(result.apply(outcome.orThrow()));
            } catch (RuntimeException | Error e) {
                future.completeExceptionally(e);
            }
        }
    }

    /**
     * Queues a write that returns one row. Waits if the queues are full, unless this thread must not wait.
     *
     * @param check runs before the write is sent. It may block, and fails the write if it throws
     * @param result converts the returned row. It may run application code
     */
    <T> CompletableFuture<T> submit(
            Table table, WriteBatch.Write write, Runnable check, Function<Optional<Row>, T> result) {
        Pending<T> pending = new Pending<>(table, write, check, result, Deadline.forRequest(), new CallbackFuture<>());
        if (!reserve(pending)) {
            return CallbackFuture.failed(new NotExecutedException(
                    Outcome.Reason.BUSY,
                    "the unfinished asynchronous writes of this node take " + (LIMIT_BYTES >> 20)
                            + " MiB: wait for some of their futures before you write more"));
        }
        add(new QueueId(table.name(), Optional.empty()), pending);
        return pending.future();
    }

    private void add(QueueId id, Pending<?> pending) {
        lock.lock();
        try {
            boolean isIdle = !queues.containsKey(id);
            queues.computeIfAbsent(id, same -> new ArrayDeque<>()).add(pending);
            if (isIdle) {
                sendSoon(id);
            }
        } finally {
            lock.unlock();
        }
    }

    /** Adds a write to the queue of its row. Returns false if the row has none. */
    private boolean tryAddToRowQueue(Pending<?> pending) {
        lock.lock();
        try {
            Deque<Pending<?>> queue = queues.get(pending.rowQueue());
            return queue != null && queue.add(pending);
        } finally {
            lock.unlock();
        }
    }

    private boolean reserve(Pending<?> pending) {
        long limitNanos = Threads.mayWait() ? pending.deadline().limitNanos() : 0;
        boolean wasInterrupted = false;
        try {
            while (true) {
                try {
                    long nanos = limitNanos - pending.deadline().elapsedNanos();
                    return room.tryAcquire(pending.bytes(), nanos, TimeUnit.NANOSECONDS);
                } catch (InterruptedException e) {
                    wasInterrupted = true;
                }
            }
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void sendSoon(QueueId id) {
        ListenerPool.WRITERS.execute(() -> take(id).ifPresent(writes -> {
            try {
                while (!writes.isEmpty()) {
                    sendBatch(writes, id.row().isPresent());
                }
            } finally {
                sendSoon(id);
            }
        }));
    }

    /** Takes all writes of a queue. If there are none, it removes the queue. */
    private Optional<Deque<Pending<?>>> take(QueueId id) {
        lock.lock();
        try {
            Optional<Deque<Pending<?>>> writes =
                    Optional.ofNullable(queues.remove(id)).filter(queue -> !queue.isEmpty());
            writes.ifPresent(taken -> queues.put(id, new ArrayDeque<>()));
            return writes;
        } finally {
            lock.unlock();
        }
    }

    /** Removes the first writes, as many as fit into a batch, and sends them. */
    private void sendBatch(Deque<Pending<?>> writes, boolean isRowQueue) {
        // Views with different fences have different tables.
        Table table = writes.getFirst().table();
        WriteBatch batch = new WriteBatch(table);
        Deque<Pending<?>> sent = new ArrayDeque<>();
        while (!writes.isEmpty() && writes.getFirst().table().equals(table)) {
            if (!isRowQueue && tryAddToRowQueue(writes.getFirst())) {
                writes.removeFirst();
                continue;
            }
            Optional<Throwable> refusal = refusal(writes.getFirst());
            if (refusal.isPresent()) {
                fail(writes.removeFirst(), refusal.get());
            } else if (batch.tryAdd(writes.getFirst().write())) {
                sent.add(writes.removeFirst());
            } else {
                break;
            }
        }
        try {
            if (isRowQueue) {
                batch.send(outcomes -> complete(sent, outcomes));
            } else {
                batch.sendWithoutWaiting(outcomes -> complete(sent, outcomes));
            }
        } catch (RuntimeException | Error e) {
            sent.forEach(pending -> fail(pending, new OutcomeUnknownException("the write failed: " + e, e)));
            return;
        }
        if (!sent.isEmpty()) {
            Pending<?> waiting = sent.removeFirst();
            add(waiting.rowQueue(), waiting);
            sent.descendingIterator().forEachRemaining(writes::addFirst);
        }
    }

    /**
     * Why a write is not sent. It waits behind other writes for as long as it takes, but not for an unavailable group.
     */
    private static Optional<Throwable> refusal(Pending<?> pending) {
        Group group = pending.table().session().group();
        try {
            if (pending.deadline().isOver() && group.state() != Group.State.ACTIVE) {
                return Optional.of(new NotExecutedException(
                        Outcome.Reason.BLOCKED,
                        "the write has waited too long behind earlier writes; this node is " + group.state() + " "
                                + group.stateDetail()));
            }
            pending.check().run();
            return Optional.empty();
        } catch (RuntimeException | Error e) {
            return Optional.of(e);
        }
    }

    /** The stages of a future are application code, which may wait for a later write. So other threads run them. */
    private void complete(Deque<Pending<?>> sent, List<Outcome<Optional<Row>>> outcomes) {
        List<Runnable> completions = new ArrayList<>(outcomes.size());
        int bytes = 0;
        for (Outcome<Optional<Row>> outcome : outcomes) {
            Pending<?> pending = sent.removeFirst();
            bytes += pending.bytes();
            completions.add(() -> pending.complete(outcome));
        }
        room.release(bytes);
        ListenerPool.COMPLETIONS.executeAll(completions);
    }

    private void fail(Pending<?> pending, Throwable failure) {
        room.release(pending.bytes());
        ListenerPool.COMPLETIONS.execute(() -> pending.future().completeExceptionally(failure));
    }
}
