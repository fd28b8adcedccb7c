package org.consort.host.member;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.VersionLevel;
import org.consort.View;
import org.consort.VoterId;
import org.consort.host.admission.discovery.PartitionProbe;
import org.consort.host.base.network.NetworkPath;
import org.consort.host.base.network.TransportAddress;
import org.consort.host.base.wire.FrameKind;
import org.consort.host.base.wire.Heartbeat;
import org.consort.host.change.stack.VoterChanges;
import org.consort.host.kernel.context.Phase;
import org.consort.host.kernel.peers.Peer;
import org.consort.spi.transport.ChannelHandler;

/**
 * The role of a member that is in the view and serves the group. It handles heartbeats and requests from joiners and
 * other sides of a partition, and runs the periodic work of a member.
 */
final class Serving implements Role {
    private final Parts parts;
    private final PartitionProbe probe;
    private final VoterChanges voterChanges;
    private final GracefulLeave leave;
    private final SlowFollower slowFollower;

    Serving(Parts parts, FrameDispatcher frames, MemberOwner owner) {
        this.parts = parts;
        this.probe = new PartitionProbe(parts.context, parts.peers, parts.paths, parts.search);
        this.voterChanges = new VoterChanges(parts.context, parts.state, parts.peers, parts.sender);
        this.leave = new GracefulLeave(parts.context, parts.state, parts.submissions, parts.statistics, owner::request);
        this.slowFollower = new SlowFollower(parts.context, parts.state, parts.storage, parts.logs);
        parts.membership.subscribe(probe);
        FrameDispatcher.Routes routes = frames.in(Phase.SERVING);
        routes.fromPeer(FrameKind.HEARTBEAT, (from, in, now) -> heartbeat(from, Heartbeat.read(in), now));
        routes.fromPeer(FrameKind.READY, (from, in, now) -> parts.sponsor.ready(from.id, in, now));
        routes.fromPeer(FrameKind.VOTERS, voterChanges::onRequest);
        routes.fromPeer(
                FrameKind.YIELD_ASK,
                (from, in, now) ->
                        parts.heartbeats.onYieldRequest(from, Heartbeat.read(in), parts.merge::onYieldRequest, now));
        routes.fromPeer(FrameKind.YIELD_GRANT, (from, in, now) -> parts.merge.onYieldGrant(from.id, in, now));
    }

    private void heartbeat(Peer from, Heartbeat heartbeat, long nowNanos) {
        parts.cleanup.onHeartbeat(from, heartbeat);
        parts.logs.onHeartbeat(from.id, heartbeat, nowNanos);
        parts.retention.onHeartbeat(from.id, heartbeat);
        parts.sponsor.onHeartbeat(from.id, heartbeat, nowNanos);
        parts.heartbeats.onHeartbeat(from, heartbeat, parts.merge::onHeartbeat, nowNanos);
    }

    /**
     * Runs the periodic work of a member. A step may end the member, so that is checked again before the steps that
     * need a running member.
     */
    @Override
    public void tick(long now) {
        slowFollower.tick(now);
        if (parts.context.hasEnded()) {
            return;
        }
        parts.ownReport.renew(now);
        parts.detector.tick(now);
        parts.sponsor.tick(now);
        parts.backpressure.limitWrites(parts.sponsor.writeLimit(now), parts.storage.isLogTooLong(), now);
        trimRecentLog(now);
        parts.merge.tick(now);
        probe.tick(now, !parts.state.stalled().isEmpty());
        parts.votes.tick();
        voterChanges.tick(now);
        parts.upgrade.tick();
        parts.modelUpdates.tick();
        parts.cleanup.tick();
        parts.protocolUpdate.tick(now);
        parts.transportUpdate.tick();
        parts.remainingCopies.tick(now);
        parts.pauses.tick(now);
        parts.orderingWatchdog.tick(now);
        leave.tick(now);
        if (!parts.context.hasEnded()) {
            parts.ejection.tick(now);
        }
        if (!parts.context.hasEnded()) {
            parts.logs.tick(now);
            parts.reporter.checkVoters();
            parts.reporter.checkStore();
            parts.backpressure.tick(now);
        }
    }

    private void trimRecentLog(long now) {
        parts.retention.tick(now);
        if (parts.retention.takeReportDue()) {
            // The other members keep the same entries in their recent logs, and can drop them once they learn this
            // member's progress.
            parts.heartbeats.sendNow();
        }
    }

    @Override
    public void linkUp(Peer to, long nowNanos) {
        if (!to.isMember()) {
            parts.heartbeats.sendWithAddress(to, nowNanos);
        }
    }

    @Override
    public void greeted(NetworkPath path, String address, MemberId id, long nowNanos) {
        probe.greeted(path, address, id, nowNanos);
    }

    @Override
    public void refused(TransportAddress address, ChannelHandler.ConnectFailure refusal, String why, long nowNanos) {
        if (refusal == ChannelHandler.ConnectFailure.DENIED) {
            parts.merge.denied(address.address(), why, nowNanos);
        }
    }

    @Override
    public void leave() {
        leave.begin();
    }

    /** See {@link org.consort.GroupAdmin#changeVoters}. Refused unless the member has this role. */
    void changeVoters(Set<String> remove, Set<String> add, CompletableFuture<Outcome<List<VoterId>>> outcome) {
        voterChanges.whenVotersAreKnown(() -> voterChanges.begin(remove, add, outcome));
    }

    /** See {@link org.consort.GroupAdmin#raiseVersionLevels}. Refused unless the member has this role. */
    void raiseVersionLevels(CompletableFuture<Outcome<List<VersionLevel>>> outcome) {
        voterChanges.whenVotersAreKnown(() -> parts.upgrade.raise(outcome));
    }

    @Override
    public void installed(View view) {
        parts.membership.install(view);
    }
}
