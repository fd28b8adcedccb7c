package org.consort.quorum;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consort.Member;
import org.consort.View;
import org.consort.VoterId;
import org.consort.spi.protocol.VoterSet;
import org.consort.spi.protocol.VoterSet.Stage;

/**
 * Runs at the leader and changes the group's members and voters, one step at a time, with one log entry for each step.
 * In an in-memory group, every voter is a member, so a member loses its vote before it is removed from the view. In a
 * durable group, the voters are fixed, and members join and leave without changing the voters.
 */
final class MembershipChange {

    private static final long PROBE_NANOS = 2_000_000_000L;

    private final RaftContext context;
    private final RaftLog log;
    private final MemberStatus status;
    private final CommitDelivery delivery;
    private final Leader leader;
    private long transferUntilNanos = Long.MIN_VALUE;
    private long restUntilNanos = Long.MIN_VALUE;
    private long timeoutNowDueNanos = Long.MIN_VALUE;
    private long settledAt = -1;
    private long settledStatus = -1;
    private String obstacle = "";

    /**
     * The position of a no-op entry whose acknowledgements show which members' disks work. The same entry is used again
     * if the request to change the voters is repeated before {@link #probeUntilNanos}.
     */
    private long probeAt;

    private long probeUntilNanos = Long.MIN_VALUE;

    MembershipChange(RaftContext context, CommitDelivery delivery, Leader leader) {
        this.context = context;
        this.log = context.log();
        this.status = context.status();
        this.delivery = delivery;
        this.leader = leader;
    }

    /** Returns the reason why a necessary change can't be made, or an empty string if no change is blocked. */
    String obstacle() {
        return obstacle;
    }

    /** Takes the next step, if one is due. Returns true if something was appended. */
    boolean step(long nowNanos) {
        long newest = Math.max(log.viewAt(), log.configAt());
        boolean settled = settledAt == newest && settledStatus == status.changes();
        return !settled && mayChange() && step(newest, nowNanos);
    }

    private boolean mayChange() {
        return leader.isEstablished()
                && Math.max(log.viewAt(), log.configAt()) <= delivery.committed()
                && !mayHaveEnded();
    }

    /** See {@link org.consort.spi.protocol.DurableProtocol#changeVoters}. */
    void request(List<VoterId> expected, List<VoterId> wanted, long nowNanos) {
        VoterSet now = log.storedConfig().disks();
        if (!mayChange()
                || log.config().isJoint()
                || !now.ids().equals(expected)
                || now.equals(new VoterSet(wanted, Stage.FIXED))) {
            return;
        }
        // First check with a no-op entry that enough disks work. A joint configuration can't be withdrawn, so it would
        // block the group if too few disks could store it.
        if (nowNanos > probeUntilNanos) {
            leader.append(EntryContent.NoOp.AT_ALL);
            probeAt = log.last();
        }
        probeUntilNanos = nowNanos + PROBE_NANOS;
        VoterConfiguration joint = log.bound(VoterConfiguration.ofDisks(wanted, expected, Stage.FIXED));
        if (context.quorum().of(joint, voter -> voter == context.seat() || leader.matched(voter) >= probeAt)
                && beginFixedTransition(wanted, Stage.FIXED)) {
            probeUntilNanos = Long.MIN_VALUE;
        }
    }

    /**
     * Starts the transition to a new set of fixed voters, if the added voters have caught up. Returns true if the
     * transition was started.
     */
    private boolean beginFixedTransition(List<VoterId> wanted, Stage stage) {
        List<VoterId> now = log.storedConfig().disks().ids();
        for (VoterId voter : wanted) {
            if (!now.contains(voter)
                    && voter.memberOf(log.view())
                            .filter(member -> !mustBeRemoved(member) && hasBegun(member))
                            .isEmpty()) {
                return false;
            }
        }
        VoterConfiguration joint = VoterConfiguration.ofDisks(wanted, now, stage);
        if (!isAvailable(log.bound(joint))) {
            return false;
        }
        leader.append(new EntryContent.ConfigurationEntry(joint));
        return true;
    }

    private boolean isAvailable(VoterConfiguration config) {
        return context.quorum().of(config, new AvailableVoters(config, delivery));
    }

