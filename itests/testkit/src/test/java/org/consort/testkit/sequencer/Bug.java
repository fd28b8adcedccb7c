package org.consort.testkit.sequencer;

import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import org.consort.MemberId;
import org.consort.View;
import org.consort.testkit.check.SubmissionTag;
import org.consort.testkit.sim.Payloads;

/** The bugs that can be planted in a {@link Sequencer}. */
public enum Bug {
    NONE,
    /** Delivers items before all members have received them. */
    DELIVERS_UNSTABLE,
    /** Delivers an item a second time. */
    DELIVERS_TWICE,
    /** Delivers an item that no member submitted. */
    INVENTS,
    /** Skips a log index. */
    SKIPS_AN_INDEX,
    /** Swaps the order of two items. */
    SWAPS,
    /** Orders a sender's blocks differently from the order in which the sender submitted them. */
    OVERTAKES,
    /** Installs a view without first delivering the items that precede it. */
    FORGETS_THE_CUT,
    /** Delivers items after a view change although they belong to the previous view. */
    DELIVERS_LATE,
    /** Reports a view number that is too high by one. */
    MISCOUNTS_VIEWS,
    /** Installs a view that does not contain the local member. */
    STAYS,
    /** Forgets its undelivered blocks when the view changes. */
    FORGETS_ITS_OWN,
    /** Never releases the slabs of its own blocks. */
    LEAKS,
    /** Uses a block's slab without incrementing its reference count. */
    DOES_NOT_RETAIN,
    /** Requests immediate wakeups endlessly, which is a livelock. */
    SPINS,
    /** Forms a view from whichever members remain, even if they are not a majority. */
    IGNORES_QUORUMS;

    /**
     * If this bug is {@code SWAPS}, occasionally swaps the two items at position {@code next}, provided that both are
     * before {@code end}. Returns true if it swapped them.
     */
    boolean swapsNext(List<Item> held, int next, int end) {
        boolean swaps = this == SWAPS && next + 2 <= end && next % 5 == 0;
        if (swaps) {
            Collections.swap(held, next, next + 1);
        }
        return swaps;
    }

    /** Returns the bytes to deliver for an item. The bug {@code INVENTS} replaces the bytes of one item. */
    byte[] deliveredBytes(Item item) {
        if (this != INVENTS || item.number() != 7) {
            return item.bytes();
        }
        SubmissionTag tag = Payloads.read(ByteBuffer.wrap(item.bytes())).orElseThrow();
        SubmissionTag other = new SubmissionTag(tag.origin(), tag.level(), tag.number() + 3_000);
        return Payloads.of(other, 0).array();
    }

    /** Returns the view to install. The bug {@code MISCOUNTS_VIEWS} changes the view's number at one member. */
    View counted(View next, MemberId self) {
        if (this != MISCOUNTS_VIEWS || next.rankOf(self) != 1) {
            return next;
        }
        return new View(
                next.timeline(),
                next.number() + 1,
                next.index(),
                next.policy(),
                next.quorumOf(),
                next.nextOrdinal(),
                next.members());
    }
}
