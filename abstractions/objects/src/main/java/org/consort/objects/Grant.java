package org.consort.objects;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.consort.Outcome;
import org.consort.Registration;
import org.consort.database.DatabaseError;
import org.consort.database.LockHandle;
import org.consort.database.LockRequest;
import org.consort.database.Transaction;

/**
 * One grant of a {@link DistributedLock} or of leadership, with its fencing token. Thread-safe.
 *
 * <p>A grant needs no renewal. It is lost when someone else releases its lock, when its member leaves or is excluded,
 * or when the group has not confirmed the membership for three quarters of {@code suspicion.timeout.ms} (1.5 s by
 * default). A lock that was lost in this way, or by an exclusion, passes on only when its holder has unlocked it, or
 * after {@code database.lock.delay.ms} (15 s by default). Leadership passes on without that delay. A thread can be
 * paused for longer, right after it has checked {@link #isValid}, so only fencing makes a late write harmless.
 */
public final class Grant {

    private final Hold hold;

    Grant(Hold hold) {
        this.hold = hold;
    }

    /**
     * The lock or permit to request.
     *
     * @param what describes the lock or permit in messages
     * @param belongsToThread whether only the acquiring thread can release the lock or permit
     * @param isDelayed whether it stays reserved after a loss, until its holder releases it
     * @param request sends the request to acquire it, with a timeout
     * @param release sends the request to release it
     */
    record Target(
            Table table,
            String what,
            boolean belongsToThread,
            boolean isDelayed,
            Function<Optional<Duration>, CompletableFuture<LockHandle>> request,
            Function<LockHandle, CompletableFuture<?>> release) {

        /** Creates a target for a database lock. */
        Target(
                Table table,
                String what,
                boolean belongsToThread,
                LockRequest lock,
                Function<LockHandle, CompletableFuture<?>> release) {
            this(
                    table,
                    what,
                    belongsToThread,
                    lock.lockDelay().filter(Duration::isZero).isEmpty(),
                    timeout -> table.database().lock(timeout.map(lock::timeout).orElse(lock)),
                    release);
        }
    }

    /** Acquires the target lock or permit. Returns empty if the deadline passes first. */
    static Optional<Grant> acquire(Target target, Deadline deadline) {
        Session session = target.table().session();
        // With a finite timeout, first send a request that does not wait. A waiting request is withdrawn at the
        // deadline, so with a short timeout it could miss even a free lock.
        boolean waits = deadline.isInfinite();
        do {
            Optional<Duration> timeout = waits ? Optional.empty() : Optional.of(Duration.ZERO);
            MembershipLease.Request request = session.lease().newRequest();
            Outcome<LockHandle> outcome =
                    target.table().send(() -> target.request().apply(timeout), waits ? deadline : deadline.withGrace());
            if (outcome.isRejected(DatabaseError.LOCKED)) {
                waits = true;
            } else if (session.succeeded(outcome)) {
                Optional<Hold> hold = session.lease().hold(target, outcome.orThrow(), request, deadline.withGrace());
                if (hold.isPresent()) {
                    return hold.map(Grant::new);
                }
            }
        } while (!(waits ? deadline : deadline.withGrace()).isOver());
        return Optional.empty();
    }

    Hold hold() {
        return hold;
    }

    /**
     * Returns the fencing token. A later holder has a greater token, so a resource outside the group can reject every
     * request whose token is smaller than the greatest token that it has seen.
     *
     * <p>Tokens {@linkplain org.consort.database.ExtendedDatabase#tokenBase keep rising} even if the group loses its
     * state and is bootstrapped again.
     */
    public long fencingToken() {
        return handle().token().index();
    }

    /**
     * Returns the handle of the underlying database lock. Pass it to {@link Transaction.Builder#ifHeld} to fence a
     * transaction.
     */
    public LockHandle handle() {
        return hold.handle();
    }

    /**
     * Fences the calling thread's writes to the group's objects by this grant, until the registration is closed. The
     * thread that holds a lock, or runs a leader's task, needs no such call. Use it in the threads that work for them.
     */
    public Registration fenceThisThread() {
        return Fence.attach(this);
    }

    /** Whether the grant is neither released nor known to be lost. Once false, it stays false. Sends no message. */
    public boolean isValid() {
        return hold.isValid();
    }

    /**
     * Calls a listener once, with the reason, if the grant is lost or has been lost. The listener is not called after a
     * normal release. It may block, and does not wait behind the listeners of maps and topics.
     */
    public void onLost(Consumer<String> listener) {
        hold.onLost(listener);
    }

    @Override
    public String toString() {
        return "grant with token " + fencingToken();
    }
}
