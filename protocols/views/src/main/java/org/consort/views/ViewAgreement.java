package org.consort.views;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.spi.ByteReader;
import org.consort.spi.Frame;
import org.consort.spi.protocol.GatedContext;

/**
 * Runs the agreement on the next view and on the delivery cut, which is the set of blocks that are delivered before
 * that view. It serves a protocol that orders blocks in views and follows the rule of {@link BlockOrdering}. It handles
 * members that crash, stall, are wrongly suspected, join or leave.
 *
 * <p>Each instance of a protocol has one agreement and forwards these calls to it: {@link #start}, {@link #suspect},
 * {@link #crashed}, {@link #diedInContact}, {@link #admit}, {@link #leave}, {@link #onDeadline}, {@link #flush}. All
 * frames of the protocol begin with the agreement's header: the protocol fills a {@link #newFrame} and reads what
 * {@link #take} returns.
 *
 * <p>The oldest reachable member is the coordinator. It flushes the view: all reachable members freeze and report what
 * they hold. Then it proposes the delivery cut and the next view, or repeats a proposal that one of these members had
 * accepted before. When all of them have accepted, the next view is decided. This is single-decree Paxos (Lamport 1998)
 * in each view, with the quorums of the policy. A ballot takes two round trips. When a member is lost, the coordinator
 * starts again with a higher ballot.
 *
 * <p>Every member's suspicions count. A member whose suspicions persist reports them to its coordinator. If the
 * coordinator itself can reach all members, then a link between two other members must be broken, and the coordinator
 * proposes a view without one end of the link.
 */
public final class ViewAgreement {

    private static final long RETRY_NANOS = 150_000_000;
    /**
     * The additional retry delay per rank. Younger members wait longer, so that two concurrent coordinators do not keep
     * preempting each other's ballots.
     */
    private static final long RANK_NANOS = 40_000_000;

    private static final int MAX_FAILED_ROUNDS = 8;

    private final MemberId self;
    private final GatedContext context;
    private final BlockOrdering ordering;
    private final ReachableMembers reachable = new ReachableMembers();
    private final JoinsAndLeaves joinsAndLeaves = new JoinsAndLeaves();
    private final PastViews pastViews;
    private Optional<View> installed = Optional.empty();
    private boolean frozen;
    private long orphanedAttempt;
    private Ballot promised = Ballot.NONE;
    private Ballot accepted = Ballot.NONE;
    private Optional<ViewProposal> proposal = Optional.empty();
    private Optional<Proposed> pending = Optional.empty();
    private Optional<FlushRound> round = Optional.empty();
    private Optional<ExclusionNotice> notice = Optional.empty();
    private int failedRounds;
    private long retryAt = Long.MAX_VALUE;
    private long suspectsChangedAt;

    /**
     * A proposal that this member has received and not accepted yet.
     *
     * @param asked the members whose acceptance the coordinator waits for
     */
    private record Proposed(MemberId from, Ballot ballot, ViewProposal next, Set<MemberId> asked) {}

    /**
     * Creates an agreement that has not started. The gated context belongs to the protocol. Once that context is shut,
     * the agreement still responds to other members, but delivers nothing.
     */
    public ViewAgreement(MemberId self, GatedContext context, BlockOrdering ordering) {
        this.self = self;
        this.context = context;
        this.ordering = ordering;
        this.pastViews = new PastViews(context);
    }

    /** Starts with the first view. */
    public void start(View view, long nowNanos) {
        installed = Optional.of(view);
        pastViews.begin(view);
        ordering.begin(view, nowNanos);
    }

    /** The view that this member is in. */
    public View view() {
        return installed.orElseThrow();
    }

    /** Returns true during a view change, when no block is numbered, acknowledged or delivered. */
    public boolean isFrozen() {
        return frozen || notice.isPresent() || context.isOut();
    }

    /** Returns a frame with the agreement's header, for the ordering to fill and send. */
    public Frame newFrame() {
        return newFrame(MessageKind.ORDERING);
    }

    /**
     * Handles a received frame. If the frame is meant for the block ordering and belongs to the current view, returns a
     * reader for the rest of the frame.
     *
     * @param in a reader that is positioned at the beginning of the frame
     * @throws org.consort.spi.MalformedException if the frame is malformed; the state is then unchanged
     */
    public Optional<ByteReader> take(MemberId from, ByteReader in, long nowNanos) {
        FrameHeader header = FrameHeader.read(in);
        if (context.isOut()) {
            return Optional.empty();
        }
        if (notice.isPresent()) {
            notice.get().onViewAnnounced(from, header.number());
            continueLeaving(nowNanos);
        } else if (!header.isOf(view())) {
            pastViews.answer(from, header, in, nowNanos);
        } else if (view().contains(from)) {
            if (header.kind() == MessageKind.ORDERING) {
                return Optional.of(in);
            }
            read(from, header.kind(), in, nowNanos);
        }
        return Optional.empty();
    }

