package org.consort.ring;

import java.util.function.LongSupplier;

/**
 * Limits the size of the backlog that a member retains for bypassed members, by applying back pressure to the ring.
 * While the bypassed members are silent, the ring runs at full speed until the limit is reached. While a bypassed
 * member is catching up, the ring may add only one byte for every two bytes that the member confirms, which ensures
 * that the member does catch up.
 */
final class BacklogLimit {

    /**
     * A member that has confirmed nothing for this long no longer counts as catching up. This is also how long the ring
     * waits with a full backlog before the limit counts as exhausted.
     */
    private static final long PROGRESS_TIMEOUT_NANOS = 160_000_000L;

    private final LongSupplier limit;
    private final int windowBytes;
    private long bytes;

    /** The number of bytes that the ring may still add while a member is catching up. */
    private long creditBytes;

    private boolean hasShrunk;
    private boolean isCatchingUp;
    private boolean isExhausted;

    /**
     * The last time at which the backlog shrank, or at which it was below the limit while no member was catching up.
     */
    private long progressNanos;

    BacklogLimit(RingSettings settings, LongSupplier budgetBytes) {
        this.limit = () -> settings.backlogLimitBytes(budgetBytes.getAsLong());
        this.windowBytes = settings.windowBytes();
    }

    /** Records that the backlog has grown by this many bytes, or has shrunk if the number is negative. */
    void changed(long byBytes) {
        bytes += byBytes;
        if (byBytes >= 0) {
            creditBytes -= byBytes;
        } else {
            creditBytes = (isCatchingUp ? Math.min(creditBytes, windowBytes) : 0) - byBytes / 2;
            isCatchingUp = bytes > windowBytes;
            hasShrunk = true;
        }
    }

    /** Called periodically while a member is bypassed. */
    void tick(long nowNanos) {
        long limitBytes = limit.getAsLong();
        if (hasShrunk || !isCatchingUp && bytes < limitBytes) {
            progressNanos = nowNanos;
        }
        boolean isStuck = nowNanos - progressNanos >= PROGRESS_TIMEOUT_NANOS;
        hasShrunk = false;
        isCatchingUp &= !isStuck;
        isExhausted = isStuck && bytes >= limitBytes;
    }

    /** How many bytes all members of the ring together may have in flight. */
    long allowanceBytes() {
        long limitBytes = limit.getAsLong();
        return isCatchingUp ? Math.min(creditBytes, limitBytes - bytes) : limitBytes - bytes;
    }

    /** True if the limit is reached, and no member is catching up. */
    boolean isExhausted() {
        return isExhausted;
    }

    long bytes() {
        return bytes;
    }
}
