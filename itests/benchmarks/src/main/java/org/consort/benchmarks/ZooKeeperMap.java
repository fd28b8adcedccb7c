package org.consort.benchmarks;

import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/**
 * A map whose rows are ZooKeeper nodes under one root. ZooKeeper's versions start at 0 and row versions start at 1, so
 * a row's version is its node's version plus 1.
 */
final class ZooKeeperMap implements ReplicatedMap {

    private static final String ROOT = "/bench";
    private static final String LOCKS = "/locks";
    private static final int ANY = -1;

    private final ZooKeeper client;
    /**
     * The keys for which this client has created a node. Local tracking is enough, because each key has only one
     * writer.
     */
    private final Set<Integer> made = ConcurrentHashMap.newKeySet();

    /** Creates the root nodes unless they exist. */
    ZooKeeperMap(ZooKeeper client) throws InterruptedException, KeeperException {
        this.client = client;
        for (String root : new String[] {ROOT, LOCKS}) {
            try {
                client.create(root, new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            } catch (KeeperException.NodeExistsException another) {
                // Another member has already created this root node.
            }
        }
    }

    @Override
    public Request put(int key, byte[] value) {
        return made.add(key) ? create(key, value) : set(key, value, ANY);
    }

    @Override
    public Request replace(int key, long version, byte[] value) {
        return version == 0 ? create(key, value) : set(key, value, (int) version - 1);
    }

    private Request create(int key, byte[] value) {
        CompletableFuture<Long> done = new CompletableFuture<>();
        client.create(
                ROOT + "/" + key,
                value,
                Ids.OPEN_ACL_UNSAFE,
                CreateMode.PERSISTENT,
                (code, path, context, name) -> finish(done, code, 1),
                done);
        return done::get;
    }

    private Request set(int key, byte[] value, int version) {
        CompletableFuture<Long> done = new CompletableFuture<>();
        client.setData(
                ROOT + "/" + key,
                value,
                version,
                (code, path, context, stat) -> finish(done, code, stat == null ? 0 : stat.getVersion() + 1L),
                done);
        return done::get;
    }

    private static void finish(CompletableFuture<Long> done, int code, long version) {
        if (code == KeeperException.Code.OK.intValue()) {
            done.complete(version);
        } else {
            done.completeExceptionally(KeeperException.create(KeeperException.Code.get(code)));
        }
    }

    /**
     * Locks by creating an ephemeral node, and unlocks by deleting it. This is only the first step of ZooKeeper's lock
     * recipe, which is enough because the benchmark has no lock contention.
     */
    @Override
    public Request lockAndUnlock(int key) {
        CompletableFuture<Long> locked = new CompletableFuture<>();
        String lock = LOCKS + "/" + key;
        client.create(
                lock,
                new byte[0],
                Ids.OPEN_ACL_UNSAFE,
                CreateMode.EPHEMERAL,
                (code, path, context, name) -> finish(locked, code, 1),
                locked);
        return () -> {
            locked.get();
            CompletableFuture<Long> unlocked = new CompletableFuture<>();
            client.delete(lock, ANY, (code, path, context) -> finish(unlocked, code, 1), unlocked);
            return unlocked.get();
        };
    }

    @Override
    public SortedMap<Integer, Row> rows() {
        SortedMap<Integer, Row> rows = new TreeMap<>();
        try {
            for (String name : client.getChildren(ROOT, false)) {
                Stat stat = new Stat();
                byte[] value = client.getData(ROOT + "/" + name, false, stat);
                rows.put(Integer.valueOf(name), new Row(stat.getVersion() + 1L, value));
            }
        } catch (KeeperException e) {
            throw new IllegalStateException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
        return rows;
    }
}
