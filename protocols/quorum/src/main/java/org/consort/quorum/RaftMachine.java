package org.consort.quorum;

import java.util.ArrayList;
import java.util.List;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.Statistics;
import org.consort.View;
import org.consort.VoterId;
import org.consort.internal.InvariantViolation;
import org.consort.spi.MalformedException;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.EpochStart;
import org.consort.spi.protocol.GatedContext;
import org.consort.spi.protocol.UndeliveredTail;
import org.consort.spi.protocol.VoterSet;
import org.jspecify.annotations.Nullable;

/**
 * The Raft state machine of one member. It creates and connects the parts, such as the log, the election and the leader
 * and follower roles, and drives them after each input.
 */
final class RaftMachine {

    private static final long LEAVE_NANOS = 50_000_000L;
    private static final long LEADERLESS_NANOS = 1_000_000_000L;

    final RaftContext context;
    final RaftLog log;
    final TermState term;
    final MemberStatus status;
    final PendingBlocks pendingBlocks;
    final CommitDelivery delivery;
    final Follower follower;
    final ElectionTimer timer;
    final LeaderElection election;
    final ReadIndex reads;
    private final DurableState durable;
    private final StallReport stall;
    private @Nullable Leader leader;
    private @Nullable MembershipChange changes;
    private boolean leaving;

    /**
     * True if this member still has to wake the other members, because they may be quiescent. The leader may have woken
     * only some of them before it failed.
     */
    private boolean owesWake;

    private long leaveDueNanos = Long.MIN_VALUE;
    private long readDueNanos = Long.MAX_VALUE;

    /** @param recovered the records that an earlier process has left on disk, if any */
    RaftMachine(
            QuorumSettings settings, Member self, GatedContext host, EpochStart epochStart, RecoveredState recovered) {
        View view = epochStart.view();
        LogRecords.Head head = recovered.head(epochStart).orElse(null);
        LogBase base = head == null ? baseOf(epochStart, settings) : head.base();
        VoterBinding binding = new VoterBinding(settings.isDurable(), self, base.config());
        durable = new DurableState(host, settings.isDurable());
        log = new RaftLog(base, durable, binding);
        term = new TermState(settings.isDurable());
        status = new MemberStatus();
        MessageSender sender = new MessageSender(host, term, view.timeline());
        Quorum quorum = new Quorum(view, status, settings.isDurable());
        context = new RaftContext(
                self.id(),
                binding.of(self).seat(),
                settings,
                host,
                log,
                term,
                status,
                quorum,
                sender,
                durable,
                binding);
        pendingBlocks = new PendingBlocks(log.ordinalOf(self.id()), log, sender);
        delivery = new CommitDelivery(context, pendingBlocks, view);
        follower = new Follower(context, pendingBlocks, delivery);
        timer = new ElectionTimer(context);
        election = new LeaderElection(context, delivery, timer);
        reads = new ReadIndex(context, delivery);
        stall = new StallReport(context, delivery, LEADERLESS_NANOS);
        if (head == null) {
            delivery.begin(base);
        } else {
            restore(head, recovered);
        }
    }

    private void restore(LogRecords.Head head, RecoveredState recovered) {
        log.begin(head.base(), head.numbers());
        long committed = recovered.replay(log, term, delivery.view());
        if (log.last() < head.delivered()) {
            throw new MalformedException("the records end before the snapshot");
        }
        delivery.begin(log.baseAfter(head.delivered()));
        delivery.commit(committed);
        durable.resume(term, log.last());
    }

    /**
     * Returns the initial log base. All members of a new group or a new epoch start with the same base. A joiner starts
     * right after its view, and learns the rest of its base from the leader.
     */
    private static LogBase baseOf(EpochStart epochStart, QuorumSettings settings) {
        View view = epochStart.view();
        if (epochStart.joins()) {
            return new LogBase(-1, 0, epochStart.nextIndex(), view, VoterConfiguration.NONE);
        }
        if (!settings.isDurable()) {
            return new LogBase(0, 0, epochStart.nextIndex(), view, VoterConfiguration.of(view));
        }
        VoterSet voters = epochStart.voters().ids().isEmpty() ? InitialVoters.of(view) : epochStart.voters();
        return new LogBase(
                0,
                0,
                epochStart.nextIndex(),
                view,
                VoterConfiguration.ofDisks(voters.ids(), List.of(), voters.stage()));
    }

