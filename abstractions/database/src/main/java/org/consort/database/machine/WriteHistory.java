package org.consort.database.machine;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.LongConsumer;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * The most recent writes, in order. Watches read them, and they keep earlier revisions readable. Every member keeps the
 * same writes. An overwritten version is dropped when the write that replaced it leaves the history. If the version is
 * visible to a {@link Pin} of this member, it is dropped later, when the pin is removed. A pin therefore costs at most
 * one additional version of each row, however often the row is written in the meantime.
 *
 * <p>After a compaction, this member keeps the writes that its watches have not read yet. These writes are the first to
 * be dropped when the history is full, so they have no effect on the <em>floor</em>, which is the oldest readable
 * revision.
 *
 * <p>Only the group's thread writes, but any thread may read. Each slot holds the first version that an entry wrote,
 * and the entry's other versions are linked to it as siblings.
 */
final class WriteHistory {

    /**
     * Keeps the revisions {@code from} to {@code revision}, both included, readable at this member for as long as it
     * exists.
     */
    static final class Pin {

        private final long from;
        private final long revision;
        private final LongConsumer kept;
        /** The unused tables that are visible to this pin but whose drop is no longer in the history, by name. */
        private final Map<String, Table> tables = new ConcurrentHashMap<>();

        private Pin(long from, long revision, LongConsumer kept) {
            this.from = from;
            this.revision = revision;
            this.kept = kept;
        }

        long from() {
            return from;
        }

        long revision() {
            return revision;
        }

        @Nullable
        Table keptTable(String name) {
            return tables.get(name);
        }

        /**
         * Returns true if a version that was written and overwritten at the given revisions is visible at one of the
         * pinned revisions.
         */
        boolean shows(long written, long overwritten) {
            return from < overwritten && written <= revision;
        }
    }

    private static final int PRUNE_BATCH_SIZE = 256;
    private static final int FIRST_SLOTS = 64;

    /**
     * The ring buffer of writes. Its length is a power of two, and grows up to {@link Limits#HISTORY_COMMITS}. A reader
     * must read {@link #next} before it reads this field.
     */
    private volatile AtomicReferenceArray<@Nullable RowVersion> ring = new AtomicReferenceArray<>(FIRST_SLOTS);
    /**
     * The size of each slot's writes. It is stored because the writes are no longer in the CPU cache when they are
     * dropped, so recomputing the size would be slow.
     */
    private int[] commitBytes = new int[FIRST_SLOTS];
    /** The size of the rows that each slot's writes have overwritten or deleted. */
    private int[] commitReplacedBytes = new int[FIRST_SLOTS];

    private final Set<Pin> pins = ConcurrentHashMap.newKeySet();
    /**
     * For each row, the last version that left the history while there were pins. The versions before it are kept only
     * for the pins. Oldest first.
     */
    private final Map<RowVersions, RowVersion> retained = new LinkedHashMap<>();

    /**
     * The gaps in the revisions that arose when a new timeline began. The revisions between each key and its value,
     * both exclusive, were skipped.
     */
    private final NavigableMap<Long, Long> skipped = new ConcurrentSkipListMap<>();

    private volatile long first;
    private volatile long next;
    private volatile long floor;
    private volatile long lastCompacted;
    private volatile long lastDropped;
    private volatile long limitBytes = Limits.HISTORY_BYTES;
    private long bytes;
    private long replacedBytes;
    private long versionCount;

    WriteHistory(long floor) {
        this.floor = floor;
        this.lastCompacted = floor;
        this.lastDropped = floor;
    }

    /** Returns the oldest revision that can be read. The history contains all writes after it. */
    long floor() {
        return floor;
    }

    /**
     * Returns the revision of the last compacted write. There is no write between that revision and the floor, so a
     * watch can begin after it.
     */
    long lastCompacted() {
        return lastCompacted;
    }

    /** Returns the revision of the last write that was dropped. This member still has all later writes. */
    long lastDropped() {
        return lastDropped;
    }

