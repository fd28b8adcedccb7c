package org.consort.database.machine;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.consort.MemberId;
import org.consort.Registration;
import org.consort.database.LockHandle;

/**
 * Ends the delay of a lock as soon as this node knows that its holder has stopped: the holder's process has crashed, or
 * the lock is this node's own and no caller has it. That knowledge is local, so it takes effect only through a log
 * entry. See ADR 75. Runs on the group's thread, unless a method is documented otherwise.
 */
final class DelayedLocks {

    private static final String IN_USE = "locks.in.use";

    /**
     * The locks with a lock delay that callers at this node have received and not unlocked, by ID. It outlives
     * incarnations and bundle updates, as those callers do, and is empty after a restart.
     */
    private volatile Map<Long, LockHandle> inUse = new ConcurrentHashMap<>();

    private volatile Registration crashes = () -> {};

    /** See {@link org.consort.spi.model.Model#attach}. */
    @SuppressWarnings("unchecked") // All versions of the model store this type under the key.
    void attach(ConcurrentMap<String, Object> shared) {
        inUse = (Map<Long, LockHandle>) shared.computeIfAbsent(IN_USE, key -> inUse);
    }

    /** Records that this member was granted a lock, which its caller is about to receive. */
    void granted(LockHold hold) {
        if (hold.delay > 0) {
            inUse.put(hold.lock(), hold.handle());
        }
    }

    /** Records that no caller uses a lock any more. May be called on any thread. */
    void unused(LockHandle handle) {
        inUse.remove(handle.lock(), handle);
    }

    /** Like {@link #unused(LockHandle)}, for a caller that has not received the handle. */
    void unused(long lock) {
        inUse.remove(lock);
    }

    /** Examines the delayed locks. Called after each view that contains the machine's member. */
    void viewChanged(DatabaseStateMachine machine) {
        LockTable locks = machine.state().locks();
        inUse.values().removeIf(handle -> locks.find(handle).isEmpty());
        for (LockHold hold : locks.all()) {
            if (hold.isDelayed && isOfThisNode(machine, hold) && !hold.handle().equals(inUse.get(hold.lock()))) {
                machine.context().submitUntilOrdered(RequestCodec.unlock(hold.handle()));
            }
        }
        // A new listener also hears of earlier crashes, whose members' last requests are in the log only now.
        stopWatching();
        crashes = machine.context().group().spi().onCrash(member -> crashed(machine, member));
    }

    /** Waives the delays without waiting for the view, so that the entry is ordered during the view change. */
    private static void crashed(DatabaseStateMachine machine, MemberId crashed) {
        Set<MemberId> waived = new HashSet<>();
        for (LockHold hold : machine.state().locks().all()) {
            boolean hasEnded = crashed.equals(hold.member()) || hold.isDelayed && crashed.succeeds(hold.member());
            if (hold.delay > 0 && hasEnded && !isOfThisNode(machine, hold) && waived.add(hold.member())) {
                machine.context().submitUntilOrdered(RequestCodec.waiveDelays(hold.member()));
            }
        }
    }

    private static boolean isOfThisNode(DatabaseStateMachine machine, LockHold hold) {
        return hold.member().name().equals(machine.self().name());
    }

    /** Stops listening for crashes. May be called on any thread. */
    void stopWatching() {
        crashes.close();
    }
}
