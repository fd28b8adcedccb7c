package org.consort.host.base.network;

/**
 * Limits how many bytes of a state transfer, or of direct messages, may be in flight in the network. The transfer
 * shares its network path with heartbeats and protocol frames, which wait behind whatever it has queued. So the window
 * is the amount that the path delivers in one round trip plus 25 ms. It adapts to the measured delay, as in TCP Vegas.
 *
 * <p>The round trip of one chunk at a time is measured. A single late acknowledgement does not shrink the window,
 * because a process may merely have paused. The window shrinks only if the queueing delay persists for a whole
 * interval, as in CoDel.
 *
 * <p>A transfer that always backs off in favour of a busy group would never catch up with it. So the transfer may cause
 * 100 ms of queueing delay while it is less than twice as fast as the log grows. Runs on the group's thread.
 */
public final class CongestionWindow {
    /** The maximum size of a chunk. */
    public static final int CHUNK_LIMIT_BYTES = 1 << 16;

    private static final long MIN_BYTES = 1 << 14;
    private static final long FIRST_BYTES = 1 << 15;
    private static final long QUEUE_NANOS = 25_000_000L;
    private static final long BUSY_QUEUE_NANOS = 100_000_000L;
    private static final long INTERVAL_NANOS = 200_000_000L;
    private static final int CHUNKS = 8;
    private static final long NONE = Long.MAX_VALUE;

    private final long maxBytes;
    private long bytes = FIRST_BYTES;
    private long baseNanos = NONE;

    private long timedOffset = NONE;
    private long timedNanos;
    private long timedBytes;
    private long timedLogBytes;

    private long lateSinceNanos = NONE;
    private long lateTripNanos;
    private long lateBytes;

    public CongestionWindow(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    public long bytes() {
        return bytes;
    }

    /**
     * Returns the round-trip time of the network path without this transfer's queueing delay, or 0 if it is not known
     * yet.
     */
    public long roundTripNanos() {
        return baseNanos == NONE ? 0 : baseNanos;
    }

    /**
     * Returns the size to use for a chunk. It is a fraction of the window, because a link can't send any other frame
     * until the whole chunk has been sent.
     */
    public int chunkBytes() {
        return (int) Math.min(CHUNK_LIMIT_BYTES, Long.highestOneBit(Math.max(FIRST_BYTES, bytes) / CHUNKS));
    }

    /**
     * Records that the stream was sent up to the given offset, and starts timing this chunk unless another chunk is
     * being timed.
     *
     * @param logBytes how many bytes the group has ordered since the transfer began
     */
    public void sent(long offset, long inFlightBytes, long logBytes, long nowNanos) {
        if (timedOffset == NONE) {
            timedOffset = offset;
            timedNanos = nowNanos;
            timedBytes = inFlightBytes;
            timedLogBytes = logBytes;
        }
    }

    /**
     * Returns true if the acknowledgement of the timed chunk is so late that the network path has probably become much
     * slower.
     */
    public boolean isOverdue(long nowNanos) {
        return timedOffset != NONE && baseNanos != NONE && nowNanos - timedNanos > 2 * baseNanos + INTERVAL_NANOS;
    }

    /**
     * Cancels the current measurement after chunks were lost, because the acknowledgement of the timed chunk would no
     * longer reflect the path's delay.
     */
    public void lost() {
        timedOffset = NONE;
    }

    /**
     * Records that the receiver has acknowledged everything below the given offset. If that includes the timed chunk,
     * adjusts the window to its round-trip time.
     */
    public void received(long offset, long logBytes, long nowNanos) {
        if (offset < timedOffset) {
            return;
        }
        timedOffset = NONE;
        long tripNanos = Math.max(1, nowNanos - timedNanos);
        baseNanos = Math.min(baseNanos, tripNanos);
        long queueNanos = 2 * (logBytes - timedLogBytes) > timedBytes ? BUSY_QUEUE_NANOS : QUEUE_NANOS;
        // Allows an extra quarter of the round-trip time, because the window would otherwise grow too slowly on a
        // high-latency path.
        long allowedNanos = baseNanos + baseNanos / 4 + queueNanos;
        long fittingBytes = (long) ((double) timedBytes * allowedNanos / tripNanos);
        if (tripNanos <= allowedNanos) {
            lateSinceNanos = NONE;
            bytes = Math.max(bytes, Math.min(fittingBytes, Math.min(2 * bytes, maxBytes)));
        } else {
            late(tripNanos, fittingBytes, nowNanos);
        }
    }

    private void late(long tripNanos, long fittingBytes, long nowNanos) {
        if (lateSinceNanos == NONE) {
            lateSinceNanos = nowNanos;
            lateTripNanos = tripNanos;
            lateBytes = fittingBytes;
            return;
        }
        lateTripNanos = Math.min(lateTripNanos, tripNanos);
        lateBytes = Math.max(lateBytes, fittingBytes);
        if (nowNanos - lateSinceNanos >= INTERVAL_NANOS) {
            lateSinceNanos = NONE;
            if (bytes == MIN_BYTES) {
                // The window is already at its minimum, so other traffic causes this delay. It becomes the new
                // baseline, because backing off any longer would starve the transfer.
                baseNanos = lateTripNanos;
            }
            bytes = Math.max(MIN_BYTES, Math.min(bytes, lateBytes));
        }
    }
}
