package org.consort.host.kernel.peers;

import org.jspecify.annotations.Nullable;

/**
 * Computes how long the other members should wait for this member's answers, and how long this member waits for theirs.
 * The timeout is {@code response.timeout.ms}, unless the node has recently measured longer pauses of its own. Runs on
 * the group's thread.
 *
 * <p>Only pauses that are likely to recur count. A hang does not count, because if it raised the timeout, the next hang
 * would stall the group for longer.
 */
public final class ResponseTimeout {

    /** The length of one measuring period. A pause is remembered for one to two periods. */
    private static final long PERIOD_NANOS = 60_000_000_000L;

    private final long minNanos;
    private final long maxNanos;
    private boolean ticked;
    private long lastCollectionNanos;
    private long lastProcessorNanos;
    private long periodEndNanos = Long.MIN_VALUE;
    private long currentNanos;
    private long previousNanos;

    /**
     * Creates a timeout that has its configured value.
     *
     * @param minNanos the configured response timeout
     * @param maxNanos the suspicion timeout
     */
    public ResponseTimeout(long minNanos, long maxNanos) {
        this.minNanos = minNanos;
        this.maxNanos = maxNanos;
    }

    /** Returns the timeout that this member announces to the other members. */
    public long ownNanos() {
        return Math.min(maxNanos, Math.max(minNanos, Math.max(currentNanos, previousNanos)));
    }

    /**
     * Measures the pauses since the last tick. Returns true if they have raised the timeout.
     *
     * @param lateNanos how late this tick runs
     * @param collectionNanos for how long garbage collection has stopped the process so far
     * @param processorNanos the processor time that the process has used so far
     */
    public boolean tick(long nowNanos, long lateNanos, long collectionNanos, long processorNanos) {
        long before = ownNanos();
        if (nowNanos >= periodEndNanos) {
            periodEndNanos = nowNanos + PERIOD_NANOS;
            previousNanos = currentNanos;
            currentNanos = 0;
        }
        if (ticked) {
            long forDelay = forDelay(lateNanos);
            long forCollection =
                    forCollection(collectionNanos - lastCollectionNanos, processorNanos - lastProcessorNanos);
            currentNanos = Math.max(currentNanos, Math.max(forDelay, forCollection));
        }
        ticked = true;
        lastCollectionNanos = collectionNanos;
        lastProcessorNanos = processorNanos;
        return ownNanos() > before;
    }

    /**
     * Returns the timeout that covers a scheduling delay. Such a delay raises the timeout by at most a third, and a
     * much longer delay is a hang and is ignored.
     */
    private long forDelay(long lateNanos) {
        return lateNanos > 2 * minNanos ? 0 : Math.min(covering(lateNanos), minNanos + minNanos / 3);
    }

    /**
     * Returns the timeout that covers a garbage collection pause. A pause that used little processor time is ignored,
     * because the process was then stopped in the middle of a collection.
     */
    private long forCollection(long pauseNanos, long usedNanos) {
        return 2 * usedNanos < pauseNanos ? 0 : covering(Math.min(pauseNanos, usedNanos));
    }

    /**
     * Adds a margin to a pause, because the next pause may be a little longer, and may begin just before a protocol's
     * heartbeat is due.
     */
    private long covering(long pauseNanos) {
        return pauseNanos + pauseNanos / 4 + minNanos / 3;
    }

    /**
     * Sets the timeout for another member, from that member's report.
     *
     * @param announcedNanos the timeout that the member asks for
     * @param roundTripNanos the latest round-trip time to the member; 0 if that is not known
     */
    public void reported(Peer peer, long announcedNanos, long roundTripNanos) {
        if (roundTripNanos > 0) {
            // The estimate falls at once but rises slowly, so that it follows the network's latency and is not inflated
            // by a hang.
            long known = peer.roundTripNanos;
            long limit = known == 0 ? maxNanos : known + known / 8 + minNanos / 64;
            peer.roundTripNanos = Math.min(roundTripNanos, Math.min(limit, maxNanos));
        }
        peer.responseNanos = Math.min(maxNanos, Math.max(announcedNanos, 2 * peer.roundTripNanos + minNanos / 3));
    }

    /**
     * Returns how long to wait for a node's answer, which is at least the configured timeout {@code minNanos}. Does not
     * allocate.
     */
    public static long of(@Nullable Peer peer, long minNanos) {
        return peer == null ? minNanos : Math.max(minNanos, peer.responseNanos);
    }
}
