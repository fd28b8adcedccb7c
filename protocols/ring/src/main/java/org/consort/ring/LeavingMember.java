package org.consort.ring;

import java.util.LinkedHashSet;
import java.util.Set;
import org.consort.Member;
import org.consort.MemberId;

/**
 * The final phase of a member that is not in the next view. The member stays in contact until all continuing members
 * have learned the decision that ended the view, because it may be the only member that can tell them. In a view of
 * two, the other member could not even form the next view without this member.
 */
final class LeavingMember {

    /**
     * How long to keep notifying a suspected member. That member may have accepted this proposal, and be waiting for
     * the decision.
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
     * Records that a member has learned how this view ended, because it has acknowledged the decision or has sent a
     * frame of a later view.
     */
    void acknowledgedBy(MemberId member) {
        unacknowledged.remove(member);
    }

    /**
     * Sends the decision to the members that have not acknowledged it yet, if a retransmission is due. Returns true if
     * no member is left to notify.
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
