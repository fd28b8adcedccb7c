package org.consort.quorum;

import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.internal.InvariantViolation;
import org.consort.spi.Frame;
import org.consort.spi.transport.Channel;

/**
 * The leader role of Raft for one term. It appends submitted blocks to the log, replicates the log to all members, and
 * advances the commit position (§3.5).
 */
final class Leader implements VotePredicate {

    /**
     * The number of heartbeats that a silent member is granted beyond its response timeout before the leader complains
     * about it, because an exclusion costs more than an election. A member that has never responded to this leader gets
     * no grace period, because the clients have already waited for the election.
     */
    private static final int GRACE_BEATS = 2;

    /**
     * The group becomes quiescent, which means that the leader stops its heartbeats, after this many consecutive
     * heartbeats without any activity.
     */
    private static final int IDLE_BEATS = 4;

    private final RaftContext context;
    private final RaftLog log;
    private final PendingBlocks pending;
    private final CommitDelivery delivery;
    private final ReplicationTargets targets = new ReplicationTargets();
    private final long term;
    private final long first;
    private final LeaderHeartbeats heartbeats;
    private final ReplicationWindow window;
    private long seenChanges = -1;
    private long threshold;
    private long round;
    private long seenEvents;
    private int idleBeats;
    private boolean closed;
    private boolean hasRefusedBlocks;
    /** How many entries had to be sent again in this term. */
    long resent;

    /**
     * Starts the term by appending a no-op entry. Entries of earlier terms can be committed only together with that
     * entry (§3.6.2, §6.4).
     */
    Leader(RaftContext context, PendingBlocks pending, CommitDelivery delivery, ElectionTimer timer, long nowNanos) {
        this.context = context;
        this.log = context.log();
        this.pending = pending;
        this.delivery = delivery;
        this.term = context.term().number();
        this.heartbeats = new LeaderHeartbeats(context, targets, timer, nowNanos);
        refresh();
        InvariantViolation.check(
                log.lastTerm() < term, "term %d begins after an entry of term %d", term, log.lastTerm());
        log.append(term, EntryContent.NoOp.AT_ALL);
        first = log.last();
        window = new ReplicationWindow(log, delivery.committed());
        window.releaseAll();
    }

    /** Returns the term in which this member is the leader. */
    long term() {
        return term;
    }

    /**
     * Returns true if this leader has committed an entry of its own term. Only then is its commit position guaranteed
     * to be up to date.
     */
    boolean isEstablished() {
        return delivery.committed() >= first;
    }

    /**
     * Stops accepting blocks if the argument is true. Otherwise accepts blocks again, and asks the members to resend
     * the blocks that were dropped.
     */
    void close(boolean closes) {
        if (closed && !closes) {
            requestResend();
        }
        closed = closes;
    }

    /**
     * Called when more records have become stable. If the disk has caught up, asks the members to resend the blocks
     * that this leader has refused.
     */
    void stored() {
        if (hasRefusedBlocks && context.durable().waitingBytes() <= context.logLimitBytes() / 2) {
            hasRefusedBlocks = false;
            requestResend();
        }
    }

    private void requestResend() {
        for (Progress other : targets) {
            context.sender().plain(other.id(), MessageKind.RESEND);
        }
    }

    boolean isClosed() {
        return closed;
    }

    /**
     * Appends this member's own pending blocks, and returns true if there were any. Appends nothing after a view that
     * removes this member, although this leader may still have to commit that view.
     */
    boolean appendOwn() {
        return !closed && log.view().contains(context.self()) && pending.append(delivery, term);
    }

    /** Appends a log entry that is not a block of messages, such as a view or a no-op. */
    void append(EntryContent content) {
        InvariantViolation.check(
                context.term().number() == term,
                "the leader of term %d appends in term %d",
                term,
                context.term().number());
        log.append(term, content);
        window.releaseAll();
        refresh();
    }

    /**
     * Appends the blocks that another member has submitted, in the order of their sequence numbers. Duplicates are
     * skipped, and a gap causes a request to resend.
     */
    void submitted(MemberId from, List<EntryContent.BlockEntry> blocks) {
        int origin = log.ordinalOf(from);
        Progress other = targets.find(from);
        if (other != null) {
            heartbeats.submitted(other);
        }
        if (context.durable().waitingBytes() > context.logLimitBytes()) {
            hasRefusedBlocks = true;
            return;
        }
        if (closed || origin < 0) {
            return;
        }
        for (EntryContent.BlockEntry blockEntry : blocks) {
            long last = log.lastNumber(origin);
            if (blockEntry.number() == last + 1) {
                delivery.onAppended(log.append(term, blockEntry));
            } else if (blockEntry.number() > last + 1) {
                context.sender().plain(from, MessageKind.RESEND);
                return;
            }
        }
    }

