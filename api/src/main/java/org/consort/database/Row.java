package org.consort.database;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Optional;
import org.consort.MemberId;
import org.consort.PlainText;
import org.consort.Provisional;
import org.jspecify.annotations.Nullable;

/** A row as it was at some revision. */
public final class Row {

    private final Key key;
    private final ByteBuffer value;
    private final long revision;
    private final long createRevision;
    private final long version;
    private final long lease;
    private final Optional<MemberId> writer;

    /** Creates a row that keeps a read-only view of the value, without copying the bytes. */
    @Provisional
    public Row(
            Key key,
            ByteBuffer value,
            long revision,
            long createRevision,
            long version,
            long lease,
            Optional<MemberId> writer) {
        this.key = key;
        this.value = value.asReadOnlyBuffer();
        this.revision = revision;
        this.createRevision = createRevision;
        this.version = version;
        this.lease = lease;
        this.writer = writer;
    }

    /** Creates the first version of a row without a lease. */
    public Row(Key key, ByteBuffer value, long revision) {
        this(key, value, revision, revision, 1, 0, Optional.empty());
    }

    /** The row's key. */
    public Key key() {
        return key;
    }

    /** The row's value. Each call returns a new read-only view. */
    public ByteBuffer value() {
        return value.asReadOnlyBuffer();
    }

    /** The revision of the write that set this value. */
    public long revision() {
        return revision;
    }

    /** The revision of the write that created the row. */
    public long createRevision() {
        return createRevision;
    }

    /**
     * Returns the row's version, which is 1 when the row is created, and increases by one with each revision that
     * writes the row.
     */
    public long version() {
        return version;
    }

    /** The ID of the row's {@linkplain Database#grantLease(String, java.time.Duration) lease}; 0 if it has none. */
    public long lease() {
        return lease;
    }

    /** The member that submitted the write, as the log records it; empty if the write is not committed yet. */
    public Optional<MemberId> writer() {
        return writer;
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
            throw new IllegalStateException("row " + PlainText.line(key.toString()) + " has " + value.remaining()
                    + " bytes, so it is not a number");
        }
        return value().getLong();
    }

    /** A human-readable description of the row. */
    @Override
    public String toString() {
        return key + "@" + revision + "[" + value.remaining() + " bytes]";
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Row that
                && key.equals(that.key)
                && value.equals(that.value)
                && revision == that.revision
                && createRevision == that.createRevision
                && version == that.version
                && lease == that.lease
                && writer.equals(that.writer);
    }

    @Override
    public int hashCode() {
        return Objects.hash(key, value, revision, createRevision, version, lease, writer);
    }
}
