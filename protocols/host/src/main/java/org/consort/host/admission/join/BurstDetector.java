package org.consort.host.admission.join;

/**
 * Detects that the group writes so fast that the recent log would overflow within one suspicion timeout. It is a leaky
 * bucket of the size of the recent log, which drains in one suspicion timeout. Group's thread.
 */
final class BurstDetector {

    /**
     * Below this rate, copying the log costs only a few percent of a core, so it is done even if it is unlikely to
     * help.
     */
    private static final double SLOWEST_BYTES_PER_NANO = (128 << 20) / 1e9;

    /** How far the bucket can overflow. It drains this much within 8 ms, so a burst ends soon after its last block. */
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

    /** Counts a block, and returns whether the bucket was already overflowing. */
    boolean overflows(int bytes, long nowNanos) {
        double left = Math.max(0, levelBytes - (nowNanos - drainedNanos) * bytesPerNano);
        drainedNanos = nowNanos;
        levelBytes = Math.min(left + bytes, limitBytes + OVERFLOW_BYTES);
        return left > limitBytes;
    }
}
