package org.consort.objects;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.consort.MemberId;
import org.consort.Registration;
import org.consort.database.LockHandle;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.Blocking;
import org.consort.spi.ThreadRole;
import org.slf4j.Logger;

/**
 * A lock or permit that this member holds. A hold ends exactly once, by being either released or lost. The holder of a
 * lost lock or permit may still be working, so the group is only told to stop honouring it. It passes on when the
 * holder releases it, or after the lock delay.
 */
final class Hold {

    private static final Logger LOG = PlainTextLogger.of(Hold.class);
    private static final String RELEASED = "someone else has released it, or its member was excluded";
    private static final String LEAVING = "this node is leaving the group";

    private final Session session;
    private final Grant.Target target;
    private final MemberId member;
    private final LockHandle handle;
    private final Thread acquirer = Thread.currentThread();
    /** Completes when the hold ends: with the reason if it was lost, or with an empty value if it was released. */
    private final CompletableFuture<Optional<String>> end = new CompletableFuture<>();
    /** Completes just before the first request to release or forfeit is sent to the group. */
    private final CompletableFuture<Void> givenUp = new CompletableFuture<>();

    private final AtomicBoolean isReleased = new AtomicBoolean();

    /**
     * Completes when that request has been submitted. Leaving the group must wait for this, or the request would be
     * refused.
     */
    private final CompletableFuture<Void> releaseSent = new CompletableFuture<>();

    private final UnfinishedWrites writes = new UnfinishedWrites();
    private final Queue<CompletableFuture<Void>> listenerCalls = new ConcurrentLinkedQueue<>();

    Hold(Grant.Target target, MemberId member, LockHandle handle) {
        this.session = target.table().session();
        this.target = target;
        this.member = member;
        this.handle = handle;
    }

    /**
     * Starts to monitor the hold, so that its loss is detected.
     *
     * @throws org.consort.NotExecutedException if the node is leaving
     */
    void watch() {
        Registration delay = session.group().delayLeave(this::nodeLeaves);
        Registration released = session.database().onRelease(handle, () -> {
            check();
            lose(RELEASED);
        });
        session.lease().add(this);
        releaseSent.thenRun(() -> {
            session.lease().remove(this);
            released.close();
            delay.close();
        });
    }

    /**
     * Called when the node begins to leave the group. The holder gets three quarters of the time limit to finish its
     * work; the hold is then revoked, and the holder has the rest of the time to stop. If the owning thread is dead,
     * the hold is released immediately.
     */
    private void nodeLeaves(Duration limit) {
        if (target.belongsToThread() && !acquirer.isAlive()) {
            writes.settled().thenCompose(written -> revoke()).thenCompose(told -> giveUp());
        } else {
            Threads.schedule(limit.toNanos() / 4 * 3, () -> revoke());
        }
    }

    /**
     * Marks the hold as lost because the node is leaving, but keeps the lock in the group until the holder releases it.
     * The future completes when the loss listeners have returned.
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

    /**
     * Marks the hold as lost if this member's lease has expired, or if the lock was released and the callback that
     * reports the release is overdue.
     */
    void check() {
        if (!givenUp.isDone()) {
            session.lease().whyExpired(member).ifPresent(this::lose);
        }
        if (!givenUp.isDone()
                && session.lease().callbacksLag()
                && !session.database().isHeld(handle)) {
            lose(RELEASED);
        }
    }

    private void lose(String cause) {
        Optional<String> why = lost(cause);
        if (end.complete(why)) {
            LOG.warn("CONSORT-O103 group={} {}", session.group().name(), why.orElseThrow());
        }
        if (!target.isDelayed()) {
            giveUp();
        } else if (givenUp.complete(null)) {
            send(() -> session.database().forfeit(handle));
        }
    }

    private Optional<String> lost(String cause) {
        return Optional.of(target.what() + " was lost, because " + cause);
    }

    boolean isValid() {
        check();
        return !end.isDone();
    }

    /** Returns the reason why the hold was lost, or empty if it is still valid or was released normally. */
    Optional<String> loss() {
        check();
        return end.getNow(Optional.empty());
    }

    /**
     * Returns a future that completes when the hold is released or lost. Its dependent stages run on the timer's
     * thread, so they must not run application code.
     */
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

    /** Returns the asynchronous writes that this hold fences. */
    UnfinishedWrites writes() {
        return writes;
    }

    /** Returns a future that completes when the asynchronous writes that the hold may guard are over, or it is lost. */
    CompletableFuture<?> written() {
        return CompletableFuture.anyOf(
                CompletableFuture.allOf(
                        writes.settled(), UnfinishedWrites.ofThread().settled()),
                end);
    }

    /** Releases the hold once it is {@link #written}. */
    void release() {
        CompletableFuture<?> written = written();
        if (written.isDone() || ThreadRole.mayWait()) {
            Blocking.join(written);
            session.lease().awaitRelease(sendRelease());
        } else {
            var unused = releaseAsync();
        }
    }

    /** Like {@link #release}, but does not block. The future completes on a thread that must not block. */
    CompletableFuture<?> releaseAsync() {
        CompletableFuture<?> written = written();
        Executor sender = written.isDone() ? Runnable::run : ListenerPool.REQUESTS::execute;
        return written.thenComposeAsync(done -> session.lease().withinLease(sendRelease()), sender);
    }

    private CompletableFuture<Void> sendRelease() {
        check();
        end.complete(Optional.empty());
        return giveUp();
    }

    /** Sends the release request to the group, unless it has already been sent. */
    CompletableFuture<Void> giveUp() {
        givenUp.complete(null);
        return isReleased.getAndSet(true)
                ? givenUp
                : send(() -> target.release().apply(handle));
    }

    private CompletableFuture<Void> send(Supplier<CompletableFuture<?>> request) {
        try {
            return session.sendUntilAnswered(request);
        } finally {
            releaseSent.complete(null);
        }
    }
}