    /**
     * Records that the revisions between {@code last} and {@code following} were skipped. Revisions up to 1 never count
     * as skipped, because they denote the empty database of any group. Must be called on the group's thread.
     */
    void skip(long last, long following) {
        if (following > Math.max(1, last) + 1) {
            skipped.put(Math.max(1, last), following);
        }
    }

    NavigableMap<Long, Long> skipped() {
        return skipped;
    }

    /**
     * Returns true if the revision lies in a skipped range, and so can only come from another timeline. A caller that
     * read at that revision may have seen writes that this history lacks.
     */
    boolean isForeign(long revision) {
        Map.Entry<Long, Long> gap = skipped.lowerEntry(revision);
        return gap != null && revision < gap.getValue();
    }

    /** Returns the number of writes in the history. */
    long size() {
        return next - first;
    }

    /** Returns the number of row versions that these writes have created. Must be called on the group's thread. */
    long versionCount() {
        return versionCount;
    }

    /** The number of rows with versions that are kept only for pins. */
    int retained() {
        return retained.size();
    }

    /** Appends the writes of one log entry. Must be called on the group's thread. */
    void add(RowVersion commit) {
        if (next - first >= Limits.HISTORY_COMMITS) {
            dropFirst();
        } else if (next - first == ring.length()) {
            grow();
        }
        long at = next;
        ring.set(slotOf(at), commit);
        next = at + 1;
        count(commit, slotOf(at));
        trim();
    }

    private void grow() {
        var larger = new AtomicReferenceArray<@Nullable RowVersion>(2 * ring.length());
        int[] written = new int[larger.length()];
        int[] replaced = new int[larger.length()];
        for (long at = first; at < next; at++) {
            int to = (int) at & larger.length() - 1;
            larger.setPlain(to, get(at));
            written[to] = commitBytes[slotOf(at)];
            replaced[to] = commitReplacedBytes[slotOf(at)];
        }
        commitBytes = written;
        commitReplacedBytes = replaced;
        ring = larger;
    }

    /** Returns the slot of the ring buffer for a position in the history. Must be called on the group's thread. */
    private int slotOf(long at) {
        return (int) at & commitBytes.length - 1;
    }

    private @Nullable RowVersion get(long at) {
        var slots = ring;
        return slots.get((int) at & slots.length() - 1);
    }

    private void count(RowVersion commit, int slot) {
        boolean isDrop = commit.kind == RowVersion.DROPPED || commit.kind == RowVersion.DROPPED_UNUSED;
        long written = isDrop ? Limits.TABLE_HEAP_BYTES : 0;
        long replaced = 0;
        for (RowVersion version = commit; version != null; version = version.sibling) {
            written += version.heapBytes();
            replaced += Table.heapBytesOf(version.previous);
            versionCount++;
        }
        commitBytes[slot] = (int) Math.min(Integer.MAX_VALUE, written);
        commitReplacedBytes[slot] = (int) Math.min(Integer.MAX_VALUE, replaced);
        bytes += commitBytes[slot];
        replacedBytes += commitReplacedBytes[slot];
    }

    /**
     * Returns the memory taken by the overwritten and deleted rows that the history keeps. Must be called on the
     * group's thread.
     */
    long replacedBytes() {
        return replacedBytes;
    }

    long limitBytes() {
        return limitBytes;
    }

    /** Changes how much memory the writes may take. Must be called on the group's thread. */
    void limit(long maxBytes) {
        limitBytes = maxBytes;
        trim();
    }

    private void trim() {
        // The oldest write does not count against the limit, so that a huge write is not evicted before the watches
        // have read it.
        while (bytes - commitBytes[slotOf(first)] > limitBytes) {
            dropFirst();
        }
        forgetRetained(PRUNE_BATCH_SIZE);
    }

    /**
     * Raises the oldest readable revision to {@code revision}. The compacted writes stay until {@link #release} drops
     * them. Must be called on the group's thread.
     */
    void compact(long revision) {
        long kept = indexAfter(revision, next);
        if (kept > first) {
            lastCompacted = Math.max(lastCompacted, slot(kept - 1).revision);
        }
        floor = Math.max(floor, revision);
        forgetRetained(PRUNE_BATCH_SIZE);
    }

