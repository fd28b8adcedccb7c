package org.consort.spi.protocol;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.consort.Provisional;
import org.consort.View;
import org.jspecify.annotations.Nullable;

/**
 * An adaptive flow-control window that limits how many bytes of its own blocks a member may have in flight. Data beyond
 * the capacity of the slowest link would only wait in queues, where it delays heartbeats, reads and small writes. The
 * window is therefore the amount that the group delivers from its fastest sender in one round trip plus 20 ms. All
 * members see the same deliveries, so each member gets the same share. Not thread-safe.
 *
 * <p>The base round-trip time is measured with a block that was sent while the group had no load, and is lowered
 * whenever a later block is faster. On a slow link, a full block takes much longer than this base time. So if the
 * window stays small and full, the current round-trip time becomes the new base time. If other senders may have caused
 * the delay, the base time is at most 60 ms above the time without load.
 */
@Provisional
public final class SendWindow {

    private static final long MILLI = 1_000_000;
    private static final long QUEUE_NANOS = 20 * MILLI;
    private static final long INTERVAL_NANOS = 50 * MILLI;
    private static final int MIN_BYTES = 16 << 10;

    /**
     * The number of blocks into which the window is divided. A member forwards a block only after it has received all
     * of it, so pipelining needs many blocks per window.
     */
    private static final int BLOCKS = 8;

    private static final int MIN_BLOCK_BYTES = 8 << 10;
    private static final int SMALL_BYTES = 64 << 10;
    private static final long FULL_NANOS = 500 * MILLI;
    private static final long MAX_EXTRA_NANOS = 60 * MILLI;

    /**
     * The load threshold. The group counts as unloaded if it has delivered fewer bytes than this for
     * {@code UNLOADED_NANOS}.
     */
    private static final int LOAD_BYTES = 4 << 10;

    private static final long UNLOADED_NANOS = 1000 * MILLI;

    /**
     * A member counts as the only sender if it has sent nine tenths of the delivered bytes in this many consecutive
     * periods.
     */
    private static final int ALONE_PERIODS = 4;

    private static final long NONE = Long.MAX_VALUE;

    private final int maxBytes;
    private final ProtocolContext context;
    private final Supplier<View> view;

    /**
     * The computed window size in bytes. It may exceed {@code maxBytes}, in which case the excess only increases the
     * block size.
     */
    private long bytes = MIN_BYTES;

    /** The round-trip time without load; 0 if it has not been measured yet. */
    private long distanceNanos;

    private int members;
    private long baseNanos;
    private long submittedBytes;
    private long deliveredBytes;
    private long loadedBytes;
    private long loadedUntilNanos = Long.MIN_VALUE;

    // The state of the round-trip measurement. Only one block is timed at a time, and it is the first block of a burst.
    private long firstOffset = NONE;
    private boolean measuresDistance;
    private boolean isTimedSmall;
    private long smallTripNanos = NONE;
    private long timedOffset = NONE;
    private long timedNanos;

    // The following fields hold the statistics of the current measurement interval.
    private final Map<Integer, long[]> bytesByOrigin = new HashMap<>();
    private long beganNanos = NONE;
    private long shortestNanos = NONE;
    private boolean wasFull;

    /**
     * The totals at the start of the current period in which the window has been full; null if the window is not full.
     * The following fields hold the results of the last such period.
     */
    private @Nullable Totals full;

    private double ownRate;
    private double groupRate;
    private boolean isDelayed;
    private int alonePeriods;

    private record Totals(long ownBytes, long groupBytes, long nanos) {}

    /**
     * Creates a window that never exceeds {@code maxBytes}, which must be positive.
     *
     * @param view supplies the protocol's current view; called only from {@link #update}
     */
    public SendWindow(int maxBytes, ProtocolContext context, Supplier<View> view) {
        this.maxBytes = maxBytes;
        this.context = context;
        this.view = view;
    }

    /**
     * Returns the current window size. A member may submit another block while it has fewer bytes than this in flight.
     */
    public int bytes() {
        return (int) Math.min(maxBytes, bytes);
    }

    /** See {@link Protocol#blockBytes}. */
    public int blockBytes() {
        // Use only the part of the window that covers queueing. A long round-trip time should allow more blocks in
        // flight, but not larger blocks.
        long queuedBytes = (long) ((double) bytes * QUEUE_NANOS / (QUEUE_NANOS + baseNanos));
        return (int) Math.min(Block.LIMIT_BYTES, Math.max(MIN_BLOCK_BYTES, queuedBytes / BLOCKS));
    }

    /**
     * Returns true if the links appear to be slower than the given rate: the window has been full for a while, blocks
     * are delayed, and the measured throughput would not saturate links of that rate.
     *
     * @param members the number of members that share the links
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
     * Adapts the window. Call this method at the end of each burst.
     *
     * @param inFlightBytes the size of this member's blocks that are in flight. Blocks must leave the window in the
     *     order of their submission
     * @param laps how many times a block passes through the same queues while it is in flight; usually 1
     */
    public void update(long inFlightBytes, int laps, long nowNanos) {
        int size = view.get().size();
        if (size > members) {
            // A new member may have a slower link. Keep only the part of the window that covers the round trip.
            bytes = Math.max(MIN_BYTES, (long) ((double) bytes() * baseNanos / (baseNanos + laps * QUEUE_NANOS)));
        }
        members = size;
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
            // The time of a large block includes its transmission over the links, so subtract an allowance. A single
            // small block may have been delayed by the start of a burst, so use the minimum of two measurements.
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
     * Returns the greatest response timeout of all members. It exceeds two round trips to any member, so it serves as
     * an upper bound that distinguishes a long network distance from queueing behind the first bursts of all members.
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
        // Add a quarter to the base round-trip time. Otherwise the window would grow too slowly on a high-latency
        // network.
        long allowedNanos = baseNanos + baseNanos / 4 + laps * QUEUE_NANOS;
        long fittingBytes = (long) (fastestRate * allowedNanos);
        if (fittingBytes > bytes) {
            bytes = fittingBytes;
        } else if (shortestNanos > allowedNanos) {
            // Shrink the window by at most half, because the delay may have been caused by a brief process pause.
            bytes = Math.max((long) laps * MIN_BYTES, Math.max(fittingBytes, bytes() / 2));
        }
        // Use a lower threshold if round trips are short, because the window may then be small only because it has just
        // been halved.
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
