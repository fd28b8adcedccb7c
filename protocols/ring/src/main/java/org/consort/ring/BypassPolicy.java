package org.consort.ring;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.consort.View;
import org.consort.ring.Probe.Contact;

/**
 * Decides which members the next ring bypasses: the fewest without which the others all hear each other, and those that
 * have not caught up yet. The decision affects only progress, except for {@link #permits}. See
 * {@code docs/internals/adr/0046-the-ring-bypasses-silent-members.md}.
 */
final class BypassPolicy {

    private final RingTopology ring;
    private final RingSettings settings;
    private final MemberStatus status;

    /** Members that can't be in the ring, because some member of it does not hear them or is not heard by them. */
    private BitSet unreachable;

    /**
     * Bypassed members that have caught up. They stay in this set if they fall behind again, so that a change is not
     * undone halfway.
     */
    private final BitSet returning = new BitSet();

    /** Bypassed members that are reachable and have caught up, but were late too recently. */
    private final BitSet unsteady = new BitSet();

    private boolean wantsChange;

    BypassPolicy(RingTopology ring, RingSettings settings, MemberStatus status) {
        this.ring = ring;
        this.settings = settings;
        this.status = status;
        this.unreachable = ring.bypassed();
    }

    /** False if this view could not do without any of its members. */
    boolean isPossible() {
        return settings.backlogBytes() != 0
                && ring.view().policy() != View.Policy.LAST_SURVIVOR
                && ring.size() > leastLength(ring.size());
    }

    /** True if a member should be bypassed, or should return. */
    boolean wantsChange() {
        return wantsChange;
    }

    /** True if a bypassed member could return, had it not been late recently. */
    boolean isUnsteady(int rank) {
        return unsteady.get(rank);
    }

    /** True if the ring has lost so many members that it can't end without bypassed ones. */
    boolean needsBypassed() {
        BitSet present = status.gone(ring.view());
        present.or(ring.bypassed());
        present.flip(0, ring.size());
        return !Quorum.permits(ring, present, status.dead(ring.view()), settings.resilience());
    }

    /** The members to bypass, if these are excluded. None if the others would be too few. */
    BitSet choose(BitSet gone) {
        BitSet all = ring.bypassed();
        all.andNot(returning);
        all.or(unreachable);
        all.andNot(gone);
        if (all.isEmpty() || permits(all, gone)) {
            return all;
        }
        // The ring needs the members that lag behind, and has to wait for them.
        all.and(unreachable);
        return permits(all, gone) ? all : new BitSet();
    }

    /** Takes the monitor's current findings into account. */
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
                // A recent complaint would hold up the change.
                boolean isReady = !unreachable.get(rank)
                        && !status.isDisputed(ring.id(rank), nowNanos)
                        && backlog.lagBytes(rank) <= settings.windowBytes();
                returning.set(rank, !unreachable.get(rank) && returning.get(rank) || isReady && monitor.isSteady(rank));
                unsteady.set(rank, isReady && !returning.get(rank));
            }
        }
        if (ring.hasBypassed() && !permits(unreachable, gone)) {
            // The bypassed members may be on the side of the majority.
            unreachable = unconnected(monitor, unresponsive, gone);
            unreachable.or(unresponsive);
        }
        BitSet chosen = choose(gone);
        // If too few members are reachable, another ring would be stuck too.
        boolean helps = !chosen.isEmpty() || unreachable.isEmpty();
        wantsChange = helps && !ring.isSelfBypassed() && !chosen.equals(ring.bypassed());
    }

    /**
     * The fewest members without which the others hear each other. Members notice a failure at slightly different
     * times. So once a member is silent for one of them, members that are only late count too.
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
     * Whether a bypassed member has contact, in both directions, with the members that would be in the ring with it.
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

    /** Whether the others can end this ring, and are enough for the next one. */
    private boolean permits(BitSet bypassed, BitSet gone) {
        BitSet others = (BitSet) bypassed.clone();
        others.or(gone);
        others.flip(0, ring.size());
        return others.cardinality() >= leastLength(ring.size() - gone.cardinality())
                && Quorum.permits(ring, others, status.dead(ring.view()), settings.resilience());
    }

    /**
     * A ring has a majority of its view, so every quorum meets it. It also has as many members as
     * {@code ring.resilience} asks for.
     */
    private int leastLength(int members) {
        int holders = settings.resilience() == RingSettings.ALL ? 0 : settings.resilience() + 1;
        return Math.max(Quorum.majorityOf(members), holders);
    }
}
