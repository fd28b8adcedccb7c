package org.consort.host.kernel.submission;

import java.util.Optional;
import org.consort.MemberId;
import org.jspecify.annotations.Nullable;

/**
 * Limits how many bytes per second this member submits to the log, while a sponsor asks for that. Submissions leave in
 * small blocks at short intervals, so the group slows down but does not pause. A request expires unless the sponsor
 * repeats it. Group's thread.
 */
public final class SubmissionPacer {
    /** A rate that limits nothing. */
    public static final long UNLIMITED = Long.MAX_VALUE;

    private static final long SECOND = 1_000_000_000L;
    private static final int BLOCKS_PER_SECOND = 200;

    /** At first, a large entry exceeds the rate rather than delaying the next one for longer than this. */
    private static final long FIRST_WAIT_NANOS = SECOND / 5;

    /** After a minute, waits may be longer. A joiner might never catch up with a stream of large entries otherwise. */
    private static final long LATER_WAIT_NANOS = SECOND;

    private static final long LATER_NANOS = 60 * SECOND;

    private final long validNanos;
    private @Nullable MemberId sponsor;
    private long bytesPerSecond;
    private long untilNanos = Long.MIN_VALUE;
    private long nextNanos = Long.MIN_VALUE;
    private long sinceNanos;
    private boolean isHolding;

    /** @param validNanos for how long a request is valid */
    public SubmissionPacer(long validNanos) {
        this.validNanos = validNanos;
    }

    /**
     * A sponsor asks for a positive rate, or for none with {@link Long#MAX_VALUE}. The lowest request of all sponsors
     * applies.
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

    /** The sponsor whose request applies; empty if none does. */
    public Optional<MemberId> limitedBy(long nowNanos) {
        return nowNanos < untilNanos ? Optional.ofNullable(sponsor) : Optional.empty();
    }

    /** How large the next block may be; 0 if it has to wait. */
    public int allowedBytes(long nowNanos) {
        isHolding = nowNanos < untilNanos && nowNanos < nextNanos;
        if (nowNanos >= untilNanos) {
            return Integer.MAX_VALUE;
        }
        return isHolding ? 0 : (int) Math.min(Integer.MAX_VALUE, bytesPerSecond / BLOCKS_PER_SECOND + 1);
    }

    /** A block was submitted. */
    public void submitted(int bytes, long nowNanos) {
        if (nowNanos < untilNanos) {
            long fromNanos = Math.max(nextNanos, nowNanos - SECOND / BLOCKS_PER_SECOND);
            long maxNanos = nowNanos - sinceNanos < LATER_NANOS ? FIRST_WAIT_NANOS : LATER_WAIT_NANOS;
            nextNanos = fromNanos + Math.min(maxNanos, bytes * SECOND / bytesPerSecond);
        }
    }

    /** When a block that had to wait may be submitted; {@link Long#MAX_VALUE} if none had to. */
    public long nextDeadlineNanos() {
        return isHolding ? nextNanos : Long.MAX_VALUE;
    }

    /** A deadline has passed. A block that still has to wait will say so again. */
    public void deadline() {
        isHolding = false;
    }
}
