package org.consort.objects;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.consort.Outcome;
import org.consort.database.DatabaseError;
import org.consort.database.Key;
import org.consort.database.LockHandle;
import org.consort.spi.Blocking;

/**
 * Acquires a lock as {@link Grant#acquire} does, but occupies no thread while it waits. Its steps run one after the
 * other, on any thread.
 */
final class AsyncAcquisition<T> {

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Grant.Target target;
    private final Session session;
    private final Key lock;
    private final Deadline deadline;
    private final Function<Optional<Grant>, T> result;
    private final CompletableFuture<T> future = new ResourceFuture<>();
    private final ListenerPool completer = ListenerPool.completions();
    private final CompletableFuture<Void> admitted = new CompletableFuture<>();

    /** What the current step waits for. Cancelling it starts the next step, and withdraws a request. */
    private volatile CompletableFuture<?> awaited = new CompletableFuture<>();

    private AsyncAcquisition(Grant.Target target, Key lock, Deadline deadline, Function<Optional<Grant>, T> result) {
        this.target = target;
        this.session = target.table().session();
        this.lock = lock;
        this.deadline = deadline;
        this.result = result;
    }

    /**
     * Requests a lock. Completing the future in any way withdraws the request.
     *
     * @param result converts the grant, which is empty if the deadline has passed first
     */
    static <T> CompletableFuture<T> start(
            Grant.Target target, Key lock, Deadline deadline, Function<Optional<Grant>, T> result) {
        Room room = target.table().session().lockRoom();
        return room.enter(target.table(), () -> new AsyncAcquisition<>(target, lock, deadline, result).start());
    }

    private CompletableFuture<T> start() {
        future.whenComplete((value, failure) -> awaited.cancel(false));
        session.lockQueues().add(lock, admitted);
        await(admitted.copy(), deadline).whenComplete((turn, gaveUp) -> request(deadline.hasGrace()));
        return future;
    }

    /** Returns the given future, which is cancelled at the limit, or when the caller gives up. */
    private <U> CompletableFuture<U> await(CompletableFuture<U> step, Deadline limit) {
        awaited = step;
        limit.cancelWhenOver(step);
        if (future.isDone()) {
            step.cancel(false);
        }
        return step;
    }

    /** @param waits false for the first request of a short timeout, which could otherwise miss a free lock */
    private void request(boolean waits) {
        Deadline limit = waits ? deadline : deadline.withGrace();
        if (future.isDone() || limit.isOver()) {
            finish(this::giveUp);
            return;
        }
        failOnException(() -> {
            MembershipLease.Request request = session.lease().newRequest();
            CompletableFuture<Outcome<LockHandle>> answer =
                    Outcome.of(target.request().apply(waits ? Optional.empty() : Optional.of(Duration.ZERO)));
            await(answer, limit)
                    .whenCompleteAsync(
                            (outcome, failure) -> {
                                if (answer.isCancelled()) {
                                    request(waits);
                                } else {
                                    failOnException(() -> answered(Blocking.join(answer), request, waits));
                                }
                            },
                            ListenerPool.REQUESTS::execute);
        });
    }

    /** May block for a round trip, and for at most a second. */
    private void answered(Outcome<LockHandle> outcome, MembershipLease.Request request, boolean waits) {
        Deadline roundTrip = Deadline.uninterruptible(0).withGrace();
        if (outcome.isRejected(DatabaseError.LOCKED)) {
            request(true);
        } else if (outcome.isRejected(DatabaseError.NO_SUCH_TABLE)) {
            boolean exists =
                    target.table().create(roundTrip).map(session::succeeded).orElse(true);
            Threads.schedule(exists ? 0 : PAUSE_NANOS, () -> request(waits));
        } else if (session.succeeded(outcome)) {
            session.lease()
                    .hold(target, outcome.orThrow(), request, roundTrip)
                    .ifPresentOrElse(hold -> finish(() -> deliver(hold)), () -> request(waits));
        } else {
            Threads.schedule(PAUSE_NANOS, () -> request(waits));
        }
    }

    private void giveUp() {
        if (!future.isDone()) {
            future.complete(result.apply(Optional.empty()));
        }
    }

    private void deliver(Hold hold) {
        if (!future.complete(result.apply(Optional.of(new Grant(hold))))) {
            var unused = hold.releaseAsync();
        }
    }

    private void failOnException(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException | Error e) {
            finish(() -> future.completeExceptionally(e));
        }
    }

    /** Changes threads first, because the local queue may be calling this step while it holds its lock. */
    private void finish(Runnable completion) {
        ListenerPool.REQUESTS.execute(() -> {
            try {
                session.lockQueues().remove(lock, admitted);
            } finally {
                session.lockRoom().leave(1);
                completer.execute(completion);
            }
        });
    }
}
