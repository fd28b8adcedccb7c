package org.consort.spi.protocol;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How many bytes of its own blocks a member may have in flight. Whatever exceeds the capacity of the slowest link only waits in queues, ahead of
 * heartbeats, reads and small writes. So the window is what the group delivers of its fastest sender in one round trip plus 20 ms. All members see
 * the same deliveries, so they get the same share. Not thread-safe.
 *
 * <p>The round trip is the shortest time that a block has been in flight since the group was last quiet. On a slow link, a full block takes much
 * longer than that, and so does any block if the path has changed. So if a window stays small and full, it assumes the present trip, up to 60 ms more.
 */
public final class SendWindow {

    private static final long MILLI = 1_000_000;
    private static final long QUEUE_NANOS = 20 * MILLI;
    private static final long INTERVAL_NANOS = 50 * MILLI;
    private static final int MIN_BYTES = 16 << 10;
    private static final int FIRST_BYTES = 64 << 10;

    /** A block is forwarded only when all of it has arrived, so a window has to be many blocks. */
    private static final int BLOCKS = 8;

    private static final int MIN_BLOCK_BYTES = 8 << 10;
    private static final int SMALL_BYTES = 64 << 10;
    private static final long FULL_NANOS = 500 * MILLI;
    private static final long MAX_EXTRA_NANOS = 60 * MILLI;

    /** If no sender has more in flight than this, nothing waits in a queue. */
    private static final int QUIET_BYTES = 1 << 10;

    private static final long NONE = Long.MAX_VALUE;

    private final int maxBytes;

    /** It may exceed the maximum, and then only makes blocks larger. */
    private long bytes = FIRST_BYTES;

    private long distanceNanos = NONE;
    private long baseNanos = NONE;
    private long submittedBytes;
    private long updatedBytes;
    private long deliveredBytes;

    // One block at a time is timed.
    private long timedOffset = NONE;
    private long timedNanos;

    // Of the current interval.
    private final Map<Integer, long[]> bytesByOrigin = new HashMap<>();
    private long beganNanos = NONE;
    private long shortestNanos = NONE;
    private boolean wasFull;

    /** Since when it has been full; and what the last such period has shown. */
    private @Nullable Totals full;

    private double ownRate;
    private double groupRate;
    private boolean isDelayed;

    private record Totals(long ownBytes, long groupBytes, long nanos) {}

    /** Creates a window that never exceeds this positive size. */
    public SendWindow(int maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** A member may submit another block while it has fewer bytes than this in flight. */
    public int bytes() {
        return (int) Math.min(maxBytes, bytes);
    }

    /** See {@link Protocol#blockBytes}. */
    public int blockBytes() {
        return (int) Math.min(Block.LIMIT_BYTES, Math.max(MIN_BLOCK_BYTES, bytes / BLOCKS));
    }

    /**
     * Whether the window has been full for a while, blocks take long, and what gets through would not fill links of this rate.
     *
     * @param members how many share the links
     */
    public boolean isSlowerThan(long bytesPerSecond, int members) {
        return isDelayed && Math.min(ownRate * members, 2 * groupRate) * 1000 * MILLI < bytesPerSecond;
    }

    /** Counts a block of this member that the protocol has accepted. */
    public void submitted(Block block) {
        submittedBytes += block.length();
    }

    /** Counts a block of any member that the protocol delivers. */
    public void delivered(Block block) {
        deliveredBytes += block.length();
        if (beganNanos != NONE) {
            bytesByOrigin.computeIfAbsent(block.origin(), origin -> new long[1])[0] += block.length();
        }
    }

    /**
     * Adapts the window. Call it at the end of each burst.
     *
     * @param inFlightBytes of this member's blocks. They must leave the window in the order of their submission
     * @param laps how often they pass the same queues meanwhile; usually 1
     */
    public void update(long inFlightBytes, int laps, long nowNanos) {
        if (submittedBytes - inFlightBytes >= timedOffset) {
            timedOffset = NONE;
            shortestNanos = Math.min(shortestNanos, nowNanos - timedNanos);
            if (nowNanos - beganNanos >= INTERVAL_NANOS) {
                endInterval(submittedBytes - inFlightBytes, laps, nowNanos);
            }
        }
        if (timedOffset == NONE && submittedBytes > updatedBytes && inFlightBytes > 0) {
            timedOffset = submittedBytes;
            timedNanos = nowNanos;
            beganNanos = Math.min(beganNanos, nowNanos);
        }
        updatedBytes = submittedBytes;
        wasFull |= inFlightBytes >= bytes();
    }

    private void endInterval(long ownBytes, int laps, long nowNanos) {
        long fastestBytes =
                bytesByOrigin.values().stream().mapToLong(sum -> sum[0]).max().orElse(0);
        double fastestRate = (double) fastestBytes / (nowNanos - beganNanos);
        boolean isQuiet = fastestRate * shortestNanos < QUIET_BYTES && !wasFull;
        distanceNanos = isQuiet ? shortestNanos : Math.min(distanceNanos, shortestNanos);
        baseNanos = isQuiet ? shortestNanos : Math.min(baseNanos, shortestNanos);
        // A quarter more, or the window would grow too slowly over a long distance.
        long allowedNanos = baseNanos + baseNanos / 4 + laps * QUEUE_NANOS;
        long fittingBytes = (long) (fastestRate * allowedNanos);
        if (fittingBytes > bytes) {
            bytes = fittingBytes;
        } else if (shortestNanos > allowedNanos) {
            // By half at most, because a process may just have paused.
            bytes = Math.max((long) laps * MIN_BYTES, Math.max(fittingBytes, bytes() / 2));
        }
        checkFull(new Totals(ownBytes, deliveredBytes, nowNanos), shortestNanos > allowedNanos);
        bytesByOrigin.clear();
        beganNanos = NONE;
        shortestNanos = NONE;
        wasFull = false;
    }

    private void checkFull(Totals now, boolean isLate) {
        if (!wasFull) {
            full = null;
            isDelayed = false;
        } else if (full == null) {
            full = now;
        } else if (now.nanos() - full.nanos() >= FULL_NANOS) {
            double nanos = now.nanos() - full.nanos();
            isDelayed = shortestNanos > distanceNanos + MAX_EXTRA_NANOS;
            ownRate = (now.ownBytes() - full.ownBytes()) / nanos;
            groupRate = (now.groupBytes() - full.groupBytes()) / nanos;
            if (isLate && bytes <= SMALL_BYTES) {
                baseNanos = Math.min(shortestNanos, distanceNanos + MAX_EXTRA_NANOS);
            }
            full = now;
        }
    }
}
