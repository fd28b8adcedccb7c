package org.consort.ring;

/** The kinds of the ring's frames. The kind is the first byte of a frame, and the {@link RingId} follows. */
final class MessageKind {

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
    /** To all: these are the members that I hear. */
    static final int PROBE = 18;
    /** From a bypassed member: send me what you have delivered from this number on. */
    static final int CATCH_UP = 19;
    /** To a bypassed member: order and blocks that were delivered. */
    static final int BACKLOG = 20;

    private MessageKind() {}
}