    void begin(List<Block> pending, long nowNanos) {
        pendingBlocks.resume(pending);
        stall.begin(nowNanos);
        if (!durable.isDurable() && !log.base().isUnknown()) {
            open(delivery.view().oldest().id());
        }
        election.begin(nowNanos);
        advance(nowNanos);
    }

    /**
     * Starts the first term as if all members had voted for the oldest member. The epoch thus begins without a round
     * trip, and all logs match because they are empty. With durable storage, a real election is held instead, because a
     * vote must be on disk.
     */
    private void open(MemberId oldest) {
        term.open(oldest, oldest.equals(context.self()));
        follower.begin(term.number());
    }

    boolean accepts(int windowBytes) {
        return !leaving
                && !delivery.isBootstrapping()
                && pendingBlocks.bytes() < windowBytes
                && log.bytes() < context.logLimitBytes()
                && durable.waitingBytes() < context.logLimitBytes();
    }

    /** The leader state of this member; null if it does not lead the current term. */
    @Nullable
    Leader leader() {
        return leader;
    }

    void linkUp(MemberId peer) {
        election.linkUp(peer);
        linkDown(peer);
        if (!term.hasLeader() || term.isLedBy(peer)) {
            follower.retransmit();
            reads.retransmit();
        }
    }

    void linkDown(MemberId peer) {
        Leader now = leader;
        if (now != null) {
            now.linkChanged(peer);
        }
    }

    void admit(Member joiner, long nowNanos) {
        if (!delivery.isMember() && !isInStep()) {
            return;
        }
        MemberId heard = term.leader().orElse(null);
        if (term.isLeading()) {
            status.joins(joiner, nowNanos);
        } else if (heard != null) {
            if (owesWake) {
                wakeAll(nowNanos);
            }
            context.sender().admit(heard, joiner);
        }
    }

    /**
     * Returns true if this process has caught up and is storing the entries of the current term, so that the group
     * would not have to wait for it after admitting it.
     */
    private boolean isInStep() {
        return durable.failureReason().isEmpty() && (leader == null ? follower.hasCaughtUp() : leader.isEstablished());
    }

    void changeVoters(List<VoterId> expected, List<VoterId> wanted, long nowNanos) {
        if (changes != null && durable.isDurable()) {
            changes.request(expected, wanted, nowNanos);
        }
    }

    void leave() {
        leaving = true;
        status.leaves(context.self());
    }

    boolean read(long token, long nowNanos) {
        readDueNanos = Math.min(readDueNanos, nowNanos + context.settings().electionNanos());
        return reads.request(token);
    }

    /** Stores a checkpoint. Returns false if this member does not know yet where its log begins. */
    boolean checkpoint() {
        if (!context.settings().isDurable() || log.base().isUnknown()) {
            return false;
        }
        durable.checkpoint(term, log, delivery);
        return true;
    }

    /** Called when everything that was stored before the sync with this token is stable. */
    void stored(long token) {
        if (!durable.isBegun()) {
            follower.retransmit();
        }
        durable.stored(token);
        Leader now = leader;
        if (now != null) {
            now.stored();
        }
    }

    /**
     * Transfers the leadership if this leader's disk is failing, as soon as the other members have committed an entry
     * without it. Until then, there is no evidence that another leader would do better.
     */
    private void resignIfDiskFails(Leader now) {
        if (!durable.failureReason().isEmpty() && delivery.committed() > durable.stable()) {
            now.bestSuccessor().ifPresent(successor -> context.sender().plain(successor.id(), MessageKind.TIMEOUT_NOW));
            term.stepDown();
        }
    }

    void replicas(List<Member> present) {
        List<Member> added = present.stream()
                .filter(replica -> !context.binding().isReplica(replica.id()))
                .toList();
        log.replicas(present);
        status.replicasChanged();
        added.forEach(replica -> linkUp(replica.id()));
    }

