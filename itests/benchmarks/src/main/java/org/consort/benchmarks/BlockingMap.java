package org.consort.benchmarks;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntConsumer;

/** A product's {@link Map}, whose methods wait for their outcome, with a lock for each key. */
record BlockingMap(Map<Integer, byte[]> map, IntConsumer lockAndUnlock) implements ReplicatedMap {

    @Override
    public Request put(int key, byte[] value) {
        map.put(key, value);
        return () -> 0;
    }

    @Override
    public Request replace(int key, long version, byte[] value) {
        throw new UnsupportedOperationException("this map has no versions");
    }

    @Override
    public Request lockAndUnlock(int key) {
        lockAndUnlock.accept(key);
        return () -> 0;
    }

    @Override
    public SortedMap<Integer, Row> rows() {
        SortedMap<Integer, Row> rows = new TreeMap<>();
        map.forEach((key, value) -> rows.put(key, new Row(0, value)));
        return rows;
    }
}
