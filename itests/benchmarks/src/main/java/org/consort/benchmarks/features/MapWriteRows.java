package org.consort.benchmarks.features;

import com.hazelcast.map.IMap;
import java.io.Serializable;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.consort.objects.DistributedMap;
import org.consort.objects.EphemeralEntry;
import org.consort.processes.Await;

/** Writes to a distributed map. */
final class MapWriteRows {

    private static final Duration TIME_TO_LIVE = Duration.ofMinutes(1);

    // Hazelcast sends a serializable function to the owner of the entry, which saves it a round trip.
    private static final BiFunction<Long, Long, Long> SUM = (BiFunction<Long, Long, Long> & Serializable) Long::sum;
    private static final BiFunction<Integer, Long, Long> INCREMENT =
            (BiFunction<Integer, Long, Long> & Serializable) (key, value) -> value + 1;

    private final Sizes sizes;
    private final RowList rows;

    private MapWriteRows(RowList rows) {
        this.sizes = rows.sizes();
        this.rows = rows;
    }

    static void addTo(RowList rows) {
        MapWriteRows writes = new MapWriteRows(rows);
        writes.addSingleEntries();
        writes.addManyEntries();
    }

    private void one(String feature, Input input, Maps.Use use) {
        rows.one(feature, input, Maps.CONSORT.side(use), Maps.PARTITIONED.side(use));
    }

    private void manyAndOne(String feature, Input input, Maps.Use use) {
        rows.manyAndOne(feature, input, Maps.CONSORT.side(use), Maps.PARTITIONED.side(use));
    }

    private void addSingleEntries() {
        manyAndOne("map.put", Input.fixed("record"), MapWriteRows::putRecord);
        manyAndOne("map.put", Input.bytes(sizes.smallBytes()), MapWriteRows::putBytes);
        one("map.put", Input.bytes(sizes.largeBytes() / 10), MapWriteRows::putBytes);
        manyAndOne("map.merge", Input.fixed("one hot key"), MapWriteRows::merge);
        one("map.put+remove", Input.fixed("an otherwise empty map"), MapWriteRows::putAndRemove);
        Side expiring = Side.consort(MapWriteRows::putExpiring);
        Side hazelcast = Side.of("Hazelcast IMap", MapWriteRows::putExpiringIntoHazelcast);
        rows.one("map.put", Input.fixed("with time to live"), expiring, hazelcast);
        rows.one(
                "map.put",
                Input.untouched("with time to live, after %d expired", sizes.rows() * 3 / 10),
                expiring,
                hazelcast);
        rows.one(
                "map.listen",
                Input.touched("a write to %d listeners", sizes.listeners()),
                Side.consort(this::listen),
                HazelcastPeer.listeners(sizes.smallBytes()));
    }

    private void addManyEntries() {
        rows.one(
                "map.putAsync",
                Input.untouched("%d in flight", sizes.batch()),
                Side.consort(this::putAsync),
                Side.of("Hazelcast IMap", this::putAsyncIntoHazelcast));
        rows.one(
                "map.replaceAsync",
                Input.untouched("%d in flight", sizes.batch()),
                Side.consort(this::replaceAsync),
                Side.of("Hazelcast IMap.putAsync (no condition)", this::putAsyncIntoHazelcast));
        rows.one(
                "map.withMaximumSize",
                Input.untouched("putAsync into a full cache of %d", sizes.rows() / 10),
                Side.consort(this::putIntoCache),
                Side.of(
                        "map.putAsync without eviction",
                        trial -> putInTurn(
                                trial, Maps.consort(trial, byte[].class).first(), trial.size())));
        rows.one(
                "map.putEphemeral+remove",
                Input.untouched("%d in flight", sizes.batch()),
                Side.consort(this::putEphemeral),
                Side.of("map.putAsync+removeAsync", this::putAndRemoveAsync));
        one("map.putAll+clear", Input.touched("%d entries", sizes.rows() / 10), this::putAllAndClear);
        one("map.replaceAll", Input.touched("%d entries", sizes.batch()), MapWriteRows::replaceAll);
        rows.one(
                "map.putAll+removeIf",
                Input.touched("%d entries", sizes.batch()),
                Side.consort(MapWriteRows::removeIf),
                Side.of("Hazelcast IMap.removeAll", MapWriteRows::removeAllFromHazelcast));
        rows.one(
                "map.putAll+removeAll",
                Input.touched("%d keys", sizes.batch()),
                Side.consort(MapWriteRows::removeKeys),
                Side.of("Hazelcast IMap.executeOnKeys", MapWriteRows::removeKeysFromHazelcast));
    }

