package org.consort.database.machine;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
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
 * The rows, in all versions that can still be read. An entry writes versions on the group's thread, and
 * {@link #publish} makes them visible to other threads, all at once. Other threads read by revision, so a read costs
 * nothing and blocks nobody.
 */
final class RowStore {

    /** The smallest region of the G1 collector. */
    private static final int REGION_BYTES = 1 << 20;

    private static final int ARRAY_HEADER_BYTES = 16;

    /** The key of the version that marks a drop in the history. */
    static final byte[] DROP_KEY = {0};

    private final TableDirectory directory = new TableDirectory();
    private final RowCache cache = new RowCache();
    private final WriteHistory history;
    private final ExpiringRows expiring = new ExpiringRows();
    private final TreeSet<RowVersion> claimed = new TreeSet<>(RowVersion.BY_ROW);
    /** By the revision of the drop. */
    private final NavigableMap<Long, Table> dropped = new ConcurrentSkipListMap<>();

    private final Leases leases = new Leases();
    private volatile long revision;
    private volatile long limitBytes = Long.MAX_VALUE;
    private long heapBytes;
    private long ticks;
    private @Nullable RowVersion first;
    private @Nullable RowVersion last;

    RowStore(long revision, long floor, long ticks) {
        this.revision = revision;
        this.history = new WriteHistory(floor);
        this.ticks = ticks;
    }

    /** A copy without rows, which still has the tables and their sizes. */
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

    /** The tables that were dropped after a revision that is still in the history. Any thread. */
    Collection<Table> droppedAfter(long since) {
        return dropped.tailMap(since, false).values();
    }

    Leases leases() {
        return leases;
    }

    /** The revision of the last entry that wrote something. Any thread. */
    long revision() {
        return revision;
    }

    /** The versions of a key's row; null if the table has none. Group's thread. */
    @Nullable
    RowVersions versions(Table table, byte[] key) {
        return cache.find(table, key);
    }

    /** The approximate memory that the rows take. Other threads may see an earlier number. */
    long heapBytes() {
        return heapBytes;
    }

    /**
     * The memory that a row takes. An array never crosses the border of a G1 region, unless it has whole regions to
     * itself. So 350 KiB take half a region, and 520 KiB a whole one. All members must count the same, whichever
     * collector they use.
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
     * The memory that other models and groups can't have. That includes deleted rows, if the history holds more of them
     * than its own share. They don't count against this store's limit, because new writes push them out.
     */
    long heldBytes() {
        return heapBytes + Math.max(0, history.replacedBytes() - history.limitBytes());
    }

    /** How much memory the rows may take. Any thread. */
    long limitBytes() {
        return limitBytes;
    }

    /** Takes over the limits for the rows and for the history, from an entry or a snapshot. */
    void readLimits(ByteReader in) {
        long rowBytes = in.getLong(0, Long.MAX_VALUE);
        history.limit(in.getLong(0, Limits.HISTORY_BYTES));
        limitBytes = rowBytes;
    }

    /**
     * Checks that the rows may take this much more memory. A write that needs no more is always allowed.
     *
     * @throws DeclinedException if they may not
     */
    void checkRoom(long growthBytes, boolean isInReserve) {
        if (growthBytes > 0 && heapBytes + growthBytes > limitBytes && !isInReserve) {
            throw new DeclinedException(
                    DatabaseError.QUOTA,
                    "the rows of all tables use " + (heapBytes >> 20)
                            + " MiB of memory, and the smallest member's memory budget, or 'database.limit.bytes', allows "
                            + (limitBytes >> 20) + " MiB: delete rows, or give all members more memory");
        }
    }

    /** The log's time, in ticks. */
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
        append(RowVersion.put(known == null ? table.make(key) : known, draft));
    }

    /** Deletes a row that exists. */
    void delete(RowVersions versions, long at) {
        append(RowVersion.tombstone(versions, RowVersion.DELETED, at));
    }

    /** Ends a lease, and deletes its rows. */
    void revoke(Lease lease, long at) {
        List.copyOf(lease.rows).forEach(versions -> delete(versions, at));
        leases.remove(lease);
    }

    /** The size of a row, as quotas count it. */
    static long bytes(byte[] key, byte[] value) {
        return (long) key.length + value.length + TableInfo.ROW_OVERHEAD_BYTES;
    }

    /** Makes visible what an entry wrote, if it wrote anything. */
    void publish(long at) {
        RowVersion commit = first;
        if (commit != null) {
            first = null;
            last = null;
            history.add(commit);
            revision = at;
            if (!dropped.isEmpty()) {
                Collection<Table> old = dropped.headMap(history.floor(), true).values();
                old.forEach(history::leaveToPins);
                old.clear();
            }
        }
    }

    /** Advances the log's time by one tick, and deletes rows that expire. */
    void tick(long at) {
        ticks++;
        expire(at);
    }

    /** Deletes the rows and leases whose time has passed. */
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
        // In the order of a snapshot, so that watches get the same events at every member.
        over.sort(RowVersion.BY_ROW);
        over.forEach(version -> append(RowVersion.tombstone(version.versions, RowVersion.EXPIRED, at)));
        ended.forEach(leases::remove);
        publish(at);
    }

    /** Frees the rows that former members have claimed. Returns whether there were any. */
    boolean requeueAbandoned(View view, long at) {
        List<RowVersion> abandoned = claimed.stream()
                .filter(row -> !view.contains(Objects.requireNonNull(row.writer)))
                .toList();
        for (RowVersion row : abandoned) {
            append(RowVersion.put(
                    row.versions, new Draft(RowVersion.QUEUED, row.value, 0, Lease.NONE, at, row.writer)));
        }
        publish(at);
        return !abandoned.isEmpty();
    }

    /**
     * Drops a table. Its last writes stay in the history, like those of deleted rows. An unused table has only deleted
     * rows, and stays readable at earlier revisions.
     *
     * @param kind of the version that marks the drop in the history
     */
    void drop(Table table, byte kind, long at) {
        // First, so that a concurrent reader finds the table in one of the two places.
        adoptDropped(table, at);
        directory.remove(table);
        RowVersions marker = table.versions(DROP_KEY);
        append(RowVersion.tombstone(marker == null ? table.make(DROP_KEY) : marker, kind, at));
        publish(at);
        history.dropping(table);
        heapBytes -= table.heapBytes();
        cache.clear();
        unindexRows(table);
        leases.forget(table);
        if (kind == RowVersion.DROPPED) {
            table.releaseRows(history.rowsOf(table));
        }
    }

    /** Reads the table or the indexes, whichever is smaller. */
    private void unindexRows(Table table) {
        if (table.rowCount() < expiring.size() + claimed.size()) {
            table.rows().values().stream()
                    .map(RowVersions::row)
                    .filter(Objects::nonNull)
                    .forEach(this::unindex);
        } else {
            expiring.forget(table);
            claimed.removeIf(row -> row.versions.table == table);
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

    /** Takes over the versions of a row from a snapshot, newest first. */
    void adopt(RowVersions versions) {
        RowVersion row = versions.row();
        count(versions.table, null, row);
        if (row != null) {
            index(row);
        }
    }

    /** Indexes the current version of a row, if it has a time to live or a lease, or is in a queue. */
    private void index(RowVersion version) {
        if (version.expires > 0) {
            expiring.add(version);
        } else if (version.lease() != Lease.NONE) {
            version.versions.table.lease(version.lease()).rows.add(version.versions);
        } else if (version.kind == RowVersion.QUEUED) {
            version.versions.table.queued.put(version.placeInQueue(), version);
        } else if (version.kind == RowVersion.CLAIMED) {
            claimed.add(version);
        }
    }

    private void unindex(RowVersion version) {
        if (version.expires > 0) {
            expiring.remove(version);
        } else if (version.lease() != Lease.NONE) {
            version.versions.table.lease(version.lease()).rows.remove(version.versions);
        } else if (version.kind == RowVersion.QUEUED) {
            version.versions.table.queued.remove(version.placeInQueue());
        } else if (version.kind == RowVersion.CLAIMED) {
            claimed.remove(version);
        }
    }

    /** Takes over the history from a snapshot: all versions that are newer than the floor. */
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
        version.previous = before;
        count(versions.table, before, version);
        if (before != null) {
            unindex(before);
        }
        index(version);
        versions.head = version;
        if (last == null) {
            first = version;
        } else {
            last.sibling = version;
        }
        last = version;
    }

    /**
     * A new version that is to be written.
     *
     * @param expires the tick at which the row expires; 0 for never
     * @param lifeStart the revision that set {@code expires}
     * @param lease its ID; {@link Lease#NONE} if the row has none, which it must if it expires by itself
     * @param at the revision
     */
    record Draft(
            byte kind,
            byte[] value,
            long expires,
            long lifeStart,
            long lease,
            long at,
            @Nullable MemberId writer) {

        /** A row whose time to live, if it has one, begins now. */
        Draft(byte kind, byte[] value, long expires, long lease, long at, @Nullable MemberId writer) {
            this(kind, value, expires, at, lease, at, writer);
        }

        /** An ordinary row that does not expire. */
        Draft(byte[] value, long at, @Nullable MemberId writer) {
            this(RowVersion.PUT, value, 0, Lease.NONE, at, writer);
        }
    }
}
