package org.consort.database;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;

/** One step of a {@link Transaction}. Use {@link Transaction#builder} to create and validate steps. */
public sealed interface TransactionStep {

    /** A step that reads or writes one table. */
    sealed interface OnTable extends TransactionStep {

        /** The name of the table. */
        String table();
    }

    /** Continues only if the lock is still held. */
    record IfHeld(LockHandle lock) implements TransactionStep {}

    /** Continues only if the row has this revision; 0 if the row must not exist. */
    record IfRevision(String table, Key key, long revision) implements OnTable {}

    /** Continues only if the row exists and has this value. */
    record IfValue(String table, Key key, ByteBuffer value) implements OnTable {}

    /** Continues only if nothing in the range was written after this revision. */
    record IfUnchanged(String table, KeyRange range, long since) implements OnTable {}

    /** Writes a row. */
    record Put(String table, Key key, ByteBuffer value, Optional<Duration> timeToLive) implements OnTable {}

    /** Deletes a row, if it exists. */
    record Delete(String table, Key key) implements OnTable {}

    /** Deletes the rows of a range. */
    record DeleteRange(String table, KeyRange range) implements OnTable {}

    /** Adds to a number; continues only if the sum is not less than {@code minimum}. */
    record Add(String table, Key key, long delta, long minimum) implements OnTable {}

    /** Reads a row, as it is after the previous steps. */
    record Get(String table, Key key) implements OnTable {}
}
