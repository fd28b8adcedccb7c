package org.consort.quorum;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.VoterId;
import org.consort.spi.Frame;
import org.consort.spi.protocol.RecoveredLog;

/**
 * Ends a recovered epoch: when its leader has committed everything in the log, it appends the view of the members that
 * have returned. See {@code docs/internals/adr/0058-fixed-voters.md}.
 */
final class EpochRecovery implements RecoveredLog {

    private static final int TIMEOUT_FACTOR = 4;

    private final RaftContext context;
    private final RaftLog log;
    private final CommitDelivery delivery;
    private final Map<String, Member> returned = new LinkedHashMap<>();
    private long establishedTerm = -1;
    private long dueNanos;

    EpochRecovery(RaftContext context, CommitDelivery delivery) {
        this.delivery = delivery;
        this.context = context;
        this.log = context.log();
    }

    /** The process of a member has returned, with this identity. */
    void returned(Member is) {
        returned.put(is.name(), is);
    }

    /** The identity of the disk that a process has returned with. */
    MemberId known(MemberId process) {
        Member is = returned.get(process.name());
        return is == null ? process : Voter.idOf(VoterId.of(is));
    }

    private boolean hasReturned(Voter voter) {
        return returned.containsKey(voter.id().name()) && known(voter.id()).equals(voter.id());
    }

    /** Names of the voters that have not returned. */
    String missing() {
        StringBuilder names = new StringBuilder();
        for (Voter voter : log.config().all()) {
            if (!hasReturned(voter)) {
                names.append(names.length() == 0 ? "" : ", ").append(voter.id().name());
            }
        }
        return names.toString();
    }

    /** Appends the last entry if that is due. Returns true if it did. */
    boolean step(Leader leader, long nowNanos) {
        if (!leader.isEstablished() || endsAt().isPresent()) {
            return false;
        }
        if (establishedTerm != leader.term()) {
            establishedTerm = leader.term();
            dueNanos = nowNanos + TIMEOUT_FACTOR * context.settings().electionNanos();
        }
        boolean all = true;
        for (Voter voter : log.config().all()) {
            all &= hasCaughtUp(leader, voter.ordinal());
        }
        if (!context.quorum().of(log.config(), ordinal -> hasCaughtUp(leader, ordinal))) {
            dueNanos = Math.max(dueNanos, nowNanos + context.settings().electionNanos());
            return false;
        }
        if (!all && nowNanos < dueNanos) {
            return false;
        }
        leader.append(new EntryContent.EpochEnd(next(leader)));
        return true;
    }

    /** When {@link #step} must be called again. */
    long nextDeadlineNanos(Leader leader) {
        return establishedTerm == leader.term() && endsAt().isEmpty() ? dueNanos : Long.MAX_VALUE;
    }

    private Optional<View> endsAt() {
        return log.epochEndView();
    }

    private boolean hasCaughtUp(Leader leader, int ordinal) {
        for (Voter voter : log.config().all()) {
            if (voter.ordinal() == ordinal) {
                return hasCaughtUp(leader, voter);
            }
        }
        return false;
    }

    /** True if a voter has returned and has the whole log. Any other node joins the next epoch later. */
    private boolean hasCaughtUp(Leader leader, Voter voter) {
        return hasReturned(voter)
                && (voter.ordinal() == context.ordinal() || leader.matched(voter.ordinal()) >= log.last());
    }

    private View next(Leader leader) {
        View view = log.view();
        int ordinal = view.nextOrdinal();
        List<Member> members = new ArrayList<>();
        for (Voter voter : log.config().all()) {
            if (hasCaughtUp(leader, voter)) {
                Member is =
                        java.util.Objects.requireNonNull(returned.get(voter.id().name()));
                members.add(new Member(ordinal++, is.id(), is.addresses(), is.properties()));
            }
        }
        return new View(
                view.line(), view.number() + 1, log.nextIndex(), view.policy(), view.quorumOf(), ordinal, members);
    }

    @Override
    public EntryId base() {
        return new EntryId(log.base().term(), log.base().position());
    }

    @Override
    public boolean reaches(EntryId committed) {
        return log.reaches(committed.position(), committed.term());
    }

    @Override
    public byte[] checkpointRecord() {
        LogBase base = log.baseAfter(delivery.delivered());
        TermState withoutVote = new TermState();
        withoutVote.advanceTo(base.term());
        Frame record = new Frame();
        LogRecords.head(
                record,
                withoutVote,
                new LogRecords.Head(base, log.numbersAt(base.position()), base.position(), base.nextIndex()));
        return bytes(record);
    }

    @Override
    public byte[] voteRecord() {
        Frame record = new Frame();
        LogRecords.term(record, context.term());
        return bytes(record);
    }

    private static byte[] bytes(Frame record) {
        byte[] bytes = new byte[record.length()];
        record.writeTo(ByteBuffer.wrap(bytes));
        return bytes;
    }
}
