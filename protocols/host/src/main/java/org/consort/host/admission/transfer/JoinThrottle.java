package org.consort.host.admission.transfer;

import java.util.HashMap;
import java.util.Map;
import org.consort.host.kernel.submission.SubmissionPacer;

/**
 * Computes how fast the log may grow during a state transfer, so that one joiner can catch up. The limit is half of the
 * joiner's processing speed, and takes effect when the log has grown faster than that for a second. If the joiner would
 * need several seconds for the excess, the limit takes effect at once, and is a quarter of its speed. Galera's flow
 * control and QEMU's auto-converge work similarly. A joiner that makes no progress imposes no limit. Runs on the
 * group's thread.
 */
public final class JoinThrottle {

    /** The value that indicates that writes are not limited. */
    public static final long UNLIMITED = SubmissionPacer.UNLIMITED;

    private static final long SECOND = 1_000_000_000L;
    private static final long STALL_NANOS = SECOND / 2;
    private static final int FAR_BEHIND_SECONDS = 2;

    /** The joiner's speed is a moving average of about this many measurements. */
    private static final int SAMPLES = 3;

    private final long minBytesPerSecond;

    /** The time of the latest write of each member that has written within the last second, by the member's ordinal. */
    private final Map<Integer, Long> writers = new HashMap<>();

    private long lastProcessed;
    private long lastLogBytes;
    private long progressNanos;
    private long bytesPerSecond;
    private int samples;

    /** The number of bytes by which the log's growth exceeds half of what the joiner has processed. */
    private long excessBytes;

    private long keptUpNanos;
    private long releaseNanos;
    private long limit = UNLIMITED;

    /** @param minBytesPerSecond the lowest rate to which the group's writes may be throttled */
    public JoinThrottle(long minBytesPerSecond, long nowNanos) {
        this.minBytesPerSecond = minBytesPerSecond;
        this.progressNanos = nowNanos;
        this.keptUpNanos = nowNanos;
        this.releaseNanos = nowNanos;
    }

    /** Records that a member has written to the log, so that it gets a share of the limit. */
    public void wrote(int ordinal, long nowNanos) {
        writers.put(ordinal, nowNanos);
    }

    /**
     * Returns each writing member's share of the limit in bytes per second, or {@link #UNLIMITED}. To be called
     * periodically.
     *
     * @param processed how many bytes of the stream the joiner has restored or applied
     * @param logBytes how much the log has grown since the transfer began
     * @param hasCaughtUp whether the joiner follows the log closely
     */
    public long limit(long processed, long logBytes, boolean hasCaughtUp, long nowNanos) {
        writers.values().removeIf(wroteNanos -> nowNanos - wroteNanos >= SECOND);
        long done = processed - lastProcessed;
        excessBytes = hasCaughtUp ? 0 : Math.max(0, excessBytes + logBytes - lastLogBytes - done / 2);
        lastProcessed = processed;
        lastLogBytes = logBytes;
        if (done > 0 && nowNanos > progressNanos) {
            long latest = (long) ((double) done * SECOND / (nowNanos - progressNanos));
            samples = Math.min(SAMPLES, samples + 1);
            bytesPerSecond += (latest - bytesPerSecond) / samples;
            progressNanos = nowNanos;
        }
        if (excessBytes == 0) {
            keptUpNanos = nowNanos;
        }
        boolean isFarBehind = samples == SAMPLES && excessBytes > FAR_BEHIND_SECONDS * bytesPerSecond;
        boolean isDue = limit != UNLIMITED || isFarBehind || nowNanos - keptUpNanos >= SECOND;
        if (nowNanos - progressNanos >= STALL_NANOS) {
            limit = UNLIMITED;
        } else if (excessBytes > 0 && isDue) {
            limit = Math.max(minBytesPerSecond, bytesPerSecond / (isFarBehind ? 4 : 2)) / Math.max(1, writers.size());
            // The limit stays in effect for a while after the joiner has caught up. Otherwise the joiner would fall
            // behind again before it is admitted.
            releaseNanos = nowNanos + SECOND;
        } else if (nowNanos >= releaseNanos) {
            limit = UNLIMITED;
        }
        return limit;
    }
}