    private static Operation putRecord(Maps kind, Trial trial) throws Exception {
        var maps = kind.create(trial, Order.class);
        return (caller, round) -> maps.at(caller).put(Data.ownKey(caller, round), Order.numbered(round));
    }

    private static Operation putBytes(Maps kind, Trial trial) throws Exception {
        var maps = kind.create(trial, byte[].class);
        byte[] value = Data.bytes(trial.size());
        return (caller, round) -> maps.at(caller).put(Data.ownKey(caller, round), value);
    }

    private static Operation merge(Maps kind, Trial trial) throws Exception {
        var maps = kind.create(trial, Long.class);
        return (caller, round) -> maps.at(caller).merge(0, 1L, SUM);
    }

    private static Operation putAndRemove(Maps kind, Trial trial) throws Exception {
        var maps = kind.create(trial, Long.class);
        return (caller, round) -> {
            maps.at(caller).put(round, 0L);
            maps.at(caller).remove(round);
        };
    }

    private static Operation putExpiring(Trial trial) throws Exception {
        DistributedMap<Integer, Long> map = Maps.consort(trial, Long.class).at(0);
        Maps.put(map.withTimeToLive(Duration.ofSeconds(1)), trial.size(), key -> 0L);
        Await.until("the expiry of all entries", map::isEmpty);
        return (caller, round) -> map.put(trial.size() + Data.ownKey(caller, round), 0L, TIME_TO_LIVE);
    }

    /** Clears the map, because Hazelcast removes expired entries only gradually. */
    private static Operation putExpiringIntoHazelcast(Trial trial) throws Exception {
        IMap<Integer, Long> map = HazelcastPeer.<Long>map(trial).at(0);
        Maps.put(map, trial.size(), key -> 0L);
        map.clear();
        return (caller, round) ->
                map.put(trial.size() + Data.ownKey(caller, round), 0L, TIME_TO_LIVE.toSeconds(), TimeUnit.SECONDS);
    }

    private Operation listen(Trial trial) throws Exception {
        Members<DistributedMap<Integer, byte[]>> maps = Maps.consort(trial, byte[].class);
        Arrivals events = new Arrivals(trial.size());
        for (int i = 0; i < trial.size(); i++) {
            trial.closeLater(maps.at(i).listen((key, value) -> events.arrive()));
        }
        byte[] value = Data.bytes(sizes.smallBytes());
        return (caller, round) -> {
            maps.at(caller).put(0, value);
            events.await();
        };
    }

    private Operation putAsync(Trial trial) throws Exception {
        Members<DistributedMap<Integer, byte[]>> maps = Maps.consort(trial, byte[].class);
        byte[] value = Data.bytes(sizes.smallBytes());
        return Operation.burst(trial.size(), (caller, key) -> maps.at(caller).putAsync(key, value));
    }

    private Operation replaceAsync(Trial trial) throws Exception {
        byte[] value = Data.bytes(sizes.smallBytes());
        var maps = Maps.fill(Maps.consort(trial, byte[].class), trial.size(), key -> value);
        return Operation.burst(trial.size(), (caller, key) -> maps.at(caller).replaceAsync(key, value, value));
    }

    private Operation putIntoCache(Trial trial) throws Exception {
        return putInTurn(
                trial, Maps.consort(trial, byte[].class).first().withMaximumSize(trial.size()), Integer.MAX_VALUE);
    }

