package org.consort.benchmarks.features;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntFunction;

/** Reads of a distributed map: linearizable ones, and those of its local view. */
final class MapReadRows {

    private final Sizes sizes;
    private final RowList rows;

    private MapReadRows(RowList rows) {
        this.sizes = rows.sizes();
        this.rows = rows;
    }

    static void addTo(RowList rows) {
        MapReadRows reads = new MapReadRows(rows);
        reads.addLinearizable();
        reads.addLocal();
    }

    private void linearizable(String feature, Input input, Maps.Use use) {
        rows.one(feature, input, Maps.CONSORT.side(use), Maps.PARTITIONED.side(use));
    }

    private void local(String feature, Input input, Maps.Use use) {
        rows.one(feature, input, Maps.CONSORT_LOCAL.side(use), Maps.REPLICATED.side(use));
    }

    private void addLinearizable() {
        Maps.Use getRecord = get(Order.class, Order::numbered);
        rows.manyAndOne(
                "map.get",
                Input.untouched("record, %d entries", sizes.batch()),
                Maps.CONSORT.side(getRecord),
                Maps.PARTITIONED.side(getRecord));
        linearizable("map.get", Input.touched("String of %d B", sizes.largeBytes() / 10), MapReadRows::getLargeText);
        linearizable(
                "map.get",
                Input.untouched("absent key, after clear() of %d", sizes.rows() * 3 / 10),
                MapReadRows::getAfterClear);
        rows.one(
                "map.getAsync",
                Input.untouched("%d in flight", sizes.batch()),
                Side.consort(MapReadRows::getAsync),
                Side.of("Hazelcast IMap", MapReadRows::getAsyncFromHazelcast));
        linearizable("map.size", Input.untouched("%d entries", sizes.rows()), MapReadRows::size);
        linearizable("map.iterate", Input.touched("%d records", sizes.rows() / 10), MapReadRows::iterate);
    }

    private void addLocal() {
        Maps.Use getRecord = get(Order.class, Order::numbered);
        rows.manyAndOne(
                "map.local.get",
                Input.untouched("record, %d entries", sizes.batch()),
                Maps.CONSORT_LOCAL.side(getRecord),
                Maps.REPLICATED.side(getRecord));
        String text = "v".repeat(sizes.smallBytes());
        local("map.local.get", Input.untouched("String, %d entries", sizes.batch()), get(String.class, key -> text));
        byte[] bytes = Data.bytes(sizes.smallBytes());
        for (int entries : List.of(sizes.batch(), sizes.rows())) {
            local("map.local.get", Input.untouched("byte[], %d entries", entries), get(byte[].class, key -> bytes));
        }
        local("map.local.get", Input.touched("String of %d B", sizes.largeBytes() / 10), MapReadRows::getLargeText);
        local("map.local.get", Input.fixed("absent key, empty map"), MapReadRows::getAfterClear);
        local("map.local.size", Input.untouched("%d entries", sizes.batch()), MapReadRows::size);
        // A database has at most 1,024 tables by default, which leaves room for ten times this size.
        local("map.local.size", Input.untouched("beside %d other maps", sizes.batch() / 10), this::sizeBesideOtherMaps);
        local("map.local.iterate", Input.touched("%d records", sizes.rows()), MapReadRows::iterate);
    }

    private static Operation getAsync(Trial trial) throws Exception {
        var maps = Maps.fill(Maps.consort(trial, Order.class), trial.size(), Order::numbered);
        return Operation.burst(trial.size(), (caller, key) -> maps.at(caller).getAsync(key));
    }

    private static Operation getAsyncFromHazelcast(Trial trial) throws Exception {
        var maps = Maps.fill(HazelcastPeer.<Order>map(trial), trial.size(), Order::numbered);
        return Operation.burst(
                trial.size(), (caller, key) -> maps.at(caller).getAsync(key).toCompletableFuture());
    }

    private static <V> Maps.Use get(Class<V> type, IntFunction<V> value) {
        return (kind, trial) -> {
            var maps = Maps.fill(kind.create(trial, type), trial.size(), value);
            return (caller, round) ->
                    Objects.requireNonNull(maps.at(caller).get(Data.anyKey(caller, round, trial.size())));
        };
    }

    private static Operation getLargeText(Maps kind, Trial trial) throws Exception {
        return get(String.class, key -> "v".repeat(trial.size())).prepare(kind, trial.withSize(10));
    }

    private static Operation getAfterClear(Maps kind, Trial trial) throws Exception {
        var maps = kind.create(trial, Long.class);
        if (trial.size() > 0) {
            Maps.fill(maps, trial.size(), key -> 0L).at(0).clear();
        }
        return (caller, round) -> trial.consume(maps.at(caller).get(round) == null ? 0 : 1);
    }

    private static Operation size(Maps kind, Trial trial) throws Exception {
        var maps = Maps.fill(kind.create(trial, Long.class), trial.size(), key -> 0L);
        return (caller, round) -> trial.consume(maps.at(caller).size());
    }

    private Operation sizeBesideOtherMaps(Maps kind, Trial trial) throws Exception {
        for (int i = 0; i < trial.size(); i++) {
            kind.create(trial, Long.class).first().put(0, 0L);
        }
        return size(kind, trial.withSize(sizes.batch()));
    }

    private static Operation iterate(Maps kind, Trial trial) throws Exception {
        var maps = Maps.fill(kind.create(trial, Order.class), trial.size(), Order::numbered);
        return (caller, round) -> {
            for (Map.Entry<Integer, Order> entry : maps.at(caller).entrySet()) {
                trial.consume(entry.getValue().id());
            }
        };
    }
}
