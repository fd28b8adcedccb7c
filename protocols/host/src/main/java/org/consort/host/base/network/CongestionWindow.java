package org.consort.host.base.network;

/**
 * How many bytes of a state transfer, or of direct messages, may be in the network. The transfer shares its path with
 * heartbeats and protocol frames, which wait behind whatever it has queued. So the window is what the path delivers in
 * one round trip plus 25 ms. It follows the delay, as in TCP Vegas.
 *
 * <p>One chunk at a time is timed. A single late answer does not shrink the window, because a process may just have
 * paused. Only a queue that stands for a whole interval does, as in CoDel.
 *
 * <p>A transfer that gives way to a busy group never catches up with it. So it may queue for 100 ms while it is less
 * than twice as fast as the log grows. Group's thread.
 */
public final class CongestionWindow {
    /** No chunk is larger. */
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

    /** The path's round trip without this transfer's queue; 0 if it is not known yet. */
    public long roundTripNanos() {
        return baseNanos == NONE ? 0 : baseNanos;
    }

    /** The size of a chunk: a link sends nothing else until a whole one is out. */
    public int chunkBytes() {
        return (int) Math.min(CHUNK_LIMIT_BYTES, Long.highestOneBit(Math.max(FIRST_BYTES, bytes) / CHUNKS));
    }

    /**
     * The stream was sent up to an offset, and this many bytes are in the network now.
     *
     * @param logBytes how much the group has ordered since the transfer began
     */
    public void sent(long offset, long inFlightBytes, long logBytes, long nowNanos) {
        if (timedOffset == NONE) {
            timedOffset = offset;
            timedNanos = nowNanos;
            timedBytes = inFlightBytes;
            timedLogBytes = logBytes;
        }
    }

    /** Whether the timed chunk is so late that the path has probably become much slower. */
    public boolean isOverdue(long nowNanos) {
        return timedOffset != NONE && baseNanos != NONE && nowNanos - timedNanos > 2 * baseNanos + INTERVAL_NANOS;
    }

    /** Chunks were lost, so the answer to the timed one says nothing about the path. */
    public void lost() {
        timedOffset = NONE;
    }

    /** The other end has received everything below an offset. */
    public void received(long offset, long logBytes, long nowNanos) {
        if (offset < timedOffset) {
            return;
        }
        timedOffset = NONE;
        long tripNanos = Math.max(1, nowNanos - timedNanos);
        baseNanos = Math.min(baseNanos, tripNanos);
        long queueNanos = 2 * (logBytes - timedLogBytes) > timedBytes ? BUSY_QUEUE_NANOS : QUEUE_NANOS;
        // A quarter more, or the window would grow too slowly over a long distance.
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
                // Others cause this delay. Giving way any longer would starve the transfer.
                baseNanos = lateTripNanos;
            }
            bytes = Math.max(MIN_BYTES, Math.min(bytes, lateBytes));
        }
    }
}
