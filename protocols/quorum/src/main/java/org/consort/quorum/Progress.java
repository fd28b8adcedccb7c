package org.consort.quorum;

import org.consort.MemberId;

/** The leader's view of one follower's log, and of the entries in flight to it. */
final class Progress {

    private static final int REFUSALS_LIMIT = 2;

    /**
     * False while its first snapshot is not known to be on disk. It may then follow the log, but can't vote, lead or
     * commit.
     */
    boolean hasLog;

    /** For how many consecutive heartbeats a quorum has had to wait for this member without needing it. */
    int delayingBeats;

    final FollowerPace pace = new FollowerPace();

    private final MemberId id;
    private final int seat;
    private final int windowBytes;
    private long matched = -1;
    private long next;
    private long knownCommitted = -1;
    private long inFlightBytes;
    private boolean probing = true;
    private boolean waiting;
    private boolean notStarted;
    private int refusals;
    private long lastContactBeat;
    private long answeredBeat;
    private long round;
    private long removalNanos = Long.MAX_VALUE;

    /** @param notStarted true for a member whose log has not begun yet: it is sent no entries until it answers */
    Progress(Voter member, int windowBytes, long next, boolean notStarted) {
        this.id = member.id();
        this.seat = member.seat();
        this.windowBytes = windowBytes;
        this.next = next;
        this.notStarted = notStarted;
    }

    MemberId id() {
        return id;
    }

    int seat() {
        return seat;
    }

    /** The last position at which its log is known to agree; -1 if none is. */
    long matched() {
        return matched;
    }

    /** The last commit position that the member knows; -1 if that is not known. */
    long knownCommitted() {
        return knownCommitted;
    }

    /** The next position to send. */
    long next() {
        return next;
    }

    long inFlightBytes() {
        return inFlightBytes;
    }

    long round() {
        return round;
    }

    long lastContactBeat() {
        return lastContactBeat;
    }

    long answeredBeat() {
        return answeredBeat;
    }

    /** A frame has arrived from the member. Only an answer shows that it also hears the leader. */
    void recordContact(long beat, boolean isAnswer) {
        lastContactBeat = beat;
        answeredBeat = isAnswer ? beat : answeredBeat;
    }

    /** The link is new or broken, so entries in flight may be lost. Returns how many entries will be sent again. */
    long startOver(long lastPosition) {
        long before = next;
        next = matched < 0 ? Math.min(next, lastPosition + 1) : matched + 1;
        probing = true;
        waiting = false;
        inFlightBytes = 0;
        knownCommitted = -1;
        return Math.max(0, before - next);
    }

    /** Requests an answer, even if there is nothing new to send. */
    void requestResponse() {
        waiting = false;
        knownCommitted = -1;
    }

    /** The member holds all entries up to a position. */
    void appended(long upTo, long answeredRound, RaftLog log) {
        round = Math.max(round, answeredRound);
        for (long position = Math.max(matched, log.base().position()) + 1; position <= upTo; position++) {
            inFlightBytes -= position < next ? log.at(position).bytes() : 0;
        }
        matched = Math.max(matched, upTo);
        next = Math.max(next, matched + 1);
        inFlightBytes = matched + 1 == next ? 0 : Math.max(0, inFlightBytes);
        probing = false;
        waiting = false;
        notStarted = false;
        refusals = 0;
    }

    /** The entries that were sent do not follow the member's log. After its commit position, any entries do. */
    void refused(long committedThere) {
        matched = Math.max(matched, committedThere);
        next = matched + 1;
        inFlightBytes = 0;
        probing = true;
        waiting = false;
        notStarted = false;
        refusals++;
    }

    /**
     * True if the member refuses everything that it is sent. Then its log does not just contain uncommitted entries of
     * another leader.
     */
    boolean rejectsAllAppends() {
        return refusals > REFUSALS_LIMIT;
    }

    /** True if its last answer was a refusal. Then it may lack even the entry at {@link #matched}. */
    boolean refuses() {
        return refusals > 0;
    }

    /** The member says that its log has not begun, which counts as a refusal. */
    void onHello() {
        refusals++;
    }

    /** True if there is something to send, and it may be sent now. */
    boolean shouldSend(long last, long committed) {
        if (waiting) {
            return false;
        }
        boolean entries = next <= last && !notStarted && inFlightBytes < windowBytes;
        return entries || probing || knownCommitted < committed;
    }

    /**
     * True if a frame with this many bytes of entries may take another one. An empty frame may, if {@link #shouldSend}
     * has entries to send.
     */
    boolean hasRoom(int entryBytes) {
        return !notStarted && inFlightBytes + entryBytes < windowBytes;
    }

    void sent(int entries, long bytes, long committed) {
        next += entries;
        inFlightBytes += bytes;
        knownCommitted = committed;
        waiting = probing;
    }

    /**
     * A frame was not sent. A full link signals when it has room; if the link is down, the next heartbeat is soon
     * enough.
     */
    void failed(boolean isBusy) {
        waiting = !isBusy;
    }

    /** The member infers the commit position from the entries that it receives. */
    void knows(long committed) {
        if (!probing && knownCommitted >= 0 && next > committed) {
            knownCommitted = Math.max(knownCommitted, committed);
        }
    }

    /**
     * The member is in neither the view nor the configuration. Returns true when it has had enough time to learn of
     * that.
     */
    boolean isOver(long nowNanos, long timeoutNanos) {
        if (removalNanos == Long.MAX_VALUE) {
            removalNanos = nowNanos + timeoutNanos;
        }
        return nowNanos >= removalNanos;
    }

    /** The member is in the view or the configuration, again or still. */
    void stays() {
        removalNanos = Long.MAX_VALUE;
    }
}
