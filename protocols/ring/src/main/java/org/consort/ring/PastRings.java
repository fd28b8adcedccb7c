package org.consort.ring;

import java.util.ArrayList;
import java.util.List;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.spi.ByteReader;
import org.jspecify.annotations.Nullable;

/**
 * The rings that have ended here, but that another member may still be in. That is only the last one, unless a member
 * is bypassed: it has to pass through all rings that it has missed.
 */
final class PastRings {

    /** The oldest is first. */
    private final List<RingView> rings = new ArrayList<>();

    /** A ring has ended, and the next one begins. */
    void add(RingView ended, RingTopology next) {
        if (next.hasBypassed()) {
            ended.retainForBypassed();
        } else {
            // Every member of the next ring has answered a flush of this one.
            clear();
        }
        rings.add(ended);
        for (Member member : ended.view().members()) {
            if (!next.view().contains(member.id())) {
                passed(member.id(), rings.size());
            }
        }
    }

    /** The ring that has ended last. */
    @Nullable
    RingView last() {
        return rings.isEmpty() ? null : rings.get(rings.size() - 1);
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

    /** A member is in the current ring. */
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

    /** Releases all of them. */
    void clear() {
        for (RingView ring : rings) {
            ring.close();
        }
        rings.clear();
    }
}
