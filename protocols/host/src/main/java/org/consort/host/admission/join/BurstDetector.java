package org.consort.host.admission.join;

/**
 * Detects that the group writes so fast that the recent log would overflow within one suspicion timeout. It is a leaky
 * bucket that has the size of the recent log and drains in one suspicion timeout. Runs on the group's thread.
 */
final class BurstDetector {

    /**
     * The minimum rate at which the bucket drains. Below this rate, copying entries to the recent log costs only a few
     * percent of a core, so they are copied even if that is unlikely to help.
     */
    private static final double SLOWEST_BYTES_PER_NANO = (128 << 20) / 1e9;

    /**
     * How far the bucket's level can exceed its limit. This amount drains within 8 ms, so a burst is considered over
     * soon after its last block.
     */
    private static final long OVERFLOW_BYTES = 1 << 20;

    private final long limitBytes;
    private final double bytesPerNano;

    private double levelBytes;
    private long drainedNanos;

    BurstDetector(long limitBytes, long suspicionNanos, long nowNanos) {
        this.limitBytes = limitBytes;
        this.bytesPerNano = Math.max(SLOWEST_BYTES_PER_NANO, (double) limitBytes / suspicionNanos);
        this.drainedNanos = nowNanos;
    }

    /** Adds a block to the bucket, and returns true if the bucket was already overflowing before the block. */
    boolean overflows(int bytes, long nowNanos) {
        double left = Math.max(0, levelBytes - (nowNanos - drainedNanos) * bytesPerNano);
        drainedNanos = nowNanos;
        levelBytes = Math.min(left + bytes, limitBytes + OVERFLOW_BYTES);
        return left > limitBytes;
    }
}
