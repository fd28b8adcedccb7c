package org.consort.database.machine;

import org.consort.database.LockRequest;
import org.consort.database.Transaction;

/** Limits of the replicated state machine. They must be the same at every member, so they are not configurable. */
final class Limits {

    /** Maximum number of tables. */
    static final int TABLES = 1024;

    /** Maximum number of locks that are held or waited for. */
    static final int LOCKS = 1 << 14;

    /** Maximum total number of scopes of all locks that are held or waited for. */
    static final int SCOPES = 1 << 17;

    /**
     * For each multiple of this many bytes in the keys that bound a lock scope, the scope counts one more time against
     * {@code SCOPES}.
     */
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

    /** Maximum number of rows that one write evicts; the others wait for the next write. */
    static final int EVICTED = 1 << 16;

    /** The number of milliseconds by which one tick advances the log's time, the replicated clock for deadlines. */
    static final int TICK_MILLIS = 100;

    /** The maximum duration that a log entry may specify, in milliseconds. */
    static final long MILLIS = LockRequest.MAX_DURATION.toMillis();

    /** Maximum size of a value. */
    static final int VALUE_BYTES = Transaction.MAX_VALUE_BYTES;

    /** Memory that a row takes besides its key and its value. */
    static final int ROW_HEAP_BYTES = 172;

    /** Memory that a table takes besides its rows. The history keeps a dropped table, and counts it. */
    static final int TABLE_HEAP_BYTES = 2048;

    /** Maximum number of reserved tables, in addition to {@link #TABLES}. */
    static final int RESERVED_TABLES = 16;

    /** The memory that each reserved table may use even if the database is full. */
    static final long RESERVED_BYTES = 1 << 20;

    private Limits() {}

    /**
     * The number of ticks that can pass in no time. The next tick may have been submitted long ago, and the tick after
     * it is submitted as soon as the next tick is applied.
     */
    static final int INSTANT_TICKS = 2;

    /** Returns a number of ticks that is guaranteed to take at least the given time. */
    static long ticks(long millis) {
        return (millis + TICK_MILLIS - 1) / TICK_MILLIS + INSTANT_TICKS;
    }

    /**
     * Returns true if the table belongs to the distributed objects. An application that has filled the database may
     * need a leader or a lock in order to clean up. Each such table therefore has a reserved table slot, and its own
     * allowance of {@link #RESERVED_BYTES} and {@link #LOCKS}, which other tables cannot use up.
     */
    static boolean isReserved(String table) {
        return table.startsWith("objects.");
    }

    /**
     * Returns true if the table belongs to a distributed map. A map creates its table whenever it writes, so an unused
     * map table may be dropped to make room for another table.
     */
    static boolean isMap(String table) {
        return table.startsWith("map.");
    }
}
