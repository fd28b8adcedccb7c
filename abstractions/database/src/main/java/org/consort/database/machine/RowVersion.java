package org.consort.database.machine;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import org.consort.MemberId;
import org.consort.database.Transaction;
import org.jspecify.annotations.Nullable;

/**
 * The version of a row that one write created. Immutable, except that its links to other versions are cut once those
 * versions can no longer be read.
 */
final class RowVersion {

    static final byte PUT = 0;
    static final byte DELETED = 1;
    static final byte EXPIRED = 2;
    /**
     * The kind of a marker version that notifies watches that the table was dropped. The marker's key has no meaning.
     */
    static final byte DROPPED = 3;
    /** The kind of a queue row that no member has claimed. */
    static final byte QUEUED = 4;
    /** The kind of a queue row that has been claimed. The version's writer is the claiming member. */
    static final byte CLAIMED = 5;
    /** Like {@link #DROPPED}, but the table had no rows, so watches have missed nothing. */
    static final byte DROPPED_UNUSED = 6;
    /** Like {@link #PUT}, for the result of an {@link Addition} whose bytes could be mistaken for text. */
    static final byte NUMBER = 7;
    /** The kind of a row that ends with a member, which is the version's writer. */
    static final byte EPHEMERAL = 8;
    /** The kind of a row that makes room for others; see {@link EvictableRows}. */
    static final byte EVICTABLE = 9;

    static final byte[] NO_VALUE = {};

    /** The order of rows in a snapshot. */
    static final Comparator<RowVersion> BY_ROW = Comparator.<RowVersion>comparingLong(v -> v.versions.table.created)
            .thenComparing(v -> v.versions.key, Arrays::compareUnsigned);

    final RowVersions versions;
    final long revision;
    final byte kind;
    final byte[] value;

    /** The tick at which the row expires if there is no outage; 0 for never. See {@link ExpiringRows#deadline}. */
    final long expires;

    /** The revision at which the row was created. */
    final long created;

    /** The version number within the row: 1 for the version that created the row, 2 for the next, and so on. */
    final long number;

    /**
     * The lease ID or, if the row has a time to live, the revision that set it. One field suffices because a row cannot
     * have both.
     */
    private final long leaseOrLifeStart;

    final @Nullable MemberId writer;

    /** The previous version of the row; null if there was none, or it is no longer kept. */
    @Nullable
    RowVersion previous;

    /** The next row version that the same log entry wrote; null if there is none. */
    @Nullable
    RowVersion sibling;

    RowVersion(RowVersions versions, RowStore.Draft draft, long created, long number) {
        this.versions = versions;
        this.revision = draft.at();
        this.kind = draft.kind();
        this.writer = draft.writer();
        this.value = draft.value();
        this.expires = draft.expires();
        this.leaseOrLifeStart = draft.expires() == 0 ? draft.lease() : draft.lifeStart();
        this.created = created;
        this.number = number;
    }

    /** Creates the next version of a row from a draft, or version 1 if the row does not exist. */
    static RowVersion put(RowVersions versions, RowStore.Draft draft) {
        RowVersion row = versions.row();
        return row == null
                ? new RowVersion(versions, draft, draft.at(), 1)
                : new RowVersion(versions, draft, row.created, row.number + 1);
    }

    /** Creates a version that marks a row as deleted or expired. */
    static RowVersion tombstone(RowVersions versions, byte kind, long at) {
        return new RowVersion(versions, new RowStore.Draft(kind, NO_VALUE, 0, Lease.NONE, at, null), 0, 0);
    }

    /** Returns the ID of the row's lease, or {@link Lease#NONE}. */
    long lease() {
        return expires == 0 ? leaseOrLifeStart : Lease.NONE;
    }

    /**
     * Returns the revision that set the row's time to live, which an update does not change. For a row without a time
     * to live, returns the revision of this version.
     */
    long lifeStart() {
        return expires == 0 ? revision : leaseOrLifeStart;
    }

    /** Returns a draft of a later version that ends as this one does. */
    RowStore.Draft updated(byte newKind, byte[] newValue, long at, MemberId by) {
        byte keptKind = kind == EPHEMERAL || kind == EVICTABLE ? kind : newKind;
        return new RowStore.Draft(
                keptKind, newValue, expires, lifeStart(), lease(), at, kind == EPHEMERAL ? writer : by);
    }

    /** Returns a draft of this version with another kind and writer. */
    RowStore.Draft marked(byte newKind, MemberId by) {
        return new RowStore.Draft(newKind, value, expires, lifeStart(), lease(), revision, by);
    }

    boolean isRow() {
        return isRow(kind);
    }

    static boolean isRow(byte kind) {
        return kind == PUT || kind >= NUMBER || isInQueue(kind);
    }

    /** Returns true if a version of this kind lasts only while its writer is a member. */
    static boolean needsWriter(byte kind) {
        return kind == CLAIMED || kind == EPHEMERAL;
    }

    static boolean isInQueue(byte kind) {
        return kind == QUEUED || kind == CLAIMED;
    }

    /**
     * Returns the sort key of an unclaimed row in its queue. A row that has been claimed twice moves to the back, so
     * that a row that crashes every worker cannot block the rest of the queue.
     */
    byte[] placeInQueue() {
        byte[] key = versions.key;
        int prefix = key.length - Transaction.SEQUENCE_BYTES;
        return number / 2 < 2
                ? key
                : ByteBuffer.allocate(key.length + Long.BYTES)
                        .put(key, 0, prefix)
                        .putLong(revision)
                        .put(key, prefix, Transaction.SEQUENCE_BYTES)
                        .array();
    }

    /** Returns the size of this version, as the memory limits count it. */
    long heapBytes() {
        return RowStore.heapBytes(versions.key, value);
    }

    /** Returns the size of this version, as quotas count it. */
    long bytes() {
        return RowStore.bytes(versions.key, value);
    }
}
