package org.consort.host.member;

import org.consort.Group;
import org.consort.MemberId;
import org.consort.Outcome.Reason;
import org.consort.host.admission.join.Sponsor;
import org.consort.host.base.metrics.Conditions;
import org.consort.host.base.metrics.GroupCounters.Count;
import org.consort.host.kernel.context.End;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.ordering.VoteAnswers;
import org.consort.host.kernel.peers.Peer;
import org.consort.host.kernel.peers.Peers;
import org.consort.host.kernel.state.GroupState;
import org.consort.host.kernel.submission.SubmissionQueue;
import org.consort.internal.PlainTextLogger;
import org.slf4j.Logger;

/**
 * Removes members whose state a model no longer trusts (ejects). An ejected member leaves gracefully as soon as it
 * learns of the ejection, so that the other members need no quorum without it and lose no entries that only it holds.
 * It then rejoins with a fresh copy of the group's state. The other members give it {@code leave.timeout.ms} to leave.
 * After that they suspect it until it has left the view, because it may be unable to apply the entry that ejects it.
 * Runs on the group's thread.
 *
 * <p>Until it has left, an ejected member accepts no submissions, answers no votes, and sponsors no joiners, because
 * its state can't be trusted.
 */
final class Ejection {

    private static final Logger LOG = PlainTextLogger.of(Ejection.class);
    private static final int WHY_LIMIT = 500;

    private final MemberContext context;
    private final GroupState state;
    private final Peers peers;
    private final SubmissionQueue submissions;
    private final Sponsor sponsor;
    private final VoteAnswers votes;
    private final Conditions.Source distrusted;
    private final long leaveNanos;
    private final long suspicionNanos;

    private long leaveFromNanos;
    private long leaveUntilNanos;

    Ejection(
            MemberContext context,
            GroupState state,
            Peers peers,
            SubmissionQueue submissions,
            Sponsor sponsor,
            VoteAnswers votes) {
        this.context = context;
        this.state = state;
        this.peers = peers;
        this.submissions = submissions;
        this.sponsor = sponsor;
        this.votes = votes;
        this.distrusted = context.conditions().source(Group.Condition.Kind.STATE_DISTRUSTED);
        this.leaveNanos = context.settings().timing().leaveNanos();
        this.suspicionNanos = context.settings().timing().suspicionNanos();
    }

    /** Handles a model's request to eject a member, which may be this member or another member of the view. */
    void eject(MemberId member, String because, long nowNanos) {
        String cut = because.length() > WHY_LIMIT ? because.substring(0, WHY_LIMIT) + "…" : because;
        if (state.isDurable() && member.name().equals(context.self().name())) {
            context.notes().distrust(true);
            if (context.isJoining() && state.hasProtocol()) {
                // A node that is recovering from its log does not end, because another incarnation would only apply the
                // same log again.
                return;
            }
        }
        if (member.equals(context.self())) {
            ejectSelf("ejected: " + cut, nowNanos);
            return;
        }
        sponsor.ejected(member);
        Peer peer = peers.find(member);
        if (peer != null && peer.isMember() && !peer.isEjected()) {
            LOG.warn("CONSORT-H201 group={} member={} ejected why=\"{}\"", context.name(), member, cut);
            context.counters().add(Count.EJECTIONS);
            peer.ejected(nowNanos + leaveNanos);
        }
    }

    private void ejectSelf(String why, long nowNanos) {
        if (context.isLeaving()) {
            return;
        }
        context.ejected(false, why);
        if (context.isJoining()) {
            context.finish(End.EJECTED, why);
        } else if (state.isAlone()) {
            remainAsLastMember();
        } else {
            LOG.warn(
                    "CONSORT-H202 group={} member={} leaves to rejoin why=\"{}\"", context.name(), context.self(), why);
            context.counters().add(Count.EJECTIONS);
            context.ejected(true, why);
            // The oldest member waits before it leaves. If all members have failed at the same entry, one has to stay,
            // or the group's state would be lost.
            boolean oldest = state.view().rankOf(context.self()) == 0;
            leaveFromNanos = oldest ? nowNanos + suspicionNanos : nowNanos;
            leaveUntilNanos = leaveFromNanos + leaveNanos;
            submissions.refuse(Reason.NOT_A_MEMBER, why);
            sponsor.close();
            tick(nowNanos);
        }
    }

    void tick(long nowNanos) {
        // The condition also stays while a model is missing, because the host then ejects a member even though its
        // state is sound.
        if (!state.isAlone()
                || !context.distrusted().get() && state.missingModel().isEmpty()) {
            distrusted.clear();
        }
        if (!context.isEjected() || context.isLeaveRequested()) {
            return;
        }
        if (state.isAlone()) {
            context.ejected(false, context.ejection());
            remainAsLastMember();
            submissions.open();
            votes.resubmit();
        } else if (nowNanos >= leaveUntilNanos) {
            context.finish(End.EJECTED, context.ejection());
        } else if (nowNanos >= leaveFromNanos) {
            state.protocol().leave(nowNanos);
        }
    }

    private void remainAsLastMember() {
        String explained = context.ejection() + "; but this node stays, since no other member has the group's state";
        if (!distrusted.isRaised()) {
            LOG.error("CONSORT-H203 group={} member={} {}", context.name(), context.self(), explained);
            distrusted.set(explained);
        }
    }
}
