package org.consort.database.machine;

/** The version levels of the database model. Each constant is the first level that has a feature. */
final class Levels {

    /** Locks and permits can have a lock delay. */
    static final int LOCK_DELAYS = 1;

    /** A request for a permit is refused if the semaphore is in use with another number of permits. */
    static final int CHECKED_PERMITS = 1;

    /** An addition tells text from numbers; see {@link Addition}. */
    static final int TEXT_IN_ADDITIONS = 1;

    /** Rows can be ephemeral or evictable. */
    static final int MARKED_ROWS = 2;

    /** The level of this version. */
    static final int LATEST = 2;

    private Levels() {}
}