    /** Fills a map, and then writes this many keys in turn. */
    private Operation putInTurn(Trial trial, DistributedMap<Integer, byte[]> map, int keys) {
        byte[] value = Data.bytes(sizes.smallBytes());
        Maps.put(map, trial.size(), key -> value);
        AtomicLong next = new AtomicLong(trial.size());
        return Operation.burst(
                sizes.batch(), (caller, number) -> map.putAsync((int) (next.getAndIncrement() % keys), value));
    }

    private Operation putEphemeral(Trial trial) throws Exception {
        DistributedMap<Integer, byte[]> map = Maps.consort(trial, byte[].class).first();
        byte[] value = Data.bytes(sizes.smallBytes());
        return Operation.burst(trial.size(), (caller, key) -> {
            EphemeralEntry entry = map.putEphemeral(key, value);
            return entry.written().thenCompose(written -> entry.removeAsync());
        });
    }

    private Operation putAndRemoveAsync(Trial trial) throws Exception {
        DistributedMap<Integer, byte[]> map = Maps.consort(trial, byte[].class).first();
        byte[] value = Data.bytes(sizes.smallBytes());
        return Operation.burst(
                trial.size(), (caller, key) -> map.putAsync(key, value).thenCompose(old -> map.removeAsync(key)));
    }

    private Operation putAsyncIntoHazelcast(Trial trial) throws Exception {
        Members<IMap<Integer, byte[]>> maps = HazelcastPeer.map(trial);
        byte[] value = Data.bytes(sizes.smallBytes());
        return Operation.burst(
                trial.size(),
                (caller, key) -> maps.at(caller).putAsync(key, value).toCompletableFuture());
    }

    private Operation putAllAndClear(Maps kind, Trial trial) throws Exception {
        Map<Integer, byte[]> map = kind.create(trial, byte[].class).at(0);
        byte[] value = Data.bytes(sizes.smallBytes());
        return (caller, round) -> {
            Maps.put(map, trial.size(), key -> value);
            map.clear();
        };
    }

    private static Operation replaceAll(Maps kind, Trial trial) throws Exception {
        var maps = Maps.fill(kind.create(trial, Long.class), trial.size(), key -> 0L);
        return (caller, round) -> maps.at(caller).replaceAll(INCREMENT);
    }

    private static Operation removeIf(Trial trial) throws Exception {
        Map<Integer, Long> map = Maps.consort(trial, Long.class).at(0);
        return (caller, round) -> {
            Maps.put(map, trial.size(), key -> 0L);
            map.values().removeIf(value -> value == 0);
        };
    }

    private static Operation removeAllFromHazelcast(Trial trial) throws Exception {
        IMap<Integer, Long> map = HazelcastPeer.<Long>map(trial).at(0);
        return (caller, round) -> {
            Maps.put(map, trial.size(), key -> 0L);
            map.removeAll(entry -> entry.getValue() == 0);
        };
    }

    /** Returns the keys that {@link Maps#put} writes, after adding another entry that is to stay. */
    private static Set<Integer> keysBesideAnother(Map<Integer, Long> map, int count) {
        map.put(-1, 0L);
        return IntStream.range(0, count).boxed().collect(Collectors.toSet());
    }

    private static Operation removeKeys(Trial trial) throws Exception {
        Map<Integer, Long> map = Maps.consort(trial, Long.class).at(0);
        Set<Integer> keys = keysBesideAnother(map, trial.size());
        return (caller, round) -> {
            Maps.put(map, trial.size(), key -> 0L);
            map.keySet().removeAll(keys);
        };
    }

    /** The key set of an {@code IMap} is a copy, so an entry processor removes the keys. */
    private static Operation removeKeysFromHazelcast(Trial trial) throws Exception {
        IMap<Integer, Long> map = HazelcastPeer.<Long>map(trial).at(0);
        Set<Integer> keys = keysBesideAnother(map, trial.size());
        return (caller, round) -> {
            Maps.put(map, trial.size(), key -> 0L);
            map.executeOnKeys(keys, entry -> {
                entry.setValue(null);
                return null;
            });
        };
    }
}
