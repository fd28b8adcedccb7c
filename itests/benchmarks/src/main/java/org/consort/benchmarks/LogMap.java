package org.consort.benchmarks;

import static java.util.Objects.requireNonNull;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** A map built on any product with total order. Each message is one write, which every member applies on delivery. */
final class LogMap implements ReplicatedMap {

    private static final int PREFIX = 16;
    private static final long ANY = -1;

    private final ProductAdapter adapter;
    private final Replica replica;

    LogMap(ProductAdapter adapter, Replica replica) {
        this.adapter = adapter;
        this.replica = replica;
    }

    @Override
    public Request put(int key, byte[] value) throws Exception {
        return submit(key, ANY, value);
    }

    @Override
    public Request replace(int key, long version, byte[] value) throws Exception {
        return submit(key, version, value);
    }

    @Override
    public SortedMap<Integer, Row> rows() {
        return new TreeMap<>(replica.rows);
    }

    private Request submit(int key, long version, byte[] value) throws Exception {
        byte[] message = ByteBuffer.allocate(PREFIX + value.length)
                .putInt(key)
                .putInt(replica.self)
                .putLong(version)
                .put(value)
                .array();
        CompletableFuture<Long> written = new CompletableFuture<>();
        replica.waiting.put(key, written);
        adapter.submit(message);
        return written::get;
    }

    /** One member's copy of the map, which applies the delivered messages to its rows. */
    static final class Replica implements ProductAdapter.Sink {

        private final int self;
        private final Map<Integer, Row> rows = new ConcurrentHashMap<>();
        private final Map<Integer, CompletableFuture<Long>> waiting = new ConcurrentHashMap<>();

        Replica(int self) {
            this.self = self;
        }

        @Override
        public void deliver(byte[] buffer, int offset, int length) {
            ByteBuffer message = ByteBuffer.wrap(buffer, offset, length);
            int key = message.getInt();
            int sender = message.getInt();
            long expected = message.getLong();
            Row before = rows.get(key);
            long version = before == null ? 0 : before.version();
            boolean fits = expected == ANY || expected == version;
            if (fits) {
                byte[] value = new byte[message.remaining()];
                message.get(value);
                rows.put(key, new Row(version + 1, value));
            }
            if (sender == self) {
                CompletableFuture<Long> caller = requireNonNull(waiting.remove(key));
                if (fits) {
                    caller.complete(version + 1);
                } else {
                    caller.completeExceptionally(new IllegalStateException("it has version " + version));
                }
            }
        }
    }
}
