package org.consort.host.kernel.peers;

import java.util.LinkedHashMap;
import java.util.Map;
import org.consort.MemberId;

/**
 * Detects members that have been silent for too long, and reports them to the {@link FailureDetector}.
 *
 * <p>Any frame is a sign of life. The timeout is adaptive: it is the configured timeout, extended to up to three times
 * its length if the member's signs of life have arrived with larger gaps. Three kinds of silence don't count: a pause
 * of this node itself, which shows as a late tick; a pause that the member has announced; and a network outage. An
 * outage is assumed when another member that fell silent at the same time responds again. Links come back one after the
 * other, so the members that are still silent then get a new timeout. A suspicion may be wrong, and ends with the next
 * sign of life.
 */
public final class SilenceDetector {

    private static final int GAP_FACTOR = 3;
    private static final int STRETCH_LIMIT = 3;
    /**
     * A pause of this node that exceeds this time counts as long. It is the shortest time after which a protocol
     * complains about a member.
     */
    private static final long LONG_PAUSE_NANOS = 1_000_000_000L;

    /** The liveness record of one member. */
    public static final class Liveness {
        private final MemberId id;
        private long lastHeardNanos;
        private long largestGapNanos;

        private long silentUntilNanos;
        private long graceUntilNanos = Long.MIN_VALUE;
        private boolean heard;
        /** The time by which the latest frame had arrived, or {@code Long.MAX_VALUE} if only a tick will tell. */
        private long arrivedByNanos = Long.MAX_VALUE;
        /** True if the timeout was already restarted once during the current silence, after a network outage. */
        private boolean wasTimeoutRestarted;

        private boolean suspected;

        private Liveness(MemberId id, long nowNanos) {
            this.id = id;
            this.lastHeardNanos = nowNanos;
            this.silentUntilNanos = nowNanos;
        }

        /** Returns true if the member is suspected because of its silence. */
        public boolean isSuspected() {
            return suspected;
        }

        /** Returns true if the member is in a pause that it has announced. */
        public boolean isPausing(long nowNanos) {
            return nowNanos < silentUntilNanos;
        }

        /**
         * Records that a frame has arrived from the member. It reads no clock, because it is called on the hot path.
         */
        public void alive() {
            heard = true;
            arrivedByNanos = Long.MAX_VALUE;
        }
    }

    /** Is notified when a suspicion begins or ends. */
    public interface Listener {
        /** Called when a member becomes suspected, or is no longer suspected. */
        void suspicion(MemberId member, boolean suspected, String why);
    }

    private final Map<MemberId, Liveness> signs = new LinkedHashMap<>();
    private final long timeoutNanos;
    private final long tickNanos;
    private final Listener listener;
    private long ownPauses;
    private long tickedNanos = Long.MAX_VALUE;
    private long resumingUntilNanos = Long.MIN_VALUE;

    /**
     * Creates a detector that watches no member yet.
     *
     * @param timeoutNanos how long a member may be silent before it is suspected
     * @param tickNanos how often {@link #tick} will be called while a member is silent
     */
    public SilenceDetector(long timeoutNanos, long tickNanos, Listener listener) {
        this.timeoutNanos = timeoutNanos;
        this.tickNanos = tickNanos;
        this.listener = listener;
    }

    /** Watches a member from now on; returns the existing record if it is watched already. */
    public Liveness watch(MemberId member, long nowNanos) {
        return signs.computeIfAbsent(member, id -> new Liveness(id, nowNanos));
    }

    /** Stops monitoring a member for silence, and discards its liveness record. */
    public void forget(MemberId member) {
        signs.remove(member);
    }

    /** Records that a member has announced a pause of at most the given length. */
    public void announced(MemberId member, long pauseNanos, long nowNanos) {
        Liveness sign = signs.get(member);
        if (sign != null) {
            extendGracePeriod(sign, nowNanos + pauseNanos);
        }
    }

    private void extendGracePeriod(Liveness sign, long untilNanos) {
        sign.silentUntilNanos = untilNanos;
        // The grace period lasts one timeout longer than the pause, because a member that was away needs some time
        // until it is fully responsive again.
        sign.graceUntilNanos = sign.silentUntilNanos + timeoutNanos;
    }

    /**
     * Returns true if a member's silence is expected, or was until recently, because the member has announced a pause
     * or the network has failed.
     */
    public boolean isInGracePeriod(MemberId member, long nowNanos) {
        Liveness sign = signs.get(member);
        return sign != null && nowNanos < sign.graceUntilNanos;
    }

    /**
     * Returns true if this node itself was paused for more than a second, and has run for less than the timeout since.
     * That includes the time before the first tick after the pause.
     */
    public boolean isResuming(long nowNanos) {
        return nowNanos < resumingUntilNanos || nowNanos - tickNanos - LONG_PAUSE_NANOS > tickedNanos;
    }

    /** Counts the silence after the frames that have arrived so far from now, and not from the next tick. */
    public void dateSigns(long nowNanos) {
        for (Liveness sign : signs.values()) {
            if (sign.heard) {
                sign.arrivedByNanos = Math.min(sign.arrivedByNanos, nowNanos);
            }
        }
    }

