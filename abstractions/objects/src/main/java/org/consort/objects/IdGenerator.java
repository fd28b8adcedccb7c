package org.consort.objects;

import static java.util.Objects.requireNonNull;

import java.util.Optional;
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
 * <p>The IDs of one generator object increase. IDs from different generator objects or members are not ordered, and
 * there are gaps. The first block has 64 IDs, and each further block is twice as large, up to about a million. So keep
 * the object, and do not create one for each ID.
 *
 * <p>IDs do not repeat even if the group loses its state. Like
 * {@linkplain org.consort.database.ExtendedDatabase#tokenBase fencing tokens}, they start from the time at which the
 * group was bootstrapped, which leaves room for a billion IDs a second. So they have 19 digits: put them into JSON as
 * strings. The {@linkplain org.consort.objects package} describes threads and errors.
 */
public final class IdGenerator {

    private static final long FIRST_BLOCK = 64;
    private static final long LARGEST_BLOCK = 1 << 20;
    private static final long IDS_PER_TOKEN = 256;

    private final Table table;
    private final Key key;
    private final AtomicReference<Block> block = new AtomicReference<>(new Block(new AtomicLong(), 0, FIRST_BLOCK / 2));

    /** The IDs after {@code used}, up to and including {@code last}. */
    private record Block(AtomicLong used, long last, long size) {}

    private IdGenerator(Group group, String name) {
        this.table = Table.of(group, "objects.ids").unfenced();
        this.key = Table.key(name);
    }

    /** Returns a generator for the group's ID sequence with the given name. */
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
            replace(current);
        }
    }

    /**
     * Replaces an exhausted block. One thread reserves the next block while the other threads wait. If the deadline
     * passes first, the method returns and its caller tries again.
     */
    private void replace(Block usedUp) {
        Deadline deadline = Deadline.forRequest();
        table.session().inTurn(this, deadline, () -> {
            if (usedUp.equals(block.get())) {
                block.set(reserve(Math.min(2 * usedUp.size(), LARGEST_BLOCK), deadline));
            }
            return Optional.empty();
        });
    }

    private Block reserve(long size, Deadline deadline) {
        Outcome<CommitResult> outcome;
        long base;
        do {
            // Discard a block and reserve another if the outcome is unknown, or if the token base changed during the
            // request, so that the block's base is uncertain.
            base = table.database().tokenBase();
            outcome = table.submit(Transaction.builder().add(table.name(), key, size), deadline);
        } while (outcome.isDone()
                ? base != table.database().tokenBase()
                : outcome instanceof Outcome.Unknown && !deadline.isOver());
        long last = base * IDS_PER_TOKEN + DistributedCounter.sum(outcome.orThrow());
        return new Block(new AtomicLong(last - size), last, size);
    }
}
