package org.consort.spi.protocol;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.consort.Provisional;
import org.consort.View;
import org.jspecify.annotations.Nullable;

/**
 * How many bytes of its own blocks a member may have in flight. Whatever exceeds the capacity of the slowest link only
 * waits in queues, ahead of heartbeats, reads and small writes. So the window is what the group delivers of its fastest
 * sender in one round trip plus 20 ms. All members see the same deliveries, so they get the same share. Not
 * thread-safe.
 *
 * <p>The round trip is measured with a block that was sent while the group had no load, and is lowered by any faster
 * one. On a slow link, a full block takes much longer than that. So if a window stays small and full, it assumes the
 * present trip, but at most 60 ms more if others may have caused it.
 */
@Provisional
public final class SendWindow {

    private static final long MILLI = 1_000_000;
    private static final long QUEUE_NANOS = 20 * MILLI;
    private static final long INTERVAL_NANOS = 50 * MILLI;
    private static final int MIN_BYTES = 16 << 10;

    /** A block is forwarded only when all of it has arrived, so a window has to be many blocks. */
    private static final int BLOCKS = 8;

    private static final int MIN_BLOCK_BYTES = 8 << 10;
    private static final int SMALL_BYTES = 64 << 10;
    private static final long FULL_NANOS = 500 * MILLI;
    private static final long MAX_EXTRA_NANOS = 60 * MILLI;

    /** The group has no load if it has delivered less than this for some time. */
    private static final int LOAD_BYTES = 4 << 10;

    private static final long UNLOADED_NANOS = 1000 * MILLI;

    /** A member is the only sender if it has had nine tenths of the deliveries in so many periods. */
    private static final int ALONE_PERIODS = 4;

    private static final long NONE = Long.MAX_VALUE;

    private final int maxBytes;
    private final ProtocolContext context;
    private final Supplier<View> view;

    /** It may exceed the maximum, and then only makes blocks larger. */
    private long bytes = MIN_BYTES;

    /** The trip without load; 0 if it is not known. */
    private long distanceNanos;

    private long baseNanos;
    private long submittedBytes;
    private long deliveredBytes;
    private long loadedBytes;
    private long loadedUntilNanos = Long.MIN_VALUE;

    // One block at a time is timed: the first of a burst.
    private long firstOffset = NONE;
    private boolean measuresDistance;
    private boolean isTimedSmall;
    private long smallTripNanos = NONE;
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
    private int alonePeriods;

    private record Totals(long ownBytes, long groupBytes, long nanos) {}

    /**
     * Creates a window that never exceeds this positive size.
     *
     * @param view the protocol's present view; called only from {@link #update}
     */
    public SendWindow(int maxBytes, ProtocolContext context, Supplier<View> view) {
        this.maxBytes = maxBytes;
        this.context = context;
        this.view = view;
    }

    /** A member may submit another block while it has fewer bytes than this in flight. */
    public int bytes() {
        return (int) Math.min(maxBytes, bytes);
    }

    /** See {@link Protocol#blockBytes}. */
    public int blockBytes() {
        // The distance allows more blocks in flight, but not larger ones.
        long queuedBytes = (long) ((double) bytes * QUEUE_NANOS / (QUEUE_NANOS + baseNanos));
        return (int) Math.min(Block.LIMIT_BYTES, Math.max(MIN_BLOCK_BYTES, queuedBytes / BLOCKS));
    }

    /**
     * Whether the window has been full for a while, blocks take long, and what gets through would not fill links of
     * this rate.
     *
     * @param members how many share the links
     */
    public boolean isSlowerThan(long bytesPerSecond, int members) {
        return isDelayed && Math.min(ownRate * members, 2 * groupRate) * 1000 * MILLI < bytesPerSecond;
    }