    /**
     * Drops the compacted writes up to the revision {@code read}, which the watches have already read. Must be called
     * on the group's thread.
     */
    void release(long read) {
        while (lastDropped < lastCompacted && slot(first).revision <= read) {
            dropFirst();
        }
    }

    /** Returns the rows of a table that the history refers to, sorted by key. Must be called on the group's thread. */
    List<RowVersions> rowsOf(Table table) {
        if (table.rowCount() < size()) {
            // Scan the table instead of the history, so that dropping a small table does not read the writes to all
            // other tables.
            return StreamSupport.stream(table.rows().versions().spliterator(), false)
                    .filter(versions -> isWrittenAfter(versions, lastDropped))
                    .toList();
        }
        Map<byte[], RowVersions> rows = new TreeMap<>(Keyed.KEY_ORDER);
        for (long at = indexAfter(table.created, next); at < next; at++) {
            for (RowVersion version = slot(at); version != null; version = version.sibling) {
                if (version.versions.table == table) {
                    rows.put(version.versions.key, version.versions);
                }
            }
        }
        return List.copyOf(rows.values());
    }

    /**
     * Finds a row in a key range that was written after a revision, which must not be below the floor. Scans the range
     * and the later writes alternately, because either scan alone yields the answer and either can be long. Must be
     * called on the group's thread.
     *
     * @param onWrite runs for each write that is read, the same number of times at all members
     */
    Optional<RowVersions> anyWrittenAfter(
            long revision, Table table, byte[] from, Optional<byte[]> to, Runnable onWrite) {
        if (!TransactionExecutor.isIn(from, from, to)) {
            return Optional.empty();
        }
        Iterator<RowVersions> range = table.rows().versions(from, to).iterator();
        for (long at = indexAfter(revision, next); at < next; at++) {
            for (RowVersion version = slot(at); version != null; version = version.sibling) {
                onWrite.run();
                if (version.versions.table == table && TransactionExecutor.isIn(version.versions.key, from, to)) {
                    return Optional.of(version.versions);
                }
                RowVersions row = nextAtAllMembers(range);
                if (row == null) {
                    return Optional.empty();
                }
                if (isWrittenAfter(row, revision)) {
                    return Optional.of(row);
                }
            }
        }
        return Optional.empty();
    }

    /**
     * Returns the next row that all members have, or null at the end. Skips the deleted rows that only this member
     * keeps for its pins or watches.
     */
    private @Nullable RowVersions nextAtAllMembers(Iterator<RowVersions> rows) {
        while (rows.hasNext()) {
            RowVersions row = rows.next();
            if (row.row() != null || isWrittenAfter(row, floor)) {
                return row;
            }
        }
        return null;
    }

    private static boolean isWrittenAfter(RowVersions row, long revision) {
        RowVersion newest = row.head;
        return newest != null && newest.revision > revision;
    }

    /**
     * Keeps a revision readable until {@link #unpin}.
     *
     * @return the pin, or null if the revision can no longer be read
     */
    @Nullable
    Pin pin(long revision) {
        return pin(revision, revision, more -> {});
    }

    /**
     * Keeps a range of revisions readable until it is unpinned. Returns null if {@code from} can no longer be read.
     *
     * @param kept receives the size of each version that would have been dropped without the pin, on the group's thread
     */
    @Nullable
    Pin pin(long from, long revision, LongConsumer kept) {
        Pin pin = new Pin(from, revision, kept);
        pins.add(pin);
        // Check the floor after adding the pin. The group's thread raises the floor before it looks for pins, so at
        // least one of the two threads sees the other's change.
        if (floor > from) {
            pins.remove(pin);
            return null;
        }
        return pin;
    }

    /**
     * Charges the memory of a table that is being dropped to the open pins, because a snapshot keeps all rows of such a
     * table. Must be called on the group's thread.
     */
    void dropping(Table table) {
        for (Pin pin : pins) {
            if (table.created <= pin.revision()) {
                pin.kept.accept(table.heapBytes());
            }
        }
    }

