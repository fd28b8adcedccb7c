package org.consort.host.kernel.membership;

import java.util.List;
import java.util.Optional;
import org.consort.View;
import org.consort.host.base.wire.FrameKind;
import org.consort.host.base.wire.Heartbeat;
import org.consort.host.base.wire.StateCopy;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.context.MembershipListener;
import org.consort.host.kernel.epochs.LogStore;
import org.consort.host.kernel.log.Lineage;
import org.consort.host.kernel.peers.FailureDetector;
import org.consort.host.kernel.peers.FrameSender;
import org.consort.host.kernel.peers.Peer;
import org.consort.host.kernel.peers.Peers;
import org.consort.host.kernel.state.GroupState;
import org.consort.spi.ByteWriter;

/**
 * Sends heartbeats to all nodes that this member has links with, unless other frames already show that it is alive. It
 * also sends the replies to other members' heartbeats. Runs on the group's thread.
 */
public final class Heartbeats implements MembershipListener {

    private static final int MEMBER_INTERVAL_FACTOR = 5;

    /** How this member reacts to the state that another member has reported. */
    public enum Reply {
        NONE,
        /** Sends a heartbeat with this member's own state. */
        HEARTBEAT,
        /**
         * Asks for permission to yield to the other member's side. A heartbeat can be stale, so only an answer shows
         * that the other side still exists.
         */
        ASK_TO_YIELD,
        /** Permits the other member to yield to this member's side. */
        GRANT_YIELD,
        /** Suspects the other member, which is in this member's view but has continued on another timeline. */
        SUSPECT
    }

    /** Decides how to reply to a heartbeat or to a request to yield. */
    public interface Policy {
        Reply decide(PeerSummary from, Heartbeat theirs, long nowNanos);
    }

    private final MemberContext context;
    private final GroupState state;
    private final Peers peers;
    private final FrameSender sender;
    private final FailureDetector detector;
    private final LogStore storage;
    private final long intervalNanos;

    public Heartbeats(
            MemberContext context,
            GroupState state,
            Peers peers,
            FrameSender sender,
            FailureDetector detector,
            LogStore storage) {
        this.context = context;
        this.state = state;
        this.peers = peers;
        this.sender = sender;
        this.detector = detector;
        this.storage = storage;
        this.intervalNanos = context.settings().timing().heartbeatNanos();
    }

    public void tick(long nowNanos) {
        // Allows for jitter, because the tick that sent the last heartbeat may have been delayed more than this tick.
        long slackNanos = intervalNanos / 4;
        for (Peer peer : peers.all()) {
            // A member takes any frame as a sign of life, and needs a heartbeat with this member's view only
            // occasionally. Other nodes need that view at every interval.
            boolean silent = nowNanos - peer.lastSentNanos() + slackNanos >= intervalNanos;
            boolean isDue = nowNanos - peer.lastHeartbeatNanos() + slackNanos
                    >= (peer.isMember() ? MEMBER_INTERVAL_FACTOR : 1) * intervalNanos;
            if (peer.isOutboundUp() && (peer.isMember() && silent || isDue)) {
                peer.heartbeatSent(nowNanos);
                if (peer.hasDeparted() || peer.isSuspected()) {
                    // The peer may have forgotten this member and closed its link to this member, without which it
                    // can't answer.
                    sendWithAddress(peer, nowNanos);
                } else {
                    send(peer, nowNanos);
                }
            }
        }
    }

    @Override
    public void epochBegan(View view, Cause cause) {
        sendNow();
    }

    /**
     * Sends a heartbeat to all linked members immediately, because they are waiting for a change that has just
     * happened.
     */
    public void sendNow() {
        for (Peer peer : peers.members()) {
            if (peer.isOutboundUp()) {
                send(peer, context.now());
            }
        }
    }

    /**
     * Records the view in a member's heartbeat, and replies as the policy decides. The policy still sees the view that
     * the sender had reported before.
     */
    public void onHeartbeat(Peer from, Heartbeat theirs, Policy policy, long nowNanos) {
        if (theirs.copy().isMember()) {
            reply(from, theirs, policy.decide(PeerSummary.of(from), theirs, nowNanos), nowNanos);
        }
    }

    /** Replies to a request to yield as the policy decides. */
    public void onYieldRequest(Peer from, Heartbeat theirs, Policy policy, long nowNanos) {
        Reply reply = policy.decide(PeerSummary.of(from), theirs, nowNanos);
        if (reply != Reply.NONE) {
            reply(from, theirs, reply, nowNanos);
        }
    }

    private void reply(Peer peer, Heartbeat theirs, Reply reply, long nowNanos) {
        // The sender's view is recorded first, because every reply contains the digest of that view.
        peer.setView(theirs.timeline(), theirs.number());
        switch (reply) {
            case NONE -> {}
            case HEARTBEAT -> send(peer, nowNanos);
            case ASK_TO_YIELD -> sender.send(peer.id, FrameKind.YIELD_ASK, to(peer).write(new ByteWriter()), nowNanos);
            case GRANT_YIELD ->
                sender.send(
                        peer.id,
                        FrameKind.YIELD_GRANT,
                        to(peer).write(new ByteWriter().putLong(theirs.timeline())),
                        nowNanos);
            case SUSPECT ->
                detector.complain(peer.id, "it continued on another timeline without this member", nowNanos);
        }
    }

    /**
     * Sends a heartbeat to a node that may have no link to this node, together with the address at which it can connect
     * back.
     */
    public void sendWithAddress(Peer peer, long nowNanos) {
        sender.send(peer.id, FrameKind.APPROACH, new ByteWriter().putText(peer.path().address), nowNanos);
        send(peer, nowNanos);
    }

    /**
     * Asks the members of this member's last view to connect back, because they have formed a view without this member
     * and may have closed their links to it.
     */
    public void contactFormerMembers(long nowNanos) {
        peers.members().stream().filter(Peer::isOutboundUp).forEach(peer -> sendWithAddress(peer, nowNanos));
    }

    private void send(Peer peer, long nowNanos) {
        sender.send(peer.id, FrameKind.HEARTBEAT, to(peer).write(new ByteWriter()), nowNanos);
    }

    private Heartbeat to(Peer peer) {
        if (!context.isServing()) {
            return Heartbeat.OF_JOINER;
        }
        View view = state.view();
        long theirs = peer.viewTimeline() == view.timeline() ? peer.viewNumber() : 0;
        return new Heartbeat(
                ownSide(),
                view.contains(peer.id),
                theirs,
                state.lineage().digestAt(theirs),
                storage.status(),
                storage.snapshotMillis());
    }

    /** Returns this member's copy of the state and its side of a possible partition, as its heartbeats report them. */
    public StateCopy ownSide() {
        View view = state.view();
        // Crashed and suspected members don't count towards this side's size when two timelines are compared.
        long now = context.now();
        long gone = peers.members().stream()
                .filter(member -> member.hasCrashed() || detector.suspects(member, now))
                .count();

        Lineage lineage = state.lineage();
        StateCopy.Side side = new StateCopy.Side(
                lineage.origin(),
                lineage.entries(),
                lineage.digestAt(view.number()),
                lineage.minorities(),
                view.number(),
                view.size() - (int) gone,
                view.oldest().ordinal());
        StateCopy own = state.describe();
        long epoch = storage.hasBegun() ? own.epoch() : own.epoch() - 1;
        return new StateCopy(
                own.kind(), own.isDurable(), own.timeline(), epoch, own.index(), List.of(), Optional.of(side));
    }
}
