package org.consort.quorum;

import org.consort.Delivery;
import org.consort.MemberId;
import org.consort.internal.InvariantViolation;

/**
 * The follower role of Raft, which appends the leader's entries to this member's log (§3.5) and sends at most one
 * acknowledgement per burst. New entries and new heartbeat rounds need an acknowledgement; a new commit position alone
 * does not.
 */
final class Follower {

    private final RaftContext context;
    private final RaftLog log;
    private final PendingBlocks pending;
    private final CommitDelivery delivery;
    private long term = -1;
    private long matched = -1;
    private long acknowledged = -1;
    private long held;
    private long round;
    private long leaderCommitted;
    private boolean answerDue;
    private boolean leaderIsStuck;

    Follower(RaftContext context, PendingBlocks pending, CommitDelivery delivery) {
        this.context = context;
        this.log = context.log();
        this.pending = pending;
        this.delivery = delivery;
    }

    /** Returns true if this member's log is known to match the leader's log up to some position. */
    boolean matchesLeader() {
        return matched >= 0;
    }

    /** Returns true if this member has all entries that the leader had committed when it sent its last frame. */
    boolean hasCaughtUp() {
        return matchesLeader() && matched >= leaderCommitted;
    }

    /**
     * Starts to follow the leader of the given term. If the term is new, nothing is known about that leader's log yet.
     */
    void leads(long number) {
        if (number != term) {
            term = number;
            forget();
            retransmit();
        }
    }

    /** Starts the first term, in which both the leader's log and this member's log are empty, so they match. */
    void begin(long number) {
        term = number;
        matched = log.base().position();
    }

    /** Forgets what is known about the leader's log. */
    void forget() {
        matched = -1;
        acknowledged = -1;
        round = 0;
        leaderIsStuck = false;
        answerDue = false;
    }

    /** True if the leader has reported that it can't commit. */
    boolean leaderIsStuck() {
        return leaderIsStuck;
    }

    /**
     * Schedules the acknowledgement and this member's pending blocks to be sent again, because frames that were sent
     * over a previous link may be lost.
     */
    void retransmit() {
        answerDue = matched >= 0;
        pending.retransmit();
    }

    /**
     * Handles entries from the leader of the current term. If the leader's log conflicts with an entry that is
     * committed here, some disk has lost entries. This member then neither follows that leader nor votes for a
     * candidate with that log.
     */
    void appendEntries(MemberId leader, AppendEntries frame) {
        leaderIsStuck = frame.stuck();
        leaderCommitted = frame.committed();
        if (log.base().isUnknown()) {
            context.sender().hello(leader, delivery.view().number());
        } else if (log.reaches(frame.prevPosition(), frame.prevTerm())) {
            append(leader, frame);
        } else if (frame.prevPosition() > delivery.committed()) {
            context.sender().refused(leader, held());
        } else {
            context.term().leaderHasDiverged();
        }
    }

    /**
     * Returns the last committed position that this member may acknowledge. Normally the position must also be stable
     * on disk. But nothing is stable before the first snapshot is written, which can take longer than the leader can
     * retain entries. Until then, this member acknowledges the entries that the other members have already committed,
     * so that the leader sends more entries. Such an acknowledgement never commits anything.
     */
    long held() {
        DurableState durable = context.durable();
        boolean follows = !durable.isBegun() && durable.failureReason().isEmpty();
        return follows ? delivery.committed() : Math.min(delivery.committed(), durable.stable());
    }

    /** Starts the log of this joiner at the base that the leader of the current term has sent. */
    void begin(LogBase base, SequenceNumbers numbers) {
        if (log.base().isUnknown()) {
            log.begin(base, numbers);
            delivery.begin(base);
            matched = base.position();
            answerDue = true;
        }
    }

    /**
     * Replaces the log with the leader's base, as InstallSnapshot does (§5.1), but without transferring the state, so
     * this member becomes a witness. Returns false if the log already reaches that base.
     */
    boolean skipTo(LogBase base, SequenceNumbers numbers) {
        if (base.view().number() < delivery.view().number() || log.reaches(base.position(), base.term())) {
            return false;
        }
        log.skipTo(base, numbers);
        delivery.becomeWitness();
        matched = base.position();
        answerDue = true;
        pending.retransmit();
        return true;
    }

    /** Acknowledges the entries that are stable at this member (§3.8). Called at the end of each burst. */
    void burstEnd(MemberId leader) {
        long stable = Math.min(matched, Math.max(held(), context.durable().stable()));
        InvariantViolation.check(
                stable <= log.last(), "position %d is acknowledged, but the log ends at %d", stable, log.last());
        if ((answerDue || stable > acknowledged)
                && stable >= 0
                && context.sender()
                        .appended(leader, stable, round, context.durable().isBegun())) {
            answerDue = false;
            acknowledged = stable;
        }
    }

    /** Compacts the log by discarding entries that all members hold and that this member has delivered. */
    void compact() {
        log.compact(Math.min(held, delivery.delivered()), context.logLimitBytes());
    }

    /**
     * Returns true if this follower can infer, without a commit notice, that everything it has received from the leader
     * is committed. That is the case if the leader and this follower together are a quorum. It holds only for entries
     * of the leader's own term; earlier entries are committed with them (§3.6.2).
     */
    private boolean isCommittedHere(MemberId leader) {
        int ordinal = log.ordinalOf(leader);
        return matched > delivery.committed()
                && log.viewAt() <= delivery.committed()
                && log.termAt(matched) == term
                && ordinal >= 0
                && context.quorum().ofTwo(log.config(), ordinal, context.seat());
    }

    private void overwrite(long from) {
        InvariantViolation.check(!context.term().isLeading(), "a leader overwrites its own log");
        for (long position = from; context.durable().isDurable() && position <= log.last(); position++) {
            LogEntry entry = log.at(position);
            if (entry.content() instanceof EntryContent.BlockEntry old
                    && old.block().level() == Delivery.ATOMIC) {
                context.host().durable().overwritten(old.block(), entry.index());
            }
        }
        log.truncate(from);
    }

    private void append(MemberId leader, AppendEntries frame) {
        boolean inStep = matched >= 0;
        long position = frame.prevPosition();
        for (int i = 0; i < frame.count(); i++) {
            position++;
            if (position <= delivery.committed()) {
                if (log.reaches(position, frame.terms()[i])) {
                    continue;
                }
                context.term().leaderHasDiverged();
                return;
            }
            if (position <= log.last()) {
                if (log.termAt(position) == frame.terms()[i]) {
                    continue;
                }
                overwrite(position);
                inStep = false;
            }
            delivery.onAppended(log.append(frame.terms()[i], frame.contentAt(i, log.nextIndex())));
        }
        matched = Math.max(matched, position);
        delivery.commit(isCommittedHere(leader) ? matched : Math.min(frame.committed(), matched));
        held = Math.max(held, frame.held());
        acknowledged = Math.min(acknowledged, context.durable().stable());
        boolean more = frame.count() > 0 && context.durable().stable() >= matched;
        answerDue |= more || frame.round() > round || !inStep;
        round = Math.max(round, frame.round());
        if (!inStep) {
            pending.retransmit();
        }
    }
}
