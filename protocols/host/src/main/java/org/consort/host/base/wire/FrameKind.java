package org.consort.host.base.wire;

/**
 * The kinds of frames that hosts exchange. The kind is the first byte of every frame, and is followed by the epoch (an
 * int) and the body.
 *
 * <p>Every frame, of whatever kind, counts as a sign of life of its sender.
 */
public final class FrameKind {

    /** A frame of the ordering protocol. The epoch selects the protocol instance that it is for. */
    public static final int PROTOCOL = 0;
    /** A sign of life, and the sender's view of the group: {@link Heartbeat}. */
    public static final int HEARTBEAT = 1;
    /** Announces that the sender will deliberately be silent: [long maximum duration in nanoseconds]. */
    public static final int PAUSE = 2;
    /** Lists the members that the sender currently suspects: [count][member id]… */
    public static final int SUSPECT = 3;
    /** Back pressure from a sender whose callbacks lag behind: [byte 1 to stop submitting, 0 to continue]. */
    public static final int SLOW = 4;
    /** A node asks to be admitted: {@link JoinRequest}. */
    public static final int JOIN_REQUEST = 5;
    /** The response to a join request: {@link JoinResponse}. */
    public static final int JOIN_RESPONSE = 6;
    /** Announces the start of a state transfer: [long transfer][long window in bytes][flag incremental]. */
    public static final int BEGIN = 7;
    /**
     * A chunk of a state transfer: [long transfer][long offset][long end of the available stream][long length of the
     * snapshot][int retransmission requests processed][bytes].
     */
    public static final int CHUNK = 8;
    /**
     * A joiner's acknowledgement of a state transfer: [long transfer][long received][long processed][int retransmission
     * requests so far][long offset of the latest request].
     */
    public static final int CREDIT = 9;
    /** Reports that the joiner has caught up and has links to and from all members: [long transfer][long epoch]. */
    public static final int READY = 10;
    /** Asks the receiver to open a link to the sender: [text address]. */
    public static final int APPROACH = 11;
    /**
     * Asks for permission to yield. The sender is on a losing timeline or in an earlier view, or was excluded:
     * {@link Heartbeat} of the sender.
     */
    public static final int YIELD_ASK = 12;
    /**
     * Permits the receiver to yield, and promises that the sender won't yield to the receiver's timeline: [long the
     * receiver's timeline], {@link Heartbeat} of the sender.
     */
    public static final int YIELD_GRANT = 13;
    /**
     * Reports that the sender does not serve, or no longer serves, the transfer that the joiner has referred to: [long
     * transfer, 0 if the joiner has no transfer number yet].
     */
    public static final int ENDED = 14;

    /**
     * A sponsor limits what the receiver submits to the log: [long bytes per second, {@link Long#MAX_VALUE} for no
     * limit].
     */
    public static final int THROTTLE = 15;

    /** A step of a forced stack change: {@link ForceFrame}. */
    public static final int FORCE = 40;

    /**
     * Announces that the sender will close its port for a while: [long token][long maximum duration in nanoseconds].
     * Its closed port is no evidence of a crash until it sends a {@link #PAUSE} of 0.
     */
    public static final int AWAY = 16;
    /** Acknowledges an {@link #AWAY} frame: [long token]. */
    public static final int AWAY_HEARD = 17;

    /** Describes the sender's log on disk: {@link LogAnnouncement}. */
    public static final int LOG_ANNOUNCEMENT = 18;

    /** Requests a snapshot for a node whose log is too old. The receiver answers with a state transfer. */
    public static final int CATCH_UP = 21;

    /** An operator's request to change the voters: [list of the expected current voters][list of the new voters]. */
    public static final int VOTERS = 22;

    /** Reports that a member has died: {@link CrashReport}. */
    public static final int CRASH_REPORT = 19;

    /** The sender's status: {@link MemberReport}. */
    public static final int MEMBER_REPORT = 41;

    /**
     * Reports that the sender has failed and is ending: [text reason]. It only informs operators; no decision depends
     * on it.
     */
    public static final int FAILURE = 42;

    /**
     * Reports that the sender is about to leave at its own request. The body is empty. It only informs operators; no
     * decision depends on it.
     */
    public static final int LEAVING = 43;

    /** A part of the stream of direct messages, or an acknowledgement: see {@code direct.ReliableLink}. */
    public static final int DIRECT = 20;

    /** The length of the header that precedes a frame's body, in bytes. */
    public static final int HEADER = Byte.BYTES + Integer.BYTES;

    private FrameKind() {}
}
