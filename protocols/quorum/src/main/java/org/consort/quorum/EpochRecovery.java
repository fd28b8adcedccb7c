package org.consort.quorum;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;

/**
 * Ends a recovered epoch: when its leader has committed everything in the log, it appends the view of the members that
 * have returned. See {@code docs/adr/0012-recovering-a-group.md}.
 */
final class EpochRecovery {

    private static final int TIMEOUT_FACTOR = 4;

    private final RaftContext context;
    private final RaftLog log;
    private final Map<String, Member> returned = new LinkedHashMap<>();
    private long establishedTerm = -1;
    private long dueNanos;

    EpochRecovery(RaftContext context) {
        this.context = context;
        this.log = context.log();
    }

    /** The process of a member has returned, with this identity. */
    void returned(Member is) {
        returned.put(is.name(), is);
    }

    /** The identity that a process has in the log; its current one if the log does not know it. */
    MemberId known(MemberId process) {
        for (Voter voter : log.config().all()) {
            if (voter.id().name().equals(process.name())) {
                return voter.id();
            }
        }
        return log.view().member(process.name()).map(Member::id).orElse(process);
    }

    /** Names of the voters that have not returned. */
    String missing() {
        StringBuilder names = new StringBuilder();
        for (Voter voter : log.config().all()) {
            if (!returned.containsKey(voter.id().name())) {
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
            all &= isThere(leader, voter.ordinal());
        }
        if (!context.quorum().of(log.config(), ordinal -> isThere(leader, ordinal))) {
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
        return log.ends();
    }

    private boolean isThere(Leader leader, int ordinal) {
        for (Voter voter : log.config().all()) {
            if (voter.ordinal() == ordinal) {
                return isThere(leader, ordinal, voter.id().name());
            }
        }
        return false;
    }

    /**
     * True if a voter has returned and has the whole log. A voter that lacks entries may never get them, since its log
     * may end before the leader's log begins. It joins as a new member.
     */
    private boolean isThere(Leader leader, int ordinal, String name) {
        return returned.containsKey(name) && (ordinal == context.ordinal() || leader.matched(ordinal) >= log.last());
    }

    private View next(Leader leader) {
        View view = log.view();
        int ordinal = view.nextOrdinal();
        List<Member> members = new ArrayList<>();
        for (Member member : view.members()) {
            if (isThere(leader, member.ordinal(), member.name())) {
                Member is = java.util.Objects.requireNonNull(returned.get(member.name()));
                members.add(new Member(ordinal++, is.id(), is.addresses(), is.properties()));
            }
        }
        return new View(
                view.line(), view.number() + 1, log.nextIndex(), view.policy(), view.quorumOf(), ordinal, members);
    }
}
