package org.consort.objects;

import static java.util.Objects.requireNonNull;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongFunction;
import org.consort.Group;
import org.consort.Outcome;
import org.consort.Provisional;
import org.consort.RejectedException;
import org.consort.database.CommitResult;
import org.consort.database.Comparison;
import org.consort.database.Comparison.Operator;
import org.consort.database.DatabaseError;
import org.consort.database.Key;
import org.consort.database.Row;
import org.consort.database.Transaction;
import org.consort.spi.Blocking;

/**
 * A linearizable {@code long} that all members of a group share, like an {@link AtomicLong}. It starts at 0.
 *
 * <p>Each update takes a round trip. If you only need unique numbers, an {@link IdGenerator} is much faster. An update
 * that would overflow throws {@link RejectedException}. The {@linkplain org.consort.objects package} describes threads
 * and other errors.
 */
public final class DistributedCounter {

    private final Table table;
    private final Key key;

    /** The batch that collects new increments, so that they are committed together. */
    private final AtomicReference<Batch> open =
            new AtomicReference<>(new Batch(CompletableFuture.completedFuture(null)));

    /**
     * Increments that are sent together.
     *
     * @param size the number of increments; negative once the batch has been sent and accepts no more increments
     */
    private record Batch(CompletableFuture<?> previous, AtomicLong size, CompletableFuture<Outcome<Long>> valueBefore) {

        Batch(CompletableFuture<?> previous) {
            this(previous, new AtomicLong(), new CompletableFuture<>());
        }
    }

    private DistributedCounter(Table table, Key key) {
        this.table = table;
        this.key = key;
    }

    /** Returns the group's counter with the given name. */
    public static DistributedCounter of(Group group, String name) {
        return new DistributedCounter(Table.of(group, "objects.counters"), Table.key(name));
    }

    /** Returns a view whose {@link #get} sends no message, and {@linkplain DistributedMap#local may be stale}. */
    public DistributedCounter local() {
        return new DistributedCounter(table.local(), key);
    }

    /** Returns a view whose writes are {@linkplain DistributedMap#unfenced not fenced}. */
    public DistributedCounter unfenced() {
        return new DistributedCounter(table.unfenced(), key);
    }

    /** The current value. It includes every update that has completed anywhere before this call. */
    public long get() {
        return value(table.lookUp(key));
    }

    /** The asynchronous form of {@link #get}. See {@link #addAndGetAsync}. */
    @Provisional
    public CompletableFuture<Long> getAsync() {
        return table.lookUpAsync(key, DistributedCounter::value);
    }

    private static long value(Optional<Row> row) {
        return row.map(Row::number).orElse(0L);
    }

    /** Sets the value. */
    public void set(long value) {
        commit(Transaction.builder().put(table.name(), key, bytes(value)));
    }

    /** Adds to the value, and returns the new value. */
    public long addAndGet(long delta) {
        return sum(commit(Transaction.builder().add(table.name(), key, delta)));
    }

    /** Adds to the value, and returns the previous value. */
    public long getAndAdd(long delta) {
        return addAndGet(delta) - delta;
    }

    /** Adds 1, and returns the new value. Concurrent calls on this object share one entry of the log. */
    public long incrementAndGet() {
        Threads.checkMayWait();
        if (!table.fence().grants().isEmpty()) {
            // A fence must not refuse the increments of other threads.
            return addAndGet(1);
        }
        table.awaitWritesBefore(key);
        Batch batch = requireNonNull(open.get());
        long position = batch.size().incrementAndGet();
        while (position < 0) {
            batch = requireNonNull(open.get());
            position = batch.size().incrementAndGet();
        }
        if (position == 1) {
            send(batch);
        }
        Outcome<Long> before = Blocking.join(batch.valueBefore());
        // Completing the future again makes this thread help to wake the other callers. A single thread would be
        // preempted by each caller that it wakes.
        batch.valueBefore().complete(before);
        // If the whole batch would overflow the counter, retry this increment alone, because it may still fit.
        return before.isRejected(DatabaseError.CONFLICT) ? addAndGet(1) : before.orThrow() + position;
    }