    /**
     * Hands a dropped table over to the pins that can still read it, once the drop is no longer in the history. Must be
     * called on the group's thread.
     */
    void leaveToPins(Table table) {
        for (Pin pin : pins) {
            if (table.isReadableAt(pin.revision())) {
                pin.tables.put(table.name, table);
            }
        }
    }

    void unpin(Pin pin) {
        pins.remove(pin);
    }

    /**
     * Returns the first write after a revision, or null if there is none. The caller must check {@link #lastDropped}
     * afterwards: the result is valid only if that value is not greater than the given revision. The result's siblings
     * are valid only while that value is less than the result's own revision.
     */
    @Nullable
    RowVersion after(long revision) {
        long end = next;
        long found = indexAfter(revision, end);
        return found < end ? get(found) : null;
    }

    private long indexAfter(long revision, long end) {
        long low = first;
        long high = end;
        while (low < high) {
            long middle = low + (high - low) / 2;
            RowVersion version = get(middle);
            // A write that was dropped during this search precedes the target. Its slot is empty, or has a new write.
            if (version == null || middle < first || version.revision <= revision) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private RowVersion slot(long at) {
        RowVersion version = get(at);
        if (version == null) {
            throw new IllegalStateException("the history has a gap at " + at);
        }
        return version;
    }

    private void dropFirst() {
        RowVersion commit = slot(first);
        floor = Math.max(floor, commit.revision);
        lastCompacted = Math.max(lastCompacted, commit.revision);
        lastDropped = commit.revision;
        ring.set(slotOf(first), null);
        long at = first;
        first = at + 1;
        bytes -= commitBytes[slotOf(at)];
        replacedBytes -= commitReplacedBytes[slotOf(at)];
        int rows = 0;
        RowVersion version = commit;
        while (version != null) {
            RowVersion sibling = version.sibling;
            version.sibling = null;
            leave(version);
            version = sibling;
            rows++;
        }
        versionCount -= rows;
        forgetRetained(2 * rows);
    }

    private void leave(RowVersion version) {
        if (pins.isEmpty()) {
            forget(version);
        } else {
            RowVersion before = version.previous;
            for (Pin pin : pins) {
                if (before != null && pin.shows(before.revision, version.revision)) {
                    pin.kept.accept(before.heapBytes());
                }
            }
            prune(version);
            retained.remove(version.versions);
            if (version.previous == null && !isPinned(version.revision, version.revision)) {
                // No pin needs this row, so forget it now. Otherwise a pin would retain every key and table that is
                // created and deleted after its revision.
                forget(version);
            } else {
                retained.put(version.versions, version);
            }
        }
    }

    /** Unlinks the earlier versions of a row that are not visible to any pin. */
    private void prune(RowVersion newest) {
        RowVersion version = newest;
        RowVersion before = version.previous;
        while (before != null) {
            if (isPinned(before.revision, version.revision)) {
                version = before;
            } else {
                version.previous = before.previous;
            }
            before = version.previous;
        }
    }

    private boolean isPinned(long written, long overwritten) {
        for (Pin pin : pins) {
            if (pin.shows(written, overwritten)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Drops some of the retained versions that are no longer visible to any pin. The work is done in batches, because a
     * closed snapshot may leave a hundred thousand rows behind and the group waits while this runs.
     *
     * @param atMost the batch size; it must exceed the number of versions that are retained between two calls, or they
     *     accumulate
     */
    private void forgetRetained(int atMost) {
        if (retained.isEmpty()) {
            return;
        }
        long oldest = pins.stream().mapToLong(Pin::from).min().orElse(Long.MAX_VALUE);
        Iterator<RowVersion> versions = retained.values().iterator();
        for (int i = 0; i < atMost && versions.hasNext(); i++) {
            RowVersion version = versions.next();
            if (version.revision > oldest) {
                return;
            }
            versions.remove();
            forget(version);
        }
    }

    /**
     * Drops all versions that are older than the given version. Readers at its revision or a later revision never reach
     * them.
     */
    private static void forget(RowVersion version) {
        version.previous = null;
        if (!version.isRow() && version.versions.head == version) {
            version.versions.head = null;
            version.versions.table.remove(version.versions);
        }
    }
}
