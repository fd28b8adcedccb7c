package org.consort.vertx;

import io.vertx.core.Future;
import io.vertx.core.shareddata.AsyncMap;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.consort.Group;
import org.consort.internal.Digests;
import org.consort.objects.Codec;
import org.consort.objects.DistributedMap;

/** A Vert.x map. Arguments are encoded on the caller's thread, and results are decoded on Consort's threads. */
final class SharedMap<K, V> implements AsyncMap<K, V> {

    private final DistributedMap<K, V> map;

    /** The same map, but it decodes nothing. So {@link #put} can overwrite a value that this node can't read. */
    private final DistributedMap<K, Object> writeOnly;

    private final Locks locks;

    SharedMap(Group group, String name, SerializableClasses serializable, Locks locks) {
        Codec<K> keys = new ValueCodec<>(serializable);
        Codec<Object> encoder = Codec.of(new ValueCodec<>(serializable)::encode, bytes -> bytes);
        String stored = storedName(name);
        this.map = DistributedMap.of(group.nonBlocking(), stored, keys, new ValueCodec<>(serializable));
        this.writeOnly = DistributedMap.of(group.nonBlocking(), stored, keys, encoder);
        this.locks = locks;
    }

    /** Returns the name of the {@link DistributedMap}. Vert.x allows any name, so some need a hash. */
    static String storedName(String name) {
        if (name.matches("[\\w.-]{0,54}")) {
            return "vertx." + name;
        }
        byte[] hash = Digests.sha256().digest(name.getBytes(StandardCharsets.UTF_8));
        String readable = name.replaceAll("[^\\w.-]", "_");
        return "vertx-" + readable.substring(0, Math.min(readable.length(), 21)) + "-"
                + HexFormat.of().formatHex(hash, 0, 16);
    }

    @Override
    public Future<V> get(K key) {
        return orNull(locks.read(() -> map.getAsync(key)));
    }

    @Override
    public Future<Void> put(K key, V value) {
        return locks.write(() -> writeOnly.putAsync(key, value)).mapEmpty();
    }

    @Override
    public Future<Void> put(K key, V value, long ttlMillis) {
        return locks.write(() -> expiring(writeOnly, ttlMillis).putAsync(key, value))
                .mapEmpty();
    }

    @Override
    public Future<V> putIfAbsent(K key, V value) {
        return orNull(locks.write(() -> map.putIfAbsentAsync(key, value)));
    }

    @Override
    public Future<V> putIfAbsent(K key, V value, long ttlMillis) {
        return orNull(locks.write(() -> expiring(map, ttlMillis).putIfAbsentAsync(key, value)));
    }

    @Override
    public Future<V> remove(K key) {
        return orNull(locks.write(() -> map.removeAsync(key)));
    }

    @Override
    public Future<Boolean> removeIfPresent(K key, V value) {
        return locks.write(() -> map.removeAsync(key, value));
    }

    @Override
    public Future<V> replace(K key, V value) {
        return orNull(locks.write(() -> map.replaceAsync(key, value)));
    }

    @Override
    public Future<V> replace(K key, V value, long ttlMillis) {
        return orNull(locks.write(() -> expiring(map, ttlMillis).replaceAsync(key, value)));
    }

    @Override
    public Future<Boolean> replaceIfPresent(K key, V oldValue, V newValue) {
        return locks.write(() -> map.replaceAsync(key, oldValue, newValue));
    }

    @Override
    public Future<Boolean> replaceIfPresent(K key, V oldValue, V newValue, long ttlMillis) {
        return locks.write(() -> expiring(map, ttlMillis).replaceAsync(key, oldValue, newValue));
    }

    @Override
    public Future<Void> clear() {
        return locks.write(map::clearAsync);
    }

    @Override
    public Future<Integer> size() {
        return locks.read(map::sizeAsync);
    }

    @Override
    public Future<Set<K>> keys() {
        return locks.read(() -> map.keysAsync().thenApply(HashSet::new));
    }

    @Override
    public Future<List<V>> values() {
        return locks.read(() -> map.entriesAsync()
                .thenApply(
                        all -> all.stream().map(Map.Entry::getValue).collect(Collectors.toCollection(ArrayList::new))));
    }

    @Override
    public Future<Map<K, V>> entries() {
        return locks.read(() -> map.entriesAsync()
                .thenApply(all -> all.stream().collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue))));
    }

    private static <K, V> DistributedMap<K, V> expiring(DistributedMap<K, V> map, long ttlMillis) {
        return map.withTimeToLive(Duration.ofMillis(ttlMillis));
    }

    @SuppressWarnings("NullAway") // Vert.x reports an absent value as null.
    private static <V> Future<V> orNull(Future<Optional<V>> result) {
        return result.map(value -> value.orElse(null));
    }
}
