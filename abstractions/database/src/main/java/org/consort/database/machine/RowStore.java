package org.consort.database.machine;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import org.consort.MemberId;
import org.consort.View;
import org.consort.database.DatabaseError;
import org.consort.database.TableInfo;
import org.consort.models.DeclinedException;
import org.consort.spi.ByteReader;
import org.jspecify.annotations.Nullable;

/**
 * Stores the rows, in all versions that can still be read. An entry writes versions on the group's thread, and
 * {@link #publish} makes them visible to other threads atomically. Other threads read at a fixed revision, so a read
 * needs no lock and never blocks a writer.
 */
final class RowStore {

    /** The minimum region size of the G1 garbage collector. */
    private static final int REGION_BYTES = 1 << 20;

    private static final int ARRAY_HEADER_BYTES = 16;

    /** The key of the marker version that records the drop of a table in the history. */
    static final byte[] DROP_KEY = {0};

    private final TableDirectory directory = new TableDirectory();
    private final RowCache cache = new RowCache();
    private final WriteHistory history;
    private final ExpiringRows expiring = new ExpiringRows();
    private final EvictableRows evictable = new EvictableRows();
    /** The claimed and the ephemeral rows. */
    private final TreeSet<RowVersion> ofMembers = new TreeSet<>(RowVersion.BY_ROW);
    /** The dropped tables that the history still refers to, keyed by the revision at which they were dropped. */
    private final NavigableMap<Long, Table> dropped = new ConcurrentSkipListMap<>();

    private final Leases leases = new Leases();
    private volatile long revision;
    private volatile long limitBytes = Long.MAX_VALUE;
    private long heapBytes;
    private long ticks;
    private @Nullable RowVersion first;
    private @Nullable RowVersion last;

    /** The unpublished versions that create or delete a row, which the tables' trees do not reflect yet. */
    private List<RowVersion> changes = new ArrayList<>();

    RowStore(long revision, long floor, long ticks) {
        this.revision = revision;
        this.history = new WriteHistory(floor);
        this.ticks = ticks;
    }

    /** Returns a copy without rows, which still has the tables and their sizes. */
    RowStore emptied() {
        RowStore emptied = new RowStore(revision, revision, ticks);
        directory.tables().forEach(table -> emptied.directory.add(table.emptied()));
        emptied.heapBytes = heapBytes;
        return emptied;
    }

    TableDirectory directory() {
        return directory;
    }

    WriteHistory history() {
        return history;
    }

    ExpiringRows expiring() {
        return expiring;
    }

    /**
     * Returns the tables that were dropped after the given revision, which must still be in the history. May be called
     * on any thread.
     */
    Collection<Table> droppedAfter(long since) {
        return dropped.tailMap(since, false).values();
    }

    Leases leases() {
        return leases;
    }

    /** Returns the revision of the last entry that wrote something. May be called on any thread. */
    long revision() {
        return revision;
    }

    /**
     * Returns the versions of the row with this key, or null if the table has none. Must be called on the group's
     * thread.
     */
    @Nullable
    RowVersions versions(Table table, byte[] key) {
        return cache.find(table, key);
    }

    /** Returns the approximate memory that the rows take. Threads other than the group's may see a stale value. */
    long heapBytes() {
        return heapBytes;
    }

    /**
     * Returns the memory that a row takes, allowing for the space that G1 wastes. An array never crosses the boundary
     * of a G1 region unless it occupies whole regions, so a value of 350 KiB takes half a region, and one of 520 KiB a
     * whole region. The formula is used with every collector, because all members must compute the same size.
     */
    static long heapBytes(byte[] key, byte[] value) {
        int array = value.length + ARRAY_HEADER_BYTES;
        long taken = value.length;
        if (array > REGION_BYTES) {
            taken = (array + REGION_BYTES - 1L) / REGION_BYTES * REGION_BYTES;
        } else if (array > REGION_BYTES / 16) {
            taken = REGION_BYTES / (REGION_BYTES / array);
        }
        return key.length + taken + Limits.ROW_HEAP_BYTES;
    }

