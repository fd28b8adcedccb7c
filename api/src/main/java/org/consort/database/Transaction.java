package org.consort.database;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import org.consort.Provisional;
import org.jspecify.annotations.Nullable;

/**
 * A transaction whose reads and writes are known before it begins. It is one log entry, and every member executes it
 * completely or not at all. Its steps run in order, and each sees what the previous steps have written. If the
 * condition of an {@code if} step does not hold, the whole transaction is refused. A {@linkplain Builder#branch branch}
 * selects other steps instead. Immutable.
 */
public final class Transaction {

    /** Maximum number of steps, including those in branches, and their conditions. */
    public static final int MAX_STEPS = 4096;

    /** Maximum nesting of branches. */
    public static final int MAX_DEPTH = 64;

    /**
     * Maximum number of rows in all ranges that a transaction deletes, scans or compares.
     * {@link ExtendedDatabase#submitLarge} allows more.
     */
    public static final int MAX_RANGE_ROWS = 1 << 18;

    /** The number of bytes that {@link Builder#enqueue} appends to its prefix. */
    public static final int SEQUENCE_BYTES = Long.BYTES + Short.BYTES;

    /** Maximum size of a value, in bytes. */
    public static final int MAX_VALUE_BYTES = 3 << 19;

    /** The maximum total size of the keys and values in one transaction, in bytes. */
    public static final int MAX_BYTES = 4 << 20;

    private final List<TransactionStep> steps;
    private final Optional<LockHandle> lock;
    private final boolean unlocks;

    /**
     * Checks the bounds.
     *
     * @throws IllegalArgumentException if there is no step, or too many, or too many bytes
     */
    @Provisional
    public Transaction(List<TransactionStep> steps, Optional<LockHandle> lock, boolean unlocks) {
        steps = List.copyOf(steps);
        Size size = new Size();
        size.add(steps, 0);
        if (steps.isEmpty() || size.steps > MAX_STEPS) {
            throw new IllegalArgumentException(
                    "a transaction must have 1 to " + MAX_STEPS + " steps, not " + size.steps);
        }
        if (unlocks && lock.isEmpty()) {
            throw new IllegalArgumentException("a transaction without a lock has none to release");
        }
        if (size.bytes > MAX_BYTES) {
            throw new IllegalArgumentException("a transaction of " + size.bytes + " bytes exceeds the limit of "
                    + MAX_BYTES + ": split it into several transactions under one lock");
        }
        this.steps = steps;
        this.lock = lock;
        this.unlocks = unlocks;
    }

    /** The steps, 1 to {@value #MAX_STEPS}. */
    @Provisional
    public List<TransactionStep> steps() {
        return steps;
    }

    /** The lock under which the transaction writes; without one, it can write only keys that are not locked. */
    public Optional<LockHandle> lock() {
        return lock;
    }

    /** Returns true if executing the transaction also releases the lock. */
    public boolean unlocks() {
        return unlocks;
    }

    /** Returns a builder for a new transaction. */
    public static Builder builder() {
        return new Builder();
    }

    static ByteBuffer copy(ByteBuffer value) {
        if (value.remaining() > MAX_VALUE_BYTES) {
            throw new IllegalArgumentException("a value of " + value.remaining() + " bytes exceeds the limit of "
                    + MAX_VALUE_BYTES + ": split it into several rows and write them in one transaction");
        }
        return ByteBuffer.allocate(value.remaining())
                .put(value.duplicate())
                .flip()
                .asReadOnlyBuffer();
    }

    /**
     * Counts the steps and bytes of a transaction for the limit checks. Both alternatives of each branch are counted.
     */
    private static final class Size {

        private static final int OTHER_STEP_BYTES = 64;

        private long steps;
        private long bytes;

        void add(List<TransactionStep> more, int depth) {
            if (depth > MAX_DEPTH) {
                throw new IllegalArgumentException("branches are nested more than " + MAX_DEPTH + " deep");
            }
            steps += more.size();
            for (TransactionStep step : more) {
                bytes += bytesOf(step);
                // Stop descending once the step limit is exceeded. Branches may share their steps, so counting all
                // steps could take exponential time.
                if (step instanceof TransactionStep.Branch branch && steps <= MAX_STEPS) {
                    steps += branch.conditions().size();
                    branch.conditions()
                            .forEach(condition -> bytes += condition.value().remaining());
                    add(branch.then(), depth + 1);
                    add(branch.otherwise(), depth + 1);
                }
            }
        }

