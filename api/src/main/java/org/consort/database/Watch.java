package org.consort.database;

import org.consort.spi.model.WatchCursor;

/**
 * What is watched, and up to which revision its listener has been notified. The listener gets each event once, even if the
 * member rejoins or the model's bundle is updated. Each watch is for one registration.
 */
public final class Watch extends WatchCursor.Owner {

    private final String table;
    private final KeyRange range;

    private Watch(String table, KeyRange range, long position) {
        super(position);
        this.table = table;
        this.range = range;
    }

    /** Watches from now on, or, if this node is not in the group yet, from the time when it joins. */
    public static Watch of(String table, KeyRange range) {
        return new Watch(table, range, WatchCursor.NOT_STARTED);
    }

    /**
     * Watches from a revision on, including that revision. To continue after a reading at revision <i>r</i>, watch from
     * <i>r</i> + 1.
     *
     * @throws IllegalArgumentException if it is less than 1
     */
    public static Watch from(long revision, String table, KeyRange range) {
        if (revision < 1) {
            throw new IllegalArgumentException("revision " + revision + ": the first is 1");
        }
        return new Watch(table, range, revision - 1);
    }

    /** Its table. */
    public String table() {
        return table;
    }

    /** Its keys. */
    public KeyRange range() {
        return range;
    }

    /** The revision up to which the listener has been notified of everything; -1 before the watch begins. */
    public long notifiedRevision() {
        return WatchCursor.of(this).position();
    }
}
