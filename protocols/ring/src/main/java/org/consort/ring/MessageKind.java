package org.consort.ring;

/**
 * The message types of the ring protocol. The type is the first byte of a frame, and is followed by the {@link RingId}.
 */
final class MessageKind {

    /** Sent around the ring: watermarks, a part of the total order, and blocks. Also used by the {@link Shortcut}. */
    static final int DATA = 1;
    /** To the successor: asks from which blocks the sender should start or resume sending. */
    static final int HELLO = 2;
    /** To the predecessor: the response to HELLO, which lists the block numbers and blocks that the sender holds. */
    static final int READY = 3;
    /** Sent around the ring: the answers to a vote that have been collected so far. */
    static final int VOTE = 4;
    /** To the coordinator: requests a view change, and lists the reasons for it. */
    static final int REQUEST = 5;
    /**
     * From the coordinator: asks the receiver to stop ordering (freeze), and to report the blocks that it holds. This
     * is the prepare phase of Paxos.
     */
    static final int FLUSH = 6;
    /** To the coordinator: the response to FLUSH, which lists the order and the blocks that the sender holds. */
    static final int REPORT = 7;
    /** From the coordinator: proposes the next view, and the blocks that are delivered before it. */
    static final int PROPOSE = 8;
    /** To the coordinator: the sender has accepted the proposal, and holds all of its blocks. */
    static final int ACCEPT = 9;
    /** To a coordinator: refuses its ballot, because the sender has promised a higher ballot. */
    static final int REFUSE = 10;
    /** From the coordinator, or from any member that has learned the decision: announces the decided proposal. */
    static final int INSTALL = 11;
    /** To a member that holds the blocks: requests blocks that the sender lacks for a proposal. */
    static final int FETCH = 12;
    /** The response to FETCH, which contains the requested blocks. */
    static final int FILL = 13;
    /** To a member that is in a later ring: asks for the decision that ended the sender's ring. */
    static final int QUERY = 14;
    /**
     * To an excluded member that is more than one view behind, or to a leaving member when all members are leaving:
     * notifies the receiver that it is no longer in the group.
     */
    static final int OUTDATED = 15;
    /** To all members, for a linearizable read: asks whether the receiver has stopped ordering in this view. */
    static final int READ = 16;
    /**
     * The response to READ: the sender has not stopped ordering in this view. It contains the last block number that
     * the sender covers. Also the confirmation of a {@link Shortcut}.
     */
    static final int RUNNING = 17;
    /** To all members: a liveness probe that lists the members from which the sender receives frames. */
    static final int PROBE = 18;
    /** From a bypassed member: requests the blocks that the receiver has delivered, from a given block number on. */
    static final int CATCH_UP = 19;
    /** To a bypassed member: the response to CATCH_UP, which contains delivered blocks and their order. */
    static final int BACKLOG = 20;

    private MessageKind() {}
}