    /**
     * Takes the next step with fixed voters. Returns true if a later step may be due although no member's status has
     * changed.
     */
    private boolean stepFixed(long nowNanos) {
        VoterConfiguration stored = log.storedConfig();
        List<VoterId> voters = stored.settled().disks().ids();
        if (stored.isJoint()) {
            Stage stage = InitialVoters.areComplete(voters, log.view()) ? Stage.FIXED : stored.stage();
            leader.append(new EntryContent.ConfigurationEntry(VoterConfiguration.ofDisks(voters, List.of(), stage)));
            return true;
        }
        if (!log.config().has(context.seat())) {
            // This leader has committed its own removal from the voters (§4.2.2).
            leader.bestSuccessor()
                    .ifPresent(successor -> context.sender().plain(successor.id(), MessageKind.TIMEOUT_NOW));
            context.term().stepDown();
            return false;
        }
        boolean waits = false;
        for (Member member : stored.stage() != Stage.FIXED ? log.view().members() : List.<Member>of()) {
            if (InitialVoters.lack(voters, member.name(), log.view())) {
                waits = true;
                List<VoterId> more = new ArrayList<>(voters);
                more.add(VoterId.of(member));
                if (beginFixedTransition(more, stored.stage())) {
                    return true;
                }
            }
        }
        if (isAvailable(log.config()) && (delivery.isMember() || admitsFollowers(nowNanos))) {
            changeView(nowNanos);
        }
        return waits;
    }

    /**
     * Returns true if the log is on disk, and a committed entry may have ended the epoch. The membership must not
     * change then, because the members as of that entry are in the next epoch, and need the rest of this log to begin
     * it.
     */
    private boolean mayHaveEnded() {
        return context.durable().isDurable()
                && (context.host().isShut() || context.host().isOver() || delivery.delivered() < delivery.committed());
    }

    private boolean step(long newest, long nowNanos) {
        long before = log.last();
        boolean waits = context.durable().isDurable() ? stepFixed(nowNanos) : stepInMemory(nowNanos);
        boolean any = log.last() > before;
        settledAt = any || waits ? -1 : newest;
        settledStatus = status.changes();
        return any;
    }

    private boolean stepInMemory(long nowNanos) {
        if (log.config().isJoint()) {
            leader.append(new EntryContent.ConfigurationEntry(settled(log.config())));
        } else {
            changeVoters();
        }
        if (!log.config().isJoint()) {
            changeView(nowNanos);
        }
        return log.config().voters().size() != log.view().size();
    }

    /**
     * Returns the configuration that follows a joint configuration. Members that lose their votes leave the view in the
     * same step. If one of those members is no longer due for removal, the change is reverted and all members keep
     * their votes. That member would otherwise stay in the view without a vote, and the group would depend on fewer
     * members than it has.
     */
    private VoterConfiguration settled(VoterConfiguration joint) {
        for (Member member : log.view().members()) {
            int ordinal = member.ordinal();
            boolean loses =
                    VoterConfiguration.has(joint.former(), ordinal) && !VoterConfiguration.has(joint.voters(), ordinal);
            if (loses && !mustBeRemoved(member)) {
                return new VoterConfiguration(joint.former(), List.of());
            }
        }
        return joint.settled();
    }

    /** Transfers the leadership if this member wants to leave (§3.10). */
    void transferLeadership(boolean leaves, long nowNanos) {
        if (!leaves || nowNanos < restUntilNanos || !context.log().config().has(context.seat())) {
            return;
        }
        Optional<Progress> successor = leader.bestSuccessor();
        if (successor.isEmpty() || !leader.isEstablished()) {
            return;
        }
        if (!leader.isClosed()) {
            leader.close(true);
            transferUntilNanos = nowNanos + context.settings().electionNanos();
        } else if (nowNanos >= transferUntilNanos) {
            leader.close(false);
            restUntilNanos = nowNanos + context.settings().electionNanos();
            return;
        }
        if (successor.get().matched() == log.last() && nowNanos >= timeoutNowDueNanos) {
            timeoutNowDueNanos = nowNanos + context.heartbeatNanos();
            context.sender().plain(successor.get().id(), MessageKind.TIMEOUT_NOW);
        }
    }

    /**
     * Starts a change of the voters, which must precede the change of the view. A member that wants to leave keeps its
     * vote if the other members could not continue without it. Because that member is still running, the group keeps
     * ordering blocks, and the member can leave once another member has joined.
     */
    private void changeVoters() {
        VoterConfiguration config = log.config();
        obstacle = "";
        List<Voter> next = voters(config, true);
        if (isOf(config, next) || beginTransition(config, next)) {
            return;
        }
        List<Voter> withLeavers = voters(config, false);
        boolean isEnough = isOf(config, withLeavers) || beginTransition(config, withLeavers);
        obstacle = isEnough ? "" : "too few voters would remain to continue";
    }

