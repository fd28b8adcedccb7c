package org.consort.ring;

import java.util.function.LongSupplier;

/**
 * Bounds what a member keeps for bypassed members. While they are silent, the ring runs at full speed until the limit
 * is reached. While one of them catches up, the ring may add one byte for every two that it confirms, so it does catch
 * up.
 */
final class BacklogLimit {

    /**
     * A member that has confirmed nothing for this long is not catching up. A full backlog also stops the ring for this
     * long.
     */
    private static final long PROGRESS_TIMEOUT_NANOS = 160_000_000L;

    private final LongSupplier limit;
    private final int windowBytes;
    private long bytes;

    /** How much the ring may add while a member catches up. */
    private long creditBytes;

    private boolean hasShrunk;
    private boolean isCatchingUp;
    private boolean isExhausted;

    /** When the backlog last shrank, or last had room while no member was catching up. */
    private long progressNanos;

    BacklogLimit(RingSettings settings, LongSupplier budgetBytes) {
        this.limit = () -> settings.backlogLimitBytes(budgetBytes.getAsLong());
        this.windowBytes = settings.windowBytes();
    }

    /** The backlog has grown by this many bytes, or has shrunk if the number is negative. */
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