    /** Checks all members for silence. Called at every tick, with the time by which the tick is late. */
    public void tick(long nowNanos, long lateNanos) {
        boolean paused = lateNanos > Math.max(tickNanos, timeoutNanos / 8);
        if (paused) {
            ownPauses++;
        }
        if (lateNanos > LONG_PAUSE_NANOS) {
            resumingUntilNanos = nowNanos + timeoutNanos;
        }
        tickedNanos = nowNanos;
        Liveness[] all = signs.values().toArray(new Liveness[0]);
        for (Liveness sign : all) {
            if (paused) {
                sign.lastHeardNanos = Math.min(nowNanos, sign.lastHeardNanos + lateNanos);
                sign.arrivedByNanos = Long.MAX_VALUE;
            }
        }
        for (Liveness sign : all) {
            if (sign.heard && nowNanos - sign.lastHeardNanos > timeoutNanos / 2) {
                restartTimeoutsAfterOutage(sign, nowNanos);
            }
        }
        for (Liveness sign : all) {
            check(sign, nowNanos, !paused);
        }
    }

    /**
     * Called when a member responds after a long silence. If other members fell silent together with it, the network
     * has failed, so the timeouts of all of them restart.
     */
    private void restartTimeoutsAfterOutage(Liveness first, long nowNanos) {
        for (Liveness other : signs.values()) {
            if (other != first && fellSilentTogether(first, other)) {
                extendGracePeriod(first, Math.max(first.silentUntilNanos, nowNanos));
                reset(other, nowNanos);
            }
        }
    }

    /**
     * Restarts a silent member's timeout, but only once per silence. Otherwise a dead member would be trusted again
     * each time another member returns.
     */
    private void reset(Liveness silent, long nowNanos) {
        if (silent.wasTimeoutRestarted || silent.heard) {
            return;
        }
        silent.wasTimeoutRestarted = true;
        extendGracePeriod(silent, Math.max(silent.silentUntilNanos, nowNanos));
        if (silent.suspected) {
            silent.suspected = false;
            listener.suspicion(silent.id, false, "the network is back, so it may respond again soon");
        }
    }

    private boolean fellSilentTogether(Liveness one, Liveness other) {
        return Math.abs(one.lastHeardNanos - other.lastHeardNanos) < timeoutNanos / 4;
    }

    private void check(Liveness sign, long nowNanos, boolean learn) {
        if (sign.heard) {
            sign.heard = false;
            sign.wasTimeoutRestarted = false;
            long gap = nowNanos - sign.lastHeardNanos;
            sign.lastHeardNanos = nowNanos;
            if (learn && nowNanos > sign.silentUntilNanos) {
                // Old gaps decay, so that a period of delays doesn't make the detector slow permanently.
                sign.largestGapNanos =
                        Math.max(Math.min(gap, timeoutNanos), sign.largestGapNanos - sign.largestGapNanos / 64);
            }
            if (sign.suspected) {
                sign.suspected = false;
                listener.suspicion(sign.id, false, "it is responding again");
            }
            return;
        }
        if (!sign.suspected && isSilentTooLong(sign, nowNanos) && !mayBeOutage(sign, nowNanos)) {
            sign.suspected = true;
            listener.suspicion(
                    sign.id, true, "nothing received from it for " + silenceNanos(sign, nowNanos) / 1_000_000 + " ms");
        }
    }

    private boolean isSilentTooLong(Liveness sign, long nowNanos) {
        return silenceNanos(sign, nowNanos) > timeoutNanos(sign);
    }

    private static long silenceNanos(Liveness sign, long nowNanos) {
        long heardNanos = Math.min(sign.lastHeardNanos, sign.arrivedByNanos);
        return nowNanos - Math.max(heardNanos, Math.min(sign.silentUntilNanos, nowNanos));
    }

    /**
     * Returns true if the silence may be a network outage: another member fell silent at the same time without
     * announcing it, and its timeout has not expired yet. That member may respond again in a moment. Without this rule,
     * the protocol could exclude the given member just before that.
     */
    private boolean mayBeOutage(Liveness silent, long nowNanos) {
        for (Liveness other : signs.values()) {
            if (other != silent
                    && !other.heard
                    && other.silentUntilNanos <= nowNanos
                    && fellSilentTogether(silent, other)
                    && !isSilentTooLong(other, nowNanos)) {
                return true;
            }
        }
        return false;
    }

    /** Returns true if a tick after the given time has found a sign of life from each member. */
    public boolean hasHeardAllSince(long sinceNanos) {
        for (Liveness sign : signs.values()) {
            if (sign.lastHeardNanos <= sinceNanos) {
                return false;
            }
        }
        return true;
    }

    /** Returns the longest time for which any member may currently be silent without being suspected. */
    public long timeoutNanos() {
        return signs.values().stream().mapToLong(this::timeoutNanos).max().orElse(timeoutNanos);
    }

    private long timeoutNanos(Liveness sign) {
        return Math.max(timeoutNanos, Math.min(STRETCH_LIMIT * timeoutNanos, GAP_FACTOR * sign.largestGapNanos));
    }

    /** Returns how many pauses of this node itself were detected. */
    public long ownPauses() {
        return ownPauses;
    }
}
