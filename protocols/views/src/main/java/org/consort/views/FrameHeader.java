package org.consort.views;

import org.consort.View;
import org.consort.spi.ByteReader;
import org.consort.spi.Frame;
import org.consort.spi.MalformedException;

/**
 * The header of every frame.
 *
 * @param timeline the timeline of the view to which the frame belongs
 * @param number the number of that view
 */
record FrameHeader(MessageKind kind, long timeline, long number) {

    static FrameHeader of(MessageKind kind, View view) {
        return new FrameHeader(kind, view.timeline(), view.number());
    }

    static FrameHeader read(ByteReader in) {
        MessageKind kind = MessageKind.of(in.getByte()).orElseThrow(() -> new MalformedException("unknown frame kind"));
        return new FrameHeader(kind, in.getLong(), in.getCounter());
    }

    boolean isOf(View view) {
        return timeline == view.timeline() && number == view.number();
    }

    Frame write(Frame frame) {
        return frame.putByte(kind.code()).putLong(timeline).putLong(number);
    }
}
