package org.consort.host.kernel.submission;

import java.util.Optional;
import org.consort.MemberId;
import org.jspecify.annotations.Nullable;

/**
 * Limits how many bytes per second this member submits to the log, while a sponsor requests that so that its joiner can
 * catch up. Submissions are sent in small blocks at short intervals, so the group slows down but does not pause. A
 * request expires unless the sponsor repeats it. Runs on the group's thread.
 */
public final class SubmissionPacer {
    /** The rate that indicates that there is no limit. */
    public static final long UNLIMITED = Long.MAX_VALUE;

    private static final long SECOND = 1_000_000_000L;
    private static final int BLOCKS_PER_SECOND = 200;

    /**
     * The longest delay that a large entry causes for the next entry during the first minute of a limit. The entry
     * exceeds the rate instead of causing a longer delay.
     */
    private static final long FIRST_WAIT_NANOS = SECOND / 5;

    /**
     * The longest delay that a large entry causes after the first minute. It is higher, because a joiner might
     * otherwise never catch up with a stream of large entries.
     */
    private static final long LATER_WAIT_NANOS = SECOND;

    private static final long LATER_NANOS = 60 * SECOND;

    private final long validNanos;
    private @Nullable MemberId sponsor;
    private long bytesPerSecond;
    private long untilNanos = Long.MIN_VALUE;
    private long nextNanos = Long.MIN_VALUE;
    private long sinceNanos;
    private boolean isHolding;

    /** @param validNanos how long a sponsor's request to limit the rate stays in effect, unless it is repeated */
    public SubmissionPacer(long validNanos) {
        this.validNanos = validNanos;
    }

    /**
     * Applies a sponsor's request for a positive rate limit, or for no limit if the rate is {@link Long#MAX_VALUE}. The
     * lowest limit of all sponsors applies.
     */
    public void limit(MemberId from, long toBytesPerSecond, long nowNanos) {
        if (nowNanos >= untilNanos) {
            sinceNanos = nowNanos;
        }
        if (nowNanos >= untilNanos || from.equals(sponsor) || toBytesPerSecond < bytesPerSecond) {
            sponsor = from;
            bytesPerSecond = toBytesPerSecond;
            untilNanos = toBytesPerSecond == Long.MAX_VALUE ? Long.MIN_VALUE : nowNanos + validNanos;
        }
    }

    /** Returns the sponsor whose limit currently applies, or empty if there is no limit. */
    public Optional<MemberId> limitedBy(long nowNanos) {
        return nowNanos < untilNanos ? Optional.ofNullable(sponsor) : Optional.empty();
    }

    /** Returns the maximum size of the next block, or 0 if that block has to wait. */
    public int allowedBytes(long nowNanos) {
        isHolding = nowNanos < untilNanos && nowNanos < nextNanos;
        if (nowNanos >= untilNanos) {
            return Integer.MAX_VALUE;
        }
        return isHolding ? 0 : (int) Math.min(Integer.MAX_VALUE, bytesPerSecond / BLOCKS_PER_SECOND + 1);
    }

    /** Accounts for a block that was submitted, and computes when the next block may follow. */
    public void submitted(int bytes, long nowNanos) {
        if (nowNanos < untilNanos) {
            long fromNanos = Math.max(nextNanos, nowNanos - SECOND / BLOCKS_PER_SECOND);
            long maxNanos = nowNanos - sinceNanos < LATER_NANOS ? FIRST_WAIT_NANOS : LATER_WAIT_NANOS;
            nextNanos = fromNanos + Math.min(maxNanos, bytes * SECOND / bytesPerSecond);
        }
    }

    /**
     * Returns the time at which a block that had to wait may be submitted, or {@link Long#MAX_VALUE} if no block is
     * waiting.
     */
    public long nextDeadlineNanos() {
        return isHolding ? nextNanos : Long.MAX_VALUE;
    }

    /**
     * Clears the pending deadline after it has passed. If a block still has to wait, the next call of
     * {@code allowedBytes} sets it again.
     */
    public void deadline() {
        isHolding = false;
    }
}
