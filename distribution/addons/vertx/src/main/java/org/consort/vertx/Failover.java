package org.consort.vertx;

import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.core.spi.cluster.NodeListener;
import java.util.AbstractMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.consort.Group;
import org.consort.Registration;
import org.consort.internal.PlainTextLogger;
import org.consort.objects.DistributedLock;
import org.consort.objects.DistributedMap;
import org.consort.objects.MapChange;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps Vert.x's high availability from leaving two copies of a verticle. Vert.x lists each node's verticles in a map,
 * under the node's ID. When a node leaves, another one deploys those verticles, and then removes the entry. Vert.x does
 * not expect that the node comes back, or that nodes join and leave during a failover. Methods block, and Vert.x calls
 * them on no event loop.
 */
final class Failover {

    static final String MAP = "__vertx.haInfo";

    private static final Logger LOG = PlainTextLogger.of(Failover.class);

    private final Nodes nodes;
    private final Vertx vertx;
    private final DistributedMap<String, String> entries;
    private final DistributedLock turn;

    /** The entry that Vert.x has last written for this node. */
    private final AtomicReference<@Nullable String> own = new AtomicReference<>();

    private final Set<String> undeploying = ConcurrentHashMap.newKeySet();
    private volatile @Nullable Registration watch;

    Failover(Group group, Nodes nodes, Vertx vertx) {
        this.nodes = nodes;
        this.vertx = vertx;
        this.entries = DistributedMap.of(group, "vertx_ha", String.class, String.class);
        this.turn = DistributedLock.of(group, "vertx_failover");
    }

    /** Returns the map. Vert.x asks for it if high availability is enabled. */
    Map<String, String> open() {
        if (watch == null) {
            watch = entries.watch(new Removals());
        }
        return new Entries();
    }

    void close() {
        Optional.ofNullable(watch).ifPresent(Registration::close);
    }

    /**
     * Lets one node at a time handle a departure. Otherwise, a second departure could choose a second node for the
     * verticles that one is still deploying.
     */
    NodeListener inTurns(NodeListener listener) {
        if (watch == null) {
            return listener;
        }
        return new NodeListener() {
            @Override
            public void nodeAdded(String id) {
                listener.nodeAdded(id);
            }

            @Override
            public void nodeLeft(String id) {
                turn.lock();
                try {
                    listener.nodeLeft(id);
                } finally {
                    turn.unlock();
                }
            }
        };
    }

    /** Undeploys the verticles of an entry that another node has removed. Each undeployment writes the entry again. */
    private void takenOver(String entry) {
        List<String> deployments = new JsonObject(entry)
                .getJsonArray("verticles").stream()
                        .map(verticle -> ((JsonObject) verticle).getString("dep_id"))
                        .filter(vertx.deploymentIDs()::contains)
                        .toList();
        deployments.stream().filter(undeploying::add).forEach(this::undeploy);
        if (deployments.isEmpty()) {
            // Without its entry, this node would not count for a quorum, and would take over no verticles.
            Optional.ofNullable(own.get()).ifPresent(latest -> entries.putIfAbsent(nodes.self(), latest));
        }
    }

    private void undeploy(String deployment) {
        LOG.warn("CONSORT-V104 this node undeploys {}, because another node has taken it over", deployment);
        vertx.undeploy(deployment)
                .onFailure(e -> LOG.error("CONSORT-V105 this node can't undeploy {}", deployment, e))
                .onComplete(done -> undeploying.remove(deployment));
    }

    private final class Removals implements MapChange.Listener<String, String> {

        @Override
        public void changed(MapChange<String, String> change) {
            if (change.kind() == MapChange.Kind.REMOVED && change.key().equals(nodes.self())) {
                takenOver(change.previous().orElseThrow());
            }
        }

        @Override
        public void missed() {
            String entry = own.get();
            if (entry != null && !entries.local().containsKey(nodes.self())) {
                takenOver(entry);
            }
        }
    }

    private final class Entries extends AbstractMap<String, String> {

        @Override
        public @Nullable String get(Object id) {
            return entries.get(id);
        }

        @Override
        public boolean containsKey(Object id) {
            return entries.containsKey(id);
        }

        @Override
        public @Nullable String put(String id, String entry) {
            String previous = entries.put(id, entry);
            String written = id.equals(nodes.self()) ? own.getAndSet(entry) : null;
            // After a gap, Vert.x may restore the entry before the watch has noticed its absence.
            if (previous == null && written != null) {
                takenOver(written);
            }
            return previous;
        }

        @Override
        public @Nullable String remove(Object id) {
            if (id.equals(nodes.self())) {
                own.set(null);
            }
            return entries.remove(id);
        }

        /** Omits nodes that have joined since the current event, because Vert.x would take them for failed ones. */
        @Override
        public Set<Entry<String, String>> entrySet() {
            return entries.entrySet().stream()
                    .filter(entry -> nodes.all().contains(entry.getKey()) || !nodes.containsNow(entry.getKey()))
                    .collect(Collectors.toUnmodifiableSet());
        }
    }
}
