package org.consort.ring;

import org.consort.View;
import org.consort.spi.ByteReader;
import org.consort.spi.Frame;

/**
 * The kinds of the ring's frames, and the header of each: {@code kind 1 | line 8 | view number 8}.
 *
 * @param line the view's line
 * @param number the view's number
 */
record MessageKind(long line, long number) {

    static final int HEADER_BYTES = 17;

    /** Around the ring: watermarks, order, blocks. */
    static final int DATA = 1;
    /** To the successor: where shall I begin? */
    static final int HELLO = 2;
    /** To the predecessor: this is what I hold. */
    static final int READY = 3;
    /** Around the ring: the answers to a vote so far. */
    static final int VOTE = 4;
    /** To the coordinator: reasons for a new view. */
    static final int REQUEST = 5;
    /** From the coordinator: freeze, and report what you hold. */
    static final int FLUSH = 6;
    /** To the coordinator: what is held. */
    static final int REPORT = 7;
    /** From the coordinator: the next view, and what is delivered before it. */
    static final int PROPOSE = 8;
    /** To the coordinator: accepted, and all of it is held. */
    static final int ACCEPT = 9;
    /** To a coordinator: a higher ballot was promised. */
    static final int REFUSE = 10;
    /** From the coordinator, or any member that knows: this is decided. */
    static final int INSTALL = 11;
    /** To a member that holds them: send me these blocks. */
    static final int FETCH = 12;
    /** The requested blocks. */
    static final int FILL = 13;
    /** To a member that is ahead: how did this view end? */
    static final int QUERY = 14;
    /** To a member that is more than one view behind: you are excluded. */
    static final int OUTDATED = 15;
    /** To all: have you stopped this view? */
    static final int READ = 16;
    /** To the member that asked: not yet, and this is the last number covered here. */
    static final int RUNNING = 17;

    static MessageKind of(View view) {
        return new MessageKind(view.line(), view.number());
    }

    Frame begin(Frame frame, int kind) {
        return frame.putByte(kind).putLong(line).putLong(number);
    }

    boolean isOf(View view) {
        return line == view.line() && number == view.number();
    }

    static MessageKind read(ByteReader in) {
        return new MessageKind(in.getLong(), in.getCounter());
    }
}
