package org.consort.quorum;

/** The kinds of frames. Each begins with {@code kind 1 | timeline 8 | term 8}. */
final class MessageKind {

    /** From the leader: entries, and what is committed. */
    static final int APPEND = 1;
    /** To the leader: entries up to here are held. */
    static final int APPENDED = 2;
    /** To the leader: the entries do not follow the log here. */
    static final int REFUSED = 3;
    /** To the leader: blocks to order. */
    static final int SUBMIT = 4;
    /** From the leader: a block of yours is missing. */
    static final int RESEND = 5;
    /** To voters: requests a vote or a pre-vote. */
    static final int REQUEST_VOTE = 6;
    /** To the candidate: the answer. */
    static final int VOTE = 7;
    /** To all: I can't do anything without a leader. */
    static final int HELLO = 8;
    /** To a joiner: your log begins here. */
    static final int BASE = 9;
    /** To the next leader: start an election now (TimeoutNow in §3.10). */
    static final int TIMEOUT_NOW = 10;
    /** To the leader: I want to leave. */
    static final int LEAVE = 11;
    /** To the leader: a process wants to join. */
    static final int ADMIT = 12;
    /** To a process that is no longer a member. */
    static final int GONE = 13;
    /** To the leader: what is committed now? */
    static final int READ = 14;
    /** From the leader: this was committed, and I am still the leader. */
    static final int READABLE = 15;

    /**
     * From the leader: nobody has the entries that you lack, so continue after them: as a witness, or with a snapshot
     * if the log is on disk.
     */
    static final int SKIP = 16;

    /** To all, or to the leader: a member needs the leader of this quiescent group. */
    static final int WAKE = 17;

    static final int ENTRY_NO_OP = 0;
    static final int ENTRY_BLOCK = 1;
    static final int ENTRY_OWN = 2;
    static final int ENTRY_VIEW = 3;
    static final int ENTRY_CONFIG = 4;

    /** Bytes of a block without its payload. */
    static final int BLOCK_HEADER_BYTES = 30;

    /** The minimum size of an entry. */
    static final int MIN_ENTRY_BYTES = 9;

    /** A term beyond this is invalid: there were never so many elections. */
    static final long TERM_LIMIT = 1L << 62;

    private MessageKind() {}
}
