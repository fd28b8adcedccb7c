package org.consort.ring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import org.consort.View;
import org.junit.jupiter.api.Test;

class KeptProposalTest {

    private static final Ballot OWN = new Ballot(4, 0);

    private final View view = QuorumTest.view(View.Policy.MAJORITY, 3);
    private final SentFrames sent = new SentFrames();
    private final RingTopology ring =
            RingTopology.of(view, view.members().get(0).id(), RingSettings.ALL);
    private final MemberStatus status = new MemberStatus();
    private final ViewChangeAcceptor acceptor = sent.acceptor(ring, status);
    private final ViewChangeCoordinator coordinator = sent.coordinator(acceptor, ring, status, RingSettings.ALL);

    @Test
    void coordinator_adopts_the_accepted_proposal_with_the_highest_ballot() {
        coordinator.begin(new Ballot(3, 2), 1);
        coordinator.report(1, OWN, accepted(new Ballot(3, 1), 30), 2);
        coordinator.report(2, OWN, accepted(new Ballot(2, 2), 20), 3);
        assertEquals(Optional.of(30L), acceptor.report().accepted().map(ViewProposal::timeline));
        assertEquals(OWN, acceptor.report().acceptedBallot());
    }

    @Test
    void coordinator_proposes_only_after_all_unsuspected_members_have_reported() {
        coordinator.begin(new Ballot(3, 2), 1);
        coordinator.report(1, OWN, accepted(new Ballot(3, 1), 30), 2);
        assertEquals(Optional.empty(), acceptor.report().accepted());
        status.suspect(view.members().get(2).id(), true);
        coordinator.step(3);
        assertEquals(Optional.of(30L), acceptor.report().accepted().map(ViewProposal::timeline));
    }

    private FlushReport accepted(Ballot ballot, long timeline) {
        ViewProposal proposal =
                new ViewProposal(timeline, 3, view.members(), new BitSet(), 1, List.of(), new long[3], new int[3]);
        return new FlushReport(1, List.of(), new long[3], new long[3], new BitSet(), ballot, Optional.of(proposal));
    }
}