    private void read(MemberId from, MessageKind kind, ByteReader in, long now) {
        switch (kind) {
            case REQUEST -> readRequest(from, in, now);
            case FLUSH -> flushed(from, Ballot.readLast(in, view().rankOf(from)), now);
            case REPORT -> {
                Ballot ballot = Ballot.read(in);
                FlushRound.Report report = FlushRound.Report.read(in, ordering);
                in.atEnd();
                reported(from, ballot, report, now);
            }
            case PROPOSE -> {
                Ballot ballot = Ballot.read(in);
                in.check(ballot.rank() == view().rankOf(from), "a ballot of another member");
                Set<MemberId> asked = Ranks.read(in, view());
                proposed(new Proposed(from, ballot, readProposal(in), asked), now);
            }
            case ACCEPT -> accepted(from, Ballot.readLast(in, view().rankOf(self)), now);
            case INSTALL -> end(readProposal(in), now);
            default -> {}
        }
    }

    private ViewProposal readProposal(ByteReader in) {
        ViewProposal next = ViewProposal.read(in, ordering);
        in.atEnd();
        in.check(next.view().number() == view().number() + 1, "a view that is not the next one");
        in.check(next.view().policy() == view().policy(), "a view with a different policy");
        return next;
    }

    /** Reports that the failure detector has started or stopped suspecting a member. */
    public void suspect(MemberId peer, boolean suspected, long nowNanos) {
        if (reachable.suspect(peer, suspected) && view().contains(peer)) {
            suspectsChangedAt = nowNanos;
            reconsider(suspected, nowNanos);
        }
    }

    /** Handles the notification that a member is proven dead. */
    public void crashed(MemberId peer, long nowNanos) {
        if (reachable.crashed(peer) && view().contains(peer)) {
            suspectsChangedAt = nowNanos;
            reconsider(true, nowNanos);
        }
    }

    /** Reports that a dead member took part in no decision that left out the local member. */
    public void diedInContact(MemberId peer, long nowNanos) {
        if (reachable.diedInContact(peer) && view().contains(peer)) {
            reconsider(true, nowNanos);
        }
    }

    /** Handles a process's request to join the group. */
    public void admit(Member joiner, long nowNanos) {
        joinsAndLeaves.join(joiner, view());
        reconsider(false, nowNanos);
    }

    /** Requests that this member leave the group. The member leaves once all of its blocks are delivered. */
    public void leave(long nowNanos) {
        joinsAndLeaves.leave(self);
        reconsider(false, nowNanos);
    }

    /**
     * Marks the end of a burst of calls. Call this method even while {@linkplain #isFrozen frozen}, because a view
     * change may be waiting for it.
     */
    public void flush(long nowNanos) {
        if (notice.isPresent() || context.isOut()) {
            return;
        }
        accept(nowNanos);
        if (joinsAndLeaves.isLeaving(self)) {
            reconsider(false, nowNanos);
        }
    }

    /**
     * Runs the timers that are due. Call this method when the time returned by {@link #nextDeadlineNanos} is reached;
     * an earlier call is harmless.
     */
    public void onDeadline(long nowNanos) {
        if (notice.isPresent()) {
            continueLeaving(nowNanos);
        } else if (nowNanos >= retryAt) {
            complain();
            reconsider(true, nowNanos);
        }
    }

    /** Returns when {@link #onDeadline} must be called. */
    public long nextDeadlineNanos() {
        return context.isOut() ? Long.MAX_VALUE : retryAt;
    }

    @Override
    public String toString() {
        return "ballot " + promised.attempt() + (frozen ? ", frozen, " : ", ") + reachable;
    }

    // Methods that decide whether a view change is needed, and which member starts it.

    private void reconsider(boolean interrupting, long now) {
        if (notice.isPresent() || context.isOut()) {
            return;
        }
        if (interrupting) {
            retryAt = Long.MAX_VALUE;
        }
        if (retryAt != Long.MAX_VALUE) {
            return;
        }
        if (!isNeeded()) {
            context.stalled("");
            return;
        }
        scheduleRetry(now);
        Set<MemberId> there = reachable.reachable(view());
        there.add(self);
        boolean mayGoOn = reachable.isQuorum(view(), there);
        context.stalled(mayGoOn ? "" : reachable.noQuorumReason(view(), there));
        MemberId leader = reachable.coordinator(view()).orElse(self);
        if (!leader.equals(self)) {
            request(leader, now);
        } else if (mayGoOn) {
            coordinate(there, now);
        }
    }

