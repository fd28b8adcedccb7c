package org.consort.objects;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.consort.MemberId;
import org.consort.Registration;
import org.consort.database.LockHandle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A lock or permit that this member holds. It ends once: it is released, or it is lost. Either way, the group is told
 * to release it.
 */
final class Hold {

    private static final Logger LOG = LoggerFactory.getLogger(Hold.class);
    private static final String RELEASED = "someone else has released it, or its member was excluded";
    private static final String LEAVING = "this node is leaving the group";

    private final Session session;
    private final Grant.Target target;
    private final MemberId member;
    private final LockHandle handle;
    private final Thread acquirer = Thread.currentThread();
    /** Completes with the reason if it is lost, and without one if it is released. */
    private final CompletableFuture<Optional<String>> end = new CompletableFuture<>();
    /** Completes when the group is told to release it. */
    private final CompletableFuture<Void> givenUp = new CompletableFuture<>();

    /** Completes when that request has been submitted. A leave that did not wait for this would refuse it. */
    private final CompletableFuture<Void> releaseSent = new CompletableFuture<>();

    private final Queue<CompletableFuture<Void>> listenerCalls = new ConcurrentLinkedQueue<>();

    Hold(Grant.Target target, MemberId member, LockHandle handle) {
        this.session = target.table().session();
        this.target = target;
        this.member = member;
        this.handle = handle;
    }

    /**
     * Begins to watch for its loss.
     *
     * @throws org.consort.NotExecutedException if the node is leaving
     */
    void watch() {
        Registration delay = session.group().delayLeave(this::nodeLeaves);
        Registration released = session.database().onRelease(handle, () -> {
            check();
            lose(RELEASED);
        });
        session.add(this);
        releaseSent.thenRun(() -> {
            session.remove(this);
            released.close();
            delay.close();
        });
    }

    /** The holder gets most of the time to finish its work, and the rest to notice that it must stop. */
    private void nodeLeaves(Duration limit) {
        if (target.belongsToThread() && !acquirer.isAlive()) {
            revoke().thenCompose(told -> giveUp());
        } else {
            Threads.schedule(limit.toNanos() / 4 * 3, () -> revoke());
        }
    }

    /**
     * Tells the holder to stop because the node leaves, but keeps others out until it releases. Completes when the
     * listeners have returned.
     */
    CompletableFuture<Void> revoke() {
        return end.complete(lost(LEAVING))
                ? CompletableFuture.allOf(listenerCalls.toArray(CompletableFuture<?>[]::new))
                : CompletableFuture.completedFuture(null);
    }

    Session session() {
        return session;
    }

    LockHandle handle() {
        return handle;
    }

    /** Gives it up if the lease of the membership has expired. */
    void check() {
        if (!givenUp.isDone()) {
            session.whyExpired(member).ifPresent(this::lose);
        }
        if (!givenUp.isDone() && session.callbacksLag() && !session.database().isHeld(handle)) {
            lose(RELEASED);
        }
    }

    private void lose(String cause) {
        Optional<String> why = lost(cause);
        if (end.complete(why)) {
            LOG.warn("CONSORT-O103 group={} {}", session.group().name(), why.orElseThrow());
        }
        giveUp();
    }

    private Optional<String> lost(String cause) {
        return Optional.of(target.what() + " was lost, because " + cause);
    }

    boolean isValid() {
        check();
        return !end.isDone();
    }

    /** Why it was lost. Empty if it is valid, or was released. */
    Optional<String> loss() {
        check();
        return end.getNow(Optional.empty());
    }

    /** The end. Its dependents run on the timer's thread, so they must not run application code. */
    CompletableFuture<Optional<String>> end() {
        return end;
    }

    void onLost(Consumer<String> listener) {
        requireNonNull(listener, "listener");
        CompletableFuture<Void> returned = new CompletableFuture<>();
        listenerCalls.add(returned);
        end.thenAccept(why -> why.ifPresent(reason -> ListenerPool.LOSSES.execute(() -> {
            ListenerPool.call(() -> listener.accept(reason));
            returned.complete(null);
        })));
    }

    void release() {
        check();
        end.complete(Optional.empty());
        session.awaitRelease(giveUp());
    }

    /** Tells the group to release it, unless that was done. */
    CompletableFuture<Void> giveUp() {
        if (!givenUp.complete(null)) {
            return givenUp;
        }
        try {
            return session.sendUntilAnswered(() -> target.release().apply(handle));
        } finally {
            releaseSent.complete(null);
        }
    }
}
