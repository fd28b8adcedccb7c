package org.consort.benchmarks.features;

import java.util.stream.IntStream;
import org.consort.database.Database;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.Transaction;

/** A new table of the database, whose rows have the keys from 0 on. */
record FilledTable(Members<Database> databases, String name) {

    private static final int TRANSACTION_BYTES = 200_000;
    private static final int TRANSACTION_ROWS = 2000;

    static FilledTable create(Trial trial, int rows, int valueBytes) throws Exception {
        Members<Database> databases = ConsortGroup.model(trial, Database.class);
        String name = trial.newName();
        databases.first().create(name).join();
        trial.closeLater(() -> databases.first().drop(name).join());
        byte[] value = Data.bytes(valueBytes);
        int step = Math.max(1, Math.min(TRANSACTION_ROWS, TRANSACTION_BYTES / valueBytes));
        for (int from = 0; from < rows; from += step) {
            var puts = Transaction.builder();
            IntStream.range(from, Math.min(rows, from + step)).forEach(key -> puts.put(name, Key.of(key), value));
            databases.first().submit(puts.build()).join();
        }
        // After a linearizable read, a member has all earlier writes.
        databases.awaitAll(database -> database.read(name, Key.of(0)));
        return new FilledTable(databases, name);
    }

    /** Returns the database at a caller's member. */
    Database at(int caller) {
        return databases.at(caller);
    }

    /** Reads up to this many rows from a snapshot at a caller's member, and returns their number. */
    int scan(int caller, KeyRange range, int limit) {
        try (var snapshot = at(caller).snapshot()) {
            return snapshot.scan(name, range, limit).size();
        }
    }
}