    /** Counts a block of this member that the protocol has accepted. */
    public void submitted(Block block) {
        submittedBytes += block.length();
        firstOffset = Math.min(firstOffset, submittedBytes);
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
        if (deliveredBytes - loadedBytes >= LOAD_BYTES) {
            loadedBytes = deliveredBytes;
            loadedUntilNanos = nowNanos + UNLOADED_NANOS;
        }
        if (submittedBytes - inFlightBytes >= timedOffset) {
            timedOffset = NONE;
            measured(nowNanos - timedNanos);
            if (nowNanos - beganNanos >= INTERVAL_NANOS) {
                endInterval(submittedBytes - inFlightBytes, laps, nowNanos);
            }
        }
        if (timedOffset == NONE && firstOffset != NONE && submittedBytes - inFlightBytes < firstOffset) {
            timedOffset = firstOffset;
            timedNanos = nowNanos;
            beganNanos = Math.min(beganNanos, nowNanos);
            isTimedSmall = inFlightBytes < LOAD_BYTES;
            measuresDistance = nowNanos >= loadedUntilNanos && (isTimedSmall || distanceNanos == 0 || isDelayed);
        }
        firstOffset = NONE;
        wasFull |= inFlightBytes >= bytes();
    }

    private void measured(long tripNanos) {
        if (measuresDistance) {
            // A large block also waits for the links. One small one may have met the beginning of a burst, so it takes
            // two.
            distanceNanos = Math.max(
                    1,
                    isTimedSmall
                            ? Math.min(tripNanos, smallTripNanos)
                            : Math.min(tripNanos, responseNanos()) - MAX_EXTRA_NANOS);
            smallTripNanos = isTimedSmall ? tripNanos : NONE;
            baseNanos = distanceNanos;
            bytes = isTimedSmall ? Math.max(bytes, SMALL_BYTES) : bytes;
            shortestNanos = NONE;
        }
        shortestNanos = Math.min(shortestNanos, tripNanos);
        distanceNanos = Math.min(distanceNanos, tripNanos);
        baseNanos = Math.min(baseNanos, tripNanos);
    }

    /**
     * It exceeds two round trips to any member, and so tells a long distance from a queue behind everybody's first
     * burst.
     */
    private long responseNanos() {
        return view.get().members().stream()
                .mapToLong(member -> context.responseTimeoutNanos(member.id()))
                .max()
                .orElseThrow();
    }

    private void endInterval(long ownBytes, int laps, long nowNanos) {
        long fastestBytes =
                bytesByOrigin.values().stream().mapToLong(sum -> sum[0]).max().orElse(0);
        double fastestRate = (double) fastestBytes / (nowNanos - beganNanos);
        // A quarter more, or the window would grow too slowly over a long distance.
        long allowedNanos = baseNanos + baseNanos / 4 + laps * QUEUE_NANOS;
        long fittingBytes = (long) (fastestRate * allowedNanos);
        if (fittingBytes > bytes) {
            bytes = fittingBytes;
        } else if (shortestNanos > allowedNanos) {
            // By half at most, because a process may just have paused.
            bytes = Math.max((long) laps * MIN_BYTES, Math.max(fittingBytes, bytes() / 2));
        }
        // With short trips, a small window may just have been halved.
        boolean isSmall = bytes <= (shortestNanos > MAX_EXTRA_NANOS ? SMALL_BYTES : 2L * laps * MIN_BYTES);
        checkFull(new Totals(ownBytes, deliveredBytes, nowNanos), isSmall && shortestNanos > allowedNanos);
        bytesByOrigin.clear();
        beganNanos = NONE;
        shortestNanos = NONE;
        wasFull = false;
    }

    private void checkFull(Totals now, boolean isSmallAndLate) {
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
            alonePeriods = 10 * ownRate > 9 * groupRate ? alonePeriods + 1 : 0;
            if (isSmallAndLate) {
                baseNanos = alonePeriods >= ALONE_PERIODS
                        ? shortestNanos
                        : Math.min(shortestNanos, distanceNanos + MAX_EXTRA_NANOS);
            }
            full = now;
        }
    }
}