    /**
     * Returns the memory that this store makes unavailable to other models and groups. It includes the overwritten and
     * deleted rows in the history, as far as they exceed the history's own limit. Those rows do not count against this
     * store's limit, because new writes evict them.
     */
    long heldBytes() {
        return heapBytes + Math.max(0, history.replacedBytes() - history.limitBytes());
    }

    /** Returns how much memory the rows may take. May be called on any thread. */
    long limitBytes() {
        return limitBytes;
    }

    /** Reads the memory limits for the rows and the history from a log entry or a snapshot, and applies them. */
    void readLimits(ByteReader in) {
        long rowBytes = in.getLong(0, Long.MAX_VALUE);
        history.limit(in.getLong(0, Limits.HISTORY_BYTES));
        limitBytes = rowBytes;
    }

    /**
     * Checks that the rows may take this much more memory, if need be by evicting rows. A write that needs no more is
     * always allowed.
     *
     * @throws DeclinedException if the rows would exceed the limit
     */
    void checkRoom(long growthBytes, boolean isInReserve) {
        if (growthBytes > 0 && heapBytes - evictable.heapBytes() + growthBytes > limitBytes && !isInReserve) {
            throw new DeclinedException(
                    DatabaseError.QUOTA,
                    "the rows of all tables use " + (heapBytes >> 20)
                            + " MiB of memory, and the smallest member's memory budget, or 'database.limit.bytes', allows "
                            + (limitBytes >> 20) + " MiB: delete rows, or give all members more memory");
        }
    }

    /** Returns the current value of the replicated clock that log entries advance, in ticks. */
    long ticks() {
        return ticks;
    }

    boolean isExpiring() {
        return !expiring.isEmpty() || !leases.all().isEmpty();
    }

    /**
     * Writes a new version of a row. Called once for each row and entry, after the quota was checked.
     *
     * @param known the row's versions, if there are any
     */
    void put(Table table, @Nullable RowVersions known, byte[] key, Draft draft) {
        append(RowVersion.put(known == null ? new RowVersions(table, key) : known, draft));
    }

    /** Deletes an existing row by appending a tombstone at the given revision. */
    void delete(RowVersions versions, long at) {
        append(RowVersion.tombstone(versions, RowVersion.DELETED, at));
    }

    /** Ends a lease, and deletes its rows. */
    void revoke(Lease lease, long at) {
        List.copyOf(lease.rows).forEach(versions -> delete(versions, at));
        leases.remove(lease);
    }

    /** Returns the size of a row, as quotas count it. */
    static long bytes(byte[] key, byte[] value) {
        return (long) key.length + value.length + TableInfo.ROW_OVERHEAD_BYTES;
    }

    /**
     * Evicts rows to make room for the writes of the current entry.
     *
     * @param maxRows how many evictable rows each table may keep, if the entry limits that
     */
    void evict(Map<Table, Integer> maxRows, long at) {
        if (evictable.heapBytes() == 0 || first == null) {
            return;
        }
        RowVersion lastWritten = last;
        EvictableRows.Eviction eviction =
                evictable.new Eviction(at, row -> append(RowVersion.tombstone(row.versions, RowVersion.EXPIRED, at)));
        for (RowVersion written : unpublished()) {
            Table table = written.versions.table;
            eviction.trim(table, maxRows.getOrDefault(table, Integer.MAX_VALUE));
        }
        eviction.free(heapBytes - (limitBytes - limitBytes / 4));
        if (last != lastWritten) {
            // Sort the versions as a snapshot does, because a transaction's budget counts those that it passes.
            List<RowVersion> versions = unpublished();
            versions.sort(RowVersion.BY_ROW);
            last = null;
            versions.forEach(this::link);
        }
    }

    private List<RowVersion> unpublished() {
        List<RowVersion> versions = new ArrayList<>();
        for (RowVersion version = first; version != null; version = version.sibling) {
            versions.add(version);
        }
        return versions;
    }

