package org.consort.ring;

import java.util.BitSet;
import org.consort.spi.protocol.ProtocolContext;

/**
 * Complains about bypassed members that don't return, although they may be alive: they never entered the view, are late
 * too often, or have missed more than the backlog holds. Nothing else would exclude them, so their own clients, joins
 * and leaves would wait forever.
 */
final class OverdueMembers {

    /** For how many response timeouts a member may answer without becoming steady enough to return. */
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

    /** By rank: for how long nothing but its delays has kept the member out of this ring. */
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
     * Takes over what was known in the last ring.
     *
     * @param hasOrdered whether a block has passed all members of that ring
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
     * A frame of this ring or an earlier one has arrived. This also counts before a bypass: the member may be bypassed
     * in the next ring.
     */
    void onFrame(int rank) {
        unseen.clear(rank);
    }

    /** A bypassed member has sent a probe in this ring. */
    void enteredRing(int rank) {
        inEarlierRing.clear(rank);
    }

    /** True if all bypassed members have entered this ring. */
    boolean allEnteredRing() {
        return inEarlierRing.isEmpty();
    }

    /** Called in each period of the monitor. */
    void tick(BypassPolicy policy) {
        bypassingNanos += monitor.periodNanos();
        // A suspected member does not count for the quorum, so a complaint would block the group permanently.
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