    /** Runs the state machine until it can make no further progress. Called after every input. */
    void advance(long nowNanos) {
        if (!context.host().isOut()) {
            step(nowNanos);
            assert context.host().isOut() || invariantsHold();
        }
        if (durable.isDurable() && (context.host().isOut() || context.host().isOver())) {
            // Write the commit position now, because the host may not call flush again.
            durable.flush(term, delivery.committed());
        }
    }

    /**
     * Checks how the parts have to agree after each input, and returns true or throws. It visits every follower, so it
     * runs only if the JVM's assertions are enabled.
     */
    private boolean invariantsHold() {
        long committed = delivery.committed();
        long delivered = delivery.delivered();
        InvariantViolation.check(
                log.base().position() <= delivered,
                "the log begins after %d, but is delivered up to %d",
                log.base().position(),
                delivered);
        InvariantViolation.check(
                delivered <= committed, "delivered up to %d, committed up to %d", delivered, committed);
        InvariantViolation.check(
                committed <= log.last(), "committed up to %d, but the log ends at %d", committed, log.last());
        InvariantViolation.check(
                log.lastTerm() <= term.number(), "an entry of term %d in term %d", log.lastTerm(), term.number());
        InvariantViolation.check(
                log.view().number() >= delivery.view().number(),
                "the log ends in view %d, but view %d is delivered",
                log.view().number(),
                delivery.view().number());
        InvariantViolation.check(
                log.bytes() >= 0 && pendingBlocks.bytes() >= 0,
                "%d bytes in the log, %d pending",
                log.bytes(),
                pendingBlocks.bytes());
        InvariantViolation.check(
                !durable.isDurable() || durable.stable() <= log.last(),
                "stable up to %d, but the log ends at %d",
                durable.stable(),
                log.last());
        InvariantViolation.check(
                term.isLeading() == term.isLedBy(context.self()), "the role and the leader of the term disagree");
        InvariantViolation.check(term.isLeading() == (leader != null), "the state of a leader does not match the role");
        if (leader != null) {
            leader.checkInvariants();
        }
        return true;
    }

    private void step(long nowNanos) {
        if (owesWake && needsLeader()) {
            wakeAll(nowNanos);
        } else if (!term.hasLeader()) {
            timer.resume(nowNanos);
        }
        election.tick(nowNanos);
        updateRole(nowNanos);
        Leader now = leader;
        if (now != null) {
            now.tick(nowNanos);
            resignIfDiskFails(now);
            updateRole(nowNanos);
        }
        pendingBlocks.deliverBestEffort(delivery);
        View before = delivery.view();
        boolean more = true;
        while (more && !context.host().isOut()) {
            more = lead(nowNanos) | delivery.advance();
        }
        if (!context.host().isOut()) {
            updateRole(nowNanos);
            notifyRemoved(before, nowNanos);
            leaveIfAlone();
            retryReads(nowNanos);
            stall.update(follower.leaderIsStuck(), obstacle(), nowNanos);
            compact();
        }
    }

    /** Suspends the election timer, because the leader has announced that it is idle and is stopping its heartbeats. */
    void quiesce() {
        timer.suspend();
        owesWake = true;
    }

    /** Ends quiescence: the leader sends heartbeats again, and a follower expects them. */
    void wake(long nowNanos) {
        if (leader != null) {
            leader.wake();
        } else if (timer.resume(nowNanos) && term.hasLeader()) {
            context.sender().plain(term.leader().orElseThrow(), MessageKind.WAKE);
        }
    }

    private boolean needsLeader() {
        return pendingBlocks.bytes() > 0
                || !reads.isEmpty()
                || leaving
                || !durable.failureReason().isEmpty();
    }

    /**
     * Ends quiescence at all voters. All of them have to monitor the leader again, because another voter may be the
     * first that is able to replace a failed leader.
     */
    private void wakeAll(long nowNanos) {
        owesWake = false;
        timer.resume(nowNanos);
        for (Voter voter : log.config().all()) {
            if (voter.seat() != context.seat()) {
                context.sender().plain(voter.id(), MessageKind.WAKE);
            }
        }
    }

