package org.consort.database;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * A transaction whose reads and writes are known before it begins. It is one log entry, and every member executes it completely or not at
 * all. Its steps run in order, and each sees what the previous steps have written. If the condition of a step does not hold, the whole
 * transaction is refused. Immutable.
 *
 * @param steps the steps, 1 to {@value #MAX_STEPS}
 * @param lock the lock under which it writes; without one, it can write only keys that are not locked
 * @param unlocks whether the transaction also releases the lock, if it is executed
 */
public record Transaction(List<TransactionStep> steps, Optional<LockHandle> lock, boolean unlocks) {

    /** Maximum number of steps. */
    public static final int MAX_STEPS = 4096;

    /** Maximum number of rows that one step deletes. */
    public static final int MAX_RANGE_ROWS = 4096;

    /** Maximum size of a value, in bytes. */
    public static final int MAX_VALUE_BYTES = 1 << 20;

    /** Maximum size of all keys and values, in bytes. */
    public static final int MAX_BYTES = 4 << 20;

    /**
     * Checks the bounds.
     *
     * @throws IllegalArgumentException if there is no step, or too many, or too many bytes
     */
    public Transaction {
        steps = List.copyOf(steps);
        if (steps.isEmpty() || steps.size() > MAX_STEPS) {
            throw new IllegalArgumentException(
                    "a transaction must have 1 to " + MAX_STEPS + " steps, not " + steps.size());
        }
        if (unlocks && lock.isEmpty()) {
            throw new IllegalArgumentException("a transaction without a lock has none to release");
        }
        long bytes = steps.stream().mapToLong(Transaction::bytesOf).sum();
        if (bytes > MAX_BYTES) {
            throw new IllegalArgumentException("a transaction of " + bytes + " bytes exceeds the limit of " + MAX_BYTES
                    + ": split it into several transactions under one lock");
        }
    }

    /** Starts a transaction. */
    public static Builder builder() {
        return new Builder();
    }

    private static long bytesOf(TransactionStep step) {
        if (step instanceof TransactionStep.Put put) {
            return (long) put.key().length() + put.value().remaining();
        }
        return step instanceof TransactionStep.IfValue value
                ? (long) value.key().length() + value.value().remaining()
                : Key.LIMIT / 16;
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
         * Continues only if a lock is still held, by any member. Otherwise the transaction is rejected with {@link DatabaseError#STALE_TOKEN}.
         * This fences writes to rows that the lock does not cover. To write the locked rows themselves, use {@link #withLock}.
         */
        public Builder ifHeld(LockHandle handle) {
            return add(new TransactionStep.IfHeld(Objects.requireNonNull(handle, "handle")));
        }

        /** Continues only if there is no such row. */
        public Builder ifAbsent(String table, Key key) {
            return ifRevision(table, key, 0);
        }

        /** Continues only if the row exists and has this value. */
        public Builder ifValue(String table, Key key, byte[] value) {
            return add(new TransactionStep.IfValue(table, checked(key), checked(value)));
        }

        /** Continues only if nothing in the range was written after this revision, and the revision has not been compacted. */
        public Builder ifUnchanged(String table, KeyRange range, long since) {
            return add(new TransactionStep.IfUnchanged(table, range, checked(since)));
        }

        /**
         * Writes a row.
         *
         * @throws IllegalArgumentException if the key is empty or the value larger than {@link #MAX_VALUE_BYTES}
         */
        public Builder put(String table, Key key, byte[] value) {
            return add(new TransactionStep.Put(table, checked(key), checked(value), Optional.empty()));
        }

        /**
         * Writes a row that is deleted when its time to live expires. The oldest member's clock measures the time, and the deletion may be
         * a few tenths of a second late.
         *
         * @throws IllegalArgumentException if the key is empty, the value too large, or the time not from 1 ms to
         *     {@link LockRequest#MAX_DURATION}
         */
        public Builder put(String table, Key key, byte[] value, Duration timeToLive) {
            if (timeToLive.compareTo(Duration.ofMillis(1)) < 0 || timeToLive.compareTo(LockRequest.MAX_DURATION) > 0) {
                throw new IllegalArgumentException("invalid time to live " + timeToLive + ": use 1 ms to "
                        + LockRequest.MAX_DURATION.toDays() + " days");
            }
            return add(new TransactionStep.Put(table, checked(key), checked(value), Optional.of(timeToLive)));
        }

        /** Deletes a row, if it exists. */
        public Builder delete(String table, Key key) {
            return add(new TransactionStep.Delete(table, checked(key)));
        }

        /** Deletes the rows of a range. The transaction fails if there are more than {@value Transaction#MAX_RANGE_ROWS}. */
        public Builder delete(String table, KeyRange range) {
            return add(new TransactionStep.DeleteRange(table, range));
        }

        /**
         * Adds to the number in a row; see {@link Row#number}. A missing row counts as 0. The new row is returned in
         * {@link CommitResult#rows}.
         */
        public Builder add(String table, Key key, long delta) {
            return add(table, key, delta, Long.MIN_VALUE);
        }

        /** Like {@link #add(String, Key, long)}, but continues only if the sum is at least {@code minimum} and does not overflow. */
        public Builder add(String table, Key key, long delta, long minimum) {
            return add(new TransactionStep.Add(table, checked(key), delta, minimum));
        }

        /** Reads a row as it is after the previous steps. The row is returned in {@link CommitResult#rows}. */
        public Builder get(String table, Key key) {
            return add(new TransactionStep.Get(table, checked(key)));
        }

        /** Writes under a lock: everything that is written must be in its exclusive scopes, and the lock must still be held. */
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

        private static ByteBuffer checked(byte[] value) {
            if (value.length > MAX_VALUE_BYTES) {
                throw new IllegalArgumentException("a value of " + value.length + " bytes exceeds the limit of "
                        + MAX_VALUE_BYTES + ": split it into several rows and write them in one transaction");
            }
            return ByteBuffer.wrap(value.clone()).asReadOnlyBuffer();
        }
    }
}
