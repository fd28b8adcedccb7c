package org.consort.quorum;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.consort.MemberId;
import org.consort.spi.protocol.Block;
import org.jspecify.annotations.Nullable;

/**
 * A follower's election timer, which measures how long the leader has been silent and computes the election timeout.
 * Pauses of this member's own process do not count as silence of the leader. The timeout is the host's response
 * timeout, but it is longer on a slow link, where heartbeats queue behind large frames.
 */
final class ElectionTimer {

    /**
     * The minimum size of a frame that is used to estimate the speed of a link. Smaller frames give too little
     * information.
     */
    private static final int LARGE_FRAME_BYTES = 1 << 14;

    private static final int SCALE_LIMIT = 4;

    /** The timing of the last frame from one leader: when it was sent, by the leader's clock, and when it arrived. */
    private static final class Arrival {
        long sentNanos;
        long arrivedNanos;
    }

    private final RaftContext context;
    private final long heartbeatNanos;
    private final Map<MemberId, Arrival> arrivals = new HashMap<>();
    private @Nullable MemberId leader;
    private boolean running;
    private boolean expired;
    private boolean suspended;
    private long lastContactNanos;
    private long checkNanos;
    private long lastTransmissionNanos;
    private long transmissionNanos;

    ElectionTimer(RaftContext context) {
        this.context = context;
        this.heartbeatNanos = context.heartbeatNanos();
    }

    /** Returns how long the given member may be silent before this member continues without it. */
    long timeoutNanos(MemberId member) {
        return Math.max(context.settings().minSilenceNanos(), responseNanos(member));
    }

    /** Returns how long a response from the given member may take, including the transmission time on a slow link. */
    long responseNanos(MemberId member) {
        return Math.max(context.host().responseTimeoutNanos(member), heartbeatNanos + 2 * transmissionNanos);
    }

    /** The election timeout for the most recent leader. */
    long timeoutNanos() {
        return timeoutNanos(leader == null ? context.self() : leader);
    }

    /**
     * Returns how long a response from the most recent leader may take. This also serves as an estimate for the other
     * members, whose latency is probably similar.
     */
    long responseNanos() {
        return responseNanos(leader == null ? context.self() : leader);
    }

    /**
     * Restarts the timer when a frame has arrived from the leader. A leader that gets no responses from a quorum can't
     * make progress either, so the time for which it has been waiting for responses counts as silence.
     *
     * @return true if the timer was restarted, false if the leader has been waiting for longer than the timeout
     */
    boolean onLeaderContact(MemberId from, long unansweredNanos, long nowNanos) {
        discountOwnPause(nowNanos);
        long atNanos = nowNanos - unansweredNanos;
        lastContactNanos = from.equals(leader) ? Math.max(lastContactNanos, atNanos) : atNanos;
        leader = from;
        long timeoutNanos = timeoutNanos();
        // Move the next check only occasionally, because the host has to reset its timer each time.
        if (!running || checkNanos - nowNanos < timeoutNanos * 2 / 5) {
            checkNanos = nowNanos + timeoutNanos / 2;
        }
        boolean inTime = nowNanos - lastContactNanos < timeoutNanos;
        running |= inTime || suspended;
        suspended = false;
        expired &= !inTime;
        return inTime;
    }

    /**
     * Updates the estimated transmission time of a full block, from the timing of a frame of a current or former
     * leader. A pause of the leader also delays the send time, so it is not mistaken for a slow link. A single late
     * frame is ignored as well.
     */
    void arrived(MemberId from, long sentNanos, int bytes, long nowNanos) {
        Arrival last = arrivals.get(from);
        if (last == null) {
            if (arrivals.size() >= VoterConfiguration.VOTER_LIMIT) {
                arrivals.clear();
            }
            last = new Arrival();
            arrivals.put(from, last);
        } else if (bytes >= LARGE_FRAME_BYTES) {
            long gapNanos = nowNanos - last.arrivedNanos;
            long tookNanos = gapNanos - Math.max(0, Math.min(gapNanos, sentNanos - last.sentNanos));
            long blockNanos = Math.min(SCALE_LIMIT * tookNanos, tookNanos / bytes * Block.LIMIT_BYTES);
            transmissionNanos =
                    Math.max(transmissionNanos - transmissionNanos / 8, Math.min(blockNanos, lastTransmissionNanos));
            lastTransmissionNanos = blockNanos;
        }
        last.sentNanos = sentNanos;
        last.arrivedNanos = nowNanos;
    }

    /**
     * Returns true if this member has had contact with the leader within two thirds of the timeout. The period is
     * shorter than the timeout, because another member's last contact may have been slightly earlier, so that its timer
     * expires first.
     */
    boolean hasRecentLeaderContact(long nowNanos) {
        discountOwnPause(nowNanos);
        return running && nowNanos - lastContactNanos < timeoutNanos() * 2 / 3;
    }

    /**
     * Returns true if the leader has been silent for longer than the timeout. This stops the timer, so each expiry is
     * reported only once.
     */
    boolean expires(long nowNanos) {
        if (!running) {
            return false;
        }
        discountOwnPause(nowNanos);
        running = nowNanos - lastContactNanos < timeoutNanos();
        expired = !running;
        return expired;
    }

    /** Returns true if the given member was the most recent leader, and its timeout has expired. */
    boolean hasExpiredFor(MemberId member) {
        return expired && member.equals(leader);
    }

    void stop() {
        running = false;
        suspended = false;
    }

    /**
     * Suspends the timer because the leader has stopped its heartbeats deliberately. The timer restarts with the
     * leader's next frame or with {@link #resume}.
     */
    void suspend() {
        suspended = running;
        running = false;
    }

    /** Restarts a suspended timer. Returns false if it was not suspended. */
    boolean resume(long nowNanos) {
        return suspended && onLeaderContact(Objects.requireNonNull(leader), 0, nowNanos);
    }

    long nextDeadlineNanos() {
        return running ? checkNanos : Long.MAX_VALUE;
    }

    /**
     * Deducts a pause of this process from the leader's silence. If a check runs late, this process was paused, and
     * frames from the leader may be waiting to be read.
     */
    private void discountOwnPause(long nowNanos) {
        if (running && nowNanos >= checkNanos) {
            lastContactNanos = Math.min(nowNanos, lastContactNanos + nowNanos - checkNanos);
            long timeoutNanos = timeoutNanos();
            checkNanos = Math.min(nowNanos + timeoutNanos / 6, lastContactNanos + timeoutNanos);
        }
    }
}
