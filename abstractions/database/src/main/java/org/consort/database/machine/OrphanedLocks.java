package org.consort.database.machine;

import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.database.LockHandle;

/**
 * Releases locks that this member holds or waits for, but that no caller needs any more. Nobody else would ever release
 * them. Thread-safe.
 */
final class OrphanedLocks {

    private final LocalRegistry registry;

    /**
     * The futures of waiting requests. If one completes while it is here, its caller has given up, even if it has a
     * value.
     */
    private final Set<CompletableFuture<?>> unanswered = ConcurrentHashMap.newKeySet();

    OrphanedLocks(LocalRegistry registry) {
        this.registry = registry;
    }

    void release(ByteBuffer entry) {
        registry.serving().ifPresent(machine -> machine.context().submitUntilOrdered(entry));
    }

    /** Withdraws a request as soon as its caller cancels the future, or no longer waits for another reason. */
    void releaseIfGivenUp(long lock, CompletableFuture<Outcome<LockHandle>> caller) {
        unanswered.add(caller);
        caller.whenComplete((reply, failure) -> {
            if (unanswered.remove(caller)) {
                release(RequestCodec.abandon(lock));
            }
        });
    }

    /** Completes a caller's future. If that no longer waits, nobody would release the lock, so this does. */
    void answer(CompletableFuture<Outcome<LockHandle>> caller, Outcome<LockHandle> reply) {
        unanswered.remove(caller);
        if (!caller.complete(reply) && reply instanceof Outcome.Done<LockHandle> granted) {
            release(RequestCodec.abandon(granted.value().lock()));
        }
    }

    /**
     * A state machine starts to serve. If its state has waiting requests of this same member, they are from before the
     * bundle was updated, and their callers already got the reply {@code Unknown}. Bodies of transactions that held
     * locks are gone too.
     */
    void begin(Collection<LockHold> holds, MemberId self) {
        for (LockHold hold : holds) {
            if (hold.member().equals(self)
                    && (!hold.isHeld()
                            || hold.purpose == LockHold.Purpose.BODY
                            || hold.purpose == LockHold.Purpose.TURN)) {
                release(RequestCodec.abandon(hold.lock()));
            }
        }
    }
}
