package org.consort.ring;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consort.Delivery;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.ProtocolContext;

/**
 * The log of one ring at one member. It holds the blocks and their numbers in the total order, tracks which numbers are
 * known, covered, stable and delivered, and delivers the blocks.
 *
 * <p>There are four watermarks over the block numbers. A number is <i>covered</i> if this member holds both the number
 * and its block. It has <i>passed</i> if it is covered and has arrived along the ring, not only by the
 * {@link Shortcut}. A member forwards only such numbers, so they are covered by all members from the sequencer to this
 * member. A number is <i>stable</i> if it is covered up to the stabilizer, so its block survives failures and may be
 * delivered. A number is <i>everywhere</i> if it has passed the last rank, so no member of the ring needs the block
 * from this member any more. Bypassed members get the block from the {@link Backlog}.
 */
final class ViewLog {

    private final RingTopology ring;
    private final ProtocolContext context;
    private final OriginLog[] origins;
    private final Backlog backlog;
    private final BlockOrder numbers = new BlockOrder();
    private final long[] coveredSeq;
    private final long[] deliveredSeq;
    private final long[] seenSeq;
    private long arrived;
    private long covered;
    private long stable;
    private long everywhere;
    private long delivered;
    private long nextIndex;

    ViewLog(RingTopology ring, long nextIndex, BacklogLimit limit, ProtocolContext context) {
        this.backlog = new Backlog(ring, limit);
        this.ring = ring;
        this.context = context;
        this.nextIndex = nextIndex;
        origins = new OriginLog[ring.size()];
        for (int rank = 0; rank < origins.length; rank++) {
            origins[rank] = new OriginLog();
        }
        coveredSeq = new long[origins.length];
        deliveredSeq = new long[origins.length];
        seenSeq = new long[origins.length];
    }

    RingTopology ring() {
        return ring;
    }

    OriginLog origin(int rank) {
        return origins[rank];
    }

    Backlog backlog() {
        return backlog;
    }

    BlockOrder numbers() {
        return numbers;
    }

    long covered() {
        return covered;
    }

    /** Returns the last number that has arrived along the ring. */
    long arrived() {
        return ring.isSequencer() ? numbers.known() : arrived;
    }

    void arrivedUpTo(long number) {
        arrived = Math.max(arrived, number);
    }

    long passed() {
        return Math.min(covered, arrived());
    }

    long stable() {
        return stable;
    }

    long everywhere() {
        return everywhere;
    }

    long delivered() {
        return delivered;
    }

    long nextIndex() {
        return nextIndex;
    }

    /** Bytes of this member's own blocks that are not known to be held by all members. */
    long ownBytes() {
        return origins[ring.self()].heldBytes();
    }

    /** True if this member's window has room for one more block. */
    boolean hasRoom(int windowBytes) {
        OriginLog own = origins[ring.self()];
        return own.heldBytes() < windowBytes && own.held() - own.released() < NumberRange.LIMIT / origins.length;
    }