    /** Makes the writes of the current entry, if there are any, visible to other threads. */
    void publish(long at) {
        RowVersion commit = first;
        if (commit != null) {
            first = null;
            last = null;
            if (!changes.isEmpty()) {
                updateTrees();
            }
            history.add(commit);
            revision = at;
            if (!dropped.isEmpty()) {
                Collection<Table> old = dropped.headMap(history.floor(), true).values();
                old.forEach(history::leaveToPins);
                old.clear();
            }
        }
    }

    private void updateTrees() {
        List<RowVersion> sorted = changes;
        changes = new ArrayList<>();
        sorted.sort(RowVersion.BY_ROW);
        for (int start = 0, end = 0; start < sorted.size(); start = end) {
            Table table = sorted.get(start).versions.table;
            while (end < sorted.size() && sorted.get(end).versions.table == table) {
                end++;
            }
            table.update(sorted.subList(start, end));
        }
    }

    /** Advances the log's time by one tick, and deletes rows that expire. */
    void tick(long at) {
        ticks++;
        expire(at);
    }

    /**
     * Deletes expired rows, and expired leases with their rows, at the given revision. The work of one call is limited,
     * so some may remain.
     */
    void expire(long at) {
        List<RowVersion> over = new ArrayList<>(expiring.expired(ticks));
        List<Lease> ended = new ArrayList<>();
        for (Lease lease : leases.all()) {
            if (lease.deadline > ticks || over.size() + ended.size() >= Limits.EXPIRED) {
                break;
            }
            ended.add(lease);
            lease.rows.forEach(versions -> over.add(Objects.requireNonNull(versions.head)));
        }
        // Sort the rows as a snapshot does, so that watches receive the same events in the same order at every member.
        over.sort(RowVersion.BY_ROW);
        over.forEach(version -> append(RowVersion.tombstone(version.versions, RowVersion.EXPIRED, at)));
        ended.forEach(leases::remove);
        publish(at);
    }

    /**
     * Puts the queue rows that were claimed by members no longer in the view back into their queues, and deletes those
     * members' ephemeral rows. Returns true if there were any.
     */
    boolean removeDeparted(View view, long at) {
        List<RowVersion> abandoned = ofMembers.stream()
                .filter(row -> !view.contains(Objects.requireNonNull(row.writer)))
                .toList();
        for (RowVersion row : abandoned) {
            append(
                    row.kind == RowVersion.EPHEMERAL
                            ? RowVersion.tombstone(row.versions, RowVersion.EXPIRED, at)
                            : RowVersion.put(
                                    row.versions,
                                    new Draft(RowVersion.QUEUED, row.value, 0, Lease.NONE, at, row.writer)));
        }
        publish(at);
        return !abandoned.isEmpty();
    }

    /**
     * Drops a table. Its last writes stay in the history, like those of deleted rows. An unused table has only deleted
     * rows, and stays readable at earlier revisions.
     *
     * @param kind the kind of the version that marks the drop in the history
     */
    void drop(Table table, byte kind, long at) {
        // Add the table to the dropped tables before removing it from the directory, so that a concurrent reader finds
        // it in one of the two.
        adoptDropped(table, at);
        directory.remove(table);
        RowVersions marker = table.versions(DROP_KEY);
        append(RowVersion.tombstone(marker == null ? new RowVersions(table, DROP_KEY) : marker, kind, at));
        publish(at);
        history.dropping(table);
        heapBytes -= table.heapBytes();
        cache.clear();
        unindexRows(table);
        evictable.forget(table);
        leases.forget(table);
        if (kind == RowVersion.DROPPED) {
            table.releaseRows(history.rowsOf(table));
        }
    }

    /**
     * Removes a dropped table's rows from the indexes of expiring rows and of the members' rows. Iterates over the
     * table or over the indexes, whichever is smaller.
     */
    private void unindexRows(Table table) {
        if (table.rowCount() < expiring.size() + ofMembers.size()) {
            table.rows()
                    .rowsAt(RowTree.NOW, RowVersion.NO_VALUE, Optional.empty())
                    .forEach(this::unindex);
        } else {
            expiring.forget(table);
            ofMembers.removeIf(row -> row.versions.table == table);
        }
    }

