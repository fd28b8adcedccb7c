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
import org.jspecify.annotations.Nullable;

/**
 * The last writes, in order. Watches read them, and they keep earlier revisions readable. Every member keeps the same
 * writes. An overwritten version is dropped when the write that replaced it leaves the history, or later, if a
 * {@link Pin} of this member shows it, when the pin is removed. So a pin costs at most one additional version of each
 * row, however often the row is written in the meantime.
 *
 * <p>After a compaction, this member keeps the writes that its watches have not read yet. They are the first to be
 * dropped when the history is full, so they have no effect on the floor.
 *
 * <p>The group's thread writes, any thread reads. Each slot has the first version that an entry wrote; the others are
 * its siblings.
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
        /** The unused tables that it shows, and whose drop has left the history. By name. */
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

        /** Whether it shows a version that was written at one revision and overwritten at another. */
        boolean shows(long written, long overwritten) {
            return from < overwritten && written <= revision;
        }
    }

    private static final int PRUNE_BATCH_SIZE = 256;
    private static final int FIRST_SLOTS = 64;

    /**
     * Its length is a power of two, and grows up to {@link Limits#HISTORY_COMMITS}. A reader has to read {@link #next}
     * first.
     */
    private volatile AtomicReferenceArray<@Nullable RowVersion> ring = new AtomicReferenceArray<>(FIRST_SLOTS);
    /**
     * The size of each slot's writes. They are old when they are dropped, so counting them again would load all of them
     * from memory.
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

    /** The revisions between each key and its value, both excluded, were skipped when a timeline began. */
    private final NavigableMap<Long, Long> skipped = new ConcurrentSkipListMap<>();

    private volatile long first;
    private volatile long next;
    private volatile long floor;
    private volatile long lastCompacted;
    private volatile long lastDropped;
    private volatile long limitBytes = Limits.HISTORY_BYTES;
    private long bytes;
    private long replacedBytes;

    WriteHistory(long floor) {
        this.floor = floor;
        this.lastCompacted = floor;
        this.lastDropped = floor;
    }

    /** The oldest revision that can be read: the history has all writes after it. */
    long floor() {
        return floor;
    }

    /** No write lies between this revision and the floor, so a watch can begin after it. */
    long lastCompacted() {
        return lastCompacted;
    }

    /** This member has all writes after this revision. */
    long lastDropped() {
        return lastDropped;
    }

    /**
     * Notes that no revision lies between these two. Up to 1, revisions stand for the empty database of any group.
     * Group's thread.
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
     * Whether a revision can only come from another timeline. Its reader may have seen writes that this history lacks.
     */
    boolean isForeign(long revision) {
        Map.Entry<Long, Long> gap = skipped.lowerEntry(revision);
        return gap != null && revision < gap.getValue();
    }

    /** How many writes are kept. */
    long size() {
        return next - first;
    }

    /** The number of rows with versions that are kept only for pins. */
    int retained() {
        return retained.size();
    }

    /** Adds what an entry wrote. Group's thread. */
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

    /** Group's thread. */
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
        }
        commitBytes[slot] = (int) Math.min(Integer.MAX_VALUE, written);
        commitReplacedBytes[slot] = (int) Math.min(Integer.MAX_VALUE, replaced);
        bytes += commitBytes[slot];
        replacedBytes += commitReplacedBytes[slot];
    }

    /** The memory of the overwritten and deleted rows that it keeps. Group's thread. */
    long replacedBytes() {
        return replacedBytes;
    }

    long limitBytes() {
        return limitBytes;
    }

    /** Changes how much memory the writes may take. Group's thread. */
    void limit(long maxBytes) {
        limitBytes = maxBytes;
        trim();
    }

    private void trim() {
        // Without the first one, so that a huge write does not evict itself before the watches have read it.
        while (bytes - commitBytes[slotOf(first)] > limitBytes) {
            dropFirst();
        }
        forgetRetained(PRUNE_BATCH_SIZE);
    }

    /** Raises the floor. {@link #release} drops the writes. Group's thread. */
    void compact(long revision) {
        long kept = indexAfter(revision, next);
        if (kept > first) {
            lastCompacted = Math.max(lastCompacted, slot(kept - 1).revision);
        }
        floor = Math.max(floor, revision);
        forgetRetained(PRUNE_BATCH_SIZE);
    }

    /** Drops the compacted writes up to a revision, which the watches have read. Group's thread. */
    void release(long read) {
        while (lastDropped < lastCompacted && slot(first).revision <= read) {
            dropFirst();
        }
    }

    /** The rows of a table that the history refers to, in the order of their keys. Group's thread. */
    List<RowVersions> rowsOf(Table table) {
        if (table.rowCount() < size()) {
            // Dropping a small table must not read the writes to all other tables.
            return table.rows().values().stream()
                    .filter(versions -> isWrittenAfter(versions, lastDropped))
                    .toList();
        }
        Map<byte[], RowVersions> rows = new TreeMap<>(SortedRows.KEY_ORDER);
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
     * Finds a row of a range that was written after a revision, which must not be below the floor. Reads the range and
     * the later writes in turn, because either one has the answer, and either one can be long. Group's thread.
     *
     * @param onWrite runs for each write that is read, equally often at all members
     */
    Optional<RowVersions> anyWrittenAfter(
            long revision, Table table, byte[] from, Optional<byte[]> to, Runnable onWrite) {
        if (!TransactionExecutor.isIn(from, from, to)) {
            return Optional.empty();
        }
        Iterator<RowVersions> range = table.rows(from, to).values().iterator();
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

    /** Skips the deleted rows that only the pins or watches of this member keep. Null at the end. */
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
     * @return null if it can't be read any more
     */
    @Nullable
    Pin pin(long revision) {
        return pin(revision, revision, more -> {});
    }

    /**
     * The same for a range of revisions.
     *
     * @param kept gets the size of each version that would have been dropped without the pin, on the group's thread
     */
    @Nullable
    Pin pin(long from, long revision, LongConsumer kept) {
        Pin pin = new Pin(from, revision, kept);
        pins.add(pin);
        // The group's thread raises the floor first and then looks for pins, so one of the two threads sees what the
        // other did.
        if (floor > from) {
            pins.remove(pin);
            return null;
        }
        return pin;
    }

    /** A snapshot keeps all rows of a table that is dropped while it is open. Group's thread. */
    void dropping(Table table) {
        for (Pin pin : pins) {
            if (table.created <= pin.revision()) {
                pin.kept.accept(table.heapBytes());
            }
        }
    }

    /** Leaves a dropped table to the pins that show it, after the floor has passed its drop. Group's thread. */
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
     * The first write after a revision; null if there is none. The result is reliable only if {@link #lastDropped} is
     * not greater than the given revision after the call. Its siblings are reliable only while that is less than its
     * own revision.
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
                // Otherwise a pin would keep every key and every table that comes and goes after it.
                forget(version);
            } else {
                retained.put(version.versions, version);
            }
        }
    }

    /** Removes the earlier versions that no pin shows. */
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
     * Drops some of the versions that no pin shows any more. Not all at once, because a snapshot may leave a hundred
     * thousand rows behind, and the group waits for this.
     *
     * @param atMost has to be greater than the number that is added at a time, or they accumulate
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

    /** Drops the versions before this one. Readers of its revision, or of a later one, never reach them. */
    private static void forget(RowVersion version) {
        version.previous = null;
        if (!version.isRow() && version.versions.head == version) {
            version.versions.head = null;
            version.versions.table.remove(version.versions);
        }
    }
}
