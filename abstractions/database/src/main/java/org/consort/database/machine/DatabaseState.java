package org.consort.database.machine;

/**
 * The replicated state, equal at all members that have applied the same entries.
 *
 * @param store the rows
 * @param locks the locks
 * @param epoch the epoch of the last entry that was applied before this object was created; the state machine tracks
 *     later epochs
 * @param isEmptied whether its rows were released to make room for another state
 */
record DatabaseState(RowStore store, LockTable locks, long epoch, boolean isEmptied) {

    DatabaseState(RowStore store, LockTable locks, long epoch) {
        this(store, locks, epoch, false);
    }

    /** Returns the initial state, before any entry has been applied. */
    static DatabaseState empty() {
        return new DatabaseState(new RowStore(0, 0, 0), new LockTable(), 0);
    }

    /** Converts an index in the current timeline of the log to a revision. */
    long revisionAt(long index) {
        return locks.tokenBase() + index;
    }

    /** Returns a copy without rows, which still has the tables and their sizes. */
    DatabaseState emptied() {
        return new DatabaseState(store.emptied(), new LockTable(locks.tokenBase(), locks.timeline()), epoch, true);
    }
}