    /** True if this member holds blocks that have not been around the ring yet. */
    boolean isWaiting() {
        for (OriginLog origin : origins) {
            if (origin.held() > origin.released()) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns true if the order in a proposal is consistent with what this member has received and delivered. A
     * proposal that is not consistent is treated as a malformed frame.
     */
    boolean fits(ViewProposal cut) {
        if (cut.firstNumber() < 1 || !reaches(cut) && !ring.isSelfBypassed()) {
            return false;
        }
        long[] needed = cut.neededSeqs(origins.length);
        for (int origin = 0; origin < origins.length; origin++) {
            if (needed[origin] < deliveredSeq[origin]) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns true if this member knows the whole order before the cut. Only a bypassed member can lack a part of it.
     */
    boolean reaches(ViewProposal cut) {
        return cut.firstNumber() <= numbers.known() + 1;
    }

    /**
     * Returns true if this member can resume sending from the given position of its successor, because it has not
     * released anything that the successor lacks.
     */
    boolean canServe(long number, long[] held) {
        boolean can = ring.successorIsSequencer() || number >= numbers.forgotten();
        for (int origin = 0; origin < origins.length; origin++) {
            can &= origin == ring.successor() || held[origin] >= origins[origin].released();
        }
        return can;
    }

    /** Adds a block of this origin, without delivering it now. */
    void append(int origin, Block block) {
        origins[origin].append(block);
        if (ring.isSequencer()) {
            numbers.append(origin);
        }
    }

    /** Adds a block of this origin, and delivers it at once if its level is {@code BEST_EFFORT}. */
    void take(int origin, Block block) {
        append(origin, block);
        if (origins[origin].held() > seenSeq[origin]) {
            seenSeq[origin] = origins[origin].held();
            if (block.level() == Delivery.BEST_EFFORT) {
                context.deliver(block, nextIndex - 1);
            }
        }
    }

    /**
     * Carries over from the previous ring which blocks this member had received there, but which were not in that
     * ring's cut. Their origins resend these blocks first in this ring, and the {@code BEST_EFFORT} blocks among them
     * must not be delivered again. Only a member that was bypassed can have such blocks from other members.
     */
    void follow(ViewLog last) {
        for (int origin = 0; origin < origins.length; origin++) {
            int before = last.ring.view().rankOf(ring.id(origin));
            seenSeq[origin] = before < 0 ? 0 : Math.max(0, last.seenSeq[before] - last.deliveredSeq[before]);
        }
    }

    /**
     * Adds one of this member's own blocks from an earlier view. A {@code BEST_EFFORT} block was already delivered in
     * that view, so it is not delivered again.
     */
    void resume(Block block) {
        append(ring.self(), block);
        seenSeq[ring.self()] = origins[ring.self()].held();
    }

    /**
     * Applies the watermarks from the predecessor, and then delivers and releases all blocks that the watermarks allow.
     */
    void advance(long stableThere, long everywhereThere) {
        cover();
        stable = Math.max(stable, stableThere);
        everywhere = Math.max(everywhere, everywhereThere);
        if (ring.isStabilizer()) {
            stable = Math.max(stable, passed());
        }
        if (ring.isLast()) {
            everywhere = Math.max(everywhere, passed());
        }
        deliverTo(Math.min(stable, covered));
        release();
    }

    /**
     * Delivers the blocks up to a number that is known to be stable. Unlike {@link #advance}, this method is safe while
     * this member is frozen for a view change.
     */
    void deliverStable(long number) {
        deliverTo(Math.min(number, covered));
    }

    /** Replaces this member's order with the order that the view change has decided, and delivers all of its blocks. */
    void finish(ViewProposal cut) {
        numbers.truncateTo(Math.max(cut.firstNumber() - 1, delivered));
        long number = cut.firstNumber();
        if (number > numbers.known() + 1) {
            throw new IllegalStateException("the cut begins at " + number + ", known here: " + numbers.known());
        }
        for (NumberRange range : cut.ranges()) {
            for (int i = 0; i < range.count(); i++, number++) {
                if (number > numbers.known()) {
                    numbers.append(range.origin());
                }
            }
        }
        recount();
        deliverTo(numbers.known());
    }

    /** Returns this member's own blocks that are not delivered yet. The caller must release the slab of each block. */
    List<Block> ownUndelivered() {
        OriginLog own = origins[ring.self()];
        List<Block> left = new ArrayList<>();
        for (long seq = deliveredSeq[ring.self()] + 1; seq <= own.held(); seq++) {
            Block block = own.at(seq);
            block.slab().retain();
            left.add(block);
        }
        return left;
    }

    /**
     * Returns the blocks that would be delivered next. These are all covered blocks or, if a proposal is given that may
     * have been decided, all undelivered blocks of that proposal.
     */
    List<Block> undelivered(Optional<ViewProposal> cut) {
        List<Block> blocks = new ArrayList<>();
        long[] seqs = deliveredSeq.clone();
        long last = cut.map(c -> Math.min(c.firstNumber() - 1, numbers.known())).orElse(covered);
        for (long number = delivered + 1; number <= last; number++) {
            int origin = numbers.originOf(number);
            blocks.add(origins[origin].at(++seqs[origin]));
        }
        if (cut.isPresent()) {
            long number = cut.get().firstNumber();
            for (NumberRange range : cut.get().ranges()) {
                for (int i = 0; i < range.count(); i++, number++) {
                    if (number > delivered) {
                        blocks.add(origins[range.origin()].at(++seqs[range.origin()]));
                    }
                }
            }
        }
        return blocks;
    }

    /** Replaces all blocks by copies on the heap, and returns their size. */
    long moveToHeap() {
        long bytes = 0;
        for (OriginLog origin : origins) {
            origin.moveToHeap();
            bytes += origin.heldBytes();
        }
        return bytes;
    }

    /** Releases all blocks. */
    void clear() {
        for (OriginLog origin : origins) {
            origin.clear();
        }
        backlog.clear();
    }

    /** Returns true if this member holds every block in the order of a proposal. */
    boolean holds(ViewProposal cut) {
        long[] needed = cut.neededSeqs(ring.size());
        for (int origin = 0; origin < origins.length; origin++) {
            if (origins[origin].held() < needed[origin]) {
                return false;
            }
        }
        return reaches(cut);
    }

    private void cover() {
        while (covered < numbers.known()) {
            int origin = numbers.originOf(covered + 1);
            if (origins[origin].held() <= coveredSeq[origin]) {
                return;
            }
            coveredSeq[origin]++;
            covered++;
        }
    }

    /** Recomputes what is covered, after the order has changed beyond what was delivered. */
    private void recount() {
        covered = delivered;
        System.arraycopy(deliveredSeq, 0, coveredSeq, 0, coveredSeq.length);
        cover();
    }

    private void deliverTo(long number) {
        while (delivered < number && !context.isOver()) {
            int origin = numbers.originOf(delivered + 1);
            Block block = origins[origin].at(++deliveredSeq[origin]);
            delivered++;
            backlog.add(origin, deliveredSeq[origin], block);
            deliver(block, deliveredSeq[origin] <= seenSeq[origin]);
        }
    }

    private void deliver(Block block, boolean seen) {
        if (block.level() == Delivery.ATOMIC) {
            long first = nextIndex;
            nextIndex += block.entries();
            context.deliver(block, first);
        } else if (block.level() == Delivery.RELIABLE || !seen) {
            context.deliver(block, nextIndex - 1);
        }
    }

    private void release() {
        long last = Math.min(everywhere, delivered);
        while (numbers.forgotten() < last) {
            origins[numbers.originOf(numbers.forgotten() + 1)].releaseNext();
            numbers.forgetNext();
        }
    }
}
