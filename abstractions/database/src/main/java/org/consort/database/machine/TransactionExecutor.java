package org.consort.database.machine;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.consort.database.DatabaseError;
import org.consort.database.Key;
import org.consort.database.Transaction;
import org.consort.models.DeclinedException;
import org.consort.models.Names;
import org.consort.spi.ByteReader;
import org.consort.spi.MalformedException;
import org.jspecify.annotations.Nullable;

/** Executes the steps of one transaction outside the store, and writes the results to the store if all steps succeed. */
final class TransactionExecutor {

    private static final Comparator<RowKey> BY_ROW = Comparator.<RowKey>comparingLong(rowKey -> rowKey.table().created)
            .thenComparing(RowKey::key, Arrays::compareUnsigned);

    private final RowStore store;
    private final LockTable locks;
    private final Optional<LockHold> lock;
    private final long at;
    private final Map<RowKey, Staged> staged = new TreeMap<>(BY_ROW);
    private final List<Found> found = new ArrayList<>();
    private long foundBytes;

    /** Identifies a row. */
    private record RowKey(Table table, byte[] key) {}

    /** The new content of a row; the value is null if the row is deleted. */
    private record Staged(@Nullable RowVersions versions, byte @Nullable [] value, long expires) {}

    /**
     * What a step read.
     *
     * @param value null if there is no such row
     */
    record Found(byte[] key, long revision, byte @Nullable [] value) {}

    TransactionExecutor(DatabaseState state, Optional<LockHold> lock, long at) {
        this.store = state.store();
        this.locks = state.locks();
        this.lock = lock.filter(hold -> hold.purpose != LockHold.Purpose.TURN);
        this.at = at;
    }

    /**
     * Executes all steps.
     *
     * @param yields whether it conflicts if another transaction has the turn for a row that it writes
     * @return what they read
     * @throws DeclinedException if one fails; then nothing has changed
     */
    List<Found> run(ByteReader in, boolean yields) {
        for (int left = in.getInt(1, Transaction.MAX_STEPS); left > 0; left--) {
            step(in);
        }
        in.atEnd();
        if (yields) {
            staged.keySet().forEach(TransactionExecutor::checkTurn);
        }
        checkQuotas();
        for (Map.Entry<RowKey, Staged> entry : staged.entrySet()) {
            write(entry.getKey(), entry.getValue());
        }
        store.publish(at);
        return found;
    }

    private void step(ByteReader in) {
        int kind = in.getByte();
        if (kind == RequestCodec.IF_HELD) {
            locks.held(Fields.grant(in));
            return;
        }
        Table table = store.directory().find(Names.readView(in));
        switch (kind) {
            case RequestCodec.IF_REVISION -> ifRevision(table, Fields.key(in, 1), in.getLong());
            case RequestCodec.IF_VALUE -> ifValue(table, Fields.key(in, 1), in.getBytes(Limits.VALUE_BYTES));
            case RequestCodec.IF_UNCHANGED -> ifUnchanged(table, in);
            case RequestCodec.PUT ->
                put(
                        new RowKey(table, Fields.key(in, 1)),
                        in.getLong(0, Limits.MILLIS),
                        in.getBytes(Limits.VALUE_BYTES));
            case RequestCodec.DELETE -> delete(new RowKey(table, Fields.key(in, 1)));
            case RequestCodec.DELETE_RANGE -> deleteRange(table, Fields.key(in, 0), Fields.rangeEnd(in));
            case RequestCodec.ADD -> add(new RowKey(table, Fields.key(in, 1)), in.getLong(), in.getLong());
            case RequestCodec.GET -> tell(new RowKey(table, Fields.key(in, 1)));
            default -> throw new MalformedException("a step of kind " + kind);
        }
    }

    private void ifRevision(Table table, byte[] key, long revision) {
        long is = revisionOf(new RowKey(table, key));
        if (is != revision) {
            throw conflict(table, key, "it has revision " + is + ", not " + revision);
        }
    }

    private void ifValue(Table table, byte[] key, byte[] value) {
        if (!Arrays.equals(valueOf(new RowKey(table, key)), value)) {
            throw conflict(table, key, "it has a different value, or does not exist");
        }
    }

    private void ifUnchanged(Table table, ByteReader in) {
        byte[] from = Fields.key(in, 0);
        Optional<byte[]> to = Fields.rangeEnd(in);
        long since = in.getLong();
        if (since < store.history().floor()) {
            throw new DeclinedException(
                    DatabaseError.CONFLICT,
                    "the writes after revision " + since
                            + " are no longer in the history: read again, and commit sooner");
        }
        RowVersion commit = store.history().after(since);
        while (commit != null) {
            for (RowVersion version = commit; version != null; version = version.sibling) {
                if (version.versions.table == table && isIn(version.versions.key, from, to)) {
                    throw conflict(table, version.versions.key, "it was written at revision " + version.revision);
                }
            }
            commit = store.history().after(commit.revision);
        }
    }

    private void put(RowKey rowKey, long millis, byte[] value) {
        locks.checkWrite(rowKey.table(), rowKey.key(), lock);
        stage(rowKey, value, millis == 0 ? 0 : store.ticks() + Limits.ticks(millis));
    }

    private void delete(RowKey rowKey) {
        locks.checkWrite(rowKey.table(), rowKey.key(), lock);
        stage(rowKey, null, 0);
    }

