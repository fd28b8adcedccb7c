package org.consort.vertx;

import io.vertx.core.Vertx;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.spi.cluster.NodeListener;
import java.util.AbstractMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.Health;
import org.consort.objects.DistributedLock;
import org.jspecify.annotations.Nullable;

/**
 * Keeps Vert.x's high availability from losing a verticle, and from leaving two copies. Vert.x lists each node's
 * verticles in a map, under the node's ID. When a node leaves, another one deploys those verticles, and then removes
 * the entry. Vert.x does not expect that the node keeps running or comes back, that nodes join and leave during a
 * failover, or that the map outlives the cluster.
 *
 * <p>A failover, a node's return and a node's start each take a <em>turn</em> of one lock. So either another node has
 * taken over the verticles of a returning node, or it sees that this node is back. The methods of the map and of the
 * listener block, and Vert.x calls them on no event loop.
 */
final class Failover {

    static final String MAP = "__vertx.haInfo";

    private final Nodes nodes;
    private final HaTable table;
    private final DistributedLock turn;
    private final Undeployments undeployments;
    private final HaVerticles verticles;
    private final HaLease lease;
    private final AtomicBoolean hasStarted = new AtomicBoolean();
    private volatile boolean isOpen;

    /** The entries that the current turn may take over. */
    private volatile Map<String, String> failed = Map.of();

    Failover(Group group, Nodes nodes, Vertx vertx) {
        this.nodes = nodes;
        this.table = new HaTable(group, nodes);
        this.turn = DistributedLock.of(group, "vertx_failover");
        this.undeployments =
                new Undeployments((VertxInternal) vertx, group.status().suspicionTimeout());
        this.verticles = new HaVerticles((VertxInternal) vertx, undeployments);
        this.lease = new HaLease(group, nodes.self(), verticles, this::reclaim);
    }

    /** Returns the map. Vert.x asks for it if high availability is enabled. */
    Map<String, String> open() {
        isOpen = true;
        return new Entries();
    }

    CompletableFuture<Void> close() {
        return lease.close();
    }

    /** Does not block. */
    List<Health.Problem> problems() {
        return Stream.concat(
                        verticles.stopped().stream()
                                .map(what -> problem("VERTICLE_STOPPED", "an HA verticle is not running", what)),
                        undeployments.overdue().stream()
                                .map(name -> problem(
                                        "VERTICLE_STOP_OVERDUE",
                                        "an HA verticle has not finished stopping",
                                        name + " has not finished stopping, so its own threads may still be running")))
                .toList();
    }

    private static Health.Problem problem(String code, String summary, String what) {
        return new Health.Problem(code, "vertx", Health.Severity.DEGRADED, summary, "verticle " + what, false);
    }

    /**
     * Lets one node at a time handle a departure. Otherwise, a second departure could choose a second node for the
     * verticles that one is still deploying.
     */
    NodeListener inTurns(NodeListener listener) {
        if (!isOpen) {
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
                    failed = table.failed();
                    listener.nodeLeft(id);
                } finally {
                    failed = Map.of();
                    turn.unlock();
                }
            }
        };
    }

    private void start() {
        turn.lock();
        try {
            table.clearUnlessAnyNodeRuns();
            table.writeOwn(verticles);
        } finally {
            turn.unlock();
        }
        lease.start();
    }

    private boolean reclaim() throws InterruptedException {
        turn.lockInterruptibly();
        try {
            // Until the cluster lists this node again, a later turn could still take over its verticles.
            boolean isListed = nodes.containsNow(nodes.self());
            if (isListed) {
                table.writeOwn(verticles);
            }
            return isListed;
        } finally {
            turn.unlock();
        }
    }

    /** Supports only what Vert.x does: it writes only its own entry, and iterates only to find failed nodes. */
    private final class Entries extends AbstractMap<String, String> {

        @Override
        public @Nullable String get(Object id) {
            // This hides the entry of a node that has left, but is back already.
            return nodes.all().contains(id) ? table.get(id) : failed.get(id);
        }

        @Override
        public boolean containsKey(Object id) {
            return get(id) != null;
        }

        @Override
        public @Nullable String put(String self, String entry) {
            verticles.update(HaEntry.of(entry), lease::isValid);
            if (!hasStarted.getAndSet(true)) {
                start();
            } else if (lease.isValid()) {
                // Otherwise the next lease writes it. Waiting here would hide the next verticle that has started.
                table.writeOwn(verticles);
            }
            return null;
        }

        @Override
        public @Nullable String remove(Object id) {
            if (id.equals(nodes.self())) {
                table.removeOwn();
            } else {
                table.writeOwn(verticles);
                Optional.ofNullable(failed.get(id))
                        .ifPresent(taken -> table.removeTakenOver(id.toString(), HaEntry.of(taken)));
            }
            return null;
        }

        @Override
        public Set<Entry<String, String>> entrySet() {
            return failed.entrySet();
        }
    }
}
