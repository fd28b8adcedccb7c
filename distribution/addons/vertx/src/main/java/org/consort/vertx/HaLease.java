package org.consort.vertx;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.consort.ConsortException;
import org.consort.Group;
import org.consort.Registration;
import org.consort.internal.Daemons;
import org.consort.internal.PlainTextLogger;
import org.consort.objects.DistributedLock;
import org.consort.objects.Grant;
import org.consort.objects.LockLostException;
import org.consort.spi.Blocking;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Lets this node's HA verticles run only while the group confirms its membership. The lease is a lock that no other
 * node requests: a node that is cut off gives up its locks before the others exclude it.
 */
final class HaLease {

    private static final Logger LOG = PlainTextLogger.of(HaLease.class);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Group group;
    private final DistributedLock lock;
    private final HaVerticles verticles;
    private final Reclaim reclaim;
    private final Thread thread = Daemons.create(this::run, "consort-vertx-ha");
    private final CompletableFuture<Void> acquired = new CompletableFuture<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile @Nullable Grant grant;
    private volatile boolean isClosed;
    private boolean hasWarned;

    /** Finds out which verticles are still this node's. */
    interface Reclaim {

        /** Returns false if it is too early to tell. */
        boolean attempt() throws InterruptedException;
    }

    HaLease(Group group, String nodeId, HaVerticles verticles, Reclaim reclaim) {
        this.group = group;
        this.lock = DistributedLock.of(group, "vertx_ha/" + nodeId);
        this.verticles = verticles;
        this.reclaim = reclaim;
    }

    /** Blocks until this node has the lease. */
    void start() {
        Registration delay = group.delayLeave(limit -> thread.interrupt());
        ended.thenRun(delay::close);
        thread.start();
        Blocking.join(acquired);
    }

    boolean isValid() {
        Grant current = grant;
        return current != null && current.isValid();
    }

    /** Releases the lease, and leaves the verticles to Vert.x. */
    CompletableFuture<Void> close() {
        isClosed = true;
        thread.interrupt();
        return thread.isAlive() ? ended : CompletableFuture.completedFuture(null);
    }

    private void run() {
        try {
            while (!isClosed && group.state() != Group.State.LEFT) {
                try {
                    holdUntilLost();
                } catch (ConsortException e) {
                    failed(e);
                    Blocking.await(ended, RETRY_NANOS);
                }
            }
        } catch (InterruptedException isLeaving) {
            // The thread ends.
        } finally {
            acquired.completeExceptionally(new IllegalStateException("this node has left the cluster"));
            if (!isClosed) {
                verticles.stopAll("it leaves its group");
            }
            ended.complete(null);
        }
    }

    private void holdUntilLost() throws InterruptedException {
        lock.lockInterruptibly();
        try {
            Grant held = lock.grant();
            CompletableFuture<String> lost = new CompletableFuture<>();
            // On another thread, because this one may be waiting for the group.
            held.onLost(why -> {
                verticles.stopAll(why);
                lost.complete(why);
            });
            grant = held;
            // At first, this node has no verticles to reclaim.
            boolean hasReclaimed = acquired.complete(null);
            do {
                hasReclaimed = hasReclaimed || tryToReclaim();
                if (hasReclaimed && held.isValid()) {
                    hasWarned = false;
                    verticles.startStopped();
                }
            } while (!Blocking.await(lost, RETRY_NANOS));
        } finally {
            try {
                lock.unlock();
            } catch (LockLostException handledAbove) {
                // The verticles have been stopped.
            }
        }
    }

    private boolean tryToReclaim() throws InterruptedException {
        try {
            return reclaim.attempt();
        } catch (ConsortException | LockLostException e) {
            failed(e);
            return false;
        }
    }

    private void failed(RuntimeException failure) {
        if (!acquired.completeExceptionally(failure) && !hasWarned && group.state() == Group.State.ACTIVE) {
            hasWarned = true;
            LOG.error("CONSORT-V106 this node can't start its HA verticles again, and keeps trying", failure);
        }
    }
}