    /**
     * Discards the entries that all members hold. This runs before the host asks whether this member accepts more
     * blocks, because it may free room in the log.
     */
    private void compact() {
        Leader now = leader;
        if (now != null) {
            now.compact();
        } else if (term.hasLeader()) {
            follower.compact();
        }
    }

    /**
     * Sends all pending messages at the end of a burst. Votes, vote requests and a leader's entries depend on the
     * current term, so they are held back until the term is stable on disk (§3.8). A follower does not wait for its
     * first snapshot to become stable; see {@link Follower#held}.
     */
    void burstEnd(long nowNanos) {
        durable.sync(term, delivery.committed(), nowNanos);
        Leader now = leader;
        MemberId heard = term.leader().orElse(null);
        if (durable.isTermStable()) {
            election.burstEnd();
        } else if (now != null || durable.isBegun()) {
            return;
        }
        if (now != null) {
            reads.lead(now);
            now.replicate(stall.isStalled(), nowNanos);
        } else if (heard != null) {
            if (follower.matchesLeader()) {
                pendingBlocks.sendTo(heard);
                reads.sendTo(heard);
            }
            sendLeave(heard, nowNanos);
            follower.burstEnd(heard);
        }
        reads.advance();
    }

    long nextDeadlineNanos() {
        Leader now = leader;
        long next = now == null ? election.nextDeadlineNanos() : now.nextDeadlineNanos();
        next = Math.min(next, readDueNanos);
        next = Math.min(next, durable.nextDeadlineNanos());
        return requestsLeave() ? Math.min(next, leaveDueNanos) : next;
    }

    Statistics statistics(int windowBytes) {
        Statistics.Builder all = Statistics.builder();
        all.put("quorum.role", term.role().name().toLowerCase(java.util.Locale.ROOT));
        all.put("quorum.term", term.untagged(term.number()));
        all.put("quorum.leader", term.leader().map(MemberId::toString).orElse("none"));
        // Without a leader, this member has to assume that the joiner in its last view has a vote.
        VoterConfiguration config = term.hasLeader() ? log.config() : log.nextConfig();
        all.put("quorum.voters", VoterConfiguration.names(config.voters()));
        all.put("quorum.voters.former", VoterConfiguration.names(config.former()));
        all.put("quorum.last.term", term.untagged(log.lastTerm()));
        all.put("quorum.last.position", log.last());
        all.put("quorum.committed", delivery.committed());
        all.put("quorum.kept.bytes", log.bytes());
        all.put("quorum.window.used.bytes", pendingBlocks.bytes());
        all.put("quorum.window.bytes", windowBytes);
        all.put("quorum.resent.blocks", leader == null ? 0 : leader.resent);
        return all.build();
    }

    /**
     * Returns the undelivered end of the log, ranked by its last term and position. Among the reachable members, a
     * member that could win an election holds every committed entry that any of them holds (§3.6.1).
     */
    UndeliveredTail salvage() {
        if (delivery.isWitness()) {
            // A witness has skipped entries, so its log does not continue its state. It gets the same rank as a joiner
            // whose log has no base yet.
            return new UndeliveredTail(List.of(0L, -1L), List.of());
        }
        List<UndeliveredTail.Entry> entries = new ArrayList<>();
        for (long position = Math.max(delivery.delivered(), log.base().position()) + 1;
                position <= log.last();
                position++) {
            EntryContent content = log.at(position).content();
            if (content instanceof EntryContent.BlockEntry blockEntry) {
                entries.add(new UndeliveredTail.Ordered(blockEntry.block()));
            } else if (content instanceof EntryContent.ViewEntry viewEntry) {
                entries.add(new UndeliveredTail.Entered(viewEntry.view()));
            }
        }
        return new UndeliveredTail(List.of(log.lastTerm(), log.last()), entries);
    }

    void close() {
        pendingBlocks.clear();
        log.clear();
    }

    private boolean lead(long nowNanos) {
        Leader now = leader;
        MembershipChange how = changes;
        if (now == null || how == null || !term.isLeading()) {
            return false;
        }
        how.transferLeadership(leaving && pendingBlocks.isAllInLog(), nowNanos);
        return now.appendOwn() | now.commit() | how.step(nowNanos);
    }

