package org.consort.database.machine;

import static java.util.Objects.requireNonNull;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.consort.RejectedException;
import org.consort.database.DatabaseError;
import org.consort.database.DatabaseSnapshot;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.LockRequest;
import org.consort.database.Row;
import org.consort.database.Transaction;
import org.consort.database.TransactionContext;
import org.consort.models.Names;

/**
 * Records what the body of a transaction reads and writes. Without locks, the commit checks that the rows that were
 * read have not changed.
 */
final class TransactionRecorder implements TransactionContext {

    private final DatabaseSnapshot reading;
    private final Transaction.Builder commit;
    private final Optional<List<LockRequest.Scope>> scopes;
    private final Map<String, TreeMap<Key, Optional<Row>>> written = new TreeMap<>();
    private final Map<String, Map<Key, Duration>> timesToLive = new TreeMap<>();
    private final Map<String, Map<Key, Long>> readRows = new TreeMap<>();
    private final Map<String, List<KeyRange>> readRanges = new TreeMap<>();
    private long writtenBytes;
    private int writes;
    private boolean isTooLarge;

    TransactionRecorder(
            DatabaseSnapshot reading, Transaction.Builder commit, Optional<List<LockRequest.Scope>> scopes) {
        this.reading = reading;
        this.commit = commit;
        this.scopes = scopes;
    }

    @Override
    public long revision() {
        return reading.revision();
    }

    @Override
    public Optional<Row> get(String table, Key key) {
        check(table, KeyRange.only(key), false);
        Optional<Row> own = writtenIn(table).get(key);
        if (own != null) {
            return own;
        }
        Optional<Row> row = reading.get(table, key);
        readRows.computeIfAbsent(table, t -> new LinkedHashMap<>())
                .put(key, row.map(Row::revision).orElse(0L));
        return row;
    }

    @Override
    public List<Row> scan(String table, KeyRange range, int limit) {
        SnapshotReads.checkLimit(limit);
        check(table, range, false);
        TreeMap<Key, Optional<Row>> own = writtenIn(table);
        // Read extra rows beyond the limit, because this transaction's own deletions may hide some of the stored rows.
        int most = (int) Math.min(Integer.MAX_VALUE, (long) limit + own.size());
        List<Row> there = reading.scan(table, range, most);
        TreeMap<Key, Row> all = new TreeMap<>();
        there.forEach(row -> all.put(row.key(), row));
        boolean cut = there.size() == most;
        own.forEach((key, row) -> {
            if (range.contains(key) && !(cut && key.compareTo(all.lastKey()) > 0)) {
                row.ifPresentOrElse(value -> all.put(key, value), () -> all.remove(key));
            }
        });
        List<Row> rows = all.values().stream().limit(limit).toList();
        // If the result reached the limit, keys after its last row cannot affect it, so leave them out of the read set.
        KeyRange read =
                rows.size() < limit ? range : upTo(range, rows.get(limit - 1).key());
        readRanges.computeIfAbsent(table, t -> new ArrayList<>()).add(read);
        return rows;
    }

    private static KeyRange upTo(KeyRange range, Key last) {
        return new KeyRange(range.from(), KeyRange.only(last).to());
    }

    /**
     * Returns the read and write sets as exclusive lock scopes. These are the keys on which other transactions may
     * conflict with this transaction.
     */
    List<LockRequest.Scope> touched() {
        List<LockRequest.Scope> all = new ArrayList<>();
        readRanges.forEach((table, ranges) -> ranges.forEach(range -> all.add(exclusive(table, range))));
        readRows.forEach((table, rows) -> rows.keySet().forEach(key -> all.add(exclusive(table, KeyRange.only(key)))));
        written.forEach((table, rows) -> rows.keySet().stream()
                .filter(key -> !readRows.getOrDefault(table, Map.of()).containsKey(key))
                .forEach(key -> all.add(exclusive(table, KeyRange.only(key)))));
        return all.size() <= LockRequest.MAX_SCOPES
                ? all
                : all.stream()
                        .map(LockRequest.Scope::table)
                        .distinct()
                        .limit(LockRequest.MAX_SCOPES)
                        .map(table -> exclusive(table, KeyRange.all()))
                        .toList();
    }

    private static LockRequest.Scope exclusive(String table, KeyRange range) {
        return new LockRequest.Scope(table, range, true);
    }