        private static long bytesOf(TransactionStep step) {
            if (step instanceof TransactionStep.Put put) {
                return (long) put.key().length() + put.value().remaining();
            }
            if (step instanceof TransactionStep.Enqueue enqueue) {
                return (long) enqueue.prefix().length() + enqueue.value().remaining();
            }
            if (step instanceof TransactionStep.Update update) {
                return (long) update.key().length()
                        + update.value().map(ByteBuffer::remaining).orElse(0);
            }
            return step instanceof TransactionStep.IfValue value
                    ? (long) value.key().length() + value.value().remaining()
                    : OTHER_STEP_BYTES;
        }
    }

    /** Builds a transaction step by step. Not thread-safe. */
    public static final class Builder {

        private final List<TransactionStep> steps = new ArrayList<>();
        private Optional<LockHandle> lock = Optional.empty();
        private boolean unlocks;

        private Builder() {}

        /** Continues only if the row has this revision; 0 if the row must not exist. */
        public Builder ifRevision(String table, Key key, long revision) {
            return add(new TransactionStep.IfRevision(table, checked(key), checked(revision)));
        }

        /**
         * Continues only if a lock is still held, by any member. Otherwise the transaction is rejected with
         * {@link DatabaseError#STALE_TOKEN}. This fences writes to rows that the lock does not cover. To write the
         * locked rows themselves, use {@link #withLock}.
         */
        public Builder ifHeld(LockHandle handle) {
            return add(new TransactionStep.IfHeld(Objects.requireNonNull(handle, "handle")));
        }

        /**
         * Continues only if nobody holds an exclusive {@linkplain ExtendedDatabase#acquireTurn turn} for the row.
         * Otherwise the transaction is rejected with {@link DatabaseError#LOCKED}. A turn for the whole table does not
         * count.
         */
        @Provisional
        public Builder ifNoTurn(String table, Key key) {
            return add(new TransactionStep.IfNoTurn(table, checked(key)));
        }

        /** Adds a step that lets the transaction continue only if the row does not exist. */
        public Builder ifAbsent(String table, Key key) {
            return ifRevision(table, key, 0);
        }

        /** Continues only if the row exists and has this value. */
        public Builder ifValue(String table, Key key, byte[] value) {
            return add(new TransactionStep.IfValue(table, checked(key), ByteBuffer.wrap(value)));
        }

        /**
         * Continues only if nothing in the range was written after this revision, and the revision has not been
         * compacted.
         */
        public Builder ifUnchanged(String table, KeyRange range, long since) {
            return add(new TransactionStep.IfUnchanged(table, range, checked(since)));
        }

        /**
         * Writes a row.
         *
         * @throws IllegalArgumentException if the key is empty or the value larger than {@link #MAX_VALUE_BYTES}
         */
        public Builder put(String table, Key key, byte[] value) {
            return add(new TransactionStep.Put(table, checked(key), ByteBuffer.wrap(value), Optional.empty(), 0));
        }

        /**
         * Writes a row that is deleted when its time to live expires. The oldest member's clock measures the time, and
         * the deletion may be a few tenths of a second late. Time during which the group is blocked or down counts
         * towards the time to live. Downtime is measured with the wall clocks of the members that recover the group, so
         * the row expires early if all of these clocks are ahead.
         *
         * @throws IllegalArgumentException if the key is empty, the value too large, or the time not from 1 ms to
         *     {@link LockRequest#MAX_DURATION}
         */
        public Builder put(String table, Key key, byte[] value, Duration timeToLive) {
            if (timeToLive.compareTo(Duration.ofMillis(1)) < 0 || timeToLive.compareTo(LockRequest.MAX_DURATION) > 0) {
                throw new IllegalArgumentException("invalid time to live " + timeToLive + ": use 1 ms to "
                        + LockRequest.MAX_DURATION.toDays() + " days");
            }
            return add(
                    new TransactionStep.Put(table, checked(key), ByteBuffer.wrap(value), Optional.of(timeToLive), 0));
        }

        /**
         * Writes a row that is deleted when a {@linkplain Database#grantLease(String, Duration) lease} of its table
         * ends. The transaction is rejected with {@link DatabaseError#NO_SUCH_LEASE} if the lease has already ended. A
         * later {@code put} detaches the row from the lease.
         *
         * @param lease the lease's ID; 0 for none
         */
        public Builder putWithLease(String table, Key key, byte[] value, long lease) {
            return add(new TransactionStep.Put(table, checked(key), ByteBuffer.wrap(value), Optional.empty(), lease));
        }

