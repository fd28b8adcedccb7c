package org.consort.objects;

import static java.util.Objects.requireNonNull;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.consort.Group;
import org.consort.Outcome;
import org.consort.database.CommitResult;
import org.consort.database.Key;
import org.consort.database.Transaction;

/**
 * Generates positive IDs that are unique within a group. It reserves them in blocks, so most calls send no message.
 *
 * <p>The IDs of one generator object increase. Those of different objects and members are not ordered, and there are gaps. The first block has 64
 * IDs, and each further one is twice as large, up to about a million. So keep the object, and do not create one for each ID.
 *
 * <p><b>IDs repeat if the group loses its state.</b> If they outlive the group, make it durable. The {@linkplain org.consort.objects package}
 * describes threads and errors.
 */
public final class IdGenerator {

    private static final long FIRST_BLOCK = 64;
    private static final long LARGEST_BLOCK = 1 << 20;

    private final Table table;
    private final Key key;
    private final AtomicReference<Block> block = new AtomicReference<>(new Block(new AtomicLong(), 0, FIRST_BLOCK / 2));

    /** The IDs after {@code used}, up to and including {@code last}. */
    private record Block(AtomicLong used, long last, long size) {}

    private IdGenerator(Group group, String name) {
        this.table = Table.of(group, "objects.ids");
        this.key = Table.key(name);
    }

    /** Returns a generator for the sequence of this name. */
    public static IdGenerator of(Group group, String name) {
        return new IdGenerator(group, name);
    }

    /** Returns the next ID. Waits for the group when the block is used up. */
    public long next() {
        while (true) {
            Block current = requireNonNull(block.get());
            long id = current.used().incrementAndGet();
            if (id <= current.last()) {
                return id;
            }
            // Threads that get here together reserve a block each, and the first one counts. So none waits for
            // another's timeout.
            block.compareAndSet(current, reserve(Math.min(2 * current.size(), LARGEST_BLOCK)));
        }
    }

    private Block reserve(long size) {
        Deadline deadline = Deadline.forRequest();
        Outcome<CommitResult> outcome;
        do {
            // After an unknown outcome, a block may stay unused.
            outcome = table.submit(Transaction.builder().add(table.name(), key, size), deadline);
        } while (outcome instanceof Outcome.Unknown && !deadline.isOver());
        long last = DistributedCounter.sum(outcome.orThrow());
        return new Block(new AtomicLong(last - size), last, size);
    }
}
