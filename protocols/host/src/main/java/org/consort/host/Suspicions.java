package org.consort.host;

import java.util.ArrayList;
import java.util.List;
import org.consort.MemberId;
import org.consort.host.metrics.FlightRecorder;
import org.consort.host.metrics.GroupCounters.Count;
import org.consort.host.peers.FailureDetector;
import org.consort.host.peers.Peer;
import org.consort.host.wire.FrameKind;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The members that the protocol has to treat as gone: those that are silent, those that the protocol complains about, those that a model
 * ejected and that did not leave by themselves, and those that say that they suspect this member. The last rule makes suspicion symmetric,
 * so that a group in which not every member hears every other ends in one stable view, and not in two coordinators that undo each other's
 * work. A member reports only what it has seen itself: otherwise two members would keep each other's suspicion alive forever. Group's
 * thread.
 */
final class Suspicions {

    private static final Logger LOG = LoggerFactory.getLogger(Suspicions.class);
    private static final int NOTICE_LIMIT = 1 << 10;

    private final LocalMember local;
    private final long complaintNanos;
    private final long noticeNanos;
    private boolean noticed;
    private long nextNoticeNanos;

    Suspicions(LocalMember local) {
        this.local = local;
        HostSettings.Timing timing = local.host.settings().timing();
        this.complaintNanos = timing.suspicionNanos();
        this.noticeNanos = timing.heartbeatNanos();
    }

    /** The failure detector changed its mind. */
    void changed(MemberId member, boolean suspected, String why) {
        LOG.info("group={} member={} suspected={} why=\"{}\"", local.name(), member, suspected, why);
        FlightRecorder.suspicion(local.name(), member, suspected, why);
        if (suspected) {
            local.host.counters().add(Count.SUSPICIONS);
        }
        local.host.group().suspected(member, suspected, why);
        nextNoticeNanos = Long.MIN_VALUE;
        local.peers.touch();
    }

    /** The protocol can't work with a member that is not silent. */
    void complain(MemberId member, String why, long nowNanos) {
        Peer peer = local.peers.find(member);
        // A member that announced a pause does nothing for a while, and needs some time when it is back.
        if (peer != null && peer.member && !local.detector.isForgiven(member, nowNanos)) {
            if (peer.complaintUntilNanos <= nowNanos) {
                LOG.info("group={} member={} suspected=true why=\"{}\"", local.name(), member, why);
                local.host.counters().add(Count.COMPLAINTS);
                local.host.group().suspected(member, true, why);
            }
            peer.complaintUntilNanos = nowNanos + complaintNanos;
            local.peers.touch();
        }
    }

    /** Another member reports which members it suspects. */
    void notice(Peer from, ByteReader in, long nowNanos) {
        int count = in.count(Integer.MAX_VALUE, Integer.BYTES + Long.BYTES);
        if (count > NOTICE_LIMIT) {
            throw new org.consort.spi.MalformedException("a notice of " + count + " suspects");
        }
        List<MemberId> suspects = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            suspects.add(in.getId());
        }
        in.atEnd();
        long untilNanos = nowNanos + 4 * noticeNanos;
        from.accusesUsUntilNanos = suspects.contains(local.self) ? untilNanos : Long.MIN_VALUE;
        if (!suspects.isEmpty()) {
            from.disputedUntilNanos = untilNanos;
        }
        for (MemberId suspect : suspects) {
            Peer peer = local.peers.find(suspect);
            if (peer != null) {
                peer.disputedUntilNanos = untilNanos;
            }
        }
        local.peers.touch();
    }

    /** At every tick: lets complaints lapse, and repeats notices, which may be lost. */
    void tick(long nowNanos) {
        local.peers.touch();
        if (nowNanos < nextNoticeNanos) {
            return;
        }
        nextNoticeNanos = nowNanos + noticeNanos;
        List<Peer> suspects = local.peers.members().stream()
                .filter(peer -> firstHand(peer, nowNanos))
                .toList();
        if (suspects.isEmpty() && !noticed) {
            return;
        }
        noticed = !suspects.isEmpty();
        ByteWriter body = new ByteWriter().putInt(suspects.size());
        suspects.forEach(peer -> body.putId(peer.id));
        local.sender.toMembers(FrameKind.SUSPECT, body, nowNanos);
    }

    /** Whether the protocol has to treat this member as gone. */
    boolean suspects(Peer peer, long nowNanos) {
        return firstHand(peer, nowNanos)
                || peer.accusesUsUntilNanos > nowNanos && !local.detector.isForgiven(peer.id, nowNanos);
    }

    private boolean firstHand(Peer peer, long nowNanos) {
        FailureDetector.Sign sign = peer.sign;
        return peer.refuses
                || sign != null && sign.isSuspected()
                || peer.complaintUntilNanos > nowNanos
                || peer.ejectedFromNanos <= nowNanos;
    }
}
