package org.consort.host.member;

import java.util.function.Supplier;
import org.consort.host.base.wire.ForceFrame;
import org.consort.host.base.wire.FrameKind;
import org.consort.host.base.wire.JoinRequest;
import org.consort.host.base.wire.LogAnnouncement;
import org.consort.host.base.wire.MemberReport;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.context.Phase;
import org.consort.spi.protocol.Protocol;

/**
 * The work that a member does in all its {@linkplain Role roles}. It defines the order in which the member's components
 * run at the end of a burst, at deadlines and at ticks, and it routes the frames that are handled in every phase. Runs
 * on the group's thread.
 */
final class CommonWork implements DutyCycle.Work {
    private final Parts parts;
    private final MemberContext context;
    private final Supplier<Role> role;

    CommonWork(Parts parts, FrameDispatcher frames, Supplier<Role> role) {
        this.parts = parts;
        this.context = parts.context;
        this.role = role;
        route(frames.in(Phase.values()));
    }

    private void route(FrameDispatcher.Routes routes) {
        long silenceLimitNanos = 3 * context.settings().timing().suspicionNanos();
        routes.fromAnyNode(
                FrameKind.APPROACH,
                f -> parts.peers.keepUntil(f.from(), f.path(), f.body().getText(), f.nowNanos() + silenceLimitNanos));
        routes.fromAnyNode(
                FrameKind.JOIN_REQUEST,
                f -> parts.sponsor.onJoinRequest(f.from(), f.path(), JoinRequest.read(f.body()), f.nowNanos()));
        routes.fromPeer(FrameKind.CREDIT, (from, in, now) -> parts.sponsor.credit(from.id, in, now));
        routes.fromAnyNode(
                FrameKind.LOG_ANNOUNCEMENT,
                f -> parts.replicas.onAnnouncement(f.from(), f.path(), LogAnnouncement.read(f.body()), f.nowNanos()));
        routes.fromPeer(FrameKind.CATCH_UP, (from, in, now) -> parts.sponsor.onCatchUp(from.id, now));
        routes.fromAnyNode(
                FrameKind.CRASH_REPORT, f -> parts.crashReports.onForwardedReport(f.from(), f.body(), f.nowNanos()));
        routes.fromPeer(FrameKind.DIRECT, parts.direct::receive);
        routes.fromPeer(FrameKind.SUSPECT, parts.detector::onNotice);
        routes.fromPeer(FrameKind.PAUSE, (from, in, now) -> parts.detector.pauseAnnounced(from, in.getLong(), now));
        routes.fromPeer(FrameKind.AWAY, parts.transportUpdate::announced);
        routes.fromPeer(
                FrameKind.AWAY_HEARD, (from, in, now) -> parts.transportUpdate.acknowledged(from.id, in.getLong()));
        routes.fromPeer(FrameKind.SLOW, (from, in, now) -> parts.backpressure.onNotice(from, in.getByte() != 0, now));
        routes.fromPeer(FrameKind.THROTTLE, parts.backpressure::writesLimited);
        routes.fromPeer(
                FrameKind.MEMBER_REPORT,
                (from, in, now) -> parts.statistics.onReport(from, MemberReport.read(in), now));
        routes.fromPeer(FrameKind.FAILURE, (from, in, now) -> parts.statistics.onFailureReport(from, in.getText()));
        routes.fromPeer(FrameKind.LEAVING, (from, in, now) -> from.announcedLeave());
        routes.fromPeer(FrameKind.FORCE, (from, in, now) -> parts.forcedChange.onFrame(from, ForceFrame.read(in)));
    }

    @Override
    public void endBurst(long now) {
        boolean wasWindowFull = false;
        do {
            if (parts.recovery.hasLog()) {
                parts.recovery.advance();
            }
            parts.stackChange.advance(now);
            parts.stackChange.sendAnswer();
            parts.votes.flush();
            parts.driver.reportPeers(now);
            if (context.isServing()
                    && parts.submissions.hasWaiting()
                    && !parts.backpressure.isThrottled(now)
                    && parts.state.excluded().isEmpty()) {
                parts.driver.submitWaiting(parts.state.ordinal(), now);
                wasWindowFull = parts.submissions.hasWaiting() && !protocolAccepts();
            }
            if (parts.reads.ask(now)) {
                // A member that only reads may tick at the idle rate, which must not delay its suspicions.
                parts.silence.dateSigns(now);
            }
            parts.epochs.flush(now);
        } while (parts.epochs.isEnding());
        parts.storage.burstEnd(parts.state, now);
        if (wasWindowFull) {
            continueIfAlone();
        }
        parts.reads.completeReady();
        parts.sponsor.burstEnd();
        parts.direct.burstEnd(now);
        if (context.isServing()) {
            parts.backpressure.check(now);
        }
    }

    /**
     * Starts another burst if the only member of a group has room in its send window again. Such a member delivers its
     * own blocks at the end of a burst and receives no frames, so its remaining submissions would otherwise wait for
     * the next tick.
     */
    private void continueIfAlone() {
        if (protocolAccepts() && parts.peers.members().isEmpty()) {
            context.executor().wake();
        }
    }

    private boolean protocolAccepts() {
        Protocol protocol = parts.epochs.protocolOrNull();
        return protocol != null && protocol.canSubmit();
    }

    @Override
    public void afterBurst(long now) {
        if (parts.merge.checkExclusion(now)) {
            parts.heartbeats.contactFormerMembers(now);
        }
        parts.reporter.checkStall();
    }

    @Override
    public void deadline(long now) {
        parts.epochs.onDeadline(now);
        parts.models.deadline(now);
        parts.pacer.deadline();
        parts.direct.deadline(now);
    }

    @Override
    public long nextDeadlineNanos() {
        long next = Math.min(parts.models.timers().next(), parts.epochs.nextDeadlineNanos());
        next = Math.min(next, Math.min(parts.pacer.nextDeadlineNanos(), parts.direct.nextDeadlineNanos()));
        return Math.min(next, parts.stackChange.nextDeadlineNanos());
    }

    /**
     * Runs the periodic work of all components. A step may start or end the membership, so the current role is looked
     * up again after such steps.
     */
    @Override
    public void tick(long now, long lateNanos) {
        parts.silence.tick(now, lateNanos);
        parts.sender.tick(now);
        parts.storage.tick(now);
        parts.replicas.tick(now);
        parts.recovery.tick(now).ifPresent(source -> parts.joiner.catchUp(source, now));
        if (context.hasEnded()) {
            return;
        }
        parts.reads.tick(now);
        parts.direct.tick(now);
        parts.crashReports.tick(now);
        parts.forcedChange.tick(now);
        Role before = role.get();
        before.tick(now);
        if (before instanceof Joining && context.isServing()) {
            role.get().tick(now);
        }
        if (!context.hasEnded()) {
            parts.heartbeats.tick(now);
            parts.peers.expire(now);
            parts.paths.tick(now);
            parts.reporter.checkSecurity();
            parts.statistics.tick(now, lateNanos);
        }
    }

    @Override
    public boolean isSettled(long sinceNanos) {
        return context.isServing()
                && parts.state.stalled().isEmpty()
                && parts.submissions.isIdle()
                && !parts.search.isProbing()
                && parts.silence.hasHeardAllSince(sinceNanos);
    }
}
