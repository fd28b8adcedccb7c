package org.consort.database.machine;

/**
 * The replicated state, equal at all members that have applied the same entries.
 *
 * @param store the rows
 * @param locks the locks
 * @param epoch of the last entry before this state was created; the state machine knows later ones
 * @param isEmptied whether its rows were released to make room for another state
 */
record DatabaseState(RowStore store, LockTable locks, long epoch, boolean isEmptied) {

    DatabaseState(RowStore store, LockTable locks, long epoch) {
        this(store, locks, epoch, false);
    }

    /** The state before any entry. */
    static DatabaseState empty() {
        return new DatabaseState(new RowStore(0, 0, 0), new LockTable(), 0);
    }

    /** The revision of a position in the current timeline of the log. */
    long revisionAt(long index) {
        return locks.tokenBase() + index;
    }

    /** A copy without rows, which still has the tables and their sizes. */
    DatabaseState emptied() {
        return new DatabaseState(store.emptied(), new LockTable(locks.tokenBase(), locks.timeline()), epoch, true);
    }
}