    /** Handles a member's acknowledgement that it holds all entries up to a position; see {@link Progress#hasLog}. */
    void appended(MemberId from, long upTo, long answeredRound, boolean hasLog) {
        Progress other = targets.find(from);
        if (other != null && upTo <= log.last()) {
            heartbeats.recordContact(other);
            other.appended(upTo, answeredRound, log);
            other.hasLog = hasLog;
        }
    }

    /**
     * Handles a member's refusal of entries, which means that its log differs from the leader's log after the member's
     * commit position.
     */
    void refused(MemberId from, long committedThere) {
        Progress other = targets.find(from);
        if (other != null && committedThere <= log.last()) {
            heartbeats.recordContact(other);
            other.refused(Math.max(committedThere, log.base().position()));
            if (committedThere < log.base().position() && other.rejectsAllAppends()) {
                other.failed(false);
                handleLogGap(from, "has the log up to " + committedThere);
            }
        }
    }

    /**
     * Handles a member that lacks entries that this leader does not have either, because they precede its join. If an
     * older member may have the entries, the leadership is transferred to that member. Otherwise the lagging member has
     * to rejoin. It first becomes a witness, because its own vote may be needed to commit its removal. A node with a
     * log on disk fetches a snapshot instead.
     */
    private void handleLogGap(MemberId to, String what) {
        if (context.durable().isDurable()) {
            context.sender().skip(to, log.base(), log.numbersAt(log.base().position()));
            return;
        }
        Progress successor = null;
        for (Progress other : targets) {
            boolean older = other.seat() < (successor == null ? context.seat() : successor.seat());
            if (older && isEligibleSuccessor(other) && !other.refuses() && other.matched() >= delivery.committed()) {
                successor = other;
            }
        }
        if (successor != null) {
            context.sender().plain(successor.id(), MessageKind.TIMEOUT_NOW);
            context.term().stepDown();
            context.host()
                    .complain(
                            to,
                            "it " + what + ", but the leader has the log only from "
                                    + log.base().position());
        } else {
            context.sender().skip(to, log.base(), log.numbersAt(log.base().position()));
            context.status().leaves(to);
        }
    }

    /** Handles a HELLO message, in which a member reports that its log has no base yet, or that it has no leader. */
    void onHello(MemberId from, long viewNumber) {
        Progress other = targets.find(from);
        if (other == null) {
            return;
        }
        heartbeats.recordContact(other);
        long begun = log.find(viewNumber);
        if (other.matched() < 0 && begun >= 0) {
            context.sender().base(from, log.baseAt(begun), log.numbersAt(begun));
        } else {
            other.requestResponse();
            other.onHello();
            boolean isBefore = viewNumber <= log.base().view().number();
            if (isBefore && other.matched() < 0 && other.rejectsAllAppends()) {
                handleLogGap(from, "begins with view " + viewNumber);
            }
        }
    }

    void linkChanged(MemberId peer) {
        Progress other = targets.find(peer);
        if (other != null) {
            resent += other.startOver(log.last());
            round++;
        }
    }

    /**
     * Commits the entries that a quorum holds. Only entries of this term are counted; earlier entries are committed
     * with them (§3.6.2). Returns true if the commit position has advanced.
     */
    boolean commit() {
        long best = delivery.committed();
        best = better(Math.min(log.last(), context.durable().stable()), best);
        for (Progress other : targets) {
            best = better(other.matched(), best);
        }
        InvariantViolation.check(
                best == delivery.committed() || log.termAt(best) == term,
                "position %d of an earlier term is committed by counting, in term %d",
                best,
                term);
        // Commit no further than the new view for now. With a log in memory, the joiners of a view become voters as
        // soon as that view is committed, so their votes count for the entries after it.
        if (log.isAdmitting()) {
            best = Math.min(best, hasLaggingVoter() ? log.viewAt() - 1 : log.viewAt());
        }
        boolean more = best > delivery.committed();
        if (more) {
            window.commit(best);
            delivery.commit(best);
            skipCommitNotices(best);
        }
        return more;
    }