    private List<Voter> voters(VoterConfiguration config, boolean leaversGo) {
        List<Voter> next = new ArrayList<>();
        for (Member member : log.view().members()) {
            boolean votes = config.has(member.ordinal());
            boolean isOut = leaversGo ? mustBeRemoved(member) : isGone(member);
            if (!isOut && (votes || !leader.hasLaggingVoter() && hasBegun(member))) {
                next.add(new Voter(member.ordinal(), member.id()));
            }
        }
        return next;
    }

    private boolean isOf(VoterConfiguration config, List<Voter> next) {
        boolean same = true;
        for (Member member : log.view().members()) {
            same &= config.has(member.ordinal()) == next.contains(new Voter(member.ordinal(), member.id()));
        }
        return same;
    }

    /**
     * Starts the transition to new voters by appending a joint configuration. Returns false if the new voters or the
     * old voters can't form a quorum.
     */
    private boolean beginTransition(VoterConfiguration config, List<Voter> next) {
        VoterConfiguration joint = config.joinedBy(next);
        if (!context.quorum().allows(next, config) || !isAvailable(joint)) {
            return false;
        }
        leader.append(new EntryContent.ConfigurationEntry(joint));
        return true;
    }

    /**
     * Queues the followers of a restarted leader for admission, and returns true, once that leader has requested its
     * own admission. The leader and its followers enter the view together, so that a group that was down continues with
     * a quorum of new members.
     */
    private boolean admitsFollowers(long nowNanos) {
        if (status.joiners(List.of(), nowNanos).stream().noneMatch(this::isSelf)) {
            return false;
        }
        for (Member replica : context.binding().replicas()) {
            if (leader.isFollowedBy(replica.id())) {
                status.joins(replica, nowNanos);
            }
        }
        return true;
    }

    private void changeView(long nowNanos) {
        View view = log.view();
        List<Member> members = new ArrayList<>();
        for (Member member : view.members()) {
            if (!mustBeRemoved(member)
                    || !context.durable().isDurable() && log.config().has(member.ordinal())) {
                members.add(member);
            }
        }
        int stay = members.size();
        int nextOrdinal = view.nextOrdinal();
        for (Member joiner : status.hasJoiners() ? status.joiners(members, nowNanos) : List.<Member>of()) {
            // Do not admit a member that is being removed. The request to admit it is stale.
            boolean known = view.contains(joiner.id()) || delivery.view().contains(joiner.id());
            if (members.size() < VoterConfiguration.VOTER_LIMIT && !known && mayAdd(joiner, members, stay)) {
                members.add(new Member(nextOrdinal++, joiner.id(), joiner.addresses(), joiner.properties()));
            }
        }
        if (!members.isEmpty() && (members.size() != stay || stay != view.size())) {
            View next = new View(
                    view.timeline(),
                    view.number() + 1,
                    log.nextIndex(),
                    view.policy(),
                    view.quorumOf(),
                    nextOrdinal,
                    members);
            leader.append(new EntryContent.ViewEntry(next));
        }
    }

    /**
     * Returns true if the joiner may be added to the next view. With a log in memory, members join one at a time,
     * because each joiner becomes a voter with its view. Any majority before the view then intersects any majority
     * after it (§4.1).
     */
    private boolean mayAdd(Member joiner, List<Member> members, int stay) {
        if (context.durable().isDurable()) {
            return true;
        }
        List<Voter> next = new ArrayList<>(log.config().voters());
        next.add(new Voter(log.view().nextOrdinal(), joiner.id()));
        // The view is not committed until all voters hold it, so a silent voter would block the group until it is
        // suspected.
        return members.size() == stay
                && !leader.hasSilentVoter()
                && next.size() == stay + 1
                && context.quorum().allows(next, log.config());
    }

    /**
     * Returns true if a member must be removed, because it is suspected, dead, replaced or leaving. The leader never
     * removes itself; it transfers the leadership first.
     */
    private boolean mustBeRemoved(Member member) {
        return isGone(member) || !isSelf(member) && status.isLeaving(member.id());
    }

    private boolean isGone(Member member) {
        return !isSelf(member)
                && (delivery.isGone(member.id()) || context.binding().isReplaced(member));
    }

    private boolean isSelf(Member member) {
        return member.id().equals(context.self());
    }

    /**
     * Returns true if a member's log has been initialized and includes the last view. The member may still lack the
     * newest entries, because under constant load it never has all of them.
     */
    private boolean hasBegun(Member member) {
        return isSelf(member) || leader.matched(context.binding().of(member).seat()) >= log.viewAt();
    }
}
