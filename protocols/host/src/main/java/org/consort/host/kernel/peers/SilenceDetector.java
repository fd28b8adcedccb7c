package org.consort.host.kernel.peers;

import java.util.LinkedHashMap;
import java.util.Map;
import org.consort.MemberId;

/**
 * Reports a member that has been silent for too long to the {@link FailureDetector}.
 *
 * <p>Any frame is a sign of life. How long is too long adapts: it is the configured timeout, extended to up to three
 * times its length if the member's signs of life have come in larger gaps. Three kinds of silence don't count: a pause
 * of this node itself, which shows as a late tick; a pause that the member has announced; and an outage of the network,
 * after which another member that fell silent at the same time is heard again. Links return one after the other, so the
 * rest gets a new timeout. A suspicion may be wrong; it ends with the next sign of life.
 */
public final class SilenceDetector {

    private static final int GAP_FACTOR = 3;
    private static final int STRETCH_LIMIT = 3;
    /** The shortest time after which a protocol complains about a member. */
    private static final long LONG_PAUSE_NANOS = 1_000_000_000L;

    /** The liveness record of one member. */
    public static final class Liveness {
        private final MemberId id;
        private long lastHeardNanos;
        private long largestGapNanos;

        private long silentUntilNanos;
        private long graceUntilNanos = Long.MIN_VALUE;
        private boolean heard;
        /** Whether this silence was already restarted once, after a network outage. */
        private boolean wasTimeoutRestarted;

        private boolean suspected;

        private Liveness(MemberId id, long nowNanos) {
            this.id = id;
            this.lastHeardNanos = nowNanos;
            this.silentUntilNanos = nowNanos;
        }

        /** Whether the member is suspected. */
        public boolean isSuspected() {
            return suspected;
        }

        /** Whether the member is in a pause that it has announced. */
        public boolean isPausing(long nowNanos) {
            return nowNanos < silentUntilNanos;
        }

        /** A frame has arrived from the member. For the hot path: it does no lookup. */
        public void alive() {
            heard = true;
        }
    }

    /** Is notified of changes. */
    public interface Listener {
        /** A member is suspected now, or no longer. */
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
     * Creates a detector that watches nobody yet.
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

    /** Stops watching a member. */
    public void forget(MemberId member) {
        signs.remove(member);
    }

    /** A member has announced a pause of at most this length. */
    public void announced(MemberId member, long pauseNanos, long nowNanos) {
        Liveness sign = signs.get(member);
        if (sign != null) {
            extendGracePeriod(sign, nowNanos + pauseNanos);
        }
    }

    private void extendGracePeriod(Liveness sign, long untilNanos) {
        sign.silentUntilNanos = untilNanos;
        // A member that was away needs some time until everything works with it again.
        sign.graceUntilNanos = sign.silentUntilNanos + timeoutNanos;
    }

    /** Whether a member's silence is expected, or was until recently: it announced a pause, or the network failed. */
    public boolean isInGracePeriod(MemberId member, long nowNanos) {
        Liveness sign = signs.get(member);
        return sign != null && nowNanos < sign.graceUntilNanos;
    }

    /**
     * Whether this node itself was paused for more than a second, and has run for less than the timeout since. It is
     * true before the first tick after the pause too.
     */
    public boolean isResuming(long nowNanos) {
        return nowNanos < resumingUntilNanos || nowNanos - tickNanos - LONG_PAUSE_NANOS > tickedNanos;
    }

    /** Checks the members at a tick, which runs this long after its time. */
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

    /** If others fell silent together with this member, the network failed: the timeouts of all of them restart. */
    private void restartTimeoutsAfterOutage(Liveness first, long nowNanos) {
        for (Liveness other : signs.values()) {
            if (other != first && fellSilentTogether(first, other)) {
                extendGracePeriod(first, Math.max(first.silentUntilNanos, nowNanos));
                reset(other, nowNanos);
            }
        }
    }

    /** Only once: if the others return one after the other, a dead member must not be trusted again each time. */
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
        return nowNanos - Math.max(sign.lastHeardNanos, Math.min(sign.silentUntilNanos, nowNanos));
    }

    /**
     * Whether another member fell silent together with this one, without announcing it, and has some time left. It may
     * be heard again in a moment. Without this rule, the protocol could exclude this member just before.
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

    /** Whether a tick after this time has found a sign of life from each member. */
    public boolean hasHeardAllSince(long sinceNanos) {
        for (Liveness sign : signs.values()) {
            if (sign.lastHeardNanos <= sinceNanos) {
                return false;
            }
        }
        return true;
    }

    /** For how long any of the members may be silent without being suspected. */
    public long timeoutNanos() {
        return signs.values().stream().mapToLong(this::timeoutNanos).max().orElse(timeoutNanos);
    }

    private long timeoutNanos(Liveness sign) {
        return Math.max(timeoutNanos, Math.min(STRETCH_LIMIT * timeoutNanos, GAP_FACTOR * sign.largestGapNanos));
    }

    /** How often this node itself was seen to have been paused. */
    public long ownPauses() {
        return ownPauses;
    }
}
