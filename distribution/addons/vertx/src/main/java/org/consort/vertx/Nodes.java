package org.consort.vertx;

import io.vertx.core.json.JsonObject;
import io.vertx.core.spi.cluster.NodeInfo;
import io.vertx.core.spi.cluster.NodeListener;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.consort.Group;
import org.consort.NotExecutedException;
import org.consort.Registration;
import org.consort.database.KeyRange;
import org.consort.internal.PlainTextLogger;
import org.consort.objects.Codec;
import org.consort.objects.DistributedMap;
import org.consort.objects.EphemeralEntry;
import org.consort.objects.MapChange;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The Vert.x nodes of a group. Each has an ephemeral entry, so members that run no Vert.x are not among them. The
 * listener sees the list as it was at its event, so all nodes see the same list for the same event.
 */
final class Nodes {

    /** JSON with the field {@code format} as its tag. */
    static final Codec<NodeInfo> INFO = Codec.of(Nodes::encode, Nodes::decode);

    private static final Logger LOG = PlainTextLogger.of(Nodes.class);
    private static final String MAP = "vertx_nodes";
    private static final Integer FORMAT = 1;

    private final String self;
    private final DistributedMap<String, NodeInfo> entries;
    private final ReplicaKeys<String> ids;
    private final Registration watch;

    /** Orders the changes of the list, and the calls of the listener. */
    private final ReentrantLock lock = new ReentrantLock();

    private volatile List<String> atLastEvent = List.of();
    private volatile @Nullable NodeListener listener;
    private volatile @Nullable EphemeralEntry own;

    /** The group must have been joined. */
    Nodes(Group group, String self) {
        this.self = self;
        this.entries = DistributedMap.of(group.nonBlocking(), MAP, Codec.of(String.class), INFO);
        this.ids = new ReplicaKeys<>(group, MAP, Codec.of(String.class));
        this.watch = entries.watch(new MapChange.Listener<>() {
            @Override
            public void changed(MapChange<String, NodeInfo> change) {
                locked(() -> set(change.key(), exists(change)));
            }

            @Override
            public void missed() {
                locked(Nodes.this::reload);
            }
        });
        locked(this::reload);
    }

    String self() {
        return self;
    }

    /** Returns the IDs in alphabetical order. Does not block. */
    List<String> all() {
        try {
            return lock.isHeldByCurrentThread() ? atLastEvent : ids.in(KeyRange.all());
        } catch (NotExecutedException isRejoining) {
            return atLastEvent;
        }
    }

    void listen(NodeListener next) {
        listener = next;
    }

    /** Makes this node a part of the cluster. When the future completes, {@link #all} contains it. */
    CompletableFuture<Void> announce(NodeInfo info) {
        EphemeralEntry entry = entries.putEphemeral(self, info);
        own = entry;
        // The read's round trip gives the other nodes time to list this one, which Vert.x expects after a start.
        return entry.written()
                .thenCompose(written -> entries.containsKeyAsync(self))
                .thenAccept(listed -> {});
    }

    CompletableFuture<NodeInfo> info(String id) {
        return entries.getAsync(id)
                .thenApply(found ->
                        found.orElseThrow(() -> new IllegalStateException("node '" + id + "' is not in the cluster")));
    }

    /** Asks the group, and blocks. */
    boolean containsNow(String id) {
        return entries.containsKey(id);
    }

    CompletableFuture<Void> close() {
        listener = null;
        watch.close();
        return Optional.ofNullable(own)
                .map(EphemeralEntry::removeAsync)
                .orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    private static boolean exists(MapChange<?, ?> change) {
        return change.kind() == MapChange.Kind.ADDED || change.kind() == MapChange.Kind.UPDATED;
    }

    private void reload() {
        Set<String> now = new TreeSet<>(entries.local().keySet());
        now.forEach(id -> set(id, true));
        atLastEvent.stream().filter(id -> !now.contains(id)).forEach(id -> set(id, false));
    }

    private void set(String id, boolean isPresent) {
        Set<String> next = new TreeSet<>(atLastEvent);
        if (isPresent ? next.add(id) : next.remove(id)) {
            atLastEvent = List.copyOf(next);
            Optional.ofNullable(listener).ifPresent(current -> tell(current, id, isPresent));
        }
    }

    private void tell(NodeListener current, String id, boolean isPresent) {
        try {
            if (isPresent) {
                current.nodeAdded(id);
            } else if (!id.equals(self)) {
                // A node learns of its own exclusion only when it is back, and Vert.x does not expect that event.
                current.nodeLeft(id);
            }
        } catch (RuntimeException e) {
            // The next event must still arrive, and Vert.x then resumes an unfinished failover.
            if (listener != null) {
                LOG.error("CONSORT-V103 the node listener has failed for node '{}'", id, e);
            }
        }
    }

    private void locked(Runnable action) {
        lock.lock();
        try {
            action.run();
        } finally {
            lock.unlock();
        }
    }

    private static byte[] encode(NodeInfo info) {
        return JsonObject.of("format", FORMAT, "host", info.host(), "port", info.port(), "metadata", info.metadata())
                .toBuffer()
                .getBytes();
    }

    private static NodeInfo decode(byte[] bytes) {
        JsonObject json = new JsonObject(new String(bytes, StandardCharsets.UTF_8));
        if (!FORMAT.equals(json.getValue("format"))) {
            throw new IllegalArgumentException("unknown format of a Vert.x node: update consort-vertx on this node");
        }
        return new NodeInfo(json.getString("host"), json.getInteger("port"), json.getJsonObject("metadata"));
    }
}
