package org.consort.benchmarks.features;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.Transaction;

/** Reads of the database. */
final class DatabaseReadRows {

    private static final int PAGE_ROWS = 100;

    private final Sizes sizes;

    private DatabaseReadRows(Sizes sizes) {
        this.sizes = sizes;
    }

    static void addTo(RowList rows) {
        new DatabaseReadRows(rows.sizes()).add(rows);
    }

    private void add(RowList rows) {
        for (int count : List.of(sizes.batch(), sizes.rows())) {
            rows.one(
                    "db.get",
                    Input.untouched("1 of %d rows", count),
                    Side.consort(this::get),
                    Side.of("ConcurrentSkipListMap", this::getFromSkipList));
            rows.one(
                    "db.scan",
                    Input.untouched("100 of %d rows", count),
                    Side.consort(this::scan),
                    Side.of("ConcurrentSkipListMap", this::scanSkipList));
        }
        rows.manyAndOne(
                "db.read",
                Input.touched("linearizable, %d B", sizes.smallBytes()),
                Side.consort(this::read),
                HazelcastPeer.get(sizes.batch()));
        rows.one(
                "db.scan",
                Input.untouched("first row, after %d deletes", sizes.rows() * 3 / 10),
                Side.consort(this::scanAfterDeletes),
                Side.of("the same without deletes", this::scanAfterDeletes).withSize(0));
        rows.one(
                "db.submit",
                Input.untouched("scan of 10 of %d rows", Math.min(Transaction.MAX_RANGE_ROWS, sizes.rows()))
                        .nearLimit(),
                Side.consort(this::scanInTransaction),
                ConsortGroup.tinyMessages(1));
    }

    private FilledTable table(Trial trial) throws Exception {
        return FilledTable.create(trial, trial.size(), sizes.smallBytes());
    }

    private ConcurrentSkipListMap<Long, byte[]> skipList(Trial trial) {
        ConcurrentSkipListMap<Long, byte[]> map = new ConcurrentSkipListMap<>();
        for (long key = 0; key < trial.size(); key++) {
            map.put(key, new byte[sizes.smallBytes()]);
        }
        return map;
    }

    private Operation get(Trial trial) throws Exception {
        FilledTable table = table(trial);
        return (caller, round) -> trial.consume(table.at(caller)
                .get(table.name(), Key.of(Data.anyKey(caller, round, trial.size())))
                .orElseThrow()
                .version());
    }

    private Operation getFromSkipList(Trial trial) {
        Map<Long, byte[]> map = skipList(trial);
        return (caller, round) -> Objects.requireNonNull(map.get((long) Data.anyKey(caller, round, trial.size())));
    }

    private static long pageStart(Trial trial, int round) {
        return Data.anyKey(0, round, Math.max(1, trial.size() - PAGE_ROWS));
    }

    private Operation scan(Trial trial) throws Exception {
        FilledTable table = table(trial);
        return (caller, round) ->
                trial.consume(table.scan(caller, KeyRange.from(Key.of(pageStart(trial, round))), PAGE_ROWS));
    }

    private Operation scanSkipList(Trial trial) {
        ConcurrentSkipListMap<Long, byte[]> map = skipList(trial);
        return (caller, round) -> {
            Iterator<Map.Entry<Long, byte[]>> rest =
                    map.tailMap(pageStart(trial, round)).entrySet().iterator();
            List<Map.Entry<Long, byte[]>> page = new ArrayList<>();
            while (page.size() < PAGE_ROWS && rest.hasNext()) {
                page.add(rest.next());
            }
            trial.consume(page.size());
        };
    }

    private Operation read(Trial trial) throws Exception {
        FilledTable table = FilledTable.create(trial, sizes.batch(), trial.size());
        return (caller, round) -> table.at(caller)
                .read(table.name(), Key.of(Data.anyKey(caller, round, sizes.batch())))
                .join();
    }

    private Operation scanAfterDeletes(Trial trial) throws Exception {
        FilledTable table = FilledTable.create(trial, trial.size() + 1, sizes.smallBytes());
        for (long from = 0; from < trial.size(); from += Transaction.MAX_RANGE_ROWS) {
            KeyRange range =
                    KeyRange.of(Key.of(from), Key.of(Math.min(trial.size(), from + Transaction.MAX_RANGE_ROWS)));
            table.at(0)
                    .submit(Transaction.builder().delete(table.name(), range).build())
                    .join();
        }
        return (caller, round) -> trial.consume(table.scan(caller, KeyRange.all(), 1));
    }

    private Operation scanInTransaction(Trial trial) throws Exception {
        FilledTable table = table(trial);
        return (caller, round) -> table.at(caller)
                .submit(Transaction.builder()
                        .scan(table.name(), KeyRange.all(), 10)
                        .build())
                .join();
    }
}