        /**
         * Updates the value, the lease, or both, of a row that must already exist.
         *
         * @param value the new value; if empty, the row keeps its value
         * @param lease the ID of the new lease, or 0 for none; if empty, the row keeps its lease or its time to live
         */
        public Builder update(String table, Key key, Optional<byte[]> value, OptionalLong lease) {
            return add(new TransactionStep.Update(
                    table, checked(key), value.map(ByteBuffer::wrap), Objects.requireNonNull(lease, "lease")));
        }

        /** Adds a step that deletes a row, if it exists. */
        public Builder delete(String table, Key key) {
            return add(new TransactionStep.Delete(table, checked(key)));
        }

        /**
         * Deletes the rows of a range. Their number is returned in {@link CommitResult#ranges}. See
         * {@link Transaction#MAX_RANGE_ROWS}.
         */
        public Builder delete(String table, KeyRange range) {
            return add(new TransactionStep.DeleteRange(table, range));
        }

        /**
         * Adds to the number in a row; see {@link Row#number}. A missing row counts as 0. The new row is returned in
         * {@link CommitResult#rows}.
         *
         * <p>The transaction is rejected with {@link DatabaseError#CONFLICT} if the row does not have eight bytes, or
         * if another step than an addition has written eight bytes of printable UTF-8. No number between
         * -7×10<sup>17</sup> and 6×10<sup>17</sup> looks like text. To set a row to any number, delete it and add.
         */
        public Builder add(String table, Key key, long delta) {
            return add(table, key, delta, Long.MIN_VALUE);
        }

        /**
         * Like {@link #add(String, Key, long)}, but continues only if the sum is at least {@code minimum} and does not
         * overflow.
         */
        public Builder add(String table, Key key, long delta, long minimum) {
            return add(new TransactionStep.Add(table, checked(key), delta, minimum));
        }

        /**
         * Appends a free (unclaimed) row to a queue. Its key is the prefix, followed by a sequence number. Later
         * transactions can {@link #claim} it. If a step such as {@code put} overwrites the row, it becomes an ordinary
         * row.
         *
         * @throws IllegalArgumentException if the prefix is empty or leaves no room for {@link #SEQUENCE_BYTES}, or the
         *     value is too large
         */
        public Builder enqueue(String table, Key prefix, byte[] value) {
            if (prefix.length() > Key.LIMIT - SEQUENCE_BYTES) {
                throw new IllegalArgumentException("a prefix of " + prefix.length() + " bytes is too long: use at most "
                        + (Key.LIMIT - SEQUENCE_BYTES));
            }
            return add(new TransactionStep.Enqueue(table, checked(prefix), ByteBuffer.wrap(value)));
        }

        /**
         * Claims the first free row with this prefix for this member. {@link CommitResult#rows} has the row, or an
         * empty element if none is free. The row is freed by {@link #requeue}, or when the member leaves the view. The
         * first time that a row is freed, it keeps its place in the queue. Each later time, it moves to the back of the
         * queue.
         *
         * <p>Claiming and freeing each write a version with the same value. So a free row's {@link Row#version} is odd,
         * and the version of a claimed row is twice the number of times it has been claimed. Use {@link #ifRevision} to
         * check that a claim still holds.
         */
        public Builder claim(String table, Key prefix) {
            return add(new TransactionStep.Claim(table, checked(prefix)));
        }

        /**
         * Frees a claimed row, so that it can be claimed again. Continues only if an earlier transaction has claimed
         * the row.
         */
        public Builder requeue(String table, Key key) {
            return add(new TransactionStep.Requeue(table, checked(key)));
        }

        /**
         * Makes a row that a previous step has written <em>ephemeral</em>: it expires when this member leaves the view.
         * {@code update} and {@code add} keep it so, at any member, while {@code put} makes it an ordinary row. This
         * step and the next two need level 2 of the database.
         */
        @Provisional
        public Builder makeEphemeral(String table, Key key) {
            return add(new TransactionStep.MakeEphemeral(table, checked(key)));
        }

        /** Deletes a row if it is an {@linkplain #makeEphemeral ephemeral} row of this member. */
        @Provisional
        public Builder deleteEphemeral(String table, Key key) {
            return add(new TransactionStep.DeleteEphemeral(table, checked(key)));
        }