    /**
     * Returns true if an available voter lacks entries from before the newest view. New members never receive those
     * entries. If new members became voters and outnumbered the remaining older voters, no leader could send the
     * missing entries to the lagging voter.
     */
    boolean hasLaggingVoter() {
        for (Voter voter : log.config().all()) {
            boolean counts = voter.seat() != context.seat() && !context.status().isGone(voter.id());
            if (counts && matched(voter.seat()) < log.viewAt()) {
                return true;
            }
        }
        return false;
    }

    /**
     * Skips the commit notice for members that can infer the commit themselves. If any member is suspected or dead, all
     * members are notified, because a member with different evidence of crashes may be unable to infer the commit.
     */
    private void skipCommitNotices(long committed) {
        boolean hasNoSuspects = context.status().hasNoSuspects(log.view());
        for (Progress other : targets) {
            if (hasNoSuspects
                    && other.knownCommitted() >= log.viewAt()
                    && context.quorum().ofTwo(log.config(), context.seat(), other.seat())) {
                other.knows(committed);
            }
        }
    }

    @Override
    public boolean has(int seat) {
        if (seat == context.seat()) {
            return threshold <= context.durable().stable();
        }
        Progress other = targets.find(seat);
        // In a durable group, do not count a member whose last response was a refusal. A refusal contains a position
        // without its term, so if a disk has lost entries, the member may have a different entry at that position.
        return other != null
                && other.matched() >= threshold
                && !(other.refuses() && context.durable().isDurable());
    }

    /**
     * Returns the last position up to which a member's log matches the leader's log. Returns -1 if that position is not
     * known, or if the member {@linkplain Progress#hasLog has no log} yet.
     */
    long matched(int seat) {
        Progress other = targets.find(seat);
        return other == null || !other.hasLog ? -1 : other.matched();
    }

    /** Returns true if the given process has acknowledged an entry of this term. */
    boolean isFollowedBy(MemberId process) {
        Progress other = targets.find(process);
        return other != null && other.matched() >= first && !other.refuses();
    }

    /**
     * Returns the read index, which is the last position that any member may have delivered. It can exceed this
     * leader's commit position, because a follower can infer that an entry is committed before the leader learns it.
     */
    long readable() {
        return context.durable().isDurable() ? Math.max(first, delivery.committed()) : window.released();
    }

    /** Starts a heartbeat round, whose answers confirm that this member is still the leader. */
    long startHeartbeatRound() {
        round++;
        for (Progress other : targets) {
            other.requestResponse();
        }
        return round;
    }

    /** Returns true if a quorum has responded to the given heartbeat round or to a later round. */
    boolean isConfirmed(long since) {
        return isQuorum(seat -> {
            Progress other = targets.find(seat);
            return seat == context.seat() || other != null && other.round() >= since;
        });
    }

    /**
     * Starts a heartbeat round to all members if one is due, and steps down if no quorum has responded for too long
     * (§6.2).
     */
    void tick(long nowNanos) {
        refresh();
        if (!heartbeats.isAnswered() && isQuorum(heartbeats)) {
            heartbeats.answered();
        }
        boolean isAnswered = heartbeats.isAnswered();
        if (seenEvents != events()) {
            wake();
        }
        if (isQuiescent() || !heartbeats.next(nowNanos)) {
            return;
        }
        idleBeats = isSettled() ? idleBeats + 1 : 0;
        round++;
        seenEvents = events();
        dropRemovedMembers(nowNanos);
        for (Progress other : targets) {
            other.requestResponse();
        }
        if (heartbeats.isOverdue()) {
            context.term().stepDown();
        }
        reportStuckFollowers(isAnswered);
    }

    /** Checks this leader's record of its followers against its log. */
    void checkInvariants() {
        InvariantViolation.check(log.lastTerm() == term, "the log of term %d ends in term %d", term, log.lastTerm());
        InvariantViolation.check(
                window.released() <= log.last(),
                "position %d is released, but the log ends at %d",
                window.released(),
                log.last());
        for (Progress other : targets) {
            InvariantViolation.check(other.seat() != context.seat(), "a leader replicates to itself");
            InvariantViolation.check(
                    other.matched() < other.next(),
                    "a follower has %d, but is sent %d next",
                    other.matched(),
                    other.next());
            InvariantViolation.check(
                    other.next() <= log.last() + 1,
                    "a follower is sent %d next, but the log ends at %d",
                    other.next(),
                    log.last());
        }
    }

