package org.consort.node;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import org.consort.Group;
import org.consort.host.ConsortNode;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.Blocking;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.slf4j.Logger;

/** The ways in which a container leaves a group. Each waits until the node has left, for a limited time. */
final class GroupDeparture {
    private static final Logger LOG = PlainTextLogger.of(GroupDeparture.class);

    private GroupDeparture() {}

    /** Leaves because the container stops, and saves the state of a group in memory for the next process. */
    static void stop(Group group, BundleContext bundles) {
        CompletableFuture<Void> left = group.leave();
        long limitNanos = ConsortNode.leaveLimitNanos(group);
        CompletableFuture<Void> saved =
                ConsortNode.saved(group).orTimeout(limitNanos + ConsortNode.SAVE_NANOS, TimeUnit.NANOSECONDS);
        announce(bundles, left, saved);
        Blocking.awaitUninterruptibly(saved, Long.MAX_VALUE / 2);
        // The host logs a failure to save.
        await(group, left.exceptionally(isUnsaved -> null), limitNanos);
    }

    /** Tells Consort's own launcher, if it runs this container, that the process must not exit yet. */
    @SuppressWarnings({"unchecked", "rawtypes"}) // A service with this property has this type by contract.
    private static void announce(BundleContext bundles, CompletableFuture<Void> left, CompletableFuture<Void> saved) {
        try {
            for (ServiceReference<BiConsumer> launcher :
                    bundles.getServiceReferences(BiConsumer.class, "(consort.saving=true)")) {
                bundles.getService(launcher).accept(left, saved);
            }
        } catch (InvalidSyntaxException e) {
            throw new AssertionError(e);
        }
    }

    /** Leaves in order to join again in this process; see {@link ConsortNode#suspend(Group)}. */
    static void suspend(Group group) {
        await(group, ConsortNode.suspend(group), ConsortNode.leaveLimitNanos(group) + ConsortNode.SAVE_NANOS);
    }

    /** Leaves without keeping the state of a group in memory. */
    static void drop(Group group) {
        await(group, ConsortNode.drop(group), ConsortNode.leaveLimitNanos(group));
    }

    private static void await(Group group, CompletableFuture<Void> left, long limitNanos) {
        try {
            Blocking.get(left, limitNanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("CONSORT-H703 group={} did not leave cleanly", group.name(), e);
        }
    }
}