        /**
         * Makes a row that a previous step has written <em>evictable</em>. Such rows expire, the least recently written
         * first, when their table exceeds its quota, or the database is three quarters full. A transaction never evicts
         * the rows that it writes. {@code update} and {@code add} keep a row evictable, while {@code put} makes it an
         * ordinary row.
         *
         * @param maxRows how many evictable rows the table may have after this transaction; at least 1
         */
        @Provisional
        public Builder makeEvictable(String table, Key key, int maxRows) {
            if (maxRows < 1) {
                throw new IllegalArgumentException("invalid maximum of " + maxRows + " rows: use at least 1");
            }
            return add(new TransactionStep.MakeEvictable(table, checked(key), maxRows));
        }

        /** Reads a row as it is after the previous steps. The row is returned in {@link CommitResult#rows}. */
        public Builder get(String table, Key key) {
            return add(new TransactionStep.Get(table, checked(key)));
        }

        /**
         * Reads the first rows of a range, as they are after the previous steps, and counts all of them. The result is
         * returned in {@link CommitResult#ranges}.
         *
         * @param limit the maximum number of rows to return; 0 to count only
         */
        public Builder scan(String table, KeyRange range, int limit) {
            return scanAt(0, table, range, limit);
        }

        /**
         * Like {@link #scan}, but reads an earlier revision. The transaction is rejected with
         * {@link DatabaseError#COMPACTED} or {@link DatabaseError#FUTURE_REVISION} if the revision can't be read.
         *
         * @param revision 0 for the same result as {@link #scan}
         */
        public Builder scanAt(long revision, String table, KeyRange range, int limit) {
            if (limit < 0) {
                throw new IllegalArgumentException("invalid scan limit " + limit + ": it must not be negative");
            }
            return add(new TransactionStep.Scan(table, range, limit, checked(revision)));
        }

        /**
         * Runs the steps of {@code then} if all conditions hold, and those of {@code otherwise} if not. The members
         * decide this when they apply the entry, so concurrent writers cause no conflict. Conditions see the rows as
         * they were <em>before the transaction</em>. The decision is returned in {@link CommitResult#branches}.
         *
         * @param then a builder whose current steps are copied; it may be empty, and so may {@code otherwise}
         * @throws IllegalArgumentException if one of the builders has a lock
         */
        public Builder branch(List<Comparison> conditions, Builder then, Builder otherwise) {
            if (then.lock.isPresent() || otherwise.lock.isPresent()) {
                throw new IllegalArgumentException(
                        "a branch can't have its own lock: give it to the whole transaction");
            }
            return add(new TransactionStep.Branch(conditions, then.steps, otherwise.steps));
        }

        /**
         * Makes the transaction write under a lock. Every key that is written must be in the lock's exclusive scopes,
         * and the lock must still be held.
         */
        public Builder withLock(LockHandle handle) {
            lock = Optional.of(handle);
            return this;
        }

        /** Writes under a lock, and releases it in the same log entry. */
        public Builder withLockThenUnlock(LockHandle handle) {
            unlocks = true;
            return withLock(handle);
        }

        /**
         * Builds the transaction.
         *
         * @throws IllegalArgumentException if there is no step, or too many, or too many bytes
         */
        public Transaction build() {
            return new Transaction(steps, lock, unlocks);
        }

        /** True if no step has been added. */
        public boolean isEmpty() {
            return steps.isEmpty();
        }

        private Builder add(TransactionStep step) {
            steps.add(step);
            return this;
        }

        private static Key checked(Key key) {
            if (key.length() == 0) {
                throw new IllegalArgumentException("the key is empty: use 1 to " + Key.LIMIT + " bytes");
            }
            return key;
        }

        private static long checked(long revision) {
            if (revision < 0) {
                throw new IllegalArgumentException("invalid revision " + revision + ": use one that was read, or 0");
            }
            return revision;
        }
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Transaction that
                && steps.equals(that.steps)
                && lock.equals(that.lock)
                && unlocks == that.unlocks;
    }

    @Override
    public int hashCode() {
        return Objects.hash(steps, lock, unlocks);
    }

    @Override
    public String toString() {
        return "Transaction[steps=%s, lock=%s, unlocks=%s]".formatted(steps, lock, unlocks);
    }
}