    /** Keeps a dropped table for as long as the history refers to it. */
    void adoptDropped(Table table, long at) {
        table.markDropped(at);
        dropped.put(at, table);
    }

    /** Creates a table. */
    void create(Table table) {
        directory.add(table);
        revision = Math.max(revision, table.created);
    }

    /** Counts and indexes a row whose versions were read from a snapshot. */
    void adopt(RowVersions versions) {
        RowVersion row = versions.row();
        count(versions.table, null, row);
        if (row != null) {
            index(row);
        }
    }

    /** Indexes the current version of a row, unless it is an ordinary, permanent row. */
    private void index(RowVersion version) {
        if (version.expires > 0) {
            expiring.add(version);
        } else if (version.lease() != Lease.NONE) {
            version.versions.table.lease(version.lease()).rows.add(version.versions);
        }
        if (version.kind == RowVersion.QUEUED) {
            version.versions.table.queued.put(version.placeInQueue(), version);
        } else if (RowVersion.needsWriter(version.kind)) {
            ofMembers.add(version);
        } else if (version.kind == RowVersion.EVICTABLE) {
            evictable.add(version);
        }
    }

    private void unindex(RowVersion version) {
        if (version.expires > 0) {
            expiring.remove(version);
        } else if (version.lease() != Lease.NONE) {
            version.versions.table.lease(version.lease()).rows.remove(version.versions);
        }
        if (version.kind == RowVersion.QUEUED) {
            version.versions.table.queued.remove(version.placeInQueue());
        } else if (RowVersion.needsWriter(version.kind)) {
            ofMembers.remove(version);
        } else if (version.kind == RowVersion.EVICTABLE) {
            evictable.remove(version);
        }
    }

    /** Rebuilds the history from the versions in a snapshot that are newer than the oldest readable revision. */
    void adopt(List<RowVersion> recent) {
        recent.sort(Comparator.<RowVersion>comparingLong(v -> v.revision).thenComparing(RowVersion.BY_ROW));
        for (int i = 0; i < recent.size(); ) {
            RowVersion commit = recent.get(i);
            RowVersion end = commit;
            while (++i < recent.size() && recent.get(i).revision == commit.revision) {
                end.sibling = recent.get(i);
                end = recent.get(i);
            }
            history.add(commit);
        }
    }

    private void count(Table table, @Nullable RowVersion before, @Nullable RowVersion after) {
        long was = table.heapBytes();
        table.count(before, after);
        heapBytes += table.heapBytes() - was;
    }

    private void append(RowVersion version) {
        RowVersions versions = version.versions;
        RowVersion before = versions.head;
        count(versions.table, before, version);
        if (before != null) {
            unindex(before);
        }
        index(version);
        version.previous = before;
        versions.head = version;
        if (before == null || before.isRow() != version.isRow()) {
            changes.add(version);
        }
        link(version);
    }

    private void link(RowVersion version) {
        version.sibling = null;
        if (last == null) {
            first = version;
        } else {
            last.sibling = version;
        }
        last = version;
    }

    /**
     * A new version of a row that is about to be written.
     *
     * @param expires the tick at which the row expires; 0 for never
     * @param lifeStart the revision that set {@code expires}
     * @param lease the ID of the row's lease, or {@link Lease#NONE}; a row with its own time to live must not have a
     *     lease
     * @param at the revision of the write
     */
    record Draft(
            byte kind,
            byte[] value,
            long expires,
            long lifeStart,
            long lease,
            long at,
            @Nullable MemberId writer) {

        /** Creates a draft of a row whose time to live, if it has one, begins with this write. */
        Draft(byte kind, byte[] value, long expires, long lease, long at, @Nullable MemberId writer) {
            this(kind, value, expires, at, lease, at, writer);
        }

        /** Creates a draft of an ordinary row that does not expire. */
        Draft(byte[] value, long at, @Nullable MemberId writer) {
            this(RowVersion.PUT, value, 0, Lease.NONE, at, writer);
        }
    }
}
