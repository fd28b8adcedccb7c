package org.consort.objects;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.consort.Group;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.Row;
import org.consort.database.Transaction;

/**
 * Lets threads wait until members of a group have counted down a number of times, like a {@link CountDownLatch}.
 *
 * <p>The group stores how often the latch was counted down, so no member has to initialize it. The latch does not
 * detect a member that dies before it counts down, so wait with a timeout. The {@linkplain org.consort.objects package}
 * describes threads, timeouts and errors.
 */
public final class DistributedCountDownLatch {

    private final Table table;
    private final Key key;
    private final long count;

    private DistributedCountDownLatch(Group group, String name, long count) {
        this.table = Table.of(group, "objects.latches");
        this.key = Table.key(name);
        this.count = count;
    }

    /**
     * Returns the latch of this name.
     *
     * @param count the number of calls of {@link #countDown} that open the latch. The number is not stored, so all
     *     members must pass the same number
     */
    public static DistributedCountDownLatch of(Group group, String name, long count) {
        if (count < 0) {
            throw new IllegalArgumentException("invalid count " + count + ": use 0 or more");
        }
        return new DistributedCountDownLatch(group, name, count);
    }

    /** Decrements the latch's count by one. */
    public void countDown() {
        table.commit(Transaction.builder().add(table.name(), key, 1));
    }

    /** Returns how many more calls of {@link #countDown} are needed to open the latch. The read is linearizable. */
    public long getCount() {
        return remaining(table.read(key));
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
                    () -> Optional.of(remaining(table.get(key, deadline)) == 0).filter(open -> open));
        }
        return Deadline.orInterrupted(isOpen).isPresent();
    }

    /**
     * Resets the latch to its full count, and frees its memory. Call it only after all waiters have passed, because any
     * remaining waiter would continue to wait.
     */
    public void delete() {
        table.commit(Transaction.builder().delete(table.name(), key));
    }

    private long remaining(Optional<Row> row) {
        return Math.max(0, count - row.map(Row::number).orElse(0L));
    }
}
