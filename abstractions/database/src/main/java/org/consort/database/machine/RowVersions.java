package org.consort.database.machine;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** All versions of one row, newest first. Only the group's thread writes, but any thread may read. */
final class RowVersions extends Keyed {

    final Table table;
    volatile @Nullable RowVersion head;

    RowVersions(Table table, byte[] key) {
        super(key);
        this.table = table;
    }

    /**
     * Returns true if this object holds the current versions of the given key in the given table. It has no versions
     * once the row has been removed from the table.
     */
    boolean isAt(Table in, byte[] at) {
        return table == in && head != null && Arrays.equals(key, at);
    }

    /**
     * The version that is visible at a revision: the newest one that is not newer than the revision. Null if there is
     * none, or it is no longer kept.
     */
    @Nullable
    RowVersion at(long revision) {
        RowVersion version = head;
        while (version != null && version.revision > revision) {
            version = version.previous;
        }
        return version;
    }

    /** Returns the row at a revision, or null if it did not exist at that revision. */
    @Nullable
    RowVersion rowAt(long revision) {
        RowVersion version = at(revision);
        return version != null && version.isRow() ? version : null;
    }

    /** Returns the current row, or null if it does not exist. Must be called on the group's thread. */
    @Nullable
    RowVersion row() {
        return rowAt(RowTree.NOW);
    }
}
