package org.consort.ring;

import java.util.BitSet;
import org.consort.spi.protocol.ProtocolContext;

/**
 * Reports bypassed members to the host for exclusion if they do not return to the ring, even though they may be alive.
 * This applies to members that never entered the view, that respond late too often, or that have missed more than the
 * backlog can hold. No other mechanism would exclude such members, so their own clients, and all joins and leaves,
 * would wait forever.
 */
final class OverdueMembers {

    /**
     * The number of response timeouts for which a bypassed member may keep responding too irregularly to return, before
     * it is reported.
     */
    private static final int UNSTEADY_TIMEOUTS = 30;

    private final RingTopology ring;
    private final Backlog backlog;
    private final BacklogLimit limit;
    private final ResponseMonitor monitor;
    private final ProtocolContext context;

    /** The members that are not known to have entered the view. */
    private final BitSet unseen = new BitSet();

    /** The bypassed members that are not known to have entered this ring. */
    private final BitSet inEarlierRing;

    /** For each rank, the total time for which only its late responses have kept the member out of this ring. */
    private final long[] unsteadyNanos;

    private long bypassingNanos;

    OverdueMembers(ViewLog log, BacklogLimit limit, ResponseMonitor monitor, ProtocolContext context) {
        this.ring = log.ring();
        this.backlog = log.backlog();
        this.limit = limit;
        this.monitor = monitor;
        this.context = context;
        unsteadyNanos = new long[ring.size()];
        unseen.set(0, ring.size());
        inEarlierRing = ring.bypassed();
        inEarlierRing.clear(ring.self());
    }

    /**
     * Carries over from the previous ring which members are known to have entered the view.
     *
     * @param hasOrdered true if a block has passed through all members of the previous ring
     */
    void follow(OverdueMembers last, boolean hasOrdered) {
        for (int rank = 0; rank < ring.size(); rank++) {
            int before = last.ring.view().rankOf(ring.id(rank));
            if (before >= 0 && (!last.unseen.get(before) || hasOrdered && !last.ring.isBypassed(before))) {
                unseen.clear(rank);
            }
        }
    }

    /**
     * Records that a member has entered the view, because it has sent a frame of this ring or of an earlier ring. This
     * is recorded even for members that are not bypassed, because they may be bypassed in the next ring.
     */
    void onFrame(int rank) {
        unseen.clear(rank);
    }

    /** Records that a bypassed member has entered this ring, which it has shown by sending a probe. */
    void enteredRing(int rank) {
        inEarlierRing.clear(rank);
    }

    /** True if all bypassed members have entered this ring. */
    boolean allEnteredRing() {
        return inEarlierRing.isEmpty();
    }

    /** Called once in each period of the response monitor. */
    void tick(BypassPolicy policy) {
        bypassingNanos += monitor.periodNanos();
        // Do not complain if the bypassed members are needed for a quorum. A complaint makes a member suspected, and a
        // suspected member does not count towards the quorum, so the group would be blocked permanently.
        boolean canExclude = !policy.needsBypassed();
        // Only a member's predecessor in the view exchanges a handshake with that member. In an idle group,
        // the other members can't tell a member that never entered from a member that has fallen silent since.
        int successor = (ring.self() + 1) % ring.size();
        for (int rank = 0; rank < ring.size(); rank++) {
            unsteadyNanos[rank] += policy.isUnsteady(rank) ? monitor.periodNanos() : 0;
            if (rank == successor
                    && ring.isBypassed(rank)
                    && unseen.get(rank)
                    && bypassingNanos > SuccessorHandshake.ENTRY_TIMEOUT_NANOS) {
                context.complain(
                        ring.id(rank), "it has not entered view " + ring.view().number());
            } else if (canExclude && unsteadyNanos[rank] > UNSTEADY_TIMEOUTS * monitor.timeoutNanos(rank)) {
                context.complain(
                        ring.id(rank),
                        "the ring bypasses it, and it is too often late to return; check its load, or raise response.timeout.ms");
            }
        }
        if (canExclude && limit.isExhausted()) {
            reportLaggingMembers();
        }
    }

    private void reportLaggingMembers() {
        for (int rank = 0; rank < ring.size(); rank++) {
            boolean lags = inEarlierRing.get(rank) || 2 * backlog.lagBytes(rank) >= limit.bytes();
            if (ring.isBypassed(rank) && lags) {
                context.complain(ring.id(rank), "the ring bypasses it, and it has missed more than ring.backlog.bytes");
            }
        }
    }
}
