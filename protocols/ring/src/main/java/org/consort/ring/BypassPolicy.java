package org.consort.ring;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.consort.View;
import org.consort.ring.Probe.Contact;

/**
 * Decides which members the next ring bypasses. These are the fewest members that must be left out so that all other
 * members can communicate with each other, and the bypassed members that have not caught up yet. The decision affects
 * only liveness and not safety, except for {@link #permits}. See
 * {@code docs/internals/adr/0046-the-ring-bypasses-silent-members.md}.
 */
final class BypassPolicy {

    private final RingTopology ring;
    private final RingSettings settings;
    private final MemberStatus status;

    /**
     * The members that can't be in the ring, because their communication with some member of the ring fails in at least
     * one direction.
     */
    private BitSet unreachable;

    /**
     * The bypassed members that have caught up and should return to the ring. They stay in this set even if they fall
     * behind again, so that a ring change is not undone halfway.
     */
    private final BitSet returning = new BitSet();

    /**
     * The bypassed members that are reachable and have caught up, but may not return yet because they have recently
     * responded late.
     */
    private final BitSet unsteady = new BitSet();

    private boolean wantsChange;

    BypassPolicy(RingTopology ring, RingSettings settings, MemberStatus status) {
        this.ring = ring;
        this.settings = settings;
        this.status = status;
        this.unreachable = ring.bypassed();
    }

    /** Returns true if bypassing is possible at all with this view's size, policy and settings. */
    boolean isPossible() {
        return settings.backlogBytes() != 0
                && ring.view().policy() != View.Policy.LAST_SURVIVOR
                && ring.size() > leastLength(ring.size());
    }

    /** Returns true if a member should be bypassed, or a bypassed member should return to the ring. */
    boolean wantsChange() {
        return wantsChange;
    }

    /** Returns true if a bypassed member is kept out of the ring only because it has recently responded late. */
    boolean isUnsteady(int rank) {
        return unsteady.get(rank);
    }

    /** Returns true if the ring has lost so many members that a view change needs the bypassed members for a quorum. */
    boolean needsBypassed() {
        BitSet present = status.gone(ring.view());
        present.or(ring.bypassed());
        present.flip(0, ring.size());
        return !Quorum.permits(ring, present, status.dead(ring.view()), settings.resilience());
    }

    /**
     * Returns the members to bypass if the members in {@code gone} are excluded. Returns an empty set if too few
     * members would remain in the ring.
     */
    BitSet choose(BitSet gone) {
        BitSet all = ring.bypassed();
        all.andNot(returning);
        all.or(unreachable);
        all.andNot(gone);
        if (all.isEmpty() || permits(all, gone)) {
            return all;
        }
        // Too few members would remain, so bypass only the unreachable members. The ring needs the members that merely
        // lag behind, and has to wait for them.
        all.and(unreachable);
        return permits(all, gone) ? all : new BitSet();
    }

    /** Recomputes which members should be bypassed, from the response monitor's current observations. */
    void update(ResponseMonitor monitor, Backlog backlog, long nowNanos) {
        if (!isPossible()) {
            return;
        }
        BitSet gone = status.gone(ring.view());
        BitSet unresponsive = new BitSet();
        unsteady.clear();
        unreachable = unconnected(monitor, ring.bypassed(), gone);
        for (int rank = 0; rank < ring.size(); rank++) {
            if (ring.isBypassed(rank) && !gone.get(rank)) {
                unresponsive.set(rank, !monitor.isResponsive(rank));
                unreachable.set(rank, unresponsive.get(rank) || !isHeard(monitor, rank, gone));
                // A member that is involved in a recent complaint is not ready to return, because the complaint would
                // delay the ring change.
                boolean isReady = !unreachable.get(rank)
                        && !status.isDisputed(ring.id(rank), nowNanos)
                        && backlog.lagBytes(rank) <= settings.windowBytes();
                returning.set(rank, !unreachable.get(rank) && returning.get(rank) || isReady && monitor.isSteady(rank));
                unsteady.set(rank, isReady && !returning.get(rank));
            }
        }
        if (ring.hasBypassed() && !permits(unreachable, gone)) {
            // Recompute with the responsive bypassed members included, because they may be on the majority's side of a
            // partition.
            unreachable = unconnected(monitor, unresponsive, gone);
            unreachable.or(unresponsive);
        }
        BitSet chosen = choose(gone);
        // Do not request a change if too few members are reachable, because the new ring would be stuck too.
        boolean helps = !chosen.isEmpty() || unreachable.isEmpty();
        wantsChange = helps && !ring.isSelfBypassed() && !chosen.equals(ring.bypassed());
    }

    /**
     * Returns the fewest members that must be left out so that all other members can communicate with each other.
     * Members detect a failure at slightly different times. So as soon as one link is reported as silent, links that
     * are only late also count as broken.
     */
    private BitSet unconnected(ResponseMonitor monitor, BitSet ignored, BitSet gone) {
        BitSet members = (BitSet) ignored.clone();
        members.or(gone);
        members.flip(0, ring.size());
        List<BrokenLinks.Pair> broken = new ArrayList<>();
        boolean isSilent = false;
        for (int one = members.nextSetBit(0); one >= 0; one = members.nextSetBit(one + 1)) {
            for (int other = members.nextSetBit(0); other >= 0; other = members.nextSetBit(other + 1)) {
                Contact contact = monitor.contact(one, other);
                if (contact != Contact.HEARD) {
                    broken.add(new BrokenLinks.Pair(one, other));
                    isSilent |= contact == Contact.SILENT;
                }
            }
        }
        return isSilent ? BrokenLinks.without(broken) : new BitSet();
    }

    /**
     * Returns true if a bypassed member has contact, in both directions, with all members that would be in the ring
     * with it.
     */
    private boolean isHeard(ResponseMonitor monitor, int rank, BitSet gone) {
        for (int other = 0; other < ring.size(); other++) {
            boolean counts = !gone.get(other) && !unreachable.get(other) && (other < rank || !ring.isBypassed(other));
            if (counts
                    && (monitor.contact(rank, other) != Contact.HEARD
                            || monitor.contact(other, rank) != Contact.HEARD)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns true if the members that are neither bypassed nor gone are a quorum for ending this ring, and are enough
     * to form the next ring.
     */
    private boolean permits(BitSet bypassed, BitSet gone) {
        BitSet others = (BitSet) bypassed.clone();
        others.or(gone);
        others.flip(0, ring.size());
        return others.cardinality() >= leastLength(ring.size() - gone.cardinality())
                && Quorum.permits(ring, others, status.dead(ring.view()), settings.resilience());
    }

    /**
     * Returns the minimum number of members in a ring. A ring must contain a majority of its view, so that it
     * intersects every quorum. It must also have as many members as {@code ring.resilience} requires.
     */
    private int leastLength(int members) {
        int holders = settings.resilience() == RingSettings.ALL ? 0 : settings.resilience() + 1;
        return Math.max(Quorum.majorityOf(members), holders);
    }
}
