package org.consort.views;

import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.spi.ByteReader;
import org.consort.spi.Frame;
import org.consort.spi.Timelines;

/** The state of a coordinator for one Paxos ballot: the flush reports and the acceptances that it has collected. */
final class FlushRound {

    /**
     * A member's answer to a flush.
     *
     * @param accepted the last ballot in which the member accepted a proposal
     * @param proposal the proposal that it accepted
     * @param holdings the member's undelivered blocks; empty if the member has accepted a proposal, which is then
     *     proposed again unchanged
     */
    record Report(Ballot accepted, Optional<ViewProposal> proposal, byte[] holdings) {

        void write(Frame frame) {
            accepted.write(frame);
            frame.putByte(proposal.isPresent() ? 1 : 0);
            if (proposal.isPresent()) {
                proposal.get().write(frame);
            } else {
                ViewProposal.write(frame, holdings);
            }
        }

        static Report read(ByteReader in, BlockOrdering ordering) {
            Ballot accepted = Ballot.read(in);
            return in.getFlag()
                    ? new Report(accepted, Optional.of(ViewProposal.read(in, ordering)), new byte[0])
                    : new Report(accepted, Optional.empty(), ViewProposal.readHoldings(in, ordering));
        }
    }

    private final MemberId self;
    private final Ballot ballot;
    private final Set<MemberId> asked;
    private final Map<MemberId, Report> reports = new TreeMap<>();
    private final Set<MemberId> acceptors = new HashSet<>();
    private boolean proposed;

    FlushRound(MemberId self, Ballot ballot, Set<MemberId> asked) {
        this.self = self;
        this.ballot = ballot;
        // Use a sorted set to keep the protocol deterministic. The iteration order of Set.copyOf differs from one JVM
        // to the next.
        this.asked = Collections.unmodifiableSet(new TreeSet<>(asked));
    }

    Ballot ballot() {
        return ballot;
    }

    Set<MemberId> asked() {
        return asked;
    }

    /** Records a member's report. Returns true if this was the last missing report. */
    boolean reported(MemberId from, Report report) {
        if (proposed || !asked.contains(from)) {
            return false;
        }
        reports.put(from, report);
        proposed = reports.size() == asked.size();
        return proposed;
    }

    /** Records a member's acceptance. Returns true if this was the last missing acceptance. */
    boolean accepted(MemberId from) {
        return proposed && asked.contains(from) && acceptors.add(from) && acceptors.size() == asked.size();
    }

    /**
     * Builds the proposal from all reports. A proposal that any member has accepted is kept unchanged, since it may be
     * decided already. Under the last-survivor policy, only a majority stays on the timeline, so at most one proposal
     * is decided on each timeline.
     *
     * @param silent the number of members that were not asked to take part, but may be alive
     */
    ViewProposal compose(View view, BlockOrdering ordering, JoinsAndLeaves joinsAndLeaves, int silent) {
        ViewProposal next = reports.values().stream()
                .filter(report -> report.proposal().isPresent())
                .max(Comparator.comparing(Report::accepted))
                .flatMap(Report::proposal)
                .orElseGet(() -> fresh(view, ordering, joinsAndLeaves, silent));
        boolean isMajority = 2 * asked.size() > view.size();
        return view.policy() == View.Policy.LAST_SURVIVOR && !isMajority
                ? next.onTimeline(branch(view.timeline()))
                : next;
    }

    private ViewProposal fresh(View old, BlockOrdering ordering, JoinsAndLeaves joinsAndLeaves, int silent) {
        byte[] cut =
                ordering.merge(reports.values().stream().map(Report::holdings).toList());
        List<Member> members = joinsAndLeaves.next(old, asked, self, silent);
        int nextOrdinal =
                Math.max(old.nextOrdinal(), members.get(members.size() - 1).ordinal() + 1);
        View next = new View(
                old.timeline(),
                old.number() + 1,
                ordering.indexAfter(cut),
                old.policy(),
                old.quorumOf(),
                nextOrdinal,
                members);
        return new ViewProposal(next, cut);
    }

    /**
     * Returns a new timeline ID that no other coordinator chooses, because it is derived from the old timeline, the
     * ballot and the ballot's coordinator.
     */
    private long branch(long timeline) {
        long mixed = timeline * 0x9E3779B97F4A7C15L + ballot.attempt();
        mixed = (mixed ^ mixed >>> 29) * 0xBF58476D1CE4E5B9L + self.hashCode();
        return Timelines.sibling(timeline, (mixed ^ mixed >>> 32) * 0x94D049BB133111EBL);
    }

    /** The members that have not answered. */
    List<MemberId> silent() {
        Set<MemberId> answered = proposed ? acceptors : reports.keySet();
        return asked.stream().filter(id -> !answered.contains(id)).sorted().toList();
    }
}
