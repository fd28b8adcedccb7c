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
 * Releases the locks that this member holds or waits for, but that no caller needs any more. Such locks would otherwise
 * never be released. Thread-safe.
 */
final class OrphanedLocks {

    private final LocalRegistry registry;

    /**
     * The futures of the lock requests that are still waiting. If a future completes while it is in this set, even with
     * a value, its caller has stopped waiting.
     */
    private final Set<CompletableFuture<?>> unanswered = ConcurrentHashMap.newKeySet();

    OrphanedLocks(LocalRegistry registry) {
        this.registry = registry;
    }

    void release(ByteBuffer entry) {
        registry.serving().ifPresent(machine -> machine.context().submitUntilOrdered(entry));
    }

    private void abandon(long lock) {
        registry.delayedLocks().unused(lock);
        release(RequestCodec.abandon(lock));
    }

    /**
     * Arranges for a lock request to be withdrawn as soon as its caller cancels the future or stops waiting for another
     * reason.
     */
    void releaseIfGivenUp(long lock, CompletableFuture<Outcome<LockHandle>> caller) {
        unanswered.add(caller);
        caller.whenComplete((reply, failure) -> {
            if (unanswered.remove(caller)) {
                abandon(lock);
            }
        });
    }

    /**
     * Completes a caller's future. If the lock was granted but the caller is no longer waiting, releases the lock,
     * because no other code would.
     */
    void answer(CompletableFuture<Outcome<LockHandle>> caller, Outcome<LockHandle> reply) {
        unanswered.remove(caller);
        if (!caller.complete(reply) && reply instanceof Outcome.Done<LockHandle> granted) {
            abandon(granted.value().lock());
        }
    }

    /**
     * Releases the orphaned locks of this member when a state machine starts to serve. Any waiting request of this
     * member dates from before a bundle update, and its caller has already received the outcome {@code Unknown}. The
     * transaction bodies that held locks or turns no longer exist either.
     */
    void begin(Collection<LockHold> holds, MemberId self) {
        for (LockHold hold : holds) {
            if (hold.member().equals(self)
                    && (!hold.isHeld()
                            || hold.purpose == LockHold.Purpose.BODY
                            || hold.purpose == LockHold.Purpose.TURN)) {
                abandon(hold.lock());
            }
        }
    }
}
