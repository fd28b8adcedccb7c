package org.consort.benchmarks.features;

import com.hazelcast.config.InMemoryFormat;
import com.hazelcast.core.DistributedObject;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.IMap;
import com.hazelcast.map.listener.EntryUpdatedListener;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.consort.benchmarks.HazelcastAdapter;
import org.consort.benchmarks.Options;

/** Hazelcast's members in this JVM, and the sides that several sections compare with. */
final class HazelcastPeer {

    private HazelcastPeer() {}

    static Members<HazelcastInstance> of(Trial trial) throws Exception {
        Testbed testbed = trial.testbed();
        return testbed.shared(
                "hazelcast",
                () -> testbed.startMembers(Options.of(List.of()), location -> {
                    HazelcastInstance member = new HazelcastAdapter(location).member();
                    // A graceful shutdown would first move the member's partitions to the others.
                    testbed.closeLater(member.getLifecycleService()::terminate);
                    member.getConfig().getReplicatedMapConfig("default").setInMemoryFormat(InMemoryFormat.BINARY);
                    return member;
                }));
    }

    /** Returns a distributed object with a new name at every member. It is destroyed at the end of the trial. */
    static <T extends DistributedObject> Members<T> object(
            Trial trial, BiFunction<HazelcastInstance, String, T> factory) throws Exception {
        String name = trial.newName();
        Members<T> objects = of(trial).map(member -> factory.apply(member, name));
        trial.closeLater(objects.first()::destroy);
        return objects;
    }

    static <V> Members<IMap<Integer, V>> map(Trial trial) throws Exception {
        return object(trial, HazelcastInstance::getMap);
    }

    /** Reads values of the trial's size from their owners. */
    static Side get(int entries) {
        return Side.of("Hazelcast IMap.get", trial -> {
            Members<IMap<Integer, byte[]>> maps = map(trial);
            byte[] value = Data.bytes(trial.size());
            IntStream.range(0, entries).forEach(key -> maps.first().set(key, value));
            return (caller, round) -> maps.at(caller).get(Data.anyKey(caller, round, entries));
        });
    }

    /** Locks and unlocks either one key for all callers, or each caller's own keys. */
    static Side lock(boolean isShared) {
        return Side.of("Hazelcast IMap.lock", trial -> {
            Members<IMap<Integer, byte[]>> maps = map(trial);
            return (caller, round) -> {
                int key = isShared ? 0 : Data.ownKey(caller, round);
                maps.at(caller).lock(key);
                maps.at(caller).unlock(key);
            };
        });
    }

    /** Writes an entry, and waits until as many listeners as the trial's size have its value. */
    static Side listeners(int valueBytes) {
        return Side.of("Hazelcast entry listeners", trial -> {
            Members<IMap<Integer, byte[]>> maps = map(trial);
            byte[] value = Data.bytes(valueBytes);
            maps.first().set(0, value);
            Arrivals events = new Arrivals(trial.size());
            EntryUpdatedListener<Integer, byte[]> listener = event -> {
                Objects.requireNonNull(event.getValue());
                events.arrive();
            };
            IntStream.range(0, trial.size()).forEach(i -> maps.at(i).addEntryListener(listener, true));
            return (caller, round) -> {
                maps.at(caller).set(0, value);
                events.await();
            };
        });
    }
}
