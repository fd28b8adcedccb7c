package org.consort.database.machine;

import org.jspecify.annotations.Nullable;

/** The version of a row that one write created. Immutable, except that its links to other versions are cut when nobody can read those any more. */
final class RowVersion {

    static final byte PUT = 0;
    static final byte DELETED = 1;
    static final byte EXPIRED = 2;
    static final byte[] NO_VALUE = {};

    final RowVersions versions;
    final long revision;
    final byte kind;
    final byte[] value;

    /** The tick at which the row expires; 0 for never. */
    final long expires;

    /** The revision at which the row was created. */
    final long created;

    /** 1 for the version that created the row, and so on. */
    final long number;

    final long lease;

    /** The previous version of the row; null if there was none, or it is no longer kept. */
    @Nullable
    RowVersion previous;

    /** The next row that the same entry wrote. */
    @Nullable
    RowVersion sibling;

    RowVersion(RowVersions versions, byte kind, RowStore.Draft draft, long created, long number) {
        this.versions = versions;
        this.revision = draft.at();
        this.kind = kind;
        this.value = draft.value();
        this.expires = draft.expires();
        this.lease = draft.lease();
        this.created = created;
        this.number = number;
    }

    /** The version that follows the current one. */
    static RowVersion put(RowVersions versions, RowStore.Draft draft) {
        RowVersion row = versions.row();
        return row == null
                ? new RowVersion(versions, PUT, draft, draft.at(), 1)
                : new RowVersion(versions, PUT, draft, row.created, row.number + 1);
    }

    /** The version that marks a row as deleted or expired. */
    static RowVersion tombstone(RowVersions versions, byte kind, long at) {
        return new RowVersion(versions, kind, new RowStore.Draft(NO_VALUE, 0, Lease.NONE, at), 0, 0);
    }

    boolean isRow() {
        return kind == PUT;
    }

    /** Its size, as quotas and the history count it. */
    long bytes() {
        return RowStore.bytes(versions.key, value);
    }
}
