package org.consort.benchmarks.features;

import com.hazelcast.core.HazelcastInstance;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.consort.objects.DistributedMap;
import org.consort.processes.Await;

/** Creates the maps that the rows compare. All of them store their values as bytes. */
enum Maps {
    CONSORT("Consort"),
    /** The view whose reads send no message. */
    CONSORT_LOCAL("Consort"),
    /** Has all entries at every member, and reads them without a message. It does not order writes. */
    REPLICATED("Hazelcast ReplicatedMap"),
    /** Each entry has one owner and one backup. */
    PARTITIONED("Hazelcast IMap");

    private static final int FILL_ENTRIES = 10_000;

    private final String title;

    /** Prepares an operation that works on any kind of map. */
    @FunctionalInterface
    interface Use {
        Operation prepare(Maps kind, Trial trial) throws Exception;
    }

    Maps(String title) {
        this.title = title;
    }

    /** Returns the side that uses this kind of map. */
    Side side(Use use) {
        return Side.of(title, trial -> use.prepare(this, trial));
    }

    /** Returns a new, empty map at every member. */
    <V> Members<Map<Integer, V>> create(Trial trial, Class<V> type) throws Exception {
        return switch (this) {
            case CONSORT -> consort(trial, type).map(map -> map);
            case CONSORT_LOCAL -> consort(trial, type).map(DistributedMap::local);
            case PARTITIONED -> HazelcastPeer.<V>map(trial).map(map -> map);
            case REPLICATED ->
                HazelcastPeer.object(trial, HazelcastInstance::<Integer, V>getReplicatedMap)
                        .map(map -> map);
        };
    }

    static <V> Members<DistributedMap<Integer, V>> consort(Trial trial, Class<V> type) throws Exception {
        Members<DistributedMap<Integer, V>> maps =
                ConsortGroup.object(trial, (group, name) -> DistributedMap.of(group, name, Integer.class, type));
        trial.closeLater(maps.first()::delete);
        return maps;
    }

    /** Writes the keys from 0 on into an empty map, and waits until every member has them. */
    static <V, M extends Map<Integer, V>> Members<M> fill(Members<M> maps, int count, IntFunction<V> value) {
        put(maps.first(), count, value);
        Await.until("all entries at all members", () -> maps.all().stream().allMatch(map -> map.size() == count));
        return maps;
    }

    /** Writes the keys from 0 on, with {@code putAll}. */
    static <V> void put(Map<Integer, V> map, int count, IntFunction<V> value) {
        for (int from = 0; from < count; from += FILL_ENTRIES) {
            Map<Integer, V> entries = new LinkedHashMap<>();
            IntStream.range(from, Math.min(count, from + FILL_ENTRIES))
                    .forEach(key -> entries.put(key, value.apply(key)));
            map.putAll(entries);
        }
    }
}
