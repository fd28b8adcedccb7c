package org.consort.vertx;

import io.vertx.core.internal.CloseFuture;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.internal.deployment.DeploymentContext;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.consort.internal.PlainTextLogger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Stops verticles, whatever their {@code stop} does. {@code Vertx.undeploy} can leave a verticle running in three ways:
 * it first writes to the group, it skips a parent whose child has failed to stop, and it closes timers, consumers and
 * servers only when {@code stop} has completed. Thread-safe, and no method blocks.
 */
final class Undeployments {

    private static final Logger LOG = PlainTextLogger.of(Undeployments.class);

    private final VertxInternal vertx;
    private final ContextInternal context;
    private final Duration limit;
    private final Set<DeploymentContext> overdue = ConcurrentHashMap.newKeySet();

    /**
     * The IDs of the deployments that one call stops.
     *
     * @param roots for each, a future that completes when it has stopped or is overdue, and never fails
     * @param children those that stop with their parent
     */
    record Stopping(Map<String, CompletableFuture<?>> roots, Set<String> children) {}

    /** @param limit how long each verticle's {@code stop} may take */
    Undeployments(VertxInternal vertx, Duration limit) {
        this.vertx = vertx;
        this.context = vertx.createEventLoopContext();
        this.limit = limit;
    }

    /** Stops those of the deployments that run. */
    Stopping stop(Collection<String> ids) {
        List<DeploymentContext> running = vertx.deploymentManager().deployments().stream()
                .filter(deployment -> ids.contains(deployment.id()))
                .toList();
        Map<DeploymentContext, List<DeploymentContext>> tree = new HashMap<>();
        running.forEach(deployment -> detachChildren(deployment, tree));
        Set<String> children = tree.values().stream()
                .flatMap(List::stream)
                .map(DeploymentContext::id)
                .collect(Collectors.toSet());
        Map<String, CompletableFuture<?>> roots = new HashMap<>();
        running.stream()
                .filter(deployment -> !children.contains(deployment.id()))
                .forEach(root -> roots.put(root.id(), stopTree(root, tree)));
        return new Stopping(roots, children);
    }

    /** Returns the names of the verticles whose {@code stop} is overdue. */
    List<String> overdue() {
        overdue.retainAll(vertx.deploymentManager().deployments());
        return overdue.stream().map(Undeployments::nameOf).sorted().toList();
    }

    /** Vert.x has no other method that tells the children of a deployment. */
    private void detachChildren(DeploymentContext parent, Map<DeploymentContext, List<DeploymentContext>> tree) {
        if (!tree.containsKey(parent)) {
            List<DeploymentContext> children = vertx.deploymentManager().deployments().stream()
                    .filter(parent::removeChild)
                    .toList();
            tree.put(parent, children);
            children.forEach(child -> detachChildren(child, tree));
        }
    }

    private CompletableFuture<?> stopTree(
            DeploymentContext parent, Map<DeploymentContext, List<DeploymentContext>> tree) {
        return CompletableFuture.allOf(tree.getOrDefault(parent, List.of()).stream()
                        .map(child -> stopTree(child, tree))
                        .toArray(CompletableFuture<?>[]::new))
                .thenCompose(none -> parent.undeploy(context)
                        .toCompletionStage()
                        .toCompletableFuture()
                        .orTimeout(limit.toNanos(), TimeUnit.NANOSECONDS))
                .handle((none, failure) -> failure == null ? null : closeResources(parent, failure.getCause()));
    }

    private @Nullable Void closeResources(DeploymentContext deployment, @Nullable Throwable failure) {
        List<CloseFuture> open = deployment.deployment().contexts().stream()
                .map(instance -> ((ContextInternal) instance).closeFuture())
                .filter(resources -> !resources.isClosed())
                .toList();
        // If none is open, a timeout only means that the removal of a consumer is waiting for the group.
        if (!open.isEmpty() || !(failure instanceof TimeoutException)) {
            LOG.error(
                    "CONSORT-V105 verticle {} has not stopped properly. Its timers, consumers and servers are closed",
                    nameOf(deployment),
                    failure);
        }
        if (!open.isEmpty()) {
            overdue.add(deployment);
            open.forEach(CloseFuture::close);
        }
        return null;
    }

    private static String nameOf(DeploymentContext deployment) {
        return deployment.deployment().identifier();
    }
}
