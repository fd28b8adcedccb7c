package org.consort.database;

import java.util.concurrent.atomic.AtomicLong;

/**
 * What is watched, and up to which revision its listener has been notified. The listener gets each event once, even if the
 * member rejoins or the model's bundle is updated. Each watch is for one registration.
 */
public final class Watch {

    /** The position of a watch that begins with the next event. */
    private static final long NOW = -1;

    private final String table;
    private final KeyRange range;
    private final AtomicLong told;

    /** Shared by many watches, so that writes that don't touch them cost nothing. */
    private volatile AtomicLong followed;

    private Watch(String table, KeyRange range, long told) {
        this.table = table;
        this.range = range;
        this.told = new AtomicLong(told);
        this.followed = this.told;
    }

    /** Watches from now on, or, if this node is not in the group yet, from the time when it joins. */
    public static Watch of(String table, KeyRange range) {
        return new Watch(table, range, NOW);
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
    public long told() {
        return Math.max(followed.get(), told.get());
    }

    /** For the model: the listener has been notified of everything up to this revision. */
    public void told(long revision) {
        told.set(revision);
    }

    /**
     * For the model: from now on, the listener has also been notified of everything up to the revision that {@code position}
     * contains.
     */
    public void follow(AtomicLong position) {
        told.set(told());
        followed = position;
    }

    /** For the model: begins here, if it has not begun. */
    public void begin(long revision) {
        told.compareAndSet(NOW, revision);
    }
}
