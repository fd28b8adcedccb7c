package org.consort.database.machine;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consort.Delivery;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.database.LockHandle;

/**
 * Releases locks that this member holds or waits for, but that no caller needs any more. The serving state machine submits
 * the releasing entries until they are in the log, even if the group is busy or the bundle is being updated: nobody else
 * would ever release these locks. Thread-safe.
 */
final class OrphanedLocks {

    /** The token of the timer that submits rejected entries again; no tick has the same token. */
    static final long TIMER = Long.MIN_VALUE;

    private static final long AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final LocalRegistry registry;
    private final Queue<ByteBuffer> rejected = new ConcurrentLinkedQueue<>();
    /** The futures of waiting requests. If one completes while it is here, its caller has given up, even if it has a value. */
    private final Set<CompletableFuture<?>> unanswered = ConcurrentHashMap.newKeySet();
    /** One timer serves all entries: when it fires, it submits all of them. */
    private final AtomicBoolean armed = new AtomicBoolean();

    OrphanedLocks(LocalRegistry registry) {
        this.registry = registry;
    }

    void release(ByteBuffer entry) {
        registry.serving()
                .ifPresent(machine -> machine.context()
                        .submit(entry.duplicate(), Delivery.ATOMIC)
                        .thenAccept(outcome -> settled(entry, outcome)));
    }

    /** Withdraws a request as soon as its caller cancels the future, or no longer waits for another reason. */
    void releaseIfGivenUp(long lock, CompletableFuture<Outcome<LockHandle>> caller) {
        unanswered.add(caller);
        var unused = caller.whenComplete((reply, failure) -> {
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

    private void settled(ByteBuffer entry, Outcome<ByteBuffer> outcome) {
        // A member that is no longer in the group has lost all its locks anyway.
        if (outcome instanceof Outcome.NotExecuted<?> no && no.reason() != Outcome.Reason.NOT_A_MEMBER) {
            rejected.add(entry);
            // Set the timer after adding the entry: a state machine that starts to serve in between finds the entry
            // itself.
            if (armed.compareAndSet(false, true)) {
                registry.serving().ifPresent(machine -> machine.context().callAfter(AGAIN_NANOS, TIMER));
            }
        }
    }

    /**
     * A state machine starts to serve. If its state has waiting requests of this same member, they are from before the
     * bundle was updated, and their callers already got the reply {@code Unknown}. Bodies of transactions that held locks
     * are gone too.
     */
    void begin(Collection<LockHold> holds, MemberId self) {
        for (LockHold hold : holds) {
            if (hold.member().equals(self) && (!hold.isHeld() || hold.purpose != LockHold.Purpose.USER)) {
                release(RequestCodec.abandon(hold.lock()));
            }
        }
        again();
    }

    /** Submits the rejected entries again. */
    void again() {
        armed.set(false);
        List<ByteBuffer> entries = new ArrayList<>();
        for (ByteBuffer entry = rejected.poll(); entry != null; entry = rejected.poll()) {
            entries.add(entry);
        }
        entries.forEach(this::release);
    }
}
