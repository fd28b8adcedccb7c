package org.consort.database;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.consort.MemberId;

/**
 * A row as it was at some revision.
 *
 * @param key its key
 * @param value its value; read-only
 * @param revision the revision of the write that set this value
 * @param createRevision the revision of the write that created the row
 * @param version 1 when the row is created, and one more with each revision that writes it
 * @param lease the ID of its {@linkplain Database#grantLease(String, java.time.Duration) lease}; 0 if it has none
 * @param writer the member that submitted the write, as the log records it; empty if the write is not committed yet
 */
public record Row(
        Key key,
        ByteBuffer value,
        long revision,
        long createRevision,
        long version,
        long lease,
        Optional<MemberId> writer) {

    /** Takes a read-only view of the value. */
    public Row {
        value = value.asReadOnlyBuffer();
    }

    /** Creates the first version of a row without a lease. */
    public Row(Key key, ByteBuffer value, long revision) {
        this(key, value, revision, revision, 1, 0, Optional.empty());
    }

    /** The value; each call returns a new view. */
    @Override
    public ByteBuffer value() {
        return value.asReadOnlyBuffer();
    }

    /** The value, decoded as UTF-8. */
    public String text() {
        return StandardCharsets.UTF_8.decode(value()).toString();
    }

    /**
     * The value as a number, in the format of {@link Transaction.Builder#add}: eight bytes, big-endian.
     *
     * @throws IllegalStateException if it does not have eight bytes
     */
    public long number() {
        if (value.remaining() != Long.BYTES) {
            throw new IllegalStateException(
                    "row " + key + " has " + value.remaining() + " bytes, so it is not a number");
        }
        return value().getLong();
    }

    /** A human-readable description of the row. */
    @Override
    public String toString() {
        return key + "@" + revision + "[" + value.remaining() + " bytes]";
    }
}
