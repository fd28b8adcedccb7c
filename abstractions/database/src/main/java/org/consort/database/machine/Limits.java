package org.consort.database.machine;

import org.consort.database.LockRequest;
import org.consort.database.Transaction;

/** Limits of the replicated state machine. They must be the same at every member, so they are not configurable. */
final class Limits {

    /** Maximum number of tables. */
    static final int TABLES = 1024;

    /** Maximum number of locks that are held or waited for. */
    static final int LOCKS = 1 << 14;

    /** Maximum number of scopes of all these locks together. */
    static final int SCOPES = 1 << 17;

    /** A scope counts once more for this many bytes of its bounds. */
    static final int SCOPE_BYTES = 128;

    /** Maximum number of leases. */
    static final int LEASES = 1 << 18;

    /** Maximum number of writes in the history; a power of two. */
    static final int HISTORY_COMMITS = 1 << 16;

    /** Maximum size of the history, in bytes. The memory budget may allow less. */
    static final long HISTORY_BYTES = 64L << 20;

    /**
     * Maximum number of rows that expire at one tick; the others wait for the next tick. The rows of a lease are never
     * split.
     */
    static final int EXPIRED = 1 << 14;

    /** How much a tick advances the log's time. */
    static final int TICK_MILLIS = 100;

    /** Maximum duration that an entry may specify. */
    static final long MILLIS = LockRequest.MAX_DURATION.toMillis();

    /** Maximum size of a value. */
    static final int VALUE_BYTES = Transaction.MAX_VALUE_BYTES;

    /** Memory that a row takes besides its key and its value. */
    static final int ROW_HEAP_BYTES = 172;

    /** Memory that a table takes besides its rows. The history keeps a dropped table, and counts it. */
    static final int TABLE_HEAP_BYTES = 2048;

    /** Maximum number of reserved tables, in addition to {@link #TABLES}. */
    static final int RESERVED_TABLES = 16;

    /** Memory that each reserved table may take even if the database is full. */
    static final long RESERVED_BYTES = 1 << 20;

    private Limits() {}

    /**
     * The next tick may have been submitted long ago, and the one after it as soon as that is applied. So these two may
     * take no time.
     */
    static final int INSTANT_TICKS = 2;

    /** The number of ticks that take at least this long. */
    static long ticks(long millis) {
        return (millis + TICK_MILLIS - 1) / TICK_MILLIS + INSTANT_TICKS;
    }

    /**
     * Whether a table belongs to the distributed objects. An application that has filled the database may need a leader
     * or a lock to clean up. So each such table has its own place, {@link #RESERVED_BYTES} and {@link #LOCKS}, which
     * other tables can't use up.
     */
    static boolean isReserved(String table) {
        return table.startsWith("objects.");
    }

    /**
     * Whether a table belongs to a distributed map. A map creates its table when it writes, so an unused table may give
     * up its place to another table.
     */
    static boolean isMap(String table) {
        return table.startsWith("map.");
    }
}
