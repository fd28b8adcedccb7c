package org.consort.host.recovery;

import org.consort.Member;
import org.consort.VoterId;
import org.consort.host.context.MemberContext;
import org.consort.host.context.MemberContext.End;
import org.consort.host.context.MemberContext.Phase;
import org.consort.host.state.GroupState;

/**
 * Notices that the group can't continue with its live members, while other members have come back with their logs. All of them can meet
 * only through their logs, so this member ends, and its next incarnation recovers from its own log as the others do. Group's thread.
 */
final class RecoveryTrigger {

    private final MemberContext context;
    private final GroupState state;
    private long sinceNanos = Long.MAX_VALUE;

    RecoveryTrigger(MemberContext context, GroupState state) {
        this.context = context;
        this.state = state;
    }

    /** A member that the protocol has excluded, or whose log has not begun, can't vote. With its log on disk, it can. */
    void tick(long nowNanos) {
        boolean hasOldLog = context.voterId().disk() != context.self().incarnation();
        if (!isBlocked()) {
            sinceNanos = Long.MAX_VALUE;
        } else if (state.excluded().isPresent() || state.voters().ids().isEmpty() && hasOldLog) {
            recoverIfDue("this member can't vote", nowNanos);
        }
    }

    /** A process announces that it has a log. */
    void met(Member is, long nowNanos) {
        if (isBlocked()
                && !state.view().contains(is.id())
                && (state.voters().ids().contains(VoterId.of(is))
                        || state.view().member(is.name()).isPresent())) {
            recoverIfDue(is.name() + " has returned with its log", nowNanos);
        }
    }

    private boolean isBlocked() {
        return context.phase() == Phase.MEMBER
                && state.isDurable()
                && !state.stalled().isEmpty();
    }

    private void recoverIfDue(String why, long nowNanos) {
        sinceNanos = Math.min(sinceNanos, nowNanos);
        if (nowNanos - sinceNanos > context.settings().timing().suspicionNanos()) {
            context.finish(
                    End.RENEWED,
                    "the group can't continue (" + state.stalled() + "), and " + why
                            + ": this member recovers from its own log");
        }
    }
}
