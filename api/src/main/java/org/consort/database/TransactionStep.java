package org.consort.database;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.consort.Provisional;

/** One step of a {@link Transaction}. Use {@link Transaction#builder} to create and validate steps. */
@Provisional
public sealed interface TransactionStep {

    /** A step that reads or writes one table. */
    sealed interface OnTable extends TransactionStep {

        /** The name of the table. */
        String table();
    }

    /** A step that lets the transaction continue only if the lock is still held. */
    record IfHeld(LockHandle lock) implements TransactionStep {}

    /** Continues only if the row has this revision; 0 if the row must not exist. */
    record IfRevision(String table, Key key, long revision) implements OnTable {}

    /** Continues only if the row exists and has this value. */
    record IfValue(String table, Key key, ByteBuffer value) implements OnTable {

        /** Copies the value. */
        public IfValue {
            value = Transaction.copy(value);
        }

        /** Returns the value as a read-only buffer with its own position. */
        @Override
        public ByteBuffer value() {
            return value.asReadOnlyBuffer();
        }
    }

    /** Continues only if nothing in the range was written after this revision. */
    record IfUnchanged(String table, KeyRange range, long since) implements OnTable {}

    /** Writes a row. The row may have a time to live or a lease (0 means no lease), but not both. */
    record Put(String table, Key key, ByteBuffer value, Optional<Duration> timeToLive, long lease) implements OnTable {

        /** Copies the value. */
        public Put {
            value = Transaction.copy(value);
        }

        /** Returns the value as a read-only buffer with its own position. */
        @Override
        public ByteBuffer value() {
            return value.asReadOnlyBuffer();
        }
    }

    /**
     * Updates an existing row. If {@code value} or {@code lease} is empty, the row keeps its current value or lease.
     */
    record Update(String table, Key key, Optional<ByteBuffer> value, OptionalLong lease) implements OnTable {

        /** Copies the value. */
        public Update {
            value = value.map(Transaction::copy);
        }

        /** Returns the new value, if there is one, as a read-only buffer with its own position. */
        @Override
        public Optional<ByteBuffer> value() {
            return value.map(ByteBuffer::asReadOnlyBuffer);
        }
    }

    /** Deletes a row, if it exists. */
    record Delete(String table, Key key) implements OnTable {}

    /** Deletes the rows of a range. */
    record DeleteRange(String table, KeyRange range) implements OnTable {}

    /** Adds {@code delta} to the number in a row; continues only if the sum is not less than {@code minimum}. */
    record Add(String table, Key key, long delta, long minimum) implements OnTable {}

    /** Continues only if nobody holds an exclusive turn (an advisory lock for optimistic writers) for the row. */
    record IfNoTurn(String table, Key key) implements OnTable {}

    /** A step that appends a row to the queue whose keys begin with the given prefix. */
    record Enqueue(String table, Key prefix, ByteBuffer value) implements OnTable {

        /** Copies the value. */
        public Enqueue {
            value = Transaction.copy(value);
        }

        /** Returns the value as a read-only buffer with its own position. */
        @Override
        public ByteBuffer value() {
            return value.asReadOnlyBuffer();
        }
    }

    /** Claims the first free row in the queue of a prefix. */
    record Claim(String table, Key prefix) implements OnTable {}

    /** A step that frees a claimed row of a queue, so that the row can be claimed again. */
    record Requeue(String table, Key key) implements OnTable {}

    /** Makes a row that the transaction has written end with the sending member. */
    record MakeEphemeral(String table, Key key) implements OnTable {}

    /** Deletes a row if it is an ephemeral row of the sending member. */
    record DeleteEphemeral(String table, Key key) implements OnTable {}

    /** Lets the database evict a row that the transaction has written, and limits the table's evictable rows. */
    record MakeEvictable(String table, Key key, int maxRows) implements OnTable {}

    /** Reads a row, as it is after the previous steps. */
    record Get(String table, Key key) implements OnTable {}

    /**
     * Reads and counts the rows of a range at a revision. Revision 0 reads the rows as they are after the previous
     * steps.
     */
    record Scan(String table, KeyRange range, int limit, long revision) implements OnTable {}

    /** Runs one list of steps if all conditions hold, and the other list otherwise. */
    record Branch(List<Comparison> conditions, List<TransactionStep> then, List<TransactionStep> otherwise)
            implements TransactionStep {

        /** Copies the lists. */
        public Branch {
            conditions = List.copyOf(conditions);
            then = List.copyOf(then);
            otherwise = List.copyOf(otherwise);
        }
    }
}
