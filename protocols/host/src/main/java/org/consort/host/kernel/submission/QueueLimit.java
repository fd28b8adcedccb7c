package org.consort.host.kernel.submission;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Bounds the waiting submissions of one level by time. A burst is accepted, but a queue that stands for a whole interval shows that submitters are
 * faster than the group, as in CoDel (Nichols and Jacobson 2012). From then on, each model, and the messages for listeners, may queue what the group
 * takes in 20 ms. So whoever fills the queue is refused, and the others wait only briefly. Guarded by the lock of the {@link SubmissionQueue}.
 */
final class QueueLimit {

    private static final long MILLI = 1_000_000;
    private static final long QUEUE_NANOS = 20 * MILLI;
    private static final long INTERVAL_NANOS = 100 * MILLI;

    /** A queue that is shorter than this does no harm, so nobody is refused because of it. */
    private static final long HARMLESS_NANOS = 50 * MILLI;

    /** The limit ends when the queue is empty, and nobody has been refused for so long. */
    private static final long CALM_NANOS = 1000 * MILLI;

    /** Models are refused only when the limit has lasted for so long. Their users often start a batch of writes, and then wait for all. */
    private static final long BATCH_NANOS = 1000 * MILLI;

    private static final long MIN_BYTES = 32 << 10;
    private static final int SMALL_BYTES = 512;
    private static final long UNLIMITED = Long.MAX_VALUE;

    /** A model's small writes count apart from its large ones, so that a lock can be renewed beside large values. */
    private record Source(int target, boolean isSmall) {

        static Source of(int target, int bytes) {
            return new Source(target, bytes <= SMALL_BYTES);
        }
    }

    private record Waiting(long seq, Source source, int bytes) {}

    /** What was accepted under the limit, and the sums by source. */
    private final Deque<Waiting> waiting = new ArrayDeque<>();

    private final Map<Source, Long> waitingBytes = new HashMap<>();
    private long limitBytes = UNLIMITED;
    private long limitedSinceNanos;
    private long refusedNanos = Long.MIN_VALUE / 2;
    private boolean isLasting;

    // Of the current interval.
    private long beganNanos;
    private long takenBytes;
    private long shortestBytes;
    private boolean hasRefused;

    /**
     * Whether a submission has to be refused. One for each source is always accepted.
     *
     * @param isPastBurst whether so much waits that a message is refused even if nothing is known about the rate
     */
    boolean refuses(int target, int bytes, boolean isOfModel, boolean isPastBurst) {
        if (limitBytes == UNLIMITED || isOfModel && !isLasting) {
            return isPastBurst && !isOfModel;
        }
        long own = waitingBytes.getOrDefault(Source.of(target, bytes), 0L);
        boolean refuses = own > 0 && own + bytes > limitBytes;
        hasRefused |= refuses;
        return refuses;
    }

    /** Nothing waits. Ends the limit if that has been so for a while. */
    void empty(LongSupplier clock) {
        if (limitBytes != UNLIMITED && clock.getAsLong() - beganNanos >= CALM_NANOS) {
            limitBytes = UNLIMITED;
            hasRefused = false;
        }
    }

    void added(long seq, int target, int bytes) {
        if (limitBytes != UNLIMITED) {
            waiting.addLast(new Waiting(seq, Source.of(target, bytes), bytes));
            waitingBytes.merge(Source.of(target, bytes), (long) bytes, Long::sum);
        }
    }

    /**
     * The protocol has taken a block. A group that is blocked takes none, and so does not change the limit.
     *
     * @param leftBytes how much still waits
     */
    void taken(long lastSeq, int bytes, long leftBytes, long nowNanos) {
        while (!waiting.isEmpty() && waiting.getFirst().seq() <= lastSeq) {
            Waiting first = waiting.removeFirst();
            waitingBytes.merge(first.source(), (long) -first.bytes(), Long::sum);
        }
        takenBytes += bytes;
        shortestBytes = Math.min(shortestBytes, leftBytes);
        if (leftBytes == 0 && !hasRefused && nowNanos - refusedNanos >= CALM_NANOS) {
            limitBytes = UNLIMITED;
        }
        if (nowNanos - beganNanos >= INTERVAL_NANOS) {
            adapt((double) takenBytes / (nowNanos - beganNanos), nowNanos);
            beganNanos = nowNanos;
            takenBytes = 0;
            shortestBytes = leftBytes;
            hasRefused = false;
        }
    }

    private void adapt(double bytesPerNano, long nowNanos) {
        boolean isLong = shortestBytes > Math.max(MIN_BYTES, bytesPerNano * HARMLESS_NANOS);
        refusedNanos = hasRefused ? nowNanos : refusedNanos;
        limitedSinceNanos = limitBytes == UNLIMITED ? nowNanos : limitedSinceNanos;
        isLasting = nowNanos - limitedSinceNanos >= BATCH_NANOS;
        if (isLong || hasRefused && shortestBytes > 0) {
            limitBytes = Math.max(MIN_BYTES, (long) (bytesPerNano * QUEUE_NANOS));
        } else if (hasRefused) {
            // The group had to wait for submitters that it had refused.
            limitBytes += limitBytes / 4;
        }
    }
}
