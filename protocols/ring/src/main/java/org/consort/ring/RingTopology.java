package org.consort.ring;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.consort.MemberId;
import org.consort.View;

/**
 * The positions and roles of a view's members in one ring. The ring connects the members in the order of their ranks,
 * and skips the bypassed members.
 */
final class RingTopology {

    /** Maximum number of members in a ring: a rank is sent as one byte. */
    static final int MEMBER_LIMIT = 255;

    /**
     * The maximum size of a ring that counts as small. Up to this size, a member can process a frame from every other
     * member in each monitoring period.
     */
    static final int SMALL_SIZE = 8;

    private static final long RETRANSMIT_NANOS = 50_000_000L;

    /** The maximum retransmission interval. Complaints would expire if they were repeated less often. */
    private static final long MAX_RETRANSMIT_NANOS = 400_000_000L;

    /** The placeholder rank for the successor and predecessor of a member that has no neighbours. */
    private static final int NOBODY = -1;

    private final View view;
    private final RingId id;
    private final BitSet bypassed;
    private final int self;
    private final int sequencer;
    private final int stabilizer;
    private final int last;
    private final int successor;
    private final int predecessor;

    /**
     * @param resilience how many members besides the sequencer hold a stable block; all if the ring has fewer
     * @param bypassed ranks of the members that are in the view, but not in the ring
     */
    RingTopology(View view, RingId id, MemberId self, int resilience, BitSet bypassed) {
        this.view = view;
        this.id = id;
        this.bypassed = bypassed;
        this.self = view.rankOf(self);
        if (this.self < 0 || view.size() > MEMBER_LIMIT) {
            throw new IllegalArgumentException(self + " can't be in the ring of " + view);
        }
        List<Integer> path = new ArrayList<>();
        for (int rank = bypassed.nextClearBit(0); rank < view.size(); rank = bypassed.nextClearBit(rank + 1)) {
            path.add(rank);
        }
        int length = path.size();
        int position = length == 1 ? -1 : path.indexOf(this.self);
        sequencer = path.get(0);
        stabilizer = path.get(Quorum.effectiveResilience(length, resilience));
        last = path.get(length - 1);
        successor = position < 0 ? NOBODY : path.get((position + 1) % length);
        predecessor = position < 0 ? NOBODY : path.get((position + length - 1) % length);
    }

    /** The first ring of a view, with all its members. */
    static RingTopology of(View view, MemberId self, int resilience) {
        return new RingTopology(view, RingId.firstOf(view), self, resilience, new BitSet());
    }

    View view() {
        return view;
    }

    RingId id() {
        return id;
    }

    /** This member's rank. */
    int self() {
        return self;
    }

    /** The size of the view, including the bypassed members. */
    int size() {
        return view.size();
    }

    /**
     * Returns the interval at which the requests of a view change are repeated. The interval grows with the size of the
     * view, so that the coordinator's load does not grow.
     */
    long retransmitNanos() {
        return Math.min(MAX_RETRANSMIT_NANOS, RETRANSMIT_NANOS * ((size() + SMALL_SIZE - 1) / SMALL_SIZE));
    }

    /** Returns the number of members in the ring, which excludes the bypassed members. */
    int length() {
        return size() - bypassed.cardinality();
    }

    int sequencer() {
        return sequencer;
    }

    int successor() {
        return successor;
    }

    int predecessor() {
        return predecessor;
    }

    MemberId successorId() {
        return id(successor);
    }

    MemberId id(int rank) {
        return view.members().get(rank).id();
    }

    int ordinal(int rank) {
        return view.members().get(rank).ordinal();
    }

    /** Returns true if this member has neighbours, which it does unless it is alone in the ring or is bypassed. */
    boolean hasNeighbours() {
        return successor != NOBODY;
    }

    boolean hasBypassed() {
        return !bypassed.isEmpty();
    }

    boolean isBypassed(int rank) {
        return bypassed.get(rank);
    }

    boolean isSelfBypassed() {
        return bypassed.get(self);
    }

    /** A copy of the ranks of the bypassed members. */
    BitSet bypassed() {
        return (BitSet) bypassed.clone();
    }

    List<MemberId> ids(BitSet ranks) {
        List<MemberId> ids = new ArrayList<>();
        for (int rank = ranks.nextSetBit(0); rank >= 0; rank = ranks.nextSetBit(rank + 1)) {
            ids.add(id(rank));
        }
        return ids;
    }

    /**
     * Returns true if the member with this rank is guaranteed to hold every stable block, because it is in the ring
     * between the sequencer and the stabilizer.
     */
    boolean coversStable(int rank) {
        return rank <= stabilizer && !bypassed.get(rank);
    }

    boolean isSequencer() {
        return self == sequencer;
    }

    /**
     * Returns true if this member is the stabilizer. The stabilizer is the last of the members that must hold a block,
     * so it declares blocks stable.
     */
    boolean isStabilizer() {
        return self == stabilizer;
    }

    /**
     * Returns true if this member is the last member of the ring, which is the first to learn that the whole ring holds
     * a block.
     */
    boolean isLast() {
        return self == last;
    }

    /**
     * Returns how many laps around the ring it takes, first for a block of this member and then for the block's number,
     * until this member learns that all members hold the block.
     */
    int laps() {
        return isSequencer() || isLast() ? 1 : 2;
    }

    boolean successorIsSequencer() {
        return successor == sequencer;
    }

    boolean successorIsStabilizer() {
        return successor == stabilizer;
    }

    boolean successorIsLast() {
        return successor == last;
    }
}
