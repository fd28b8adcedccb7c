package org.consort.ring;

/**
 * Bounds what a member keeps for bypassed members, by slowing down its own submissions. It is a token bucket, and every byte that is added
 * to a backlog takes a token:
 *
 * <ul>
 *   <li>The first half of the limit is available at once.
 *   <li>While the bypassed member is silent, a quarter of the limit is added per second. So even a saturated group gives it two seconds.
 *   <li>While it catches up, the ring gets one token for every two bytes that it confirms. So it does catch up.
 * </ul>
 */
final class BacklogLimit {

    /** A member that has confirmed nothing for this long is not catching up. */
    private static final long PATIENCE_NANOS = 200_000_000L;

    private static final long SECOND = 1_000_000_000L;

    private final long limitBytes;
    private final int windowBytes;
    private long bytes;
    private long tokens;
    private boolean hasShrunk;
    private long waitingNanos = PATIENCE_NANOS;
    private long tickedNanos;

    BacklogLimit(RingSettings settings) {
        this.limitBytes = settings.backlogBytes();
        this.windowBytes = settings.windowBytes();
        this.tokens = limitBytes / 2;
    }

    /** What is kept has grown by this many bytes, or has shrunk if the number is negative. */
    void changed(long byBytes) {
        bytes += byBytes;
        if (byBytes >= 0) {
            tokens -= byBytes;
        } else if (bytes <= Math.min(windowBytes, limitBytes / 4)) {
            tokens = limitBytes / 2;
        } else {
            tokens = Math.min(tokens, windowBytes) - byBytes / 2;
            hasShrunk = true;
        }
    }

    /** Called periodically while a member is bypassed. */
    void tick(long nowNanos) {
        long passedNanos = Math.max(0, Math.min(nowNanos - tickedNanos, PATIENCE_NANOS));
        tickedNanos = nowNanos;
        waitingNanos = hasShrunk ? 0 : waitingNanos + passedNanos;
        hasShrunk = false;
        if (waitingNanos >= PATIENCE_NANOS) {
            tokens = Math.min(limitBytes / 2, tokens + limitBytes / 4 * passedNanos / SECOND);
        }
    }

    /** How many bytes all members of the ring together may have in flight. */
    long allowanceBytes() {
        return bytes < limitBytes ? tokens : 0;
    }

    /** True if the limit is reached, and no member is catching up. */
    boolean isExhausted() {
        return bytes >= limitBytes && waitingNanos >= PATIENCE_NANOS;
    }

    long bytes() {
        return bytes;
    }
}