    private void scheduleRetry(long now) {
        retryAt = now + RETRY_NANOS + view().rankOf(self) * RANK_NANOS;
    }

    private void request(MemberId coordinator, long now) {
        Frame frame = newFrame(MessageKind.REQUEST);
        // Suspicions change one by one when a partition begins or heals. Report them only once they have persisted,
        // because only then do they indicate a broken link.
        boolean haveLasted = now - suspectsChangedAt >= RETRY_NANOS;
        Ranks.write(frame, haveLasted ? reachable.unreachable(view()) : Set.of(), view());
        joinsAndLeaves.write(frame, joinsAndLeaves.isLeaving(self) && mayLeave(self), frozen ? promised.attempt() : 0);
        context.send(coordinator, frame);
    }

    private boolean isNeeded() {
        boolean changes = view().members().stream()
                .map(Member::id)
                .anyMatch(id -> reachable.isOut(id) || joinsAndLeaves.isLeaving(id) && mayLeave(id));
        return changes || frozen || orphanedAttempt > 0 || joinsAndLeaves.hasJoiners();
    }

    /** Returns true if the member may leave now. The local member may leave only after its own blocks are delivered. */
    private boolean mayLeave(MemberId leaver) {
        return !leaver.equals(self) || !ordering.hasUndelivered();
    }

    private void coordinate(Set<MemberId> asked, long now) {
        boolean leavesLast =
                asked.size() == 1 && joinsAndLeaves.isLeaving(self) && mayLeave(self) && !joinsAndLeaves.hasJoiners();
        if (leavesLast && proposal.isEmpty()) {
            context.excluded("the last member left");
            return;
        }
        long attempt = Math.max(orphanedAttempt, promised.attempt()) + 1;
        FlushRound next = new FlushRound(self, new Ballot(attempt, view().rankOf(self)), asked);
        round = Optional.of(next);
        for (MemberId peer : next.asked()) {
            if (!peer.equals(self)) {
                Frame frame = newFrame(MessageKind.FLUSH);
                next.ballot().write(frame);
                context.send(peer, frame);
            }
        }
        flushed(self, next.ballot(), now);
    }

    /**
     * Complains to the host about members that appear to be reachable but do not respond to any ballot, because they
     * block the whole group.
     */
    private void complain() {
        if (round.isPresent() && ++failedRounds >= MAX_FAILED_ROUNDS) {
            failedRounds = 0;
            round.get().silent().stream()
                    .filter(peer -> !peer.equals(self))
                    .forEach(peer -> context.complain(peer, "it did not answer during a view change"));
        }
    }

    private void readRequest(MemberId from, ByteReader in, long now) {
        Set<MemberId> suspects = Ranks.read(in, view());
        in.check(!from.equals(self) && !suspects.contains(self), "a request to a member that is not its coordinator");
        // The sender may be frozen by a ballot that no member is coordinating any more. Only another view change can
        // unfreeze it.
        orphanedAttempt = Math.max(orphanedAttempt, joinsAndLeaves.read(from, in, view()));
        // A view change that is already in progress takes priority. The sender repeats its request if it still suspects
        // members afterwards.
        if (!suspects.isEmpty() && retryAt == Long.MAX_VALUE) {
            reachable.withoutBrokenLinks(view(), from, suspects).ifPresent(asked -> {
                scheduleRetry(now);
                coordinate(asked, now);
            });
        }
        reconsider(false, now);
    }

    // Methods that run a ballot at every participating member.

    private void flushed(MemberId from, Ballot ballot, long now) {
        if (ballot.compareTo(promised) < 0) {
            return;
        }
        promise(ballot, now);
        FlushRound.Report report =
                new FlushRound.Report(accepted, proposal, proposal.isPresent() ? new byte[0] : ordering.freeze());
        if (from.equals(self)) {
            reported(self, ballot, report, now);
            return;
        }
        Frame frame = newFrame(MessageKind.REPORT);
        ballot.write(frame);
        report.write(frame);
        context.send(from, frame);
    }

    private void promise(Ballot ballot, long now) {
        frozen = true;
        promised = ballot;
        if (ballot.rank() != view().rankOf(self)) {
            round = Optional.empty();
            retryAt = now + 2 * RETRY_NANOS + view().rankOf(self) * RANK_NANOS;
        }
    }

