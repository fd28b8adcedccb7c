package org.consort.spi;

import org.consort.Provisional;

/**
 * The parts into which a node divides its heap. All groups of the node share each part, and together the parts are
 * smaller than the heap. See {@code docs/operations/memory-budget.md}.
 */
@Provisional
public enum MemoryShare {
    /** The replicated state: rows, regions, jars and the checkpoints of services. */
    STATE(24),
    /** The share of the heap for the database's history of writes. */
    HISTORY(3),
    /** Overwritten rows that open snapshots still need. These rows may also use the unused part of {@link #STATE}. */
    SNAPSHOTS(1),
    /** The entries that a protocol keeps for slow members, or that a restart reads from disk. */
    LOG(8),
    /** The share of the heap for the recent log entries that are kept for members that rejoin. */
    RECENT_LOG(2),
    /** The share of the heap for large messages that have been received only in part. */
    INCOMING(4),
    /** The share of the heap for submitted messages that have not been delivered yet. */
    OUTGOING(2),
    /** The futures of small submissions. Messages may use half of it, so that they can't crowd out the models. */
    FUTURES(4),
    /** The share of the heap for messages that are waiting to be passed to listeners. */
    CALLBACKS(1),
    /** At a joiner, the part of the snapshot that is in transit. At its sponsor, the log entries after the snapshot. */
    TRANSFER(1),
    /** The database transactions without locks that a node has begun, and that have no outcome yet. */
    TRANSACTIONS(1),
    /** The same for transactions with locks. */
    LOCKING_TRANSACTIONS(1),
    /** The writes of the transactions that are being committed. */
    TRANSACTION_WRITES(1),
    /** The bodies of HTTP requests. */
    HTTP_REQUESTS(1),
    /** The parsed JSON of HTTP requests. */
    HTTP_JSON(2),
    /** The bodies of HTTP responses. */
    HTTP_RESPONSES(3),
    /** The events that are kept for the readers of HTTP event streams. */
    HTTP_EVENTS(1),
    /** The requests in progress at a front end, which serves the clients of another product. */
    FRONT_END_REQUESTS(1),
    /** The rows of a front end's large responses. */
    FRONT_END_RESPONSES(2),
    /** The events that wait for a front end's slow watchers. */
    FRONT_END_EVENTS(0.5);

    /** The heap that simulations and offline tools assume, so that their results are the same on every machine. */
    public static final long NOMINAL_HEAP_BYTES = 8L << 30;

    private final double sixtyFourths;

    MemoryShare(double sixtyFourths) {
        this.sixtyFourths = sixtyFourths;
    }

    /**
     * Returns the size of this share, in bytes, for a given budget. The budget is a whole heap, or one group's part of
     * it.
     */
    public long of(long budgetBytes) {
        long sixtyFourth = budgetBytes / 64;
        return (long) (sixtyFourth * sixtyFourths);
    }

    /** Returns the size of this share of this JVM's heap, in bytes. It is meant for servers, which serve all groups. */
    public long ofHeap() {
        return of(Runtime.getRuntime().maxMemory());
    }

    /**
     * Returns how much a kind of state that a group needs for coordination, such as its locks, may take although
     * {@link #STATE} is full.
     */
    public static long reserveBytes(long groupBytes) {
        return groupBytes / 256;
    }
}
