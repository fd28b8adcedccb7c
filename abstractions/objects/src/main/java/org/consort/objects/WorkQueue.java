package org.consort.objects;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.consort.Group;
import org.consort.Outcome;
import org.consort.Provisional;
import org.consort.Registration;
import org.consort.database.CommitResult;
import org.consort.database.DatabaseError;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.Row;
import org.consort.database.RowEvent;
import org.consort.database.Transaction;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.ValueFuture;
import org.slf4j.Logger;

/**
 * A first-in, first-out queue whose items stay until a worker acknowledges them.
 *
 * <pre>{@code
 * WorkQueue<String> emails = WorkQueue.of(group, "emails", String.class);
 * emails.add("ada@example.com");
 * try (var item = emails.take()) {
 *     send(item.value());
 *     item.ack();
 * }
 * }</pre>
 *
 * <p>An item returns to its place in the queue if it is closed without an acknowledgement, or if its worker's member
 * crashes, leaves or is excluded. So each item is processed <em>at least once</em>. A worker that was paused may still
 * be working on an item that another worker has taken since.
 *
 * <p>An item that fails repeatedly does not block the other items, and is never discarded. From its second attempt on,
 * it returns to the back of the queue. If such an item is closed without an acknowledgement, a warning is logged, and
 * the item returns after a delay that doubles from 100 ms to a minute.
 *
 * <p>An item has at most 1.5 MiB. All queues of a group share the table {@code objects.queues}, which holds 1 GiB by
 * default. The {@linkplain org.consort.objects package} describes threads, timeouts and errors.
 *
 * @param <T> the type of the items
 */
public final class WorkQueue<T> {

    private static final Logger LOG = PlainTextLogger.of(WorkQueue.class);
    private static final long FIRST_DELAY_MILLIS = 100;
    private static final long MAX_DELAY_MILLIS = 60_000;

    private final Table table;
    private final String name;
    private final Codec<T> codec;
    private final Key prefix;

    private WorkQueue(Table table, String name, Codec<T> codec) {
        this.table = table;
        this.name = name;
        this.codec = requireNonNull(codec, "codec");
        this.prefix = Table.prefix(name);
    }

    /** Returns the queue of this name, with a {@linkplain Codec#of(Class) built-in codec}. */
    public static <T> WorkQueue<T> of(Group group, String name, Class<T> type) {
        return of(group, name, BuiltInCodec.of(group, type));
    }

    /** Returns the group's work queue with the given name. */
    public static <T> WorkQueue<T> of(Group group, String name, Codec<T> codec) {
        return new WorkQueue<>(Table.of(group, "objects.queues"), name, codec);
    }

    /** Returns a view whose {@link #size} sends no message, and {@linkplain DistributedMap#local may be stale}. */
    public WorkQueue<T> local() {
        return new WorkQueue<>(table.local(), name, codec);
    }

    /** Returns a view whose writes are {@linkplain DistributedMap#unfenced not fenced}. */
    public WorkQueue<T> unfenced() {
        return new WorkQueue<>(table.unfenced(), name, codec);
    }

    /** Adds an item behind all items that were added on any member before this call. */
    public void add(T value) {
        byte[] bytes = codec.encode(requireNonNull(value, "value"));
        table.commit(Transaction.builder().enqueue(table.name(), prefix, bytes));
    }

    /** Takes the first item that no worker has taken. Waits indefinitely if there is none. */
    public Item take() throws InterruptedException {
        return poll(Deadline.interruptible(Long.MAX_VALUE)).orElseThrow();
    }

    /** Takes the first item that no worker has taken, or returns empty after the timeout. */
    public Optional<Item> poll(Duration timeout) throws InterruptedException {
        return poll(Deadline.interruptible(timeout));
    }

    /** Returns the number of unacknowledged items, including the items that workers have taken. */
    public long size() {
        return table.size(KeyRange.prefix(prefix));
    }

    /** The {@linkplain org.consort.objects asynchronous} form of {@link #size}. */
    @Provisional
    public CompletableFuture<Long> sizeAsync() {
        return table.readAsync(() -> table.count(KeyRange.prefix(prefix)));
    }

    /**
     * Removes the items that were added on any member before this call, including the items that workers have taken. A
     * long queue is removed in several batches. The queue can be used again afterwards, and waiting workers keep
     * waiting.
     */
    public void delete() {
        table.deleteAll(KeyRange.prefix(prefix));
    }

    private Optional<Item> poll(Deadline deadline) throws InterruptedException {
        Deadline answers = deadline.withGrace();
        Optional<Item> item = claim(answers);
        if (item.isEmpty() && !deadline.isOver()) {
            // Only one idle worker of this node watches the queue, so that a new item does not wake all of them.
            item = table.session()
                    .inTurn(
                            List.of(table.name(), prefix),
                            deadline,
                            () -> table.await(
                                    KeyRange.prefix(prefix), WorkQueue::isFree, deadline, () -> claim(answers)));
        }
        return Deadline.orInterrupted(item);
    }

    private static boolean isFree(RowEvent event) {
        return event.row().filter(row -> row.version() % 2 == 1).isPresent();
    }