    /**
     * Creates or discards the leader state when this member's role has changed, and discards what was recorded about an
     * earlier leader's log.
     */
    private void updateRole(long nowNanos) {
        Leader now = leader;
        if (now != null && (!term.isLeading() || now.term() != term.number())) {
            leader = null;
            changes = null;
            owesWake = true;
            reads.forgetOthers();
            follower.forget();
            election.shortenTimeout(nowNanos);
        }
        if (leader == null && term.isLeading()) {
            Leader made = new Leader(context, pendingBlocks, delivery, timer, nowNanos);
            leader = made;
            changes = new MembershipChange(context, delivery, made);
            reads.forgetOthers();
        }
    }

    private String obstacle() {
        MembershipChange now = changes;
        return now == null ? "" : now.obstacle();
    }

    /**
     * Makes a leader tell the members that it has just removed. This can't wait until the end of the burst, or until
     * they ask, because the remaining members may have left by then. {@code GONE} follows the commit position, so it
     * only affects a member that could not be sent the whole log.
     */
    private void notifyRemoved(View before, long nowNanos) {
        Leader now = leader;
        View view = delivery.view();
        if (now == null || view.number() == before.number() || !durable.isTermStable()) {
            return;
        }
        List<MemberId> removed = before.members().stream()
                .map(Member::id)
                .filter(id -> !view.contains(id) && !status.isCrashed(id))
                .toList();
        if (!removed.isEmpty()) {
            now.replicate(stall.isStalled(), nowNanos);
            removed.forEach(id -> context.sender().gone(id, view.number()));
        }
    }

    private void leaveIfAlone() {
        if (!leaving) {
            return;
        }
        if (delivery.view().size() == 1 && log.view().size() == 1 || isOnlyFixedVoter()) {
            context.host()
                    .excluded(delivery.isWitness() ? CommitDelivery.LEFT_OUT : "this member left as the last member");
        } else if (hasTooFewVoters()) {
            context.host().excluded("this member left, and too few voters are running to commit a view");
        }
    }

    /**
     * Returns true if so many fixed voters have left or are proven dead that no view can be committed. This member then
     * leaves without a view change, and the group later resumes from the logs.
     */
    private boolean hasTooFewVoters() {
        if (!durable.isDurable() || !delivery.isMember() || log.base().isUnknown()) {
            return false;
        }
        List<Voter> running = log.config().all().stream()
                .filter(voter -> !status.isCrashed(voter.id()))
                .toList();
        return !context.quorum().of(log.config(), seat -> VoterConfiguration.has(running, seat));
    }

    /**
     * Returns true if this member is the leader and the only fixed voter, and all of its blocks are delivered. No other
     * member could take over from it, so it leaves without a view change.
     */
    private boolean isOnlyFixedVoter() {
        return durable.isDurable()
                && term.isLeading()
                && log.config().withAbsent().size() == 1
                && log.config().has(context.seat())
                && pendingBlocks.bytes() == 0;
    }

    /**
     * Returns true if this member wants to leave and may now ask the leader to remove it. Its own blocks must be in the
     * log and, as for every message, its term must be stable. If these conditions were not checked here, the deadline
     * for the request would remain due continuously.
     */
    private boolean requestsLeave() {
        return leaving
                && leader == null
                && term.hasLeader()
                && durable.isTermStable()
                && follower.matchesLeader()
                && pendingBlocks.isAllInLog();
    }

    private void sendLeave(MemberId heard, long nowNanos) {
        if (requestsLeave() && nowNanos >= leaveDueNanos) {
            leaveDueNanos = nowNanos + LEAVE_NANOS;
            context.sender().leave(heard, pendingBlocks.last());
        }
    }

    private void retryReads(long nowNanos) {
        if (nowNanos >= readDueNanos) {
            reads.retransmit();
            readDueNanos = reads.isEmpty()
                    ? Long.MAX_VALUE
                    : nowNanos + context.settings().electionNanos();
        }
    }
}
