package org.consort.database.machine;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** All versions of one row, newest first. The group's thread writes, any thread reads. */
final class RowVersions {

    final Table table;
    final byte[] key;
    volatile @Nullable RowVersion head;

    RowVersions(Table table, byte[] key) {
        this.table = table;
        this.key = key;
    }

    /**
     * Whether these are the current versions of this key in this table. A row that was removed from the table has no
     * versions.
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

    /** The row at a revision; null if it did not exist. */
    @Nullable
    RowVersion rowAt(long revision) {
        RowVersion version = at(revision);
        return version != null && version.isRow() ? version : null;
    }

    /** The current row; null if it does not exist. Group's thread. */
    @Nullable
    RowVersion row() {
        return rowAt(Long.MAX_VALUE);
    }
}
