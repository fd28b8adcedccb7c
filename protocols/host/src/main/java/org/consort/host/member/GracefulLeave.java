package org.consort.host.member;

import java.util.function.Supplier;
import org.consort.Outcome.Reason;
import org.consort.host.admission.policy.MemberEnd;
import org.consort.host.kernel.context.End;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.state.GroupState;
import org.consort.host.kernel.submission.SubmissionQueue;
import org.consort.internal.PlainTextLogger;
import org.slf4j.Logger;

/**
 * Leaves the group gracefully. It stops accepting submissions, waits for a limited time until the accepted submissions
 * have their outcomes, and then asks the protocol for a view without this member.
 */
final class GracefulLeave {

    private static final Logger LOG = PlainTextLogger.of(GracefulLeave.class);

    private final MemberContext context;
    private final GroupState state;
    private final SubmissionQueue submissions;
    private final MemberStatistics statistics;

    private final Supplier<MemberEnd.Request> request;
    private long drainUntilNanos;
    private long leaveUntilNanos;

    GracefulLeave(
            MemberContext context,
            GroupState state,
            SubmissionQueue submissions,
            MemberStatistics statistics,
            Supplier<MemberEnd.Request> request) {
        this.request = request;
        this.context = context;
        this.state = state;
        this.submissions = submissions;
        this.statistics = statistics;
    }

    /** Starts this member's graceful departure from the group, unless leaving was already requested. */
    void begin() {
        if (context.isLeaveRequested()) {
            return;
        }
        context.requestLeave();
        long now = context.now();
        long limit = context.settings().timing().leaveNanos();
        drainUntilNanos = now + limit / 2;
        leaveUntilNanos = now + limit;
        LOG.info("group={} member={} leaves", context.name(), context.self());
        submissions.refuse(Reason.NOT_A_MEMBER, "this node is leaving the group");
        tick(now);
    }

    void tick(long nowNanos) {
        if (!context.isLeaveRequested() || context.hasEnded()) {
            return;
        }
        if (nowNanos >= leaveUntilNanos) {
            context.finish(End.LEFT, "left without an answer from the others within leave.timeout.ms");
        } else if (submissions.isIdle() || nowNanos >= drainUntilNanos) {
            if (state.view().size() == 1) {
                if (state.hasLastCopy() && request.get() == MemberEnd.Request.DROP) {
                    LOG.warn(
                            "CONSORT-H709 group={} ends with this node, which had the only copy of its state,"
                                    + " in memory",
                            context.name());
                }
                context.finish(End.LEFT, "left as the last member");
            } else {
                // Tallies are still accepted, because the protocol may collect the other members' answers at this
                // member until the view changes.
                submissions.acceptTallies();
                statistics.announceLeave(nowNanos);
                state.protocol().leave(nowNanos);
            }
        }
    }
}