    /** Resets the idle count, so that the leader resumes or continues sending heartbeats. */
    void wake() {
        idleBeats = 0;
    }

    /**
     * Returns an activity counter, which increases with each entry, each read, each change of a link, and each change
     * of a member's status.
     */
    private long events() {
        return log.last() + round + context.status().changes();
    }

    /** True if the last heartbeat has announced quiescence, and all members have answered it. */
    private boolean isQuiescent() {
        return idleBeats >= IDLE_BEATS && isSettled();
    }

    /**
     * True if all members have the whole log and have answered the last heartbeat, and no step of this leader waits for
     * a timeout.
     */
    private boolean isSettled() {
        for (Progress other : targets) {
            if (other.round() < round
                    || other.matched() < log.last()
                    || !log.view().contains(other.id())) {
                return false;
            }
        }
        return delivery.kept() == log.last() && !context.status().isLeaving(context.self());
    }

    long nextDeadlineNanos() {
        return targets.isEmpty() || isQuiescent() ? Long.MAX_VALUE : heartbeats.nextDeadlineNanos();
    }

    /** Sends all members the entries that they lack. */
    void replicate(boolean stuck, long nowNanos) {
        AppendEntries.Marks marks = new AppendEntries.Marks(
                delivery.committed(),
                heldByAll(),
                round,
                stuck,
                idleBeats >= IDLE_BEATS && seenEvents == events(),
                nowNanos,
                heartbeats.unansweredNanos(nowNanos));
        window.advance(nowNanos);
        long last = window.released();
        for (Progress other : targets) {
            last = Math.min(last, other.pace.limit(other, marks.committed(), nowNanos));
        }
        for (Progress other : targets) {
            // A member that is no longer in the view may need entries that have already been compacted.
            if (other.next() <= log.base().position() && context.binding().isReplica(other.id())) {
                other.refused(log.base().position());
            }
            boolean kept = other.next() > log.base().position();
            while (kept && other.shouldSend(last, marks.committed()) && send(other, last, marks)) {
                // The loop condition sends as many frames as the windows allow.
            }
        }
    }

    /**
     * Returns the last position that is stable at every member, including this leader. The leader is included because,
     * once the other members have discarded an entry, they could not restore it to a leader whose disk never stored it.
     */
    long heldByAll() {
        long held = delivery.kept();
        for (Progress other : targets) {
            if (log.view().contains(other.id())) {
                held = Math.min(held, other.matched());
            }
        }
        return Math.max(0, held);
    }

    void compact() {
        log.compact(Math.max(heldByAll(), log.base().position()), context.logLimitBytes());
    }

    /** Returns the follower with the most entries, among the voters that are alive and are not leaving. */
    Optional<Progress> bestSuccessor() {
        Progress best = null;
        for (Progress other : targets) {
            if (isEligibleSuccessor(other) && (best == null || other.matched() > best.matched())) {
                best = other;
            }
        }
        return Optional.ofNullable(best);
    }

    private boolean isEligibleSuccessor(Progress other) {
        return log.config().has(other.seat())
                && other.hasLog
                && !context.status().isGone(other.id())
                && !context.status().isLeaving(other.id());
    }

    private boolean send(Progress other, long last, AppendEntries.Marks marks) {
        InvariantViolation.check(context.durable().isTermStable(), "a leader sends entries before its term is on disk");
        Frame frame = context.sender().begin(MessageKind.APPEND);
        int entries = AppendEntries.write(frame, log, other, last, marks);
        Channel.Offer offer = context.host().send(other.id(), frame);
        if (offer != Channel.Offer.ACCEPTED) {
            other.failed(offer == Channel.Offer.BUSY);
            return false;
        }
        other.sent(entries, log.bytes(other.next(), entries), marks.committed());
        return true;
    }

    private long better(long position, long best) {
        if (position <= best || position < first) {
            return best;
        }
        threshold = position;
        return isQuorum(this) ? position : best;
    }

    /**
     * Returns true if the selected voters are a quorum. While a view with a joiner is not known to be committed, the
     * joiner may already be a voter, so a quorum of the next configuration also counts.
     */
    private boolean isQuorum(VotePredicate votes) {
        return context.quorum().of(log.config(), votes)
                || log.isAdmitting() && context.quorum().of(log.nextConfig(), votes);
    }

