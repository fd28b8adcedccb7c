package org.consort.ring;

import org.consort.MemberId;
import org.consort.View;

/**
 * The positions of the members in the ring of one view.
 *
 * @param view the view
 * @param self this member's rank
 * @param resilience members besides the sequencer that hold a stable block, at most n - 1
 */
record RingTopology(View view, int self, int resilience) {

    static final int SEQUENCER = 0;

    /** Maximum number of members in a ring: a rank is sent as one byte. */
    static final int MEMBER_LIMIT = 255;

    static RingTopology of(View view, MemberId self, int resilience) {
        int rank = view.rankOf(self);
        if (rank < 0 || view.size() > MEMBER_LIMIT) {
            throw new IllegalArgumentException(self + " can't be in the ring of " + view);
        }
        return new RingTopology(view, rank, Quorum.effectiveResilience(view.size(), resilience));
    }

    int size() {
        return view.size();
    }

    int successor() {
        return (self + 1) % size();
    }

    int predecessor() {
        return (self + size() - 1) % size();
    }

    MemberId successorId() {
        return id(successor());
    }

    MemberId id(int rank) {
        return view.members().get(rank).id();
    }

    int ordinal(int rank) {
        return view.members().get(rank).ordinal();
    }

    boolean isAlone() {
        return size() == 1;
    }

    boolean isSequencer() {
        return self == SEQUENCER;
    }

    /** True for the stabilizer, which declares blocks stable: the last of the members that must hold them. */
    boolean isStabilizer() {
        return self == resilience;
    }

    /** True for the last member of the ring, which is the first to know that all members hold a block. */
    boolean isLast() {
        return self == size() - 1;
    }

    boolean successorIsSequencer() {
        return successor() == SEQUENCER;
    }

    boolean successorIsStabilizer() {
        return successor() == resilience;
    }

    boolean successorIsLast() {
        return successor() == size() - 1;
    }
}
