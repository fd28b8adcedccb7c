package org.consort.host.kernel.peers;

import java.util.ArrayList;
import java.util.List;
import org.consort.MemberId;
import org.consort.host.base.metrics.GroupCounters.Count;
import org.consort.host.base.wire.FrameKind;
import org.consort.host.kernel.context.HostSettings;
import org.consort.host.kernel.context.MemberContext;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;
import org.slf4j.Logger;

/**
 * Decides which members are suspected. A member is suspected if it is silent (see {@link SilenceDetector}), if the
 * protocol complains about it, if a model has ejected it and it has not left by itself, or if it reports that it
 * suspects this member. The last rule makes suspicion symmetric, so that a group with partial connectivity settles in
 * one stable view, instead of having two coordinators that undo each other's work. A member announces only the
 * suspicions that it has formed itself, because two members would otherwise keep each other's suspicion alive forever.
 * Runs on the group's thread.
 */
public final class FailureDetector {

    private static final Logger LOG = PlainTextLogger.of(FailureDetector.class);
    private static final int NOTICE_LIMIT = 1 << 10;

    private final MemberContext context;
    private final Peers peers;
    private final FrameSender sender;
    private final SilenceDetector silence;
    private final long complaintNanos;
    private final long noticeNanos;
    private boolean noticed;
    private long nextNoticeNanos;

    public FailureDetector(MemberContext context, Peers peers, FrameSender sender, SilenceDetector silence) {
        this.context = context;
        this.peers = peers;
        this.sender = sender;
        this.silence = silence;
        HostSettings.Timing timing = context.settings().timing();
        this.complaintNanos = timing.suspicionNanos();
        this.noticeNanos = timing.heartbeatNanos();
    }

    /** Logs and publishes that a member is now suspected because of its silence, or is no longer suspected. */
    public void changed(MemberId member, boolean suspected, String why) {
        LOG.info("group={} member={} suspected={} why=\"{}\"", context.name(), member, suspected, why);
        if (suspected) {
            context.counters().add(Count.SUSPICIONS);
        }
        context.status().suspected(member, suspected, why);
        nextNoticeNanos = Long.MIN_VALUE;
        peers.markDirty();
    }

    /** Suspects a member for one timeout, because the protocol can't work with it although it is not silent. */
    public void complain(MemberId member, String why, long nowNanos) {
        Peer peer = peers.find(member);
        // Complaints are ignored during the grace period, because a member that has announced a pause is inactive for a
        // while, and needs some time to catch up afterwards.
        if (peer != null && peer.isMember() && !silence.isInGracePeriod(member, nowNanos)) {
            if (peer.complaintUntilNanos <= nowNanos) {
                LOG.info("group={} member={} suspected=true why=\"{}\"", context.name(), member, why);
                context.counters().add(Count.COMPLAINTS);
                context.status().suspected(member, true, why);
            }
            peer.complaintUntilNanos = nowNanos + complaintNanos;
            peers.markDirty();
        }
    }

    /** Handles another member's notice of the members that it suspects. */
    public void onNotice(Peer from, ByteReader in, long nowNanos) {
        int count = in.count(Integer.MAX_VALUE, Integer.BYTES + Long.BYTES);
        if (count > NOTICE_LIMIT) {
            throw new MalformedException("a notice of " + count + " suspects");
        }
        List<MemberId> suspects = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            suspects.add(in.getId());
        }
        in.atEnd();
        long untilNanos = nowNanos + 4 * noticeNanos;
        from.accusesUsUntilNanos = suspects.contains(context.self()) ? untilNanos : Long.MIN_VALUE;
        if (!suspects.isEmpty()) {
            from.disputedUntilNanos = untilNanos;
        }
        for (MemberId suspect : suspects) {
            Peer peer = peers.find(suspect);
            if (peer != null) {
                peer.disputedUntilNanos = untilNanos;
            }
        }
        peers.markDirty();
    }

    /**
     * Handles a node's announcement that it will be silent for the given time. The node is not suspected meanwhile, for
     * at most {@code pause.limit.ms}.
     */
    public void pauseAnnounced(Peer peer, long askedNanos, long nowNanos) {
        long most = context.settings().timing().pauseLimitNanos();
        silence.announced(peer.id, Math.max(0, Math.min(most, askedNanos)), nowNanos);
    }

    /**
     * Lets complaints expire, and repeats this member's notice of its suspects, because a notice may be lost. Called at
     * every tick.
     */
    public void tick(long nowNanos) {
        peers.markDirty();
        if (nowNanos < nextNoticeNanos) {
            return;
        }
        nextNoticeNanos = nowNanos + noticeNanos;
        List<Peer> suspects = peers.members().stream()
                .filter(peer -> isSuspectedLocally(peer, nowNanos))
                .toList();
        if (suspects.isEmpty() && !noticed) {
            return;
        }
        noticed = !suspects.isEmpty();
        ByteWriter body = new ByteWriter().putInt(suspects.size());
        suspects.forEach(peer -> body.putId(peer.id));
        sender.toMembers(FrameKind.SUSPECT, body, nowNanos);
    }

    /** Returns true if the given member is suspected, so that the protocol has to treat it as failed. */
    public boolean suspects(Peer peer, long nowNanos) {
        return isSuspectedLocally(peer, nowNanos)
                || peer.accusesUsUntilNanos > nowNanos && !silence.isInGracePeriod(peer.id, nowNanos);
    }

    private boolean isSuspectedLocally(Peer peer, long nowNanos) {
        SilenceDetector.Liveness sign = peer.sign;
        return peer.refusesConnections()
                || sign != null && sign.isSuspected()
                || peer.complaintUntilNanos > nowNanos
                || peer.isEjectionOverdue(nowNanos);
    }
}
