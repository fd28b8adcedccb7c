package org.consort.host.member;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.consort.MemberId;
import org.consort.View;
import org.consort.VoterId;
import org.consort.host.base.wire.Heartbeat;
import org.consort.host.base.wire.LogStatus;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.context.MembershipListener;
import org.consort.host.kernel.epochs.LogStore;
import org.consort.host.kernel.membership.Heartbeats;
import org.consort.host.kernel.peers.Peers;
import org.consort.host.kernel.state.GroupState;

/**
 * Tracks which members of a durable group have their logs on disk. A voter counts as missing until its heartbeats
 * report that its log is on disk, because it neither votes nor commits before that. After a stack change, the new epoch
 * needs a sync to reach the disk. So a log that has been on disk may be reported as unwritten for one suspicion timeout
 * before its voter counts as missing again. Runs on the group's thread.
 */
final class MemberLogs implements MembershipListener {

    /**
     * The latest log status of one member.
     *
     * @param countsUntilNanos the time at which the member's vote stops counting
     */
    private record Report(LogStatus status, long countsUntilNanos, long snapshotNanos) {}

    private static final Report NONE = new Report(LogStatus.UNWRITTEN, Long.MIN_VALUE, 0);

    private final MemberContext context;
    private final GroupState state;
    private final Peers peers;
    private final LogStore storage;
    private final Heartbeats heartbeats;
    private final Map<MemberId, Report> reports = new HashMap<>();

    MemberLogs(MemberContext context, GroupState state, Peers peers, LogStore storage, Heartbeats heartbeats) {
        this.context = context;
        this.state = state;
        this.peers = peers;
        this.storage = storage;
        this.heartbeats = heartbeats;
    }

    /**
     * Records the log status in a heartbeat. The sender need not be in this node's view yet, and this node need not be
     * a member yet.
     */
    void onHeartbeat(MemberId from, Heartbeat heartbeat, long nowNanos) {
        if (heartbeat.copy().isMember()) {
            update(from, heartbeat.log(), TimeUnit.MILLISECONDS.toNanos(heartbeat.snapshotMillis()), nowNanos);
        }
    }

    @Override
    public void joined(View view) {
        tick(context.now());
    }

    /**
     * Sends heartbeats at once if the view has a new member, because that member counts this member as missing until it
     * has received a heartbeat.
     */
    @Override
    public void viewInstalled(View view, View before, List<String> lost) {
        if (state.isDurable() && view.nextOrdinal() > before.nextOrdinal()) {
            heartbeats.sendNow();
        }
    }

    /**
     * Updates this member's own log status, and sends heartbeats at once if it has changed. Called at every tick while
     * this node is a member.
     */
    void tick(long nowNanos) {
        if (update(context.self(), storage.status(), 0, nowNanos) && state.isDurable()) {
            heartbeats.sendNow();
        }
    }

    /** Records a member's log status, and returns true if it has changed. */
    private boolean update(MemberId member, LogStatus status, long snapshotNanos, long nowNanos) {
        Report last = reports.getOrDefault(member, NONE);
        if (status == last.status()) {
            reports.replace(member, new Report(status, last.countsUntilNanos(), snapshotNanos));
            return false;
        }
        reports.keySet().removeIf(id -> !id.equals(context.self()) && peers.find(id) == null);
        long graceNanos = context.settings().timing().suspicionNanos();
        reports.put(
                member,
                new Report(
                        status, status == LogStatus.UNWRITTEN ? nowNanos + graceNanos : Long.MAX_VALUE, snapshotNanos));
        return true;
    }

    /** Returns the voters that are not in the view, or whose logs are not on disk. */
    List<VoterId> missingVoters(long nowNanos) {
        if (state.voters().ids().isEmpty()) {
            return List.of();
        }
        return state.voters().ids().stream()
                .filter(voter -> nowNanos >= reportOf(voter).countsUntilNanos())
                .toList();
    }

    /**
     * Returns true if a majority of the voters, not counting this member, is reachable and keeps up with the writes.
     *
     * @param snapshotLimitNanos a voter counts only if its last snapshot took no longer than this
     */
    boolean doOthersKeepUp(long snapshotLimitNanos) {
        List<VoterId> voters = state.voters().ids();
        long others = peers.members().stream()
                .filter(peer -> !peer.isGone() && !peer.isSuspected())
                .filter(peer -> reports.getOrDefault(peer.id, NONE).status() == LogStatus.WRITTEN)
                .filter(peer -> reports.getOrDefault(peer.id, NONE).snapshotNanos() <= snapshotLimitNanos)
                .flatMap(peer -> state.view().member(peer.id.name()).stream())
                .filter(member -> voters.contains(VoterId.of(member)))
                .count();
        return others > voters.size() / 2;
    }

    private Report reportOf(VoterId voter) {
        return voter.memberOf(state.view())
                .map(member -> reports.getOrDefault(member.id(), NONE))
                .orElse(NONE);
    }
}
