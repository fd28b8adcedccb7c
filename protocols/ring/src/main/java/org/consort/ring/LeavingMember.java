package org.consort.ring;

import java.util.LinkedHashSet;
import java.util.Set;
import org.consort.Member;
import org.consort.MemberId;

/**
 * A member that is not in the next view. It stays in contact until all members that continue know how the view ended,
 * since it may be the only one that can tell them. In a view of two, the other member could not even form the next view
 * without it.
 */
final class LeavingMember {

    /**
     * How long to notify a suspected member: it may have accepted this very proposal, and be waiting for the decision.
     */
    private static final long SUSPECT_TIMEOUT_NANOS = 500_000_000L;

    private final RingView last;
    private final ViewProposal settled;
    private final MemberStatus status;
    private final Set<MemberId> unacknowledged = new LinkedHashSet<>();
    private final long beganNanos;
    private long retransmitDueNanos;

    LeavingMember(RingView last, ViewProposal settled, MemberStatus status, long nowNanos) {
        this.last = last;
        this.settled = settled;
        this.status = status;
        this.beganNanos = nowNanos;
        this.retransmitDueNanos = nowNanos;
        for (Member member : settled.members()) {
            if (last.view().contains(member.id())) {
                unacknowledged.add(member.id());
            }
        }
    }

    /**
     * The sender of a frame knows how this view ended: the frame is an answer about that, or belongs to a later view.
     */
    void acknowledgedBy(MemberId member) {
        unacknowledged.remove(member);
    }

    /**
     * Sends the decision to the others, and asks them to acknowledge it. Returns true if no member is left to notify.
     */
    boolean isOver(long nowNanos) {
        boolean waitForAll = nowNanos - beganNanos < SUSPECT_TIMEOUT_NANOS;
        unacknowledged.removeIf(member -> status.isCrashed(member) || !waitForAll && status.isGone(member));
        if (!unacknowledged.isEmpty() && nowNanos >= retransmitDueNanos) {
            retransmitDueNanos = nowNanos + last.topology().retransmitNanos();
            unacknowledged.forEach(member -> last.sender().sendDecision(member, settled));
        }
        return unacknowledged.isEmpty();
    }

    long nextDeadlineNanos() {
        return retransmitDueNanos;
    }
}