    /** Sends a batch as soon as the previous batch has completed. Called by the first caller that joined the batch. */
    private void send(Batch batch) {
        Deadline deadline = Deadline.forRequest();
        Blocking.join(batch.previous());
        open.set(new Batch(batch.valueBefore()));
        long size = batch.size().getAndSet(Long.MIN_VALUE);
        try {
            Outcome<CommitResult> outcome = table.submit(Transaction.builder().add(table.name(), key, size), deadline);
            batch.valueBefore().complete(outcome.map(result -> sum(result) - size));
        } catch (RuntimeException | Error e) {
            batch.valueBefore().complete(new Outcome.Unknown<>("the increment failed: " + e, Optional.of(e)));
        }
    }

    /** Returns the new value from the result of a transaction whose only step is an addition. */
    static long sum(CommitResult result) {
        return result.rows().get(0).orElseThrow().number();
    }

    /** Subtracts 1, and returns the new value. */
    public long decrementAndGet() {
        return addAndGet(-1);
    }

    /**
     * Adds to the value without waiting for the group. The future completes with the new value. The
     * {@linkplain org.consort.objects package} describes the order, threads and errors of asynchronous calls.
     */
    public CompletableFuture<Long> addAndGetAsync(long delta) {
        return writeAsync(Transaction.builder().add(table.name(), key, delta), sum -> sum);
    }

    /** Adds 1, as {@link #addAndGetAsync} does. */
    public CompletableFuture<Long> incrementAndGetAsync() {
        return addAndGetAsync(1);
    }

    /**
     * Sets the value without waiting for the group. The future completes with that value. See {@link #addAndGetAsync}.
     */
    public CompletableFuture<Long> setAsync(long value) {
        return writeAsync(
                Transaction.builder().put(table.name(), key, bytes(value)).get(table.name(), key), now -> now);
    }

    /** The asynchronous form of {@link #compareAndSet}. See {@link #addAndGetAsync}. */
    @Provisional
    public CompletableFuture<Boolean> compareAndSetAsync(long expected, long value) {
        Comparison.Builder row = Comparison.of(table.name(), key);
        Transaction.Builder set = Transaction.builder().put(table.name(), key, bytes(value));
        Transaction.Builder ifAbsent = expected == 0
                ? Transaction.builder().branch(List.of(row.version(Operator.EQUAL, 0)), set, Transaction.builder())
                : Transaction.builder();
        return writeAsync(
                Transaction.builder()
                        .get(table.name(), key)
                        .branch(List.of(row.value(Operator.EQUAL, bytes(expected))), set, ifAbsent),
                before -> before == expected);
    }

    /** Queues steps that return the row once, and converts its value. */
    private <T> CompletableFuture<T> writeAsync(Transaction.Builder steps, LongFunction<T> result) {
        return table.session()
                .asyncWrites()
                .submit(table, new WriteBatch.Write(key, steps, Long.BYTES), row -> result.apply(value(row)));
    }

    /** Sets the value if the current value equals {@code expected}. Returns true if the value was set. */
    public boolean compareAndSet(long expected, long value) {
        table.awaitWritesBefore(key);
        // Adding 0 first creates the row if it does not exist, so that the comparison sees the value 0.
        return table.tryCommit(
                Transaction.builder()
                        .add(table.name(), key, 0)
                        .ifValue(table.name(), key, bytes(expected))
                        .put(table.name(), key, bytes(value)),
                Deadline.forRequest());
    }

    /** Sets the value to 0, and frees the counter's memory. */
    public void delete() {
        commit(Transaction.builder().delete(table.name(), key));
    }

    private CommitResult commit(Transaction.Builder steps) {
        table.awaitWritesBefore(key);
        return table.submit(steps, Deadline.forRequest()).orThrow();
    }

    private static byte[] bytes(long value) {
        return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
    }
}
