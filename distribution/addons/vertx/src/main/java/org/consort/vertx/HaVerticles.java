package org.consort.vertx;

import io.vertx.core.Future;
import io.vertx.core.internal.VertxInternal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.consort.internal.PlainTextLogger;
import org.consort.vertx.HaEntry.Listing;
import org.slf4j.Logger;

/**
 * The HA verticles for which this node is responsible, whether they run or not. A verticle keeps its first listing when
 * it starts again, so a restart changes nothing in the group. Thread-safe, and no method waits for the group.
 */
final class HaVerticles {

    private static final Logger LOG = PlainTextLogger.of(HaVerticles.class);

    private final VertxInternal vertx;
    private final Undeployments undeployments;

    /** Guards the fields below, and those of the verticles. */
    private final ReentrantLock lock = new ReentrantLock();

    private final List<Verticle> all = new ArrayList<>();

    /** Those that Vert.x is deploying again. One may have been taken over meanwhile. */
    private final List<Verticle> starting = new ArrayList<>();

    /** What Vert.x has last written. It still lists the deployments that this class has stopped. */
    private HaEntry written = HaEntry.EMPTY;

    private static final class Verticle {
        final Listing listing;
        String deploymentId;

        /** Present until the verticle runs again. */
        Optional<CompletableFuture<?>> stopping = Optional.empty();

        Optional<Throwable> startFailure = Optional.empty();

        Verticle(Listing listing) {
            this.listing = listing;
            this.deploymentId = listing.id();
        }
    }

    HaVerticles(VertxInternal vertx, Undeployments undeployments) {
        this.vertx = vertx;
        this.undeployments = undeployments;
    }

    /** Takes note of the entry that Vert.x wants to write. Stops the verticles that may not run. */
    void update(HaEntry entry, BooleanSupplier mayRun) {
        locked(() -> {
            for (Listing added : entry.beyond(written)) {
                Verticle verticle = originalOf(added).orElseGet(() -> {
                    Verticle first = new Verticle(added);
                    all.add(first);
                    return first;
                });
                starting.remove(verticle);
                verticle.deploymentId = added.id();
                verticle.stopping = Optional.empty();
                verticle.startFailure = Optional.empty();
                if (!all.contains(verticle) || !mayRun.getAsBoolean()) {
                    stop(List.of(verticle));
                }
            }
            written = entry;
        });
    }

    /** Vert.x also deploys verticles again by itself, when it regains its quorum, and then lists both deployments. */
    private Optional<Verticle> originalOf(Listing added) {
        Stream<Verticle> undeployedByVertx = all.stream()
                .filter(verticle -> verticle.stopping.isEmpty()
                        && vertx.deploymentManager().deployment(verticle.deploymentId) == null
                        && isWanted(verticle));
        return Stream.concat(starting.stream(), undeployedByVertx)
                .filter(verticle -> added.isCopyOf(verticle.listing))
                .findFirst();
    }

    /** Returns the entry that the group should have if no verticle was taken over. */
    HaEntry wanted() {
        return read(() -> HaEntry.of(written.with(all.stream()
                .filter(this::isWanted)
                .map(verticle -> verticle.listing)
                .toList())));
    }

    /**
     * Forgets the verticles that the application has undeployed, once the group has stored their removal, and those
     * that other nodes have taken over. Stops the latter.
     */
    void stored(HaEntry entry, List<Listing> takenOver) {
        locked(() -> {
            all.removeIf(verticle -> !isWanted(verticle) && !entry.lists(verticle.listing.id()));
            List<Verticle> lost = all.stream()
                    .filter(verticle -> takenOver.contains(verticle.listing))
                    .toList();
            lost.forEach(verticle -> LOG.info("another node has taken over verticle {}", verticle.listing.name()));
            all.removeAll(lost);
            stop(lost);
        });
    }

    void stopAll(String why) {
        locked(() -> {
            int count = stop(all);
            if (count > 0) {
                LOG.warn("CONSORT-V104 this node stops its {} HA verticles: {}", count, why);
            }
        });
    }

    /** Begins to deploy the verticles that have stopped. */
    void startStopped() {
        // Vert.x would not undeploy a verticle that starts while it closes.
        if (!vertx.closeFuture().isClosed()) {
            read(() -> {
                        List<Verticle> due = all.stream()
                                .filter(verticle -> isWanted(verticle) && !starting.contains(verticle))
                                .filter(verticle -> verticle.stopping
                                        .filter(CompletableFuture::isDone)
                                        .isPresent())
                                .toList();
                        starting.addAll(due);
                        return due;
                    })
                    .forEach(this::start);
        }
    }

    /** Describes each verticle that should run here, but does not. */
    List<String> stopped() {
        return read(() -> all.stream()
                .filter(verticle -> verticle.stopping.isPresent())
                .map(verticle -> verticle.listing.name()
                        + verticle.startFailure
                                .map(failure -> " fails to start again: " + failure)
                                .orElse(" has been stopped, and waits for the group"))
                .toList());
    }

    private boolean isWanted(Verticle verticle) {
        return written.lists(verticle.deploymentId);
    }

    /** Returns how many were running. */
    private int stop(List<Verticle> verticles) {
        Undeployments.Stopping stopping = undeployments.stop(verticles.stream()
                .filter(verticle -> verticle.stopping.isEmpty())
                .map(verticle -> verticle.deploymentId)
                .toList());
        verticles.forEach(verticle -> verticle.stopping =
                verticle.stopping.or(() -> Optional.ofNullable(stopping.roots().get(verticle.deploymentId))));
        // The parent deploys its children when it starts again.
        all.removeIf(verticle -> stopping.children().contains(verticle.deploymentId));
        return stopping.roots().size();
    }

    private void start(Verticle verticle) {
        Future.succeededFuture(verticle.listing)
                .compose(listing -> vertx.deployVerticle(listing.name(), listing.options()))
                .onFailure(failure -> locked(() -> {
                    if (starting.remove(verticle)) {
                        if (verticle.startFailure.isEmpty()) {
                            LOG.error(
                                    "CONSORT-V106 verticle {} can't start again, and this node keeps trying",
                                    verticle.listing.name(),
                                    failure);
                        }
                        verticle.startFailure = Optional.of(failure);
                    }
                }));
    }

    private void locked(Runnable step) {
        read(() -> {
            step.run();
            return true;
        });
    }

    private <T> T read(Supplier<T> step) {
        lock.lock();
        try {
            return step.get();
        } finally {
            lock.unlock();
        }
    }
}
