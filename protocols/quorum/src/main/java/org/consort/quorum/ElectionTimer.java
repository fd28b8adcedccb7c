package org.consort.quorum;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.consort.MemberId;
import org.consort.spi.protocol.Block;
import org.jspecify.annotations.Nullable;

/**
 * Measures for how long the leader has been silent, and knows how long is too long. Pauses of this member do not count
 * as silence. The timeout is the host's response timeout, or more on a slow link, where heartbeats queue behind large
 * frames.
 */
final class ElectionTimer {

    /** Smaller frames say little about the speed of a link. */
    private static final int LARGE_FRAME_BYTES = 1 << 14;

    private static final int SCALE_LIMIT = 4;

    /** The last frame from one leader: when it was sent, by the leader's clock, and when it arrived. */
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

    /** For how long a member may be silent before this one works around it. */
    long timeoutNanos(MemberId member) {
        return Math.max(context.settings().minSilenceNanos(), responseNanos(member));
    }

    /** How long a member's answer may take. */
    long responseNanos(MemberId member) {
        return Math.max(context.host().responseTimeoutNanos(member), heartbeatNanos + 2 * transmissionNanos);
    }

    /** The election timeout for the most recent leader. */
    long timeoutNanos() {
        return timeoutNanos(leader == null ? context.self() : leader);
    }

    /** How long the last leader's answers may take. Other members are probably as far away. */
    long responseNanos() {
        return responseNanos(leader == null ? context.self() : leader);
    }

    /**
     * A frame has arrived from the leader. A leader that gets no answers is as useless as a silent one, so it counts as
     * silent for as long as it has waited for them.
     *
     * @return true if the timer runs, false if the leader has waited for too long
     */
    boolean onLeaderContact(MemberId from, long unansweredNanos, long nowNanos) {
        discountOwnPause(nowNanos);
        long atNanos = nowNanos - unansweredNanos;
        lastContactNanos = from.equals(leader) ? Math.max(lastContactNanos, atNanos) : atNanos;
        leader = from;
        long timeoutNanos = timeoutNanos();
        // The check is moved only occasionally, because the host has to set its timer each time.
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
     * Learns how long a block takes on the link, from a frame of a present or former leader. A pause of the leader
     * delays the sending as well, so it is not mistaken for a slow link. Neither is a single late frame.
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
     * True if the leader was heard recently. Other members may have heard it a little earlier, so this ends before the
     * timeout does.
     */
    boolean hasRecentLeaderContact(long nowNanos) {
        discountOwnPause(nowNanos);
        return running && nowNanos - lastContactNanos < timeoutNanos() * 2 / 3;
    }

    /** Returns true once, when the leader has been silent for too long. */
    boolean expires(long nowNanos) {
        if (!running) {
            return false;
        }
        discountOwnPause(nowNanos);
        running = nowNanos - lastContactNanos < timeoutNanos();
        expired = !running;
        return expired;
    }

    /** True if this member was the last leader, and was silent for too long. */
    boolean hasExpiredFor(MemberId member) {
        return expired && member.equals(leader);
    }

    void stop() {
        running = false;
        suspended = false;
    }

    /** The leader is silent on purpose, until its next frame or {@link #resume}. */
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

    /** If a check is late, this member did not run, and frames from the leader may be waiting for it. */
    private void discountOwnPause(long nowNanos) {
        if (running && nowNanos >= checkNanos) {
            lastContactNanos = Math.min(nowNanos, lastContactNanos + nowNanos - checkNanos);
            long timeoutNanos = timeoutNanos();
            checkNanos = Math.min(nowNanos + timeoutNanos / 6, lastContactNanos + timeoutNanos);
        }
    }
}
