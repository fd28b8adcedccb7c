package org.consort.database.machine;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.consort.database.DatabaseError;
import org.consort.database.TableInfo;
import org.consort.models.DeclinedException;
import org.jspecify.annotations.Nullable;

/**
 * A table: its rows, ordered by key, and the locks on them. Only the group's thread modifies it, but any thread may
 * read its rows.
 */
final class Table {

    final String name;
    final byte[] nameBytes;
    final int hash;
    final long created;
    final LockScopes scopes = new LockScopes();
    /**
     * The scopes of the turns that optimistic transactions hold or wait for. Unlike locks, turns do not block writes.
     */
    final LockScopes turns = new LockScopes();

    /** The table's leases, by ID. */
    final NavigableMap<Long, Lease> leases = new TreeMap<>();

    /** The unclaimed rows of the table's queues, sorted by {@link RowVersion#placeInQueue}. */
    final NavigableMap<byte[], RowVersion> queued = new TreeMap<>(Keyed.KEY_ORDER);

    /** The table's evictable rows. */
    final EvictableRows.OfTable evictable = new EvictableRows.OfTable();

    /** True if the table has its own reserve of memory and locks; see {@link Limits#isReserved}. */
    final boolean isReserved;
    /** The number of locks that count against this table's reserve. */
    int reservedLocks;
    /** The number of held or waiting scopes of locks, turns and permits that refer to this table. */
    int scopeCount;

    private volatile long dropped;
    private volatile boolean hasReleasedRows;
    private volatile RowTree tree = RowTree.EMPTY;
    long quota;
    private long bytes;
    private long rows;
    private long heapBytes;

    Table(String name, long created, long quota) {
        this.name = name;
        this.nameBytes = name.getBytes(StandardCharsets.US_ASCII);
        this.hash = TableDirectory.hash(nameBytes);
        this.created = created;
        this.isReserved = Limits.isReserved(name);
        this.quota = quota;
    }

    /** Returns a copy of the table without rows. The copy still reports the original row count and size. */
    Table emptied() {
        Table emptied = new Table(name, created, quota);
        emptied.bytes = bytes;
        emptied.rows = rows;
        emptied.heapBytes = heapBytes;
        return emptied;
    }

    @Nullable
    RowVersions versions(byte[] key) {
        return tree.get(key);
    }

    /** Returns the rows that the table has now. The tree keeps them even if the table is dropped later. */
    RowTree rows() {
        return tree;
    }

    static <V> NavigableMap<byte[], V> range(NavigableMap<byte[], V> rows, byte[] from, Optional<byte[]> to) {
        return to.isPresent() ? rows.subMap(from, true, to.get(), false) : rows.tailMap(from, true);
    }

    /**
     * Returns the lease with this ID.
     *
     * @throws DeclinedException if there is none
     */
    Lease lease(long id) {
        Lease lease = leases.get(id);
        if (lease == null) {
            throw new DeclinedException(
                    DatabaseError.NO_SUCH_LEASE,
                    "table '" + name + "' has no lease " + id + ": if it has expired or was revoked, grant a new one");
        }
        return lease;
    }

    /** See {@link RowTree#with}. */
    void update(List<RowVersion> changes) {
        tree = tree.with(changes);
    }

    /** Replaces all rows with the given rows, which must be sorted by key. */
    void load(List<RowVersions> sorted) {
        tree = RowTree.of(sorted);
    }

    /** Frees all rows except the given ones. A concurrent reader must check {@link #isReadableAt} after it has read. */
    void releaseRows(List<RowVersions> kept) {
        hasReleasedRows = true;
        load(kept);
        queued.clear();
        leases.clear();
    }

    void markDropped(long at) {
        dropped = at;
    }

    /**
     * Returns true if the table existed at the revision and its rows have not been freed since. May be called on any
     * thread.
     */
    boolean isReadableAt(long revision) {
        long end = dropped;
        return created <= revision && (end == 0 || revision < end) && !hasReleasedRows;
    }

    /** Returns the revision at which the table was dropped, or 0 if it still exists. */
    long dropped() {
        return dropped;
    }

    /** Removes a deleted row that can no longer be read. */
    void remove(RowVersions versions) {
        tree = tree.without(versions);
    }

    /**
     * Updates the table's row count and sizes when one version replaces another. Both null and a deletion marker count
     * as no row.
     */
    void count(@Nullable RowVersion before, @Nullable RowVersion after) {
        bytes += bytesOf(after) - bytesOf(before);
        rows += rowsOf(after) - rowsOf(before);
        heapBytes += heapBytesOf(after) - heapBytesOf(before);
    }

    /**
     * Checks that the table can grow by the given number of bytes, if need be by evicting rows.
     *
     * @throws DeclinedException if the table would exceed its quota
     */
    void checkQuota(long more) {
        if (more > 0 && bytes - evictable.bytes() + more > quota) {
            throw new DeclinedException(
                    DatabaseError.QUOTA,
                    "table '" + name + "' uses " + bytes + " of " + quota + " bytes, so " + more
                            + " more do not fit: delete rows, or raise its quota");
        }
    }

    boolean exceedsQuota() {
        return bytes > quota;
    }

    long rowCount() {
        return rows;
    }

    /** Returns the approximate memory that the table's rows take. */
    long heapBytes() {
        return heapBytes;
    }

    /** Returns true if the table's reserve allows it to grow by this much even if the database is full. */
    boolean hasReserveFor(long growthBytes) {
        return isReserved && heapBytes + growthBytes <= Limits.RESERVED_BYTES;
    }

    /**
     * Returns true if dropping and recreating the table would lose nothing: it has no rows, leases or locks, and the
     * default quota.
     */
    boolean isUnused() {
        return rows == 0 && leases.isEmpty() && scopeCount == 0 && quota == TableInfo.DEFAULT_QUOTA_BYTES;
    }

    TableInfo info() {
        return new TableInfo(name, created, rows, bytes, quota);
    }

    static int rowsOf(@Nullable RowVersion version) {
        return version == null || !version.isRow() ? 0 : 1;
    }

    static long heapBytesOf(@Nullable RowVersion version) {
        return version == null || !version.isRow() ? 0 : version.heapBytes();
    }

    /**
     * Returns the room in the quota that overwriting or deleting a row makes. An evictable row counts as room already.
     */
    static long bytesFreedBy(@Nullable RowVersion row) {
        return row == null || row.kind == RowVersion.EVICTABLE ? 0 : row.bytes();
    }

    /** Like {@link #bytesFreedBy}, for the limit on memory. */
    static long heapBytesFreedBy(@Nullable RowVersion row) {
        return row == null || row.kind == RowVersion.EVICTABLE ? 0 : row.heapBytes();
    }

    private static long bytesOf(@Nullable RowVersion version) {
        return version == null || !version.isRow() ? 0 : version.bytes();
    }
}
