package org.consort.spi;

import org.consort.Provisional;

/**
 * The parts into which a node divides its heap. All groups of the node share each part, and together the parts are
 * smaller than the heap: they leave room for the servers that clients connect to. See
 * {@code docs/operations/memory-budget.md}.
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
    RECENT_LOG(4),
    /** The share of the heap for large messages that have been received only in part. */
    INCOMING(4),
    /** The share of the heap for submitted messages that have not been delivered yet. */
    OUTGOING(2),
    /** The share of the heap for messages that are waiting to be passed to listeners. */
    CALLBACKS(2),
    /** The part of a snapshot that is in transit to a joiner. */
    TRANSFER_WINDOW(1),
    /** The share of the heap for the log entries that a joining node receives after its snapshot. */
    TRANSFER_TAIL(1),
    /** The share of the heap for the database transactions that a node has begun, and that have no outcome yet. */
    TRANSACTIONS(1);

    /** The heap that simulations and offline tools assume, so that their results are the same on every machine. */
    public static final long NOMINAL_HEAP_BYTES = 8L << 30;

    private final int sixtyFourths;

    MemoryShare(int sixtyFourths) {
        this.sixtyFourths = sixtyFourths;
    }

    /**
     * Returns the size of this share, in bytes, for a given budget. The budget is a whole heap, or one group's part of
     * it.
     */
    public long of(long budgetBytes) {
        return budgetBytes / 64 * sixtyFourths;
    }

    /**
     * Returns how much a kind of state that a group needs for coordination, such as its locks, may take although
     * {@link #STATE} is full.
     */
    public static long reserveBytes(long groupBytes) {
        return groupBytes / 256;
    }
}
