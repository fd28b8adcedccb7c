package org.consort.ring;

import org.consort.View;
import org.consort.spi.ByteReader;
import org.consort.spi.Frame;

/**
 * Identifies a ring. It is the header of every frame: {@code kind 1 | line 8 | view 8 | ring 8}.
 *
 * @param line the view's line
 * @param view the view's number
 * @param ring how many rings this view had before
 */
record RingId(long line, long view, long ring) {

    static RingId firstOf(View view) {
        return new RingId(view.line(), view.number(), 0);
    }

    static RingId read(ByteReader in) {
        return new RingId(in.getLong(), in.getCounter(), in.getCounter());
    }

    /** The next ring of the same view. */
    RingId next() {
        return new RingId(line, view, ring + 1);
    }

    Frame begin(Frame frame, int kind) {
        return frame.putByte(kind).putLong(line).putLong(view).putLong(ring);
    }

    /** Unlike the generated {@code equals}, this needs no linking when it first runs. */
    boolean isSame(RingId other) {
        return line == other.line && view == other.view && ring == other.ring;
    }

    boolean isAfter(RingId other) {
        return view > other.view || view == other.view && line == other.line && ring > other.ring;
    }
}