    @Override
    public void put(String table, Key key, byte[] value) {
        check(table, KeyRange.only(key), true);
        count(table, key, value.length);
        writtenIn(table).put(key, Optional.of(new Row(key, ByteBuffer.wrap(value.clone()), 0)));
        timesToLiveIn(table).remove(key);
    }

    @Override
    public void put(String table, Key key, byte[] value, Duration timeToLive) {
        put(table, key, value);
        timesToLiveIn(table).put(key, requireNonNull(timeToLive, "timeToLive"));
    }

    @Override
    public void delete(String table, Key key) {
        check(table, KeyRange.only(key), true);
        count(table, key, 0);
        writtenIn(table).put(key, Optional.empty());
    }

    /** Counts a write before its value is copied, so that a body can't collect more than a transaction may have. */
    private void count(String table, Key key, int valueBytes) {
        Optional<Row> before = writtenIn(table).get(key);
        if (before == null) {
            writes++;
            writtenBytes += key.length() + (long) valueBytes;
        } else {
            writtenBytes +=
                    valueBytes - before.map(row -> row.value().remaining()).orElse(0);
        }
        isTooLarge |= writes > Transaction.MAX_STEPS || writtenBytes > Transaction.MAX_BYTES;
        checkSize();
    }

    private void checkSize() {
        if (isTooLarge) {
            throw new RejectedException(
                    DatabaseError.LIMIT,
                    "the transaction writes more than " + Transaction.MAX_STEPS + " rows or " + Transaction.MAX_BYTES
                            + " bytes: split it");
        }
    }

    /** Returns about how much memory the recorded writes take. */
    long writtenBytes() {
        return writtenBytes + (long) writes * Limits.ROW_HEAP_BYTES;
    }

    /**
     * Adds the recorded writes to the commit. If the transaction holds no locks, first adds conditions that the rows it
     * read are unchanged.
     */
    void complete() {
        checkSize();
        addTo(commit);
    }

    /** Frees the written values, once the commit has them. Only {@link #touched} may be called afterwards. */
    void forgetValues() {
        written.values().forEach(rows -> rows.replaceAll((key, row) -> Optional.empty()));
    }

    /** Adds the recorded writes, and any conditions on the rows that were read, to the given transaction builder. */
    void addTo(Transaction.Builder to) {
        if (writes == 0) {
            return;
        }
        if (scopes.isEmpty()) {
            readRows.forEach((table, rows) -> rows.forEach((key, at) -> to.ifRevision(table, key, at)));
            readRanges.forEach(
                    (table, ranges) -> ranges.forEach(range -> to.ifUnchanged(table, range, reading.revision())));
        }
        written.forEach((table, rows) -> rows.forEach((key, row) -> write(to, table, key, row)));
    }

    private void write(Transaction.Builder to, String table, Key key, Optional<Row> row) {
        if (row.isEmpty()) {
            to.delete(table, key);
            return;
        }
        ByteBuffer value = row.get().value();
        byte[] bytes = new byte[value.remaining()];
        value.get(bytes);
        Duration timeToLive = timesToLiveIn(table).get(key);
        if (timeToLive == null) {
            to.put(table, key, bytes);
        } else {
            to.put(table, key, bytes, timeToLive);
        }
    }

    private TreeMap<Key, Optional<Row>> writtenIn(String table) {
        return written.computeIfAbsent(Names.check("table name", table), t -> new TreeMap<>());
    }

    private Map<Key, Duration> timesToLiveIn(String table) {
        return timesToLive.computeIfAbsent(table, t -> new TreeMap<>());
    }

    private void check(String table, KeyRange range, boolean writes) {
        boolean covered = scopes.isEmpty()
                || scopes.get().stream()
                        .anyMatch(scope -> scope.table().equals(table)
                                && (scope.exclusive() || !writes)
                                && covers(scope.range(), range));
        if (!covered) {
            throw new IllegalArgumentException(range + " of table '" + table + "' is not locked"
                    + (writes ? " exclusively" : "") + ": add it to the locks");
        }
    }

    private static boolean covers(KeyRange outer, KeyRange inner) {
        return outer.from().compareTo(inner.from()) <= 0
                && (outer.to().isEmpty()
                        || inner.to().isPresent()
                                && inner.to().get().compareTo(outer.to().get()) <= 0);
    }
}
