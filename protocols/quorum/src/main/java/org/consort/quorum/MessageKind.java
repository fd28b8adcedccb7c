package org.consort.quorum;

/**
 * The message types of the quorum protocol. Each frame begins with {@code kind 1 | timeline 8 | term 8}, where the
 * numbers are sizes in bytes.
 */
final class MessageKind {

    /** From the leader: log entries and the commit position (AppendEntries). */
    static final int APPEND = 1;
    /** To the leader: acknowledges that the sender holds the entries up to a position. */
    static final int APPENDED = 2;
    /** To the leader: refuses entries because they do not continue the sender's log. */
    static final int REFUSED = 3;
    /** Sent to the leader. Contains blocks for the leader to append to the log. */
    static final int SUBMIT = 4;
    /** From the leader: asks the receiver to resend its pending blocks, because the leader is missing one of them. */
    static final int RESEND = 5;
    /** Sent to the voters, to request a vote or a pre-vote. */
    static final int REQUEST_VOTE = 6;
    /** To the candidate: the response to a request for a vote or a pre-vote. */
    static final int VOTE = 7;
    /**
     * To all members: the sender can't make progress until a leader contacts it, for example because its log has no
     * base yet.
     */
    static final int HELLO = 8;
    /** To a joiner: the base at which the joiner's log begins. */
    static final int BASE = 9;
    /** To the next leader: start an election now (TimeoutNow in §3.10). */
    static final int TIMEOUT_NOW = 10;
    /** To the leader: the sender wants to leave the group. */
    static final int LEAVE = 11;
    /** Sent to the leader, to report that a process has asked to join the group. */
    static final int ADMIT = 12;
    /** To a process that is no longer a member: notifies it that it has been removed. */
    static final int GONE = 13;
    /** To the leader: requests the commit position for a linearizable read (ReadIndex). */
    static final int READ = 14;
    /**
     * From the leader: the position for a linearizable read, sent after the leader has confirmed that it still leads.
     */
    static final int READABLE = 15;

    /**
     * From the leader: the entries that the receiver lacks are no longer available, so it must continue after them. It
     * does so as a witness or, if the log is on disk, with a snapshot.
     */
    static final int SKIP = 16;

    /** To all voters, or to the leader: ends the quiescence of an idle group, because a member needs the leader. */
    static final int WAKE = 17;

    static final int ENTRY_NO_OP = 0;
    static final int ENTRY_BLOCK = 1;
    static final int ENTRY_OWN = 2;
    static final int ENTRY_VIEW = 3;
    static final int ENTRY_CONFIG = 4;

    /** The encoded size of a block without its payload, in bytes. */
    static final int BLOCK_HEADER_BYTES = 30;

    /** The minimum size of an encoded log entry. */
    static final int MIN_ENTRY_BYTES = 9;

    /**
     * The upper limit for terms. A greater term is treated as malformed, because that many elections can't have
     * occurred.
     */
    static final long TERM_LIMIT = 1L << 62;

    private MessageKind() {}
}
