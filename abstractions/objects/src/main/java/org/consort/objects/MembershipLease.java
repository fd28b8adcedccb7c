package org.consort.objects;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.MemberId;
import org.consort.Registration;
import org.consort.database.LockHandle;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.ThreadRole;
import org.slf4j.Logger;

/**
 * A lease on this node's membership, on which its locks and permits depend.
 *
 * <p>When the group excludes a member, that member loses its locks and permits. A member that is paused or cut off does
 * not learn of its exclusion. So while it holds any lock or permit, it periodically requests a read point, which the
 * group grants only to members. It abandons its holds if it has received no answer for three quarters of the suspicion
 * timeout, counted from when it sent the last answered request. That is usually before the other members exclude it.
 * See ADR 50.
 */
final class MembershipLease {

    private static final Logger LOG = PlainTextLogger.of(MembershipLease.class);
    private static final int TICKS_PER_LEASE = 15;

    private final Session session;
    private final Group group;
    private final long leaseNanos;
    private final Set<Hold> holds = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isTicking = new AtomicBoolean();

    /** The latest time at which this node is known to have still been a member. */
    private final AtomicLong confirmedNanos;

    MembershipLease(Session session, Group group) {
        this.session = session;
        this.group = group;
        this.leaseNanos = group.status().suspicionTimeout().toNanos() / 4 * 3;
        this.confirmedNanos = new AtomicLong(System.nanoTime() - leaseNanos);
    }

    /**
     * Starts to monitor a lock or permit that the group has granted. If this node's membership cannot be confirmed,
     * releases the lock or permit and returns empty.
     *
     * @param request when the granted request was sent, and by which incarnation
     */
    Optional<Hold> hold(Grant.Target target, LockHandle handle, Request request, Deadline deadline) {
        Hold hold = new Hold(target, request.member(), handle);
        boolean isWatched = false;
        try {
            if (isConfirmed(request, deadline)) {
                hold.watch();
                isWatched = true;
            }
        } finally {
            if (!isWatched) {
                hold.giveUp();
            }
        }
        return isWatched ? Optional.of(hold) : Optional.empty();
    }

    private boolean isConfirmed(Request request, Deadline deadline) {
        confirm(request.sentNanos());
        // The grant confirms the membership only as of the time of its request, which may be long ago, so ask for a
        // newer confirmation. Ask up to twice, because the first answer may also be stale if it arrives at the end of
        // an outage.
        for (int i = 0; i < 2 && System.nanoTime() - confirmedNanos.get() > leaseNanos / 4; i++) {
            session.send(this::askForConfirmation, deadline);
        }
        return whyExpired(request.member()).isEmpty();
    }

    /** This node's incarnation and the time, both recorded just before a request was sent. */
    record Request(MemberId member, long sentNanos) {}

    Request newRequest() {
        return new Request(group.self(), System.nanoTime());
    }

    /**
     * Returns the reason why the given incarnation can no longer rely on its locks and permits, or empty if it still
     * can.
     */
    Optional<String> whyExpired(MemberId member) {
        // Read the confirmation time before checking the incarnation. Otherwise the time could come from a later
        // incarnation that has confirmed its own membership.
        long silentNanos = System.nanoTime() - confirmedNanos.get();
        if (silentNanos >= leaseNanos) {
            silentNanos = group.spi().sinceConfirmed().map(Duration::toNanos).orElse(silentNanos);
        }
        Group.State state = group.state();
        if (!group.self().equals(member) || state == Group.State.LEFT || state == Group.State.JOINING) {
            return Optional.of("this node is no longer the member " + member + " of the group: " + group.stateDetail());
        }
        return silentNanos < leaseNanos
                ? Optional.empty()
                : Optional.of("the group has not confirmed this node's membership for "
                        + TimeUnit.NANOSECONDS.toMillis(silentNanos)
                        + " ms: the node was paused or cut off, or the group is blocked");
    }

    /**
     * Returns true if the callback thread has delivered no confirmation for a whole lease, so that its other callbacks
     * may be delayed as well.
     */
    boolean callbacksLag() {
        return System.nanoTime() - confirmedNanos.get() >= leaseNanos;
    }

    /**
     * Waits for a release to complete, so that other callers find the lock or permit free afterwards. If the release
     * takes longer than a lease, it continues in the background.
     */
    void awaitRelease(CompletableFuture<Void> released) {
        if (ThreadRole.mayWait()) {
            session.await(released, Deadline.uninterruptible(leaseNanos));
        }
    }

    /** Like {@link #awaitRelease}, but returns a future. */
    CompletableFuture<Boolean> withinLease(CompletableFuture<Void> released) {
        return released.thenApply(done -> true).completeOnTimeout(false, leaseNanos, TimeUnit.NANOSECONDS);
    }

    void add(Hold hold) {
        holds.add(hold);
        startTicking();
    }

    void remove(Hold hold) {
        holds.remove(hold);
    }

    private void confirm(long askedNanos) {
        confirmedNanos.accumulateAndGet(askedNanos, (known, asked) -> asked - known > 0 ? asked : known);
    }

    private void startTicking() {
        if (!isTicking.get() && isTicking.compareAndSet(false, true)) {
            scheduleTick(group.listen(new GroupListener() {
                @Override
                public boolean wantsMessages() {
                    return false;
                }

                @Override
                public void onState(Group.State state, String why) {
                    holds.forEach(Hold::check);
                }
            }));
        }
    }

    private void scheduleTick(Registration stateListener) {
        Threads.schedule(leaseNanos / TICKS_PER_LEASE, () -> tick(stateListener));
    }

    private void tick(Registration stateListener) {
        if (holds.isEmpty()) {
            stateListener.close();
            isTicking.set(false);
            if (!holds.isEmpty()) {
                startTicking();
            }
            return;
        }
        try {
            askForConfirmation();
            holds.forEach(Hold::check);
        } catch (RuntimeException e) {
            LOG.debug("group={} a lease could not be checked, and the next tick tries again", group.name(), e);
        }
        // Schedule the next tick last, so that a tick that is restarted after an OutOfMemoryError does not schedule
        // two.
        scheduleTick(stateListener);
    }

    private CompletableFuture<Void> askForConfirmation() {
        long askedNanos = System.nanoTime();
        return group.readPoint().thenRun(() -> confirm(askedNanos));
    }
}
