package org.consort.database.machine;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.consort.database.DatabaseError;
import org.consort.database.TableInfo;
import org.consort.models.DeclinedException;
import org.jspecify.annotations.Nullable;

/**
 * A table: its rows, ordered by key, and the locks on them. The group's thread writes it; any thread reads its rows.
 */
final class Table {

    final String name;
    final byte[] nameBytes;
    final int hash;
    final long created;
    final LockScopes scopes = new LockScopes();
    /** The scopes of turns, which do not block writers. */
    final LockScopes turns = new LockScopes();

    /** By ID. */
    final NavigableMap<Long, Lease> leases = new TreeMap<>();

    /** The free rows of its queues, by {@link RowVersion#placeInQueue}. */
    final NavigableMap<byte[], RowVersion> queued = new TreeMap<>(SortedRows.KEY_ORDER);

    /** Whether it has reserves of its own; see {@link Limits#isReserved}. */
    final boolean isReserved;
    /** How many locks count against its reserve. */
    int reservedLocks;
    /** How many scopes of locks, turns and permits refer to it, held or waiting. */
    int scopeCount;

    private volatile long dropped;
    private volatile boolean hasReleasedRows;
    private volatile ConcurrentNavigableMap<byte[], RowVersions> versionsByKey =
            new ConcurrentSkipListMap<>(SortedRows.KEY_ORDER);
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

    /** The same table without rows. It still reports how many there were. */
    Table emptied() {
        Table emptied = new Table(name, created, quota);
        emptied.bytes = bytes;
        emptied.rows = rows;
        emptied.heapBytes = heapBytes;
        return emptied;
    }

    @Nullable
    RowVersions versions(byte[] key) {
        return versionsByKey.get(key);
    }

    /**
     * The versions of all rows, or of those in a range. Weakly consistent: other threads see at least the rows that
     * existed when they began.
     */
    NavigableMap<byte[], RowVersions> rows(byte[] from, Optional<byte[]> to) {
        return range(versionsByKey, from, to);
    }

    /** The result keeps its rows when the table is dropped. */
    NavigableMap<byte[], RowVersions> rows() {
        return versionsByKey;
    }

    static <V> NavigableMap<byte[], V> range(NavigableMap<byte[], V> rows, byte[] from, Optional<byte[]> to) {
        return to.isPresent() ? rows.subMap(from, true, to.get(), false) : rows.tailMap(from, true);
    }

    /**
     * The lease with this ID.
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

    RowVersions make(byte[] key) {
        RowVersions versions = new RowVersions(this, key);
        versionsByKey.put(key, versions);
        return versions;
    }

    /** Replaces all rows with these, which are in the order of their keys. */
    void load(List<RowVersions> sorted) {
        versionsByKey = new ConcurrentSkipListMap<>(new SortedRows(sorted));
    }

    /** Releases all rows but these. A concurrent reader must check {@link #isReadableAt} after it has read. */
    void releaseRows(List<RowVersions> kept) {
        hasReleasedRows = true;
        load(kept);
        queued.clear();
        leases.clear();
    }

    void markDropped(long at) {
        dropped = at;
    }

    /** Whether it existed at a revision, and has not released its rows since. Any thread. */
    boolean isReadableAt(long revision) {
        long end = dropped;
        return created <= revision && (end == 0 || revision < end) && !hasReleasedRows;
    }

    /** The revision at which it was dropped; 0 if it exists. */
    long dropped() {
        return dropped;
    }

    void remove(RowVersions versions) {
        versionsByKey.remove(versions.key, versions);
    }

    /**
     * Updates the counts when one version replaces another. Null means that there is no row, and so does a deleted
     * version.
     */
    void count(@Nullable RowVersion before, @Nullable RowVersion after) {
        bytes += bytesOf(after) - bytesOf(before);
        rows += rowsOf(after) - rowsOf(before);
        heapBytes += heapBytesOf(after) - heapBytesOf(before);
    }

    /**
     * Checks that this many more bytes fit.
     *
     * @throws DeclinedException if they don't
     */
    void checkQuota(long more) {
        if (more > 0 && bytes + more > quota) {
            throw new DeclinedException(
                    DatabaseError.QUOTA,
                    "table '" + name + "' uses " + bytes + " of " + quota + " bytes, so " + more
                            + " more do not fit: delete rows, or raise its quota");
        }
    }

    long rowCount() {
        return rows;
    }

    /** The approximate memory that its rows take. */
    long heapBytes() {
        return heapBytes;
    }

    /** Whether it may grow by this much even if the database is full. */
    boolean hasReserveFor(long growthBytes) {
        return isReserved && heapBytes + growthBytes <= Limits.RESERVED_BYTES;
    }

    /** Whether creating it again would restore everything that it has. */
    boolean isUnused() {
        return rows == 0 && leases.isEmpty() && scopeCount == 0 && quota == TableInfo.DEFAULT_QUOTA_BYTES;
    }

    TableInfo info() {
        return new TableInfo(name, created, rows, bytes, quota);
    }

    private static int rowsOf(@Nullable RowVersion version) {
        return version == null || !version.isRow() ? 0 : 1;
    }

    static long heapBytesOf(@Nullable RowVersion version) {
        return version == null || !version.isRow() ? 0 : version.heapBytes();
    }

    private static long bytesOf(@Nullable RowVersion version) {
        return version == null || !version.isRow() ? 0 : version.bytes();
    }
}
