package org.consort.spi.model;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The log position up to which the listener of a watch has been notified. It is stored in the user's watch object, so
 * it survives a rejoin and an update of the model's bundle. Any thread may read it.
 */
public final class WatchCursor {

    /** The position of a watch that has not started yet. */
    public static final long NOT_STARTED = -1;

    /** The base class of a watch. It holds the cursor without adding a method to the user's API. */
    public abstract static class Owner {
        private final WatchCursor cursor;

        /** Creates a watch whose cursor starts at the given log position. */
        protected Owner(long position) {
            cursor = new WatchCursor(position);
        }
    }

    private final AtomicLong own;

    /**
     * A position that the cursor advances with. Many watches share it, so that a write that affects none of them does
     * not have to update each cursor.
     */
    private volatile AtomicLong followed;

    private WatchCursor(long position) {
        own = new AtomicLong(position);
        followed = own;
    }

    /** Returns the cursor of a watch. */
    public static WatchCursor of(Owner watch) {
        return watch.cursor;
    }

    /** Returns the log position up to which the watch's listener has been notified, or {@link #NOT_STARTED}. */
    public long position() {
        return Math.max(followed.get(), own.get());
    }

    /** Records that the listener has been notified of everything up to this position. */
    public void moveTo(long position) {
        own.set(position);
    }

    /**
     * Makes the cursor advance with a position that several watches share. The cursor stops following the previous
     * shared position.
     */
    public void follow(AtomicLong shared) {
        own.set(position());
        followed = shared;
    }

    /** Starts the watch at this position, unless it has already started. */
    public void startAt(long position) {
        own.compareAndSet(NOT_STARTED, position);
    }
}
