package org.consort.host.base.wire;

/**
 * The first byte of every frame. Then an int follows, the epoch, and the body.
 *
 * <p>Every frame, of whatever kind, is a sign of life of its sender.
 */
public final class FrameKind {

    /** The control protocol's own frame; the epoch says which instance it is for. */
    public static final int PROTOCOL = 0;
    /** A sign of life, and the sender's view of the group: {@link Heartbeat}. */
    public static final int HEARTBEAT = 1;
    /** The sender will be silent on purpose: [long most nanoseconds]. */
    public static final int PAUSE = 2;
    /** Whom the sender suspects now: [count][member id]… */
    public static final int SUSPECT = 3;
    /** The sender's callbacks lag: [byte 1 to stop submitting, 0 to continue]. */
    public static final int SLOW = 4;
    /** A node asks to be admitted: {@link JoinRequest}. */
    public static final int JOIN_REQUEST = 5;
    /** The answer to it: {@link JoinResponse}. */
    public static final int JOIN_RESPONSE = 6;
    /** A transfer begins: [long transfer][long window in bytes]. */
    public static final int BEGIN = 7;
    /**
     * Part of a transfer: [long transfer][long offset][long end of what is known][long length of the snapshot][int
     * requests to send again that were followed][bytes].
     */
    public static final int CHUNK = 8;
    /**
     * How far the joiner is: [long transfer][long received][long processed][int requests to send again so far][long
     * from where].
     */
    public static final int CREDIT = 9;
    /** The joiner has caught up and has links both ways with everybody: [long transfer][long epoch]. */
    public static final int READY = 10;
    /** A node without a link from the receiver asks for one: [text address]. */
    public static final int APPROACH = 11;
    /**
     * A member of a lesser timeline or an earlier view, or one that was excluded, asks whether it may yield:
     * {@link Heartbeat} of the asker.
     */
    public static final int YIELD_ASK = 12;
    /**
     * The asker may yield, and the sender won't yield to the asker's timeline: [long the asker's timeline],
     * {@link Heartbeat} of the sender.
     */
    public static final int YIELD_GRANT = 13;
    /**
     * The joiner has named a transfer that the sender does not serve, or no longer does: [long transfer, 0 if the
     * joiner knows none yet].
     */
    public static final int ENDED = 14;

    /**
     * A sponsor limits what the receiver submits to the log: [long bytes per second, {@link Long#MAX_VALUE} for no
     * limit].
     */
    public static final int THROTTLE = 15;

    /** For a forced change of the stack: {@link ForceFrame}. */
    public static final int FORCE = 40;

    /**
     * The sender will close its port for a while: [long token][long most nanoseconds]. A closed port proves nothing
     * until it sends a {@link #PAUSE} of 0.
     */
    public static final int AWAY = 16;
    /** The receiver of {@link #AWAY} has taken note of it: [long token]. */
    public static final int AWAY_HEARD = 17;

    /** The sender has a log on disk: {@link LogAnnouncement}. */
    public static final int LOG_ANNOUNCEMENT = 18;

    /** A node whose log is too old asks for a snapshot. The answer is a transfer. */
    public static final int CATCH_UP = 21;

    /** An operator asks for other voters: [list of the expected ones][list of the wanted ones]. */
    public static final int VOTERS = 22;

    /** A member has died: {@link CrashReport}. */
    public static final int CRASH_REPORT = 19;

    /** The sender's status: {@link MemberReport}. */
    public static final int MEMBER_REPORT = 41;

    /** The sender has failed and ends: [text reason]. Only for operators: no decision depends on it. */
    public static final int FAILURE = 42;

    /** A part of the stream of direct messages, or an acknowledgement: see {@code direct.ReliableLink}. */
    public static final int DIRECT = 20;

    /** Bytes before the body. */
    public static final int HEADER = Byte.BYTES + Integer.BYTES;

    private FrameKind() {}
}
