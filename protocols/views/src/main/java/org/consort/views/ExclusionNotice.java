package org.consort.views;

import java.util.LinkedHashSet;
import java.util.Set;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;

/**
 * Notifies the remaining members of the decision that ended the view, before a member that is not in the next view
 * stops. The departing member's messages may be lost when its links close, and the remaining members can't distinguish
 * its departure from a partition. So the departing member waits until each remaining member has shown that it has the
 * next view, is dead, or has been unreachable for a while.
 */
final class ExclusionNotice {

    private static final long TIMEOUT_NANOS = 3_000_000_000L;
    private static final int TRIES_FOR_SUSPECTS = 3;

    private final View view;
    private final ViewProposal next;
    private final Set<MemberId> awaited = new LinkedHashSet<>();
    private final long untilNanos;
    private int tries;

    ExclusionNotice(View view, ViewProposal next, long nowNanos) {
        this.view = view;
        this.next = next;
        this.untilNanos = nowNanos + TIMEOUT_NANOS;
        next.view().members().stream().map(Member::id).filter(view::contains).forEach(awaited::add);
    }

    /** Records a member's current view. A member that is already in a later view no longer needs to be notified. */
    void onViewAnnounced(MemberId peer, long number) {
        if (number > view.number()) {
            awaited.remove(peer);
        }
    }

    /** Notifies the awaited members again. Returns true if the wait is over. */
    boolean retransmit(ReachableMembers reachable, PastViews pastViews, long nowNanos) {
        tries++;
        awaited.removeIf(peer -> reachable.isDead(peer) || reachable.isOut(peer) && tries > TRIES_FOR_SUSPECTS);
        awaited.forEach(peer -> pastViews.sendDecision(peer, view, next));
        return isOver(nowNanos);
    }

    boolean isOver(long nowNanos) {
        return awaited.isEmpty() || nowNanos >= untilNanos;
    }

    String why(boolean wished) {
        return wished ? "it left" : "view " + next.view().number() + " does not include this member";
    }
}
