package org.consort.ring;

import java.util.ArrayList;
import java.util.List;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.spi.ByteReader;

/**
 * Retains the rings that have ended at this member, but that another member may still be in, so that its requests can
 * be answered. Normally only the most recent ring is retained. More rings are retained while a member is bypassed,
 * because that member has to pass through all rings that it has missed.
 */
final class PastRings {

    /** The retained rings, oldest first. */
    private final List<RingView> rings = new ArrayList<>();

    /** Adds a ring that has ended, when the ring {@code next} begins. */
    void add(RingView ended, RingTopology next) {
        if (next.hasBypassed()) {
            ended.retainForBypassed();
        } else {
            // Older rings are no longer needed, because every member of the next ring has responded to a flush of the
            // ring that has just ended.
            clear();
        }
        rings.add(ended);
        for (Member member : ended.view().members()) {
            if (!next.view().contains(member.id())) {
                passed(member.id(), rings.size());
            }
        }
    }

    /** Answers a member that is still in a past ring. Returns false if that ring is not known here. */
    boolean answer(RingId id, MemberId from, int kind, ByteReader in) {
        for (int i = 0; i < rings.size(); i++) {
            if (rings.get(i).topology().id().isSame(id)) {
                passed(from, i);
                rings.get(i).answerStraggler(from, kind, in);
                return true;
            }
        }
        return false;
    }

    /** Records that a member has reached the current ring, so that it needs nothing more from the past rings. */
    void passed(MemberId member) {
        passed(member, rings.size());
    }

    private void passed(MemberId member, int count) {
        for (int i = 0; i < count; i++) {
            rings.get(i).forget(member);
        }
    }

    boolean isEmpty() {
        return rings.isEmpty();
    }

    /** Closes all retained rings, and releases their blocks. */
    void clear() {
        for (RingView ring : rings) {
            ring.close();
        }
        rings.clear();
    }
}
