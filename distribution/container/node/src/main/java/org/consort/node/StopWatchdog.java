package org.consort.node;

import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.host.ConsortNode;
import org.consort.internal.Daemons;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.Blocking;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.SynchronousBundleListener;
import org.slf4j.Logger;

/**
 * Prevents an application from blocking the container's stop. The framework stops one bundle after the other, so a
 * bundle that waits for a group would prevent the node from ever being stopped. If the stop makes no progress, the node
 * leaves its groups immediately, which fails the calls that are waiting for them.
 */
final class StopWatchdog implements SynchronousBundleListener {

    private static final Logger LOG = PlainTextLogger.of(StopWatchdog.class);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /**
     * How long the stop may stall before the node leaves a group that is not active. For an active group, the group's
     * {@code leave.grace.ms} applies if it is longer.
     */
    private static final long MIN_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final BundleContext bundles;
    private final Supplier<Collection<Group>> groups;
    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
    private volatile long progressNanos;

    StopWatchdog(BundleContext bundles, Supplier<Collection<Group>> groups) {
        this.bundles = bundles;
        this.groups = groups;
    }

    @Override
    public void bundleChanged(BundleEvent event) {
        progressNanos = System.nanoTime();
        if (event.getType() == BundleEvent.STOPPING && event.getBundle().getBundleId() == 0) {
            Bundle[] all = bundles.getBundles();
            Daemons.start(() -> watch(all), "consort-stop-watchdog");
        }
    }

    private void watch(Bundle[] all) {
        while (!Blocking.awaitUninterruptibly(closed, POLL_NANOS)) {
            if (Stream.of(all).anyMatch(StopWatchdog::isOursAndStopping)) {
                // Count this as progress. Consort's own bundles limit their waiting themselves, and may need the group
                // until then.
                progressNanos = System.nanoTime();
            }
            groups.get().forEach(this::leaveIfStalled);
        }
    }

    private static boolean isOursAndStopping(Bundle bundle) {
        return bundle.getState() == Bundle.STOPPING
                && String.valueOf(bundle.getSymbolicName()).startsWith("consort-");
    }

    private void leaveIfStalled(Group group) {
        long graceNanos = group.state() == Group.State.ACTIVE
                ? ConsortNode.runtime(group).leaveGrace().toNanos()
                : 0;
        if (group.state() != Group.State.LEFT && System.nanoTime() - progressNanos > Math.max(MIN_NANOS, graceNanos)) {
            LOG.warn("CONSORT-H724 group={} is left now, because a bundle holds up the container's stop", group.name());
            Blocking.awaitUninterruptibly(group.leave(), ConsortNode.leaveLimitNanos(group));
        }
    }

    /** Stops the watchdog, because the container's stop has reached the node. */
    void close() {
        closed.complete(true);
    }
}
