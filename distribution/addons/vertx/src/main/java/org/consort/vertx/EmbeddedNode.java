package org.consort.vertx;

import io.vertx.core.Vertx;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.consort.Group;
import org.consort.Node;
import org.consort.spi.Blocking;

/**
 * The node that a cluster manager has started. When the JVM shuts down, Vert.x is closed before the node, so that
 * verticles can use the cluster while they stop.
 */
final class EmbeddedNode {

    private static final long VERTX_CLOSE_NANOS = TimeUnit.SECONDS.toNanos(20);

    private final ClusterSettings settings;
    private final Vertx vertx;
    private final Node node;
    private final Thread hook = new Thread(this::shutDown, "consort-vertx-shutdown");
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    private EmbeddedNode(ClusterSettings settings, Vertx vertx) {
        this.settings = settings;
        this.vertx = vertx;
        this.node = Node.start(settings.node().shutdownHook(false));
    }

    static EmbeddedNode start(ClusterSettings settings, Vertx vertx) {
        EmbeddedNode started = new EmbeddedNode(settings, vertx);
        Runtime.getRuntime().addShutdownHook(started.hook);
        return started;
    }

    Group join() {
        return node.join(settings.group());
    }

    Optional<String> bindAddress() {
        return settings.bindAddress();
    }

    /** Blocks until the node has left its group. A second call changes nothing. */
    void close() {
        try {
            node.close();
        } finally {
            closed.complete(null);
            removeHook();
        }
    }

    private void removeHook() {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException isShuttingDown) {
            // The hook is running, and ends now that the node is closed.
        }
    }

    private void shutDown() {
        boolean hasJoined =
                node.groups().stream().anyMatch(group -> group.joined().isDone());
        if (hasJoined && !isVertxThreadExiting()) {
            // The future says nothing if another hook has begun to close Vert.x.
            var unused = vertx.close();
            Blocking.awaitUninterruptibly(closed, VERTX_CLOSE_NANOS);
        }
        node.close();
    }

    /** {@code System.exit} never returns, so Vert.x could not close if one of its threads has called it. */
    private static boolean isVertxThreadExiting() {
        return Thread.getAllStackTraces().values().stream()
                .map(Arrays::toString)
                .anyMatch(stack -> stack.contains("java.lang.Runtime.exit(") && stack.contains("io.vertx.core."));
    }
}