    /** Claims the first free item. Returns empty if no item is free or the deadline has passed. */
    private Optional<Item> claim(Deadline deadline) {
        while (!deadline.isOver()) {
            Outcome<Optional<Item>> outcome = table.send(this::sendClaim, deadline);
            if (table.session().succeeded(outcome)) {
                return outcome.orThrow();
            }
        }
        return Optional.empty();
    }

    /**
     * Sends a request to claim the first free item. If the caller cancels the future, a claimed item is returned to the
     * queue.
     */
    private CompletableFuture<Optional<Item>> sendClaim() {
        Fence fence = table.fence();
        fence.check();
        // Delay the node's leave while it has a claimed item, because an item that is in progress when its node leaves
        // would be processed twice.
        Registration leaveDelay = table.session().group().delayLeave(limit -> {});
        CompletableFuture<Outcome<Optional<Item>>> answer = new CompletableFuture<>();
        Transaction claim =
                fence.guard(Transaction.builder().claim(table.name(), prefix).build());
        Outcome.of(table.database().submit(claim)).thenAccept(outcome -> {
            Outcome<Optional<Item>> item =
                    outcome.map(result -> result.rows().get(0).map(row -> new Item(row, leaveDelay)));
            Optional<Item> claimed = item.isDone() ? item.orThrow() : Optional.empty();
            if (!answer.complete(item) || claimed.isEmpty()) {
                leaveDelay.close();
                claimed.ifPresent(unwanted -> unwanted.requeueAfter(0));
            }
        });
        return ValueFuture.of(answer);
    }

    /** An item that a worker has taken. Close it after use. Any thread may use it, but only one thread at a time. */
    public final class Item implements AutoCloseable {

        private final Row row;
        private final Registration leaveDelay;
        private volatile boolean isAcknowledged;
        private volatile boolean isClosed;

        private Item(Row row, Registration leaveDelay) {
            this.row = row;
            this.leaveDelay = leaveDelay;
        }

        /** Decodes the value. If the codec throws, the item can still be acknowledged. */
        public T value() {
            return codec.decode(Table.bytes(row));
        }

        /**
         * Returns how often the item has been taken, including this time. Use it to give up on an item that fails
         * repeatedly. The count includes calls that claimed the item but were interrupted or timed out before they
         * received it.
         */
        public int attempt() {
            return (int) Math.min(row.version() / 2, Integer.MAX_VALUE);
        }

        /**
         * Removes the item from the queue. Returns false if the queue was deleted, or if the item was closed or its
         * member was excluded after the item was taken. In the last two cases the item may be processed twice.
         * Repeating a successful call returns true. After an {@link org.consort.OutcomeUnknownException}, false may
         * also mean that the first call removed the item.
         */
        public boolean ack() {
            if (!isAcknowledged && !isClosed) {
                table.awaitOwnWrites();
                Fence fence = table.fence();
                isAcknowledged = Table.isCommitted(table.send(
                        () -> ifClaimed(fence, steps -> steps.delete(table.name(), row.key())), Deadline.forRequest()));
                leaveDelay.close();
            }
            return isAcknowledged;
        }

        /**
         * Returns the item to the queue, unless it was acknowledged. If this was the item's first attempt, the method
         * waits for the group as {@link DistributedLock#unlock} does.
         */
        @Override
        public void close() {
            if (isAcknowledged || isClosed) {
                return;
            }
            isClosed = true;
            leaveDelay.close();
            if (attempt() == 1) {
                table.session().lease().awaitRelease(requeue());
                return;
            }
            long millis = (long) Math.min(FIRST_DELAY_MILLIS * Math.pow(2, attempt() - 2), (double) MAX_DELAY_MILLIS);
            LOG.warn(
                    "CONSORT-O108 group={} queue={} item={} has failed {} times, and returns in {} ms",
                    table.session().group().name(),
                    name,
                    row.createRevision(),
                    attempt(),
                    millis);
            requeueAfter(millis);
        }

        /**
         * Returns the item to the queue after a delay, during which this member keeps its claim. If the member leaves
         * the view in the meantime, the group frees the item.
         */
        private void requeueAfter(long millis) {
            Threads.schedule(TimeUnit.MILLISECONDS.toNanos(millis), () -> requeue());
        }

        private CompletableFuture<Void> requeue() {
            return table.session()
                    .sendUntilAnswered(() -> ifClaimed(Fence.NONE, steps -> steps.requeue(table.name(), row.key())));
        }

        private CompletableFuture<CommitResult> ifClaimed(Fence fence, UnaryOperator<Transaction.Builder> steps) {
            // Fail if this node has rejoined since the claim. The new incarnation may have another history, in which
            // this key and revision belong to another item.
            if (!row.writer().equals(Optional.of(table.session().group().self()))) {
                return ValueFuture.failed(
                        new Outcome.Rejected<>(DatabaseError.CONFLICT, "the worker's member was excluded"));
            }
            fence.check();
            Transaction.Builder unchanged = Transaction.builder().ifRevision(table.name(), row.key(), row.revision());
            return table.database().submit(fence.guard(steps.apply(unchanged).build()));
        }
    }
}
