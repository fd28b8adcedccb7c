package org.consort.database;

import org.consort.spi.model.WatchCursor;

/**
 * A range of keys to watch, and the progress of its listener. The listener gets each event once, even if the member
 * rejoins or the model's bundle is updated. A watch can be registered only once.
 */
public final class Watch extends WatchCursor.Owner {

    private final String table;
    private final KeyRange range;

    private Watch(String table, KeyRange range, long position) {
        super(position);
        this.table = table;
        this.range = range;
    }

    /** Returns a watch that starts now or, if this node is not in the group yet, when the node joins. */
    public static Watch of(String table, KeyRange range) {
        return new Watch(table, range, WatchCursor.NOT_STARTED);
    }

    /**
     * Watches from a revision, inclusive. To continue after a snapshot at revision <i>r</i>, watch from <i>r</i> + 1.
     *
     * @throws IllegalArgumentException if it is less than 1
     */
    public static Watch from(long revision, String table, KeyRange range) {
        if (revision < 1) {
            throw new IllegalArgumentException("invalid revision " + revision + ": revisions start at 1");
        }
        return new Watch(table, range, revision - 1);
    }

    /** The name of the table. */
    public String table() {
        return table;
    }

    /** The watched keys. */
    public KeyRange range() {
        return range;
    }

    /** The revision up to which the listener has been notified of everything; -1 before the watch begins. */
    public long notifiedRevision() {
        return WatchCursor.of(this).position();
    }
}
