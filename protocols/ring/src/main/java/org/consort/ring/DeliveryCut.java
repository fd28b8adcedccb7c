package org.consort.ring;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import org.consort.Member;

/**
 * Computes the delivery cut from the members' flush reports. The cut is the sequence of blocks that every member
 * delivers before the view ends. It begins with every numbered block that some reporting member holds. These are
 * followed, in the order of their origins, by the unnumbered blocks that a reporting member other than the origin
 * holds. So the last blocks of leaving members are not lost, and a block that was delivered on first receipt is
 * delivered in this view at all members. A block that only its origin holds is not in the cut; the origin sends it
 * again in the next view.
 *
 * <p>The numbered part ends at the first number whose block no reporting member holds. No stable block can come after
 * that number, because a stable block is held by so many members that every quorum contains one of them.
 */
final class DeliveryCut {

    private final Map<Integer, FlushReport> reports;
    private final FlushReport longest;
    private final long[] maxHeld;
    private final int[] donors;
    private final List<NumberRange> ranges = new ArrayList<>();
    private final long[] seqs;

    private DeliveryCut(int size, Map<Integer, FlushReport> reports) {
        this.reports = reports;
        longest = longest(reports);
        maxHeld = new long[size];
        donors = new int[size];
        seqs = longest.releasedSeqs().clone();
    }

    /**
     * Computes a new proposal. The coordinator uses this method if no report contains a proposal that was already
     * accepted.
     *
     * @param reports the flush reports, keyed by the rank of the reporting member
     * @param leaving by rank: true for a member that is not in the next view
     * @param next the next view's timeline, next ordinal, members and bypassed ranks
     */
    static ViewProposal of(Map<Integer, FlushReport> reports, boolean[] leaving, Next next) {
        DeliveryCut cut = new DeliveryCut(leaving.length, reports);
        cut.findDonors();
        cut.keepNumbered();
        cut.addUnnumbered(leaving);
        return new ViewProposal(
                next.timeline(),
                next.nextOrdinal(),
                next.members(),
                next.bypassed(),
                cut.longest.firstNumber(),
                cut.ranges,
                cut.longest.releasedSeqs(),
                cut.donors);
    }

    /** The next view, as a proposal describes it. */
    record Next(long timeline, int nextOrdinal, List<Member> members, BitSet bypassed) {}

    private static FlushReport longest(Map<Integer, FlushReport> reports) {
        FlushReport longest = reports.values().iterator().next();
        for (FlushReport report : reports.values()) {
            if (report.lastNumber() > longest.lastNumber()) {
                longest = report;
            }
        }
        return longest;
    }

    private void findDonors() {
        for (Map.Entry<Integer, FlushReport> entry : reports.entrySet()) {
            long[] held = entry.getValue().heldSeqs();
            for (int origin = 0; origin < maxHeld.length; origin++) {
                if (held[origin] >= maxHeld[origin]) {
                    maxHeld[origin] = held[origin];
                    donors[origin] = entry.getKey();
                }
            }
        }
    }

    private void keepNumbered() {
        for (NumberRange range : longest.ranges()) {
            int held = (int) Math.min(range.count(), maxHeld[range.origin()] - seqs[range.origin()]);
            add(range.origin(), held);
            if (held < range.count()) {
                return;
            }
        }
    }

    private void addUnnumbered(boolean[] leaving) {
        for (int origin = 0; origin < leaving.length; origin++) {
            long seen = leaving[origin] ? maxHeld[origin] : seenByOthers(origin);
            add(origin, (int) (seen - seqs[origin]));
        }
    }

    private long seenByOthers(int origin) {
        long seen = 0;
        for (Map.Entry<Integer, FlushReport> entry : reports.entrySet()) {
            if (entry.getKey() != origin) {
                seen = Math.max(seen, entry.getValue().heldSeqs()[origin]);
            }
        }
        return seen;
    }

    private void add(int origin, int blocks) {
        if (blocks > 0) {
            ranges.add(new NumberRange(origin, blocks));
            seqs[origin] += blocks;
        }
    }
}