    /**
     * Updates the replication targets, which are all members of the view and of the voter configuration, and the
     * processes that have restarted from disk.
     */
    private void refresh() {
        if (seenChanges == log.changes()) {
            return;
        }
        seenChanges = log.changes();
        VoterBinding binding = context.binding();
        for (Member replica : binding.replicas()) {
            keep(binding.of(replica), false);
        }
        boolean isNew = log.find(log.view().number()) >= 0;
        for (Member member : log.view().members()) {
            if (!binding.isReplaced(member)) {
                keep(binding.of(member), isNew);
            }
        }
        for (Voter voter : log.config().all()) {
            keep(voter, false);
        }
    }

    /** Stops replicating to removed members, once they have had time to learn of their removal. */
    private void dropRemovedMembers(long nowNanos) {
        for (Iterator<Progress> each = targets.iterator(); each.hasNext(); ) {
            Progress other = each.next();
            boolean in = log.view().contains(other.id())
                    || log.config().has(other.seat())
                    || delivery.view().contains(other.id())
                    || context.binding().isReplica(other.id());
            if (in) {
                other.stays();
            } else if (context.status().isGone(other.id())
                    || other.isOver(nowNanos, context.settings().electionNanos())) {
                each.remove();
            }
        }
    }

    private void keep(Voter member, boolean isNew) {
        if (member.seat() != context.seat() && targets.find(member.id()) == null) {
            // A fixed voter that joins with an empty log is in the voter configuration before its log has a base.
            boolean notStarted = isNew
                    && (!log.config().has(member.seat())
                            || context.durable().isDurable() && !delivery.view().contains(member.id()));
            Progress other = new Progress(member, context.settings().windowBytes(), log.last() + 1, notStarted);
            other.hasLog = !context.durable().isDurable();
            heartbeats.watch(other);
            targets.add(other);
        }
    }

    /** True if a voter that is not suspected has missed its response timeout. */
    boolean hasSilentVoter() {
        for (Progress other : targets) {
            if (log.config().has(other.seat())
                    && !context.status().isGone(other.id())
                    && heartbeats.isSilent(other, 0)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Reports members to the host that lag so far that the retained log will soon block submissions. A silent member is
     * reported quickly, so that it is excluded before clients wait for long. A member that responds gets more time, but
     * it has to make progress. With durable storage, it also has to keep up with the group, unless it is needed for a
     * quorum.
     *
     * @param isAnswered true if a quorum is responding. If not, nobody is reported, because the fault may be with this
     *     leader's own incoming links. The leader would then remove healthy voters, and they could not elect another
     *     leader
     */
    private void reportStuckFollowers(boolean isAnswered) {
        boolean isNearlyFull = log.bytes() > context.logLimitBytes() / 4 * 3;
        Predicate<Progress> isAwaited = other ->
                isNearlyFull && other.matched() < delivery.kept() && log.view().contains(other.id());
        Progress stuck = targets.stuck(isAwaited, heartbeats.limit());
        for (Progress other : targets) {
            int grace = other.answeredBeat() < 0 ? 0 : GRACE_BEATS;
            other.delayingBeats = isAwaited.test(other) && isFarBehindQuorum(other) ? other.delayingBeats + 1 : 0;
            boolean isTooSlow = other == stuck || other.delayingBeats >= heartbeats.limit();
            if (isAnswered && (isTooSlow || isAwaited.test(other) && heartbeats.isSilent(other, grace))) {
                context.host()
                        .complain(
                                other.id(),
                                "it is not acknowledging entries in time, and " + log.bytes()
                                        + " bytes of the log are retained for it");
            }
        }
    }

    /**
     * Returns true if a member of a durable group lacks more than half of the maximum log size, and a quorum of the
     * other members has those entries.
     */
    private boolean isFarBehindQuorum(Progress slow) {
        long kept = delivery.kept();
        long held = Math.max(slow.matched(), log.base().position());
        return context.durable().isDurable()
                && log.bytes(held + 1, (int) (kept - held)) > context.logLimitBytes() / 2
                && isQuorum(seat -> {
                    Progress other = targets.find(seat);
                    return seat == context.seat()
                            || other != null
                                    && matched(seat) >= kept
                                    && !context.status().isGone(other.id());
                });
    }
}
