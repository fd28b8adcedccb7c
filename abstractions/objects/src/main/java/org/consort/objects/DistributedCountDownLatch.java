package org.consort.objects;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.Outcome;
import org.consort.PlainText;
import org.consort.Provisional;
import org.consort.RejectedException;
import org.consort.database.CommitResult;
import org.consort.database.Comparison;
import org.consort.database.DatabaseError;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.Row;
import org.consort.database.Transaction;

/**
 * Lets threads wait until members of a group have counted down a number of times, like a {@link CountDownLatch}.
 *
 * <p>The group stores how often the latch was counted down, and the count of the first caller that counts down, so no
 * member has to initialize it. The latch does not detect a member that dies before it counts down, so wait with a
 * timeout. The {@linkplain org.consort.objects package} describes threads, timeouts and errors.
 */
public final class DistributedCountDownLatch {

    private final Table table;
    private final String name;
    private final Key key;
    private final Key countKey;
    private final long count;

    private DistributedCountDownLatch(Table table, String name, long count) {
        this.table = table;
        this.name = name;
        this.key = Table.key(name);
        this.countKey = Table.prefix(name);
        this.count = count;
    }

    /**
     * Returns the latch of this name.
     *
     * @param count the number of calls of {@link #countDown} that open the latch. If the latch was counted down with
     *     another number, all methods except {@link #delete} throw a {@link RejectedException} with the code
     *     {@code CONFLICT}
     */
    public static DistributedCountDownLatch of(Group group, String name, long count) {
        if (count < 0) {
            throw new IllegalArgumentException("invalid count " + count + ": use 0 or more");
        }
        return new DistributedCountDownLatch(Table.of(group, "objects.latches"), name, count);
    }

    /** Returns a view whose {@link #getCount} sends no message, and {@linkplain DistributedMap#local may be stale}. */
    public DistributedCountDownLatch local() {
        return new DistributedCountDownLatch(table.local(), name, count);
    }

    /** Returns a view whose writes are {@linkplain DistributedMap#unfenced not fenced}. */
    public DistributedCountDownLatch unfenced() {
        return new DistributedCountDownLatch(table.unfenced(), name, count);
    }

    /** Decrements the latch's count by one. */
    public void countDown() {
        byte[] value = ByteBuffer.allocate(Long.BYTES).putLong(count).array();
        // An earlier release writes and deletes only the row of the calls, so either row may be missing.
        List<Comparison> isInUse = Stream.of(key, countKey)
                .map(row -> Comparison.of(table.name(), row).version(Comparison.Operator.GREATER, 0))
                .toList();
        Transaction.Builder steps = Transaction.builder()
                .branch(
                        isInUse,
                        Transaction.builder().ifValue(table.name(), countKey, value),
                        Transaction.builder().put(table.name(), countKey, value))
                .add(table.name(), key, 1);
        table.awaitOwnWrites();
        Outcome<CommitResult> outcome = table.submit(steps, Deadline.forRequest());
        if (outcome.isRejected(DatabaseError.CONFLICT)) {
            checkCount(Deadline.forRequest());
        }
        outcome.orThrow();
    }

    /** Returns how many more calls of {@link #countDown} are needed to open the latch. */
    public long getCount() {
        return remaining(table.lookUp(key), Deadline.forRequest());
    }

    /** The {@linkplain org.consort.objects asynchronous} form of {@link #getCount}. */
    @Provisional
    public CompletableFuture<Long> getCountAsync() {
        return table.lookUpAsync(key, row -> remaining(row, Deadline.forRequest()));
    }

    /** Waits until the count is zero. */
    public void await() throws InterruptedException {
        await(Deadline.interruptible(Long.MAX_VALUE));
    }

    /** Waits until the count is zero. Returns false after the timeout. */
    public boolean await(Duration timeout) throws InterruptedException {
        return await(Deadline.interruptible(timeout));
    }

    private boolean await(Deadline deadline) throws InterruptedException {
        Optional<Boolean> isOpen = Optional.empty();
        if (table.session().succeeded(table.read(key, deadline.withGrace()))) {
            isOpen = table.await(
                    KeyRange.only(key),
                    event -> true,
                    deadline,
                    () -> Optional.of(remaining(table.get(key, deadline), deadline) == 0)
                            .filter(open -> open));
        }
        return Deadline.orInterrupted(isOpen).isPresent();
    }

    /**
     * Resets the latch to its full count, and frees its memory. Call it only after all waiters have passed, because any
     * remaining waiter would continue to wait.
     */
    public void delete() {
        table.commit(Transaction.builder().delete(table.name(), key).delete(table.name(), countKey));
    }

    private long remaining(Optional<Row> calls, Deadline deadline) {
        if (calls.isEmpty()) {
            return count;
        }
        checkCount(deadline);
        return Math.max(0, count - calls.get().number());
    }

    private void checkCount(Deadline deadline) {
        long inUse = table.get(countKey, deadline).map(Row::number).orElse(count);
        if (inUse != count) {
            throw new RejectedException(
                    DatabaseError.CONFLICT,
                    "latch '" + PlainText.line(name) + "' is in use with a count of " + inUse + ", not " + count
                            + ": use the same count everywhere, or delete the latch first");
        }
    }
}
