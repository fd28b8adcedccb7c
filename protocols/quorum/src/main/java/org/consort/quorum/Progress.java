package org.consort.quorum;

import org.consort.MemberId;
import org.consort.internal.InvariantViolation;

/**
 * The leader's record of the replication state of one follower: how far its log matches, and which entries are in
 * flight to it.
 */
final class Progress {

    private static final int REFUSALS_LIMIT = 2;

    /**
     * True once the follower's first snapshot is known to be on disk. Until then, the follower may receive entries, but
     * it can't vote, lead or count towards a commit.
     */
    boolean hasLog;

    /**
     * The number of consecutive heartbeats for which this follower has held back the group, although a quorum exists
     * without it.
     */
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

    /** @param notStarted true for a member whose log has no base yet; no entries are sent to it until it responds */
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

    /**
     * Returns the last position up to which the follower's log is known to match the leader's log, or -1 if no match is
     * known.
     */
    long matched() {
        return matched;
    }

    /**
     * Returns the last commit position that the follower is assumed to have learned, or -1 if that position is unknown.
     */
    long knownCommitted() {
        return knownCommitted;
    }

    /** Returns the next log position to send to this follower. */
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

    /**
     * Records that a frame has arrived from the follower. Only a response proves that the follower also receives the
     * leader's frames.
     */
    void recordContact(long beat, boolean isAnswer) {
        lastContactBeat = beat;
        answeredBeat = isAnswer ? beat : answeredBeat;
    }

    /**
     * Restarts replication from the last matched position, because the link is new or broken, so that entries in flight
     * may be lost. Returns the number of entries that will be sent again.
     */
    long startOver(long lastPosition) {
        long before = next;
        next = matched < 0 ? Math.min(next, lastPosition + 1) : matched + 1;
        probing = true;
        waiting = false;
        inFlightBytes = 0;
        knownCommitted = -1;
        return Math.max(0, before - next);
    }

    /** Makes the leader send a frame that requires a response, even if there is nothing new to send. */
    void requestResponse() {
        waiting = false;
        knownCommitted = -1;
    }

    /** Records the follower's acknowledgement that it holds all entries up to a position. */
    void appended(long upTo, long answeredRound, RaftLog log) {
        InvariantViolation.check(upTo <= log.last(), "a follower has %d, but the log ends at %d", upTo, log.last());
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

    /**
     * Records that the follower has refused entries because they do not continue its log. Replication restarts after
     * the follower's commit position, up to which the two logs must match.
     */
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
     * Returns true if the follower has refused several attempts in a row. The cause then can't be merely that its log
     * contains uncommitted entries of another leader.
     */
    boolean rejectsAllAppends() {
        return refusals > REFUSALS_LIMIT;
    }

    /**
     * Returns true if the follower's last response was a refusal. The follower may then lack even the entry at
     * {@link #matched}.
     */
    boolean refuses() {
        return refusals > 0;
    }

    /**
     * Records a HELLO message, in which the follower reports that its log has no base yet. The message counts as a
     * refusal.
     */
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
     * Returns true if the window has room for another entry in a frame that already has this many bytes of entries.
     * This is always true for an empty frame if {@link #shouldSend} has found entries to send.
     */
    boolean hasRoom(int entryBytes) {
        return !notStarted && inFlightBytes + entryBytes < windowBytes;
    }

    void sent(int entries, long bytes, long committed) {
        InvariantViolation.check(!waiting, "a follower is sent more while a probe is unanswered");
        InvariantViolation.check(entries == 0 || !notStarted, "a follower without a base is sent entries");
        next += entries;
        inFlightBytes += bytes;
        knownCommitted = committed;
        waiting = probing;
    }

    /**
     * Records that a frame could not be sent. A busy link is retried as soon as it signals that it has room. A link
     * that is down is retried at the next heartbeat.
     */
    void failed(boolean isBusy) {
        waiting = !isBusy;
    }

    /**
     * Records that the follower can infer this commit position from the entries that it has received, so that it needs
     * no commit notice.
     */
    void knows(long committed) {
        if (!probing && knownCommitted >= 0 && next > committed) {
            knownCommitted = Math.max(knownCommitted, committed);
        }
    }

    /**
     * Starts or checks the grace period of a follower that is in neither the view nor the configuration. Returns true
     * when the follower has had enough time to learn of its removal.
     */
    boolean isOver(long nowNanos, long timeoutNanos) {
        if (removalNanos == Long.MAX_VALUE) {
            removalNanos = nowNanos + timeoutNanos;
        }
        return nowNanos >= removalNanos;
    }

    /** Cancels the grace period for a removal, because the follower is in the view or in the configuration. */
    void stays() {
        removalNanos = Long.MAX_VALUE;
    }
}
