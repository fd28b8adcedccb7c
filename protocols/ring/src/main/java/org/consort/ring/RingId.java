package org.consort.ring;

import org.consort.View;
import org.consort.spi.ByteReader;
import org.consort.spi.Frame;

/**
 * Identifies a ring. The ID is part of the header of every frame: {@code kind 1 | timeline 8 | view 8 | ring 8}, where
 * the numbers are sizes in bytes.
 *
 * @param timeline the view's timeline
 * @param view the view's number
 * @param ring the number of earlier rings in the same view
 */
record RingId(long timeline, long view, long ring) {

    static RingId firstOf(View view) {
        return new RingId(view.timeline(), view.number(), 0);
    }

    static RingId read(ByteReader in) {
        return new RingId(in.getLong(), in.getCounter(), in.getCounter());
    }

    /** Returns the ID of the next ring within the same view. */
    RingId next() {
        return new RingId(timeline, view, ring + 1);
    }

    Frame begin(Frame frame, int kind) {
        return frame.putByte(kind).putLong(timeline).putLong(view).putLong(ring);
    }

    /**
     * Returns true if the IDs are equal. Unlike the record's generated {@code equals}, this method needs no slow
     * linking when it first runs.
     */
    boolean isSame(RingId other) {
        return timeline == other.timeline && view == other.view && ring == other.ring;
    }

    boolean isAfter(RingId other) {
        return view > other.view || view == other.view && timeline == other.timeline && ring > other.ring;
    }
}
