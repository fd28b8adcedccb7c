package org.consort.host;

import org.consort.Group;
import org.consort.MemberId;
import org.consort.Outcome.Reason;
import org.consort.host.metrics.GroupCounters.Count;
import org.consort.host.peers.Peer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes members that a model ejects. An ejected member leaves gracefully as soon as it knows, so that the others need no quorum without
 * it and lose nothing that only it holds. Then it rejoins with the group's state. The others give it {@code leave.timeout.ms} to do so.
 * After that they treat it as gone until it is, since it may be unable to apply the entry that ejects it. Group's thread.
 *
 * <p>Meanwhile its state can't be trusted: it takes no submissions, answers no votes, and sponsors no joiners.
 */
final class Ejection {

    private static final Logger LOG = LoggerFactory.getLogger(Ejection.class);
    private static final int WHY_LIMIT = 500;

    private final LocalMember local;
    private final long leaveNanos;
    private final long suspicionNanos;
    private String why = "";
    private boolean underWay;
    private long leaveFromNanos;
    private long leaveUntilNanos;

    Ejection(LocalMember local) {
        this.local = local;
        this.leaveNanos = local.host.settings().timing().leaveNanos();
        this.suspicionNanos = local.host.settings().timing().suspicionNanos();
    }

    /** True while this member is leaving because it was ejected. */
    boolean isUnderWay() {
        return underWay;
    }

    /** Why this member was ejected. */
    String why() {
        return why;
    }

    /** A model ejects a member: this one, or another one of the view. */
    void eject(MemberId member, String because, long nowNanos) {
        String cut = because.length() > WHY_LIMIT ? because.substring(0, WHY_LIMIT) + "…" : because;
        if (member.equals(local.self)) {
            ejectSelf("ejected: " + cut, nowNanos);
            return;
        }
        Peer peer = local.peers.find(member);
        if (peer != null && peer.member && peer.ejectedFromNanos == Long.MAX_VALUE) {
            LOG.warn("CONSORT-H201 group={} member={} ejected why=\"{}\"", local.name(), member, cut);
            local.host.counters().add(Count.EJECTIONS);
            peer.ejectedFromNanos = nowNanos + leaveNanos;
        }
    }

    private void ejectSelf(String because, long nowNanos) {
        if (underWay || local.leave.isUnderWay()) {
            return;
        }
        why = because;
        if (local.phase() == LocalMember.Phase.JOINING) {
            local.finish(LocalMember.End.EJECTED, why);
        } else if (isAlone()) {
            stay();
        } else {
            LOG.warn("CONSORT-H202 group={} member={} leaves to rejoin why=\"{}\"", local.name(), local.self, why);
            local.host.counters().add(Count.EJECTIONS);
            underWay = true;
            // If all members failed at the same entry, one has to stay, or the group's state is lost with the last one.
            boolean oldest = local.view().rankOf(local.self) == 0;
            leaveFromNanos = oldest ? nowNanos + suspicionNanos : nowNanos;
            leaveUntilNanos = leaveFromNanos + leaveNanos;
            local.submissions.refuse(Reason.NOT_A_MEMBER, why);
            local.sponsor.close();
            tick(nowNanos);
        }
    }

    void tick(long nowNanos) {
        if (!underWay || local.leave.isUnderWay()) {
            return;
        }
        if (isAlone()) {
            underWay = false;
            stay();
            local.reopen();
            local.votes.viewChanged();
        } else if (nowNanos >= leaveUntilNanos) {
            local.finish(LocalMember.End.EJECTED, why);
        } else if (nowNanos >= leaveFromNanos) {
            local.protocol().leave(nowNanos);
        }
    }

    private boolean isAlone() {
        return local.view().size() == 1;
    }

    private void stay() {
        String explained = why + "; but it stays, since no other member has the group's state";
        if (!local.host.group().stateDetail().equals(explained)) {
            LOG.error("CONSORT-H203 group={} member={} {}", local.name(), local.self, explained);
            local.host.group().state(Group.State.ACTIVE, explained);
        }
    }
}
