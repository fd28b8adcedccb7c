package org.consort.benchmarks;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.IntConsumer;

/**
 * Adapts a product's {@link Map}, whose methods block, together with its asynchronous write and its lock for each key.
 */
record BlockingMap(
        Map<Integer, byte[]> map,
        BiFunction<Integer, byte[], CompletionStage<?>> asyncPut,
        IntConsumer locker,
        IntConsumer unlocker)
        implements ReplicatedMap {

    @Override
    public Request put(int key, byte[] value) {
        map.put(key, value);
        return () -> 0;
    }

    @Override
    public Request putAsync(int key, byte[] value) {
        CompletableFuture<?> written = asyncPut.apply(key, value).toCompletableFuture();
        return () -> {
            written.get();
            return 0;
        };
    }

    @Override
    public Request replace(int key, long version, byte[] value) {
        throw new UnsupportedOperationException("this map has no versions");
    }

    @Override
    public Request lockAndUnlock(int key) {
        lock(key);
        unlocker.accept(key);
        return () -> 0;
    }

    @Override
    public void lock(int key) {
        locker.accept(key);
    }

    @Override
    public Request read(int key) {
        if (map.get(key) == null) {
            throw new IllegalStateException("row " + key + " is missing");
        }
        return () -> 0;
    }

    @Override
    public SortedMap<Integer, Row> rows() {
        SortedMap<Integer, Row> rows = new TreeMap<>();
        map.forEach((key, value) -> rows.put(key, new Row(0, value)));
        return rows;
    }
}
