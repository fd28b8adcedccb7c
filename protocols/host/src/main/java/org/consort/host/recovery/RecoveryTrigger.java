package org.consort.host.recovery;

import java.util.Optional;
import org.consort.Member;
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

    /** Called periodically. The timeout restarts when the group continues. */
    void check() {
        if (state.stalled().isEmpty()) {
            sinceNanos = Long.MAX_VALUE;
        }
    }

    /** A process announces that it has its member's log. */
    void met(Member is, long nowNanos) {
        if (context.phase() != Phase.MEMBER
                || !state.isDurable()
                || state.stalled().isEmpty()) {
            sinceNanos = Long.MAX_VALUE;
            return;
        }
        Optional<Member> was = state.view().member(is.name());
        if (was.isEmpty() || is.id().equals(was.get().id())) {
            return;
        }
        if (sinceNanos == Long.MAX_VALUE) {
            sinceNanos = nowNanos;
        } else if (nowNanos - sinceNanos > context.settings().timing().suspicionNanos()) {
            context.finish(
                    End.RENEWED,
                    "the group can't continue (" + state.stalled() + "), and " + is.name()
                            + " has returned with its log: this member recovers from its own log");
        }
    }
}
