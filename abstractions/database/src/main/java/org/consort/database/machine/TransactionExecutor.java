package org.consort.database.machine;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.consort.MemberId;
import org.consort.database.DatabaseError;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.Transaction;
import org.consort.internal.ComputedList;
import org.consort.models.DeclinedException;
import org.consort.models.Names;
import org.consort.spi.ByteReader;
import org.consort.spi.MalformedException;
import org.consort.spi.model.Entry;
import org.jspecify.annotations.Nullable;

/**
 * Executes the steps of one transaction. It stages the writes outside the store, and applies them to the store only if
 * all steps succeed.
 */
final class TransactionExecutor {

    private final RowStore store;
    private final LockTable locks;
    private final Optional<LockHold> lock;
    private final long at;
    private final MemberId sender;
    private final NavigableMap<RowKey, Staged> staged = new TreeMap<>();

    /**
     * The stored rows that the transaction's range deletions remove, sorted. They are kept out of {@link #staged},
     * which would take too much time and memory for millions of rows.
     */
    private final List<RowVersion> deleted = new ArrayList<>();

    private final Results results = new Results(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    /** The limits on the tables' evictable rows. */
    private final Map<Table, Integer> maxRows = new HashMap<>();

    private final RowBudget budget;
    private final Addition addition;
    private int enqueued;

    /** Identifies a row. */
    private record RowKey(Table table, byte[] key) implements Comparable<RowKey> {

        static RowKey of(RowVersion row) {
            return new RowKey(row.versions.table, row.versions.key);
        }

        @Override
        public int compareTo(RowKey other) {
            int byTable = Long.compare(table.created, other.table.created);
            return byTable != 0 ? byTable : Arrays.compareUnsigned(key, other.key);
        }
    }

    /**
     * A write that is not stored yet.
     *
     * @param stored the row's versions, if there are any
     * @param row the new version, which is not in the store yet; null if the row is deleted
     */
    private record Staged(
            @Nullable RowVersions stored, @Nullable RowVersion row) {

        long growthBytes() {
            return Table.heapBytesOf(row) - Table.heapBytesFreedBy(stored == null ? null : stored.row());
        }

        long addedBytes() {
            RowVersion before = stored == null ? null : stored.row();
            return (row == null ? 0 : row.bytes()) - Table.bytesFreedBy(before);
        }
    }

    /** The result of reading a key range: its first rows, and the total number of rows in the range. */
    record Range(List<RowVersion> rows, long count) {}

    /** The results of the steps; see {@link org.consort.database.CommitResult}. */
    record Results(List<Optional<RowVersion>> rows, List<Boolean> branches, List<Range> ranges) {}

    TransactionExecutor(
            DatabaseState state, Optional<LockHold> lock, Entry entry, RowBudget budget, Addition addition) {
        this.store = state.store();
        this.locks = state.locks();
        this.lock = lock.filter(hold -> hold.purpose.blocksWrites());
        this.at = state.revisionAt(entry.index());
        this.sender = entry.sender();
        this.budget = budget;
        this.addition = addition;
    }

    /**
     * Executes all steps.
     *
     * @param yields whether this transaction fails with a conflict if another transaction has the turn for a row that
     *     it writes
     * @throws DeclinedException if a step fails; the store is then unchanged
     */
    Results run(ByteReader in, boolean yields) {
        steps(in, 0);
        if (yields) {
            staged.keySet().forEach(rowKey -> checkTurn(rowKey, DatabaseError.CONFLICT));
            deleted.forEach(row -> checkTurn(RowKey.of(row), DatabaseError.CONFLICT));
        }
        checkQuotas();
        checkRoom();
        checkLeases();
        writeInOrder();
        store.evict(maxRows, at);
        store.publish(at);
        return results;
    }

    private void steps(ByteReader in, int depth) {
        for (int left = in.getInt(depth == 0 ? 1 : 0, Transaction.MAX_STEPS); left > 0; left--) {
            budget.step();
            int kind = in.getByte();
            switch (kind) {
                case RequestCodec.IF_HELD -> locks.held(Fields.grant(in));
                case RequestCodec.BRANCH -> branch(in, depth + 1);
                default -> step(kind, store.directory().find(Names.readBytes(in)), in);
            }
        }
        in.atEnd();
    }

    private void branch(ByteReader in, int depth) {
        in.check(depth <= Transaction.MAX_DEPTH, "branches are nested too deeply");
        boolean holds = Comparisons.allHold(in, store, budget);
        ByteBuffer then = in.getBytesView(Integer.MAX_VALUE);
        ByteBuffer otherwise = in.getBytesView(Integer.MAX_VALUE);
        results.branches().add(holds);
        steps(ByteReader.of(holds ? then : otherwise), depth);
    }

    private void step(int kind, Table table, ByteReader in) {
        switch (kind) {
            case RequestCodec.IF_REVISION -> ifRevision(rowKey(table, in), in.getLong());
            case RequestCodec.IF_VALUE -> ifValue(rowKey(table, in), in.getBytes(Limits.VALUE_BYTES));
            case RequestCodec.IF_UNCHANGED -> ifUnchanged(table, in);
            case RequestCodec.PUT -> put(rowKey(table, in), in);
            case RequestCodec.UPDATE -> update(rowKey(table, in), in);
            case RequestCodec.DELETE -> delete(rowKey(table, in));
            case RequestCodec.DELETE_RANGE -> deleteRange(table, in);
            case RequestCodec.ADD -> add(rowKey(table, in), in.getLong(), in.getLong());
            case RequestCodec.GET -> get(rowKey(table, in));
            case RequestCodec.SCAN -> scan(table, in);
            case RequestCodec.IF_NO_TURN -> checkTurn(rowKey(table, in), DatabaseError.LOCKED);
            case RequestCodec.ENQUEUE -> enqueue(table, in);
            case RequestCodec.CLAIM -> claim(table, Fields.key(in, 1));
            case RequestCodec.REQUEUE -> requeue(rowKey(table, in));
            case RequestCodec.MAKE_EPHEMERAL -> mark(rowKey(table, in), RowVersion.EPHEMERAL);
            case RequestCodec.DELETE_EPHEMERAL -> deleteEphemeral(rowKey(table, in));
            case RequestCodec.MAKE_EVICTABLE -> {
                mark(rowKey(table, in), RowVersion.EVICTABLE);
                maxRows.merge(table, in.getInt(1, Integer.MAX_VALUE), Math::min);
            }
            default -> throw new MalformedException("a step of kind " + kind);
        }
    }

    private static RowKey rowKey(Table table, ByteReader in) {
        return new RowKey(table, Fields.key(in, 1));
    }

    private void ifRevision(RowKey rowKey, long revision) {
        RowVersion row = row(rowKey);
        long is = row == null ? 0 : row.revision;
        if (is != revision) {
            throw conflict(rowKey, "it has revision " + is + ", not " + revision);
        }
    }

    private void ifValue(RowKey rowKey, byte[] value) {
        RowVersion row = row(rowKey);
        if (row == null || !Arrays.equals(row.value, value)) {
            throw conflict(rowKey, "it has a different value, or does not exist");
        }
    }

    private void ifUnchanged(Table table, ByteReader in) {
        byte[] from = Fields.key(in, 0);
        Optional<byte[]> to = Fields.rangeEnd(in);
        long since = in.getLong();
        if (since < store.history().floor() || store.history().isForeign(since)) {
            throw new DeclinedException(
                    DatabaseError.CONFLICT,
                    "the writes after revision " + since
                            + " are no longer in the history: read again, and commit sooner");
        }
        checkNotDropped(table, since, DatabaseError.CONFLICT);
        store.history().anyWrittenAfter(since, table, from, to, budget::pass).ifPresent(row -> {
            throw conflict(table, row.key, "it was written at revision " + Objects.requireNonNull(row.head).revision);
        });
    }

    private void put(RowKey rowKey, ByteReader in) {
        long millis = in.getLong(0, Limits.MILLIS);
        long lease = in.getLong();
        in.check(millis == 0 || lease == Lease.NONE, "a row with a time to live and a lease");
        long expires = millis == 0 ? 0 : store.ticks() + Limits.ticks(millis);
        stage(rowKey, in.getBytes(Limits.VALUE_BYTES), expires, lease);
    }

    private void update(RowKey rowKey, ByteReader in) {
        Optional<byte[]> value = in.getFlag() ? Optional.of(in.getBytes(Limits.VALUE_BYTES)) : Optional.empty();
        OptionalLong lease = in.getFlag() ? OptionalLong.of(in.getLong()) : OptionalLong.empty();
        // As in etcd, a missing lease is reported before a missing row.
        if (lease.orElse(Lease.NONE) != Lease.NONE) {
            rowKey.table().lease(lease.getAsLong());
        }
        RowVersion row = row(rowKey);
        if (row == null) {
            throw conflict(rowKey, "it does not exist, so it can't be updated");
        }
        byte kind = value.isEmpty() && row.kind == RowVersion.NUMBER ? RowVersion.NUMBER : RowVersion.PUT;
        if (lease.isPresent()) {
            stage(rowKey, new RowStore.Draft(kind, value.orElse(row.value), 0, lease.getAsLong(), at, sender));
        } else {
            stage(rowKey, row.updated(kind, value.orElse(row.value), at, sender));
        }
    }

    private void mark(RowKey rowKey, byte kind) {
        RowVersion row = row(rowKey);
        if (row == null || row.revision != at) {
            throw conflict(rowKey, "no previous step has written it");
        }
        stage(rowKey, row.marked(kind, sender));
    }

    private void deleteEphemeral(RowKey rowKey) {
        RowVersion row = row(rowKey);
        if (row != null && row.kind == RowVersion.EPHEMERAL && sender.equals(row.writer)) {
            delete(rowKey);
        }
    }

    private void delete(RowKey rowKey) {
        locks.checkWrite(rowKey.table(), rowKey.key(), lock);
        replace(rowKey, new Staged(store.versions(rowKey.table(), rowKey.key()), null));
    }

    private void deleteRange(Table table, ByteReader in) {
        byte[] from = Fields.key(in, 0);
        Range range = current(table, from, Fields.rangeEnd(in, from), Integer.MAX_VALUE);
        List<RowVersion> more = new ArrayList<>(range.rows().size());
        for (RowVersion row : range.rows()) {
            if (staged.containsKey(RowKey.of(row))) {
                delete(RowKey.of(row));
            } else {
                locks.checkWrite(table, row.versions.key, lock);
                more.add(row);
            }
        }
        if (!more.isEmpty()) {
            List<RowVersion> between = deleted.subList(
                    ~findDeleted(RowKey.of(more.get(0))), ~findDeleted(RowKey.of(more.get(more.size() - 1))));
            between.addAll(more);
            between.sort(RowVersion.BY_ROW);
        }
        results.ranges().add(new Range(List.of(), range.count()));
    }

    /**
     * Returns the row's index in {@link #deleted}. If the row is absent, returns the bitwise complement of its
     * insertion point.
     */
    private int findDeleted(RowKey rowKey) {
        return deleted.isEmpty() ? -1 : Collections.binarySearch(ComputedList.map(deleted, RowKey::of), rowKey);
    }

    private void replace(RowKey rowKey, Staged write) {
        int index = findDeleted(rowKey);
        if (index >= 0) {
            deleted.remove(index);
        }
        staged.put(rowKey, write);
    }

    private void add(RowKey rowKey, long delta, long least) {
        RowVersion row = row(rowKey);
        Addition.Sum sum = addition.add(rowKey.table(), rowKey.key(), row, delta, least);
        stage(
                rowKey,
                row == null
                        ? new RowStore.Draft(sum.kind(), sum.value(), 0, Lease.NONE, at, sender)
                        : row.updated(sum.kind(), sum.value(), at, sender));
        get(rowKey);
    }

    private void enqueue(Table table, ByteReader in) {
        byte[] prefix = Fields.key(in, 1);
        in.check(prefix.length + Transaction.SEQUENCE_BYTES <= Key.LIMIT, "the prefix of a queue is too long");
        ByteBuffer key = ByteBuffer.allocate(prefix.length + Transaction.SEQUENCE_BYTES);
        RowKey rowKey = new RowKey(
                table, key.put(prefix).putLong(at).putShort((short) enqueued++).array());
        ifRevision(rowKey, 0);
        stageInQueue(rowKey, RowVersion.QUEUED, in.getBytes(Limits.VALUE_BYTES));
    }

    private void claim(Table table, byte[] prefix) {
        Optional<byte[]> end = KeyRange.prefix(Key.of(prefix)).to().map(Key::bytes);
        for (RowVersion free : Table.range(table.queued, prefix, end).values()) {
            budget.visit(1);
            RowKey rowKey = new RowKey(table, free.versions.key);
            if (!isWritten(rowKey)) {
                stageInQueue(rowKey, RowVersion.CLAIMED, free.value);
                get(rowKey);
                return;
            }
        }
        results.rows().add(Optional.empty());
    }

    private void requeue(RowKey rowKey) {
        RowVersion row = row(rowKey);
        if (row == null || row.kind != RowVersion.CLAIMED || row.revision == at) {
            throw conflict(rowKey, "no earlier transaction has claimed it");
        }
        stageInQueue(rowKey, RowVersion.QUEUED, row.value);
    }

    private void stageInQueue(RowKey rowKey, byte kind, byte[] value) {
        stage(rowKey, new RowStore.Draft(kind, value, 0, Lease.NONE, at, sender));
    }

    private void get(RowKey rowKey) {
        RowVersion row = row(rowKey);
        budget.read(rowKey.key().length + (row == null ? 0 : row.value.length));
        results.rows().add(Optional.ofNullable(row));
    }

    private void scan(Table table, ByteReader in) {
        byte[] from = Fields.key(in, 0);
        Optional<byte[]> to = Fields.rangeEnd(in, from);
        int limit = in.getInt(0, Integer.MAX_VALUE);
        long revision = in.getLong(0, Long.MAX_VALUE);
        Range range;
        if (revision == 0) {
            range = current(table, from, to, limit);
        } else {
            checkReadable(table, revision);
            long count = table.rows().countAt(revision, from, to);
            budget.visit(count);
            budget.passHistory(table.rows().versions(from, to), revision);
            range = new Range(first(limit, table.rows().rowsAt(revision, from, to), row -> true), count);
        }
        range.rows().forEach(row -> budget.read(row.versions.key.length + row.value.length));
        results.ranges().add(range);
    }

    private void checkReadable(Table table, long revision) {
        if (revision > store.revision()) {
            throw new DeclinedException(
                    DatabaseError.FUTURE_REVISION,
                    "revision " + revision + " does not exist yet; the current revision is " + store.revision());
        }
        if (revision < store.history().floor() || store.history().isForeign(revision)) {
            throw new DeclinedException(DatabaseError.COMPACTED, SnapshotReads.compacted(store, revision));
        }
        checkNotDropped(table, revision, DatabaseError.COMPACTED);
    }

    private void checkNotDropped(Table table, long since, DatabaseError error) {
        if (since >= table.created) {
            return;
        }
        for (Table old : store.droppedAfter(since)) {
            budget.pass();
            if (old.name.equals(table.name)) {
                throw new DeclinedException(
                        error, "table '" + table.name + "' was dropped after revision " + since + ": read it again");
            }
        }
    }

    /** Returns the rows of a key range, including the effects of the transaction's previous steps. */
    private Range current(Table table, byte[] from, Optional<byte[]> to, int limit) {
        RowKey start = new RowKey(table, from);
        Predicate<RowKey> isInRange = rowKey -> rowKey.table() == table && isIn(rowKey.key(), from, to);
        List<Staged> writes = new ArrayList<>();
        for (Map.Entry<RowKey, Staged> write : staged.tailMap(start).entrySet()) {
            if (!isInRange.test(write.getKey())) {
                break;
            }
            writes.add(write.getValue());
        }
        List<RowVersions> replaced =
                writes.stream().map(Staged::stored).filter(Objects::nonNull).toList();
        long unstaged = table.rows().countAt(RowTree.NOW, from, to)
                - replaced.stream().filter(versions -> versions.row() != null).count();
        budget.visit(unstaged + writes.size());
        budget.passHistory(table.rows().versions(from, to), RowTree.NOW, replaced);

        List<RowVersion> rows =
                first(limit, table.rows().rowsAt(RowTree.NOW, from, to), row -> !isWritten(RowKey.of(row)));
        List<RowVersion> written =
                writes.stream().map(Staged::row).filter(Objects::nonNull).toList();
        rows.addAll(written);
        rows.sort(Comparator.comparing(row -> row.versions.key, Keyed.KEY_ORDER));
        return new Range(
                rows.subList(0, Math.min(limit, rows.size())),
                unstaged - countDeleted(start, isInRange) + written.size());
    }

    /** Counts the rows of a range that previous range deletions have removed. */
    private long countDeleted(RowKey start, Predicate<RowKey> isInRange) {
        int index = findDeleted(start);
        return deleted.subList(index < 0 ? ~index : index, deleted.size()).stream()
                .map(RowKey::of)
                .takeWhile(isInRange)
                .count();
    }

    private static List<RowVersion> first(int limit, Iterable<RowVersion> range, Predicate<RowVersion> isWanted) {
        List<RowVersion> rows = new ArrayList<>();
        for (Iterator<RowVersion> all = range.iterator(); rows.size() < limit && all.hasNext(); ) {
            RowVersion row = all.next();
            if (isWanted.test(row)) {
                rows.add(row);
            }
        }
        return rows;
    }

    /** Returns true if a previous step has written or deleted the row. */
    private boolean isWritten(RowKey rowKey) {
        return staged.containsKey(rowKey) || findDeleted(rowKey) >= 0;
    }

    private void stage(RowKey rowKey, byte[] value, long expires, long lease) {
        stage(rowKey, new RowStore.Draft(RowVersion.PUT, value, expires, lease, at, sender));
    }

    private void stage(RowKey rowKey, RowStore.Draft draft) {
        Table table = rowKey.table();
        locks.checkWrite(table, rowKey.key(), lock);
        if (draft.lease() != Lease.NONE) {
            table.lease(draft.lease());
        }
        RowVersions stored = store.versions(table, rowKey.key());
        RowVersions versions = stored == null ? new RowVersions(table, rowKey.key()) : stored;
        replace(rowKey, new Staged(stored, RowVersion.put(versions, draft)));
    }

    /** Returns the row as the transaction's previous steps have left it, or null if it does not exist. */
    private @Nullable RowVersion row(RowKey rowKey) {
        Staged write = staged.get(rowKey);
        if (write != null) {
            return write.row();
        }
        RowVersions versions = store.versions(rowKey.table(), rowKey.key());
        return versions == null || findDeleted(rowKey) >= 0 ? null : versions.row();
    }

    private static void checkTurn(RowKey rowKey, DatabaseError error) {
        if (rowKey.table().turns.anyHeldOver(rowKey.key(), scope -> scope.exclusive() && !isWholeTable(scope))) {
            throw new DeclinedException(
                    error, describe(rowKey.table(), rowKey.key()) + "another transaction has priority");
        }
    }

    /**
     * Returns true if the scope covers the whole table. Such a turn may merely stand in for many single rows, so it
     * must not block writes to all other rows.
     */
    private static boolean isWholeTable(LockScope scope) {
        return scope.from().length == 0 && scope.to().isEmpty();
    }

    /** Checks the quota of each table that is written. Relies on the staged writes being sorted by table. */
    private void checkQuotas() {
        Table table = null;
        long more = 0;
        for (Map.Entry<RowKey, Staged> write : staged.entrySet()) {
            if (table != null && table != write.getKey().table()) {
                checkQuota(table, more);
                more = 0;
            }
            table = write.getKey().table();
            more += write.getValue().addedBytes();
        }
        if (table != null) {
            checkQuota(table, more);
        }
    }

    private void checkQuota(Table table, long stagedBytes) {
        long more = stagedBytes;
        for (int i = ~findDeleted(new RowKey(table, RowVersion.NO_VALUE));
                i < deleted.size() && deleted.get(i).versions.table == table;
                i++) {
            more -= Table.bytesFreedBy(deleted.get(i));
        }
        table.checkQuota(more);
    }

    /**
     * Checks that the writes fit into the database's memory limit. Only a transaction that writes to a single table can
     * use that table's reserve.
     */
    private void checkRoom() {
        long growth = 0;
        for (Staged write : staged.values()) {
            growth += write.growthBytes();
        }
        for (RowVersion row : deleted) {
            growth -= Table.heapBytesFreedBy(row);
        }
        if (growth > 0) {
            Table table = staged.firstKey().table();
            store.checkRoom(
                    growth,
                    table.hasReserveFor(growth)
                            && table == staged.lastKey().table()
                            && deleted.stream().allMatch(row -> row.versions.table == table));
        }
    }

    /**
     * Checks the limit on the number of rows per lease, which exists because a single log entry deletes all rows of a
     * lease. The check ignores the rows that this transaction adds, so one transaction can exceed the limit by up to
     * its number of steps.
     */
    private void checkLeases() {
        for (Staged write : staged.values()) {
            RowVersion row = write.row();
            if (row != null && row.lease() != Lease.NONE) {
                Lease lease = row.versions.table.lease(row.lease());
                if (lease.rows.size() >= Transaction.MAX_RANGE_ROWS && !lease.rows.contains(row.versions)) {
                    throw new DeclinedException(
                            DatabaseError.LIMIT,
                            "lease " + lease.id + " already has " + lease.rows.size() + " rows: use another lease");
                }
            }
        }
    }

    /**
     * Applies the writes to the store in the order in which a snapshot lists rows, so that members that restored a
     * snapshot have the same history as all others.
     */
    private void writeInOrder() {
        int next = 0;
        for (Map.Entry<RowKey, Staged> write : staged.entrySet()) {
            next = writeDeleted(next, ~findDeleted(write.getKey()));
            write(write.getKey(), write.getValue());
        }
        writeDeleted(next, deleted.size());
    }

    private int writeDeleted(int from, int to) {
        for (int i = from; i < to; i++) {
            store.delete(deleted.get(i).versions, at);
        }
        return to;
    }

    private void write(RowKey rowKey, Staged write) {
        RowVersion row = write.row();
        RowVersions stored = write.stored();
        if (row != null) {
            store.put(rowKey.table(), stored, rowKey.key(), row.updated(row.kind, row.value, at, sender));
        } else if (stored != null && stored.row() != null) {
            store.delete(stored, at);
        }
    }

    /** Whether a key is in a range. */
    static boolean isIn(byte[] key, byte[] from, Optional<byte[]> to) {
        return Arrays.compareUnsigned(from, key) <= 0 && (to.isEmpty() || Arrays.compareUnsigned(key, to.get()) < 0);
    }

    private static DeclinedException conflict(RowKey rowKey, String what) {
        return conflict(rowKey.table(), rowKey.key(), what);
    }

    static DeclinedException conflict(Table table, byte[] key, String what) {
        return new DeclinedException(DatabaseError.CONFLICT, describe(table, key) + what);
    }

    private static String describe(Table table, byte[] key) {
        return "row " + Key.of(key) + " of table '" + table.name + "': ";
    }
}