    private void deleteRange(Table table, byte[] from, Optional<byte[]> to) {
        if (to.isPresent() && Arrays.compareUnsigned(from, to.get()) >= 0) {
            throw new MalformedException("a range that ends before it begins");
        }
        List<RowKey> rows = new ArrayList<>();
        for (RowVersions versions : table.rows(from, to).values()) {
            if (versions.row() != null) {
                rows.add(new RowKey(table, versions.key));
                if (rows.size() > Transaction.MAX_RANGE_ROWS) {
                    throw new DeclinedException(
                            DatabaseError.LIMIT,
                            "the range has more than " + Transaction.MAX_RANGE_ROWS
                                    + " rows: delete them in smaller ranges");
                }
            }
        }
        // Rows that an earlier step has written.
        for (RowKey rowKey : List.copyOf(staged.keySet())) {
            if (rowKey.table() == table && isIn(rowKey.key(), from, to)) {
                rows.add(rowKey);
            }
        }
        rows.forEach(this::delete);
    }

    private void add(RowKey rowKey, long delta, long least) {
        byte[] before = valueOf(rowKey);
        if (before != null && before.length != Long.BYTES) {
            throw conflict(
                    rowKey.table(), rowKey.key(), "its value has " + before.length + " bytes, so it is not a number");
        }
        long number = before == null ? 0 : ByteBuffer.wrap(before).getLong();
        long sum = number + delta;
        if (((number ^ sum) & (delta ^ sum)) < 0 || sum < least) {
            throw conflict(
                    rowKey.table(),
                    rowKey.key(),
                    number + " plus " + delta + " would be less than " + least + ", or would overflow");
        }
        locks.checkWrite(rowKey.table(), rowKey.key(), lock);
        stage(rowKey, ByteBuffer.allocate(Long.BYTES).putLong(0, sum).array(), expiresOf(rowKey));
        tell(rowKey);
    }

    private void tell(RowKey rowKey) {
        byte[] value = valueOf(rowKey);
        foundBytes += rowKey.key().length + (value == null ? 0 : value.length);
        if (foundBytes > Transaction.MAX_BYTES) {
            throw new DeclinedException(
                    DatabaseError.LIMIT,
                    "it reads more than " + Transaction.MAX_BYTES + " bytes: read the rest separately");
        }
        found.add(new Found(rowKey.key(), revisionOf(rowKey), value));
    }

    private void stage(RowKey rowKey, byte @Nullable [] value, long expires) {
        RowVersions versions = store.versions(rowKey.table(), rowKey.key());
        staged.put(rowKey, new Staged(versions, value, expires));
    }

    private long revisionOf(RowKey rowKey) {
        Staged here = staged.get(rowKey);
        if (here != null) {
            return here.value() == null ? 0 : at;
        }
        RowVersion row = rowOf(rowKey);
        return row == null ? 0 : row.revision;
    }

    private long expiresOf(RowKey rowKey) {
        Staged here = staged.get(rowKey);
        if (here != null) {
            return here.expires();
        }
        RowVersion row = rowOf(rowKey);
        return row == null ? 0 : row.expires;
    }

    private byte @Nullable [] valueOf(RowKey rowKey) {
        Staged here = staged.get(rowKey);
        if (here != null) {
            return here.value();
        }
        RowVersion row = rowOf(rowKey);
        return row == null ? null : row.value;
    }

    private @Nullable RowVersion rowOf(RowKey rowKey) {
        RowVersions versions = store.versions(rowKey.table(), rowKey.key());
        return versions == null ? null : versions.row();
    }

    private static void checkTurn(RowKey rowKey) {
        if (rowKey.table().turns.anyHeldOver(rowKey.key(), scope -> !isWholeTable(scope))) {
            throw conflict(rowKey.table(), rowKey.key(), "another transaction has priority");
        }
    }

    /** Such a turn may stand for many single rows. It must not stop the writers of all others. */
    private static boolean isWholeTable(LockScope scope) {
        return scope.from().length == 0 && scope.to().isEmpty();
    }

    private void checkQuotas() {
        Map<Table, Long> more = new TreeMap<>(Comparator.comparingLong((Table table) -> table.created));
        staged.forEach((rowKey, here) -> {
            long after = here.value() == null ? 0 : RowStore.bytes(rowKey.key(), here.value());
            RowVersion row = here.versions() == null ? null : here.versions().row();
            more.merge(rowKey.table(), after - (row == null ? 0 : row.bytes()), Long::sum);
        });
        more.forEach(Table::checkQuota);
    }

    private void write(RowKey rowKey, Staged here) {
        RowVersions versions = here.versions();
        if (here.value() != null) {
            store.put(rowKey.table(), versions, rowKey.key(), new RowStore.Draft(here.value(), here.expires(), at));
        } else if (versions != null && versions.row() != null) {
            store.delete(versions, at);
        }
    }

    /** Whether a key is in a range. */
    static boolean isIn(byte[] key, byte[] from, Optional<byte[]> to) {
        return Arrays.compareUnsigned(from, key) <= 0 && (to.isEmpty() || Arrays.compareUnsigned(key, to.get()) < 0);
    }

    static DeclinedException conflict(Table table, byte[] key, String what) {
        return new DeclinedException(
                DatabaseError.CONFLICT, "row " + Key.of(key) + " of table '" + table.name + "': " + what);
    }
}
