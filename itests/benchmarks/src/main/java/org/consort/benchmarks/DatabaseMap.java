package org.consort.benchmarks;

import java.nio.ByteBuffer;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.consort.Outcome;
import org.consort.database.Database;
import org.consort.database.DatabaseError;
import org.consort.database.DatabaseSnapshot;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.LockHandle;
import org.consort.database.LockRequest;

/** A table of Consort's database, as an application uses it. */
final class DatabaseMap implements ReplicatedMap {

    private static final String TABLE = "bench";

    private final Database database;

    /** Creates the table unless it exists. */
    DatabaseMap(Database database) throws ExecutionException, InterruptedException {
        this.database = database;
        Outcome<Long> made = Outcome.of(database.create(TABLE)).get();
        if (!made.isRejected(DatabaseError.TABLE_EXISTS)) {
            made.orThrow();
        }
    }

    @Override
    public Request put(int key, byte[] value) {
        return written(database.put(TABLE, Key.of(key), value));
    }

    @Override
    public Request replace(int key, long version, byte[] value) {
        return written(database.putIfRevision(TABLE, Key.of(key), version, value));
    }

    @Override
    public Request lockAndUnlock(int key) {
        CompletableFuture<LockHandle> locked = database.lock(LockRequest.exclusive(TABLE, Key.of(key)));
        return () -> database.unlock(locked.get()).get();
    }

    @Override
    public Request read(int key) {
        var row = database.read(TABLE, Key.of(key));
        return () -> row.get().map(found -> found.revision()).orElse(0L);
    }

    @Override
    public SortedMap<Integer, Row> rows() {
        SortedMap<Integer, Row> rows = new TreeMap<>();
        try (DatabaseSnapshot now = database.snapshot()) {
            now.scan(TABLE, KeyRange.all(), Integer.MAX_VALUE).forEach(row -> {
                byte[] value = new byte[row.value().remaining()];
                row.value().get(value);
                long number = ByteBuffer.wrap(row.key().bytes()).getLong() ^ Long.MIN_VALUE;
                rows.put(Math.toIntExact(number), new Row(row.revision(), value));
            });
        }
        return rows;
    }

    private static Request written(CompletableFuture<Long> reply) {
        return () -> reply.get();
    }
}