    private void reported(MemberId from, Ballot ballot, FlushRound.Report report, long now) {
        Optional<FlushRound> mine = round.filter(r -> r.ballot().equals(ballot) && ballot.equals(promised));
        if (mine.isEmpty() || !mine.get().reported(from, report)) {
            return;
        }
        ViewProposal next = mine.get()
                .compose(
                        view(),
                        ordering,
                        joinsAndLeaves,
                        reachable.silentBeside(view(), mine.get().asked()));
        for (MemberId peer : mine.get().asked()) {
            if (!peer.equals(self)) {
                Frame frame = newFrame(MessageKind.PROPOSE);
                ballot.write(frame);
                Ranks.write(frame, mine.get().asked(), view());
                next.write(frame);
                context.send(peer, frame);
            }
        }
        proposed(new Proposed(self, ballot, next, mine.get().asked()), now);
    }

    private void proposed(Proposed received, long now) {
        if (received.ballot().compareTo(promised) < 0) {
            return;
        }
        promise(received.ballot(), now);
        ordering.freeze();
        pending = Optional.of(received);
        accept(now);
    }

    /**
     * Accepts the pending proposal once the members that it leaves out have been durably recorded, so that they can
     * learn of their exclusion even if this member dies.
     */
    private void accept(long now) {
        Optional<Proposed> received = pending.filter(one -> one.ballot().equals(promised));
        if (received.isEmpty() || !leaveOut(received.get())) {
            return;
        }
        pending = Optional.empty();
        accepted = promised;
        proposal = Optional.of(received.get().next());
        MemberId from = received.get().from();
        if (from.equals(self)) {
            accepted(self, promised, now);
        } else {
            Frame frame = newFrame(MessageKind.ACCEPT);
            promised.write(frame);
            context.send(from, frame);
        }
    }

    private boolean leaveOut(Proposed received) {
        List<MemberId> leftOut = view().members().stream()
                .map(Member::id)
                .filter(id -> !received.asked().contains(id)
                        || !received.next().view().contains(id))
                .filter(id -> !id.equals(self) && !reachable.hasDiedInContact(id))
                .toList();
        return leftOut.isEmpty() || context.recordExclusion(leftOut);
    }

    private void accepted(MemberId from, Ballot ballot, long now) {
        Optional<FlushRound> mine = round.filter(r -> r.ballot().equals(ballot) && ballot.equals(promised));
        if (mine.isPresent() && mine.get().accepted(from)) {
            settle(proposal.orElseThrow(), now);
        }
    }

    // Methods that handle the decision.

    /**
     * Announces the decision to the other members and ends the view, after all participants have accepted. A member
     * that misses the announcement requests it later.
     */
    private void settle(ViewProposal next, long now) {
        View old = view();
        old.members().stream()
                .map(Member::id)
                .filter(peer -> !peer.equals(self) && !reachable.isDead(peer))
                .forEach(peer -> pastViews.sendDecision(peer, old, next));
        end(next, now);
    }

    private void end(ViewProposal next, long now) {
        View old = view();
        pastViews.ended(old, next);
        ordering.deliver(next.cut());
        if (next.view().contains(self)) {
            enter(next.view(), now);
        } else {
            frozen = true;
            notice = Optional.of(new ExclusionNotice(old, next, now));
            retryAt = now + RETRY_NANOS;
            continueLeaving(now);
        }
    }

    private void enter(View next, long now) {
        installed = Optional.of(next);
        pastViews.enter(next);
        frozen = false;
        orphanedAttempt = 0;
        promised = Ballot.NONE;
        accepted = Ballot.NONE;
        proposal = Optional.empty();
        pending = Optional.empty();
        round = Optional.empty();
        failedRounds = 0;
        retryAt = Long.MAX_VALUE;
        reachable.enter(next);
        joinsAndLeaves.enter(next);
        context.stalled("");
        context.install(next);
        ordering.begin(next, now);
        reconsider(false, now);
    }

    private void continueLeaving(long now) {
        ExclusionNotice last = notice.orElseThrow();
        boolean over = last.isOver(now);
        if (!over && now >= retryAt) {
            retryAt = now + RETRY_NANOS;
            over = last.retransmit(reachable, pastViews, now);
        }
        if (over) {
            context.excluded(last.why(joinsAndLeaves.isLeaving(self)));
        }
    }

    private Frame newFrame(MessageKind kind) {
        return FrameHeader.of(kind, view()).write(context.newFrame());
    }
}
