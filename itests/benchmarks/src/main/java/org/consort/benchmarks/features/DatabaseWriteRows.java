package org.consort.benchmarks.features;

import com.hazelcast.core.HazelcastInstance;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.consort.database.Database;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.LockRequest;
import org.consort.database.RowEvent;
import org.consort.database.Watch;
import org.consort.database.WatchListener;

/** Writes, transactions, locks and watches of the database. */
final class DatabaseWriteRows {

    /** By default, a group has at most 16,384 locks. */
    private static final int MOST_LOCKS = 10_000;

    private final Sizes sizes;

    private DatabaseWriteRows(Sizes sizes) {
        this.sizes = sizes;
    }

    static void addTo(RowList rows) {
        new DatabaseWriteRows(rows.sizes()).add(rows);
    }

    private void add(RowList rows) {
        int small = sizes.smallBytes();
        rows.manyAndOne("db.put", Input.bytes(small), Side.consort(DatabaseWriteRows::put), ConsortGroup.message());
        rows.one(
                "db.put",
                Input.bytes(sizes.largeBytes()).nearLimit(),
                Side.consort(DatabaseWriteRows::overwrite),
                ConsortGroup.message());
        rows.one(
                "db.put",
                Input.untouched("beside %d locks and watches", Math.min(MOST_LOCKS, sizes.rows() / 10))
                        .nearLimit(),
                Side.consort(this::putBesideLocksAndWatches),
                ConsortGroup.message().withSize(small));
        rows.manyAndOne(
                "db.transact",
                Input.touched("read and write %d own rows", 2),
                transact(false),
                hazelcastTransaction(false));
        rows.many(
                "db.transact",
                Input.touched("read and write %d hot rows", 2),
                transact(true),
                hazelcastTransaction(true));
        rows.manyAndOne(
                "db.lock+unlock",
                Input.fixed("own keys"),
                Side.consort(DatabaseWriteRows::lock),
                HazelcastPeer.lock(false));
        for (int watches : List.of(rows.stack().members(), sizes.listeners())) {
            rows.one(
                    "db.watch",
                    Input.touched("a write to %d watches", watches),
                    Side.consort(this::watch),
                    HazelcastPeer.listeners(small));
        }
    }

    private static FilledTable emptyTable(Trial trial) throws Exception {
        return FilledTable.create(trial, 0, 1);
    }

    private static Operation put(Trial trial) throws Exception {
        FilledTable table = emptyTable(trial);
        byte[] value = Data.bytes(trial.size());
        return (caller, round) -> table.at(caller)
                .put(table.name(), Key.of(Data.ownKey(caller, round)), value)
                .join();
    }

    /** Writes a single row, so that large values don't fill the heap. */
    private static Operation overwrite(Trial trial) throws Exception {
        Operation put = put(trial);
        return (caller, round) -> put.run(caller, 0);
    }

    private Operation putBesideLocksAndWatches(Trial trial) throws Exception {
        FilledTable table = emptyTable(trial);
        Database holder = table.databases().first();
        List<Key> keys = IntStream.rangeClosed(1, trial.size())
                .mapToObj(key -> Key.of(key))
                .toList();
        var locks = keys.stream()
                .map(key -> holder.lock(LockRequest.exclusive(table.name(), key)))
                .toList();
        trial.closeLater(() ->
                locks.stream().map(lock -> holder.unlock(lock.join())).toList().forEach(CompletableFuture::join));
        locks.forEach(CompletableFuture::join);
        for (int i = 0; i < keys.size(); i++) {
            trial.closeLater(table.at(i).watch(Watch.of(table.name(), KeyRange.only(keys.get(i))), listener(() -> {})));
        }
        byte[] value = Data.bytes(sizes.smallBytes());
        return (caller, round) ->
                table.at(caller).put(table.name(), Key.of(0), value).join();
    }

    /** Returns the keys of a caller's transaction. Hot keys are the same for all callers. */
    private static IntStream keys(Trial trial, int caller, boolean isHot) {
        int first = isHot ? 0 : caller * trial.size();
        return IntStream.range(first, first + trial.size());
    }

    private Side transact(boolean isHot) {
        return Side.consort(trial -> {
            FilledTable table = FilledTable.create(trial, trial.callers() * trial.size(), sizes.smallBytes());
            byte[] value = Data.bytes(sizes.smallBytes());
            return (caller, round) -> table.at(caller)
                    .transact(transaction -> {
                        keys(trial, caller, isHot).forEach(key -> {
                            transaction.get(table.name(), Key.of(key));
                            transaction.put(table.name(), Key.of(key), value);
                        });
                        return true;
                    })
                    .join();
        });
    }

    private Side hazelcastTransaction(boolean isHot) {
        return Side.of("Hazelcast transaction", trial -> {
            Members<HazelcastInstance> members = HazelcastPeer.of(trial);
            String name = HazelcastPeer.map(trial).first().getName();
            byte[] value = Data.bytes(sizes.smallBytes());
            return (caller, round) -> members.at(caller).executeTransaction(transaction -> {
                keys(trial, caller, isHot).forEach(key -> {
                    transaction.getMap(name).getForUpdate(key);
                    transaction.getMap(name).set(key, value);
                });
                return true;
            });
        });
    }

    private static Operation lock(Trial trial) throws Exception {
        FilledTable table = emptyTable(trial);
        return (caller, round) -> {
            LockRequest request = LockRequest.exclusive(table.name(), Key.of(Data.ownKey(caller, round)));
            table.at(caller).unlock(table.at(caller).lock(request).join()).join();
        };
    }

    private Operation watch(Trial trial) throws Exception {
        FilledTable table = emptyTable(trial);
        Arrivals events = new Arrivals(trial.size());
        for (int i = 0; i < trial.size(); i++) {
            trial.closeLater(table.at(i).watch(Watch.of(table.name(), KeyRange.all()), listener(events::arrive)));
        }
        byte[] value = Data.bytes(sizes.smallBytes());
        return (caller, round) -> {
            table.at(caller).put(table.name(), Key.of(0), value).join();
            events.await();
        };
    }

    private static WatchListener listener(Runnable changed) {
        return new WatchListener() {
            @Override
            public void changed(long revision, List<RowEvent> events) {
                changed.run();
            }

            @Override
            public void compacted(long after, long to) {
                // The caller notices missed events, because it waits for each of them.
            }
        };
    }
}
