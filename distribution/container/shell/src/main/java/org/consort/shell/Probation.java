package org.consort.shell;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.consort.commands.NodeServices;
import org.consort.internal.Daemons;
import org.consort.internal.osgi.Provider;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;

/** Watches whether the node rejects a bundle in the first minute after its update. Thread-safe. */
final class Probation {

    private static final Duration LENGTH = Duration.ofMinutes(1);

    /** Much shorter than {@code replace.limit.ms}, after which a node that lacks a module leaves its group. */
    private static final long POLL_MILLIS = 500;

    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(2);

    private final BundleContext context;
    private final Provider provider;
    private final CountDownLatch ended = new CountDownLatch(1);

    Probation(BundleContext context, Provider provider) {
        this.context = context;
        this.provider = provider;
    }

    /** @param onRejection gets the reason, on another thread */
    void start(Consumer<String> onRejection) {
        Daemons.start(() -> awaitRejection().ifPresent(onRejection), "consort-deploy-probation");
    }

    void end() {
        ended.countDown();
    }

    private Optional<String> awaitRejection() {
        long began = System.nanoTime();
        Optional<String> why = Optional.empty();
        try {
            while (why.isEmpty()
                    && System.nanoTime() - began < LENGTH.toNanos()
                    && !ended.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
                why = rejection();
            }
        } catch (InterruptedException | IllegalStateException e) {
            // This bundle has stopped.
        }
        return why;
    }

    /** Looks the service up each time, because a reference would stop the folder during an update of its bundle. */
    private Optional<String> rejection() {
        ServiceReference<NodeServices> service = context.getServiceReference(NodeServices.class);
        NodeServices node = service == null ? null : context.getService(service);
        if (node == null) {
            return Optional.empty();
        }
        try {
            return node.health().now(CHECK_TIMEOUT).problems().stream()
                    .flatMap(problem -> provider.rejectionIn(problem).stream())
                    .findFirst();
        } finally {
            context.ungetService(service);
        }
    }
}
