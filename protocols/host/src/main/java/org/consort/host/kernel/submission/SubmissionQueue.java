package org.consort.host.kernel.submission;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.consort.Delivery;
import org.consort.Outcome;
import org.consort.Outcome.Reason;
import org.consort.Receipt;
import org.consort.host.base.wire.Entries;
import org.consort.spi.Slab;
import org.consort.spi.protocol.Block;
import org.jspecify.annotations.Nullable;

/**
 * Takes submissions from any thread, bounded in bytes and {@linkplain QueueLimit by time}, and hands them to the
 * group's thread as blocks: everything that waits when that thread next runs goes out together.
 *
 * <p>A submission is copied only once, directly to the memory that it is sent from. This happens under one short lock,
 * under which it also gets its sequence number. Each level has its own sequence numbers, so that a submission that is
 * lost on purpose leaves no gap in the log.
 */
public final class SubmissionQueue {

    /**
     * Models rely on entries of this size, whatever the memory budget is. The largest state change of a service fits.
     */
    private static final long MODEL_ENTRY_BYTES = 22 << 20;

    private static final int BURST_BLOCKS = 128;

    /** Until the protocol has been asked, the links may be slow. */
    private static final int FIRST_BLOCK_BYTES = 8 << 10;

    private static final String TIME_LIMIT = "the limit of the queue for its present rate";

    private final ReentrantLock lock = new ReentrantLock();
    private final SlabPool pool;
    private final BlockBuilder[] levels = new BlockBuilder[Delivery.values().length];
    private final long largeLimitBytes;
    private final Runnable wake;
    private final Runnable beforeWaiting;
    private Outcome.@Nullable NotExecuted<?> refusal;
    private boolean acceptsTallies;
    private boolean woken;
    private volatile boolean hasWaiting;
    private volatile int blockBytes = FIRST_BLOCK_BYTES;
    private long largeBytes;
    private long busy;
    private @Nullable Slab takenLast;
    private LongSupplier messageBudget = () -> Long.MAX_VALUE;
    private LongSupplier largeBudget = () -> Long.MAX_VALUE;
    private LongSupplier clock = () -> 0;
    private LongConsumer delivered = nanos -> {};

    /**
     * Creates a queue that refuses everything until it is opened.
     *
     * @param limitBytes most memory of messages up to half a block, from submission to delivery
     * @param largeLimitBytes the largest message, and most memory of all messages above half a block
     * @param refusal why it is not open yet
     * @param wake wakes the group's thread; called on submitting threads
     * @param beforeWaiting throws on a thread that must not wait for the futures
     */
    public SubmissionQueue(
            long limitBytes, long largeLimitBytes, String refusal, Runnable wake, Runnable beforeWaiting) {
        this.beforeWaiting = beforeWaiting;
        this.pool = new SlabPool(limitBytes);
        this.largeLimitBytes = largeLimitBytes;
        this.refusal = new Outcome.NotExecuted<>(Reason.NOT_A_MEMBER, refusal);
        this.wake = wake;
        for (Delivery level : Delivery.values()) {
            levels[level.ordinal()] = new BlockBuilder(level, pool);
        }
    }

    /**
     * Reports how long submissions wait until they are delivered: for each block, the one that waited longest. Must be
     * called before anything is submitted.
     *
     * @param clock nanoseconds, on any thread
     * @param delivered gets each duration, on the group's thread
     */
    public void timed(LongSupplier clock, LongConsumer delivered) {
        this.clock = clock;
        this.delivered = delivered;
    }

    /**
     * Limits the messages above half a block by the memory budget, too. Must be called before anything is submitted.
     *
     * @param eachBytes the largest message
     * @param allBytes most memory of all of them, unless there is only one
     */
    public void budget(LongSupplier eachBytes, LongSupplier allBytes) {
        this.messageBudget = eachBytes;
        this.largeBudget = allBytes;
    }

    /**
     * Accepts a submission, or rejects it immediately. Any thread; the payload is copied. Never completes
     * exceptionally.
     */
    public CompletableFuture<Outcome<ByteBuffer>> submit(int kind, int target, ByteBuffer payload, Delivery level) {
        return submit(new Submission.OfOutcome(kind, beforeWaiting), target, payload, level);
    }

    /** Like {@link #submit}, for a user's message. The future completes with the receipt, or exceptionally. */
    public CompletableFuture<Receipt> submitMessage(int target, ByteBuffer payload, Delivery level) {
        return submit(new Submission.OfReceipt(beforeWaiting), target, payload, level);
    }

    private <T> CompletableFuture<T> submit(Submission<T> future, int target, ByteBuffer payload, Delivery level) {
        int length = payload.remaining();
        Outcome.Failure<?> failure;
        if (length > largeLimitBytes) {
            failure = new Outcome.NotExecuted<>(
                    Reason.TOO_LARGE, length + " bytes are more than message.limit.bytes=" + largeLimitBytes);
        } else if (level == Delivery.RELIABLE && length > Fragmenter.NEVER_CUT_BYTES) {
            // A joiner would lack the fragments from before its view, because they are not part of the state.
            failure = new Outcome.NotExecuted<>(
                    Reason.TOO_LARGE,
                    "a RELIABLE message may have " + Fragmenter.NEVER_CUT_BYTES + " bytes, but this one has " + length
                            + ": submit it as ATOMIC, or split it");
        } else if (length > Fragmenter.WHOLE_LIMIT_BYTES) {
            failure = addLarge(future, target, payload, level);
        } else {
            failure = add(future, target, payload, level);
        }
        if (failure != null) {
            future.fail(failure);
        }
        return future;
    }

    /** Returns why the submission was not taken; null if it was. */
    private Outcome.@Nullable Failure<?> add(Submission<?> future, int target, ByteBuffer payload, Delivery level) {
        boolean wakeNow;
        lock.lock();
        try {
            if (refusal != null && !(acceptsTallies && future.kind() == Entries.TALLY)) {
                return refusal;
            }
            BlockBuilder builder = levels[level.ordinal()];
            int partBytes = Fragmenter.partBytes(blockBytes);
            boolean isCut = payload.remaining() > 2 * partBytes && future.kind() == Entries.MESSAGE;
            int length = payload.remaining()
                    + (isCut ? Fragmenter.count(payload, partBytes) * Fragmenter.OVERHEAD_BYTES : Entries.HEADER);
            if (isOverLimit(builder, future, length)) {
                return busy(TIME_LIMIT);
            } else if (!builder.reserve(length, future instanceof Submission.OfOutcome)) {
                return busy("submission.limit.bytes");
            }
            long now = builder.beginsBlock() ? clock.getAsLong() : 0;
            long seq = isCut
                    ? builder.appendFragments(target, payload, partBytes)
                    : builder.append(future.kind(), target, payload);
            builder.outcomes.add(seq, future, now);
            if (future instanceof Submission.OfReceipt) {
                builder.limit.accepted(seq);
            }
            wakeNow = wakeOnce();
        } finally {
            lock.unlock();
        }
        if (wakeNow) {
            wake.run();
        }
        return null;
    }

    private Outcome.@Nullable Failure<?> addLarge(
            Submission<?> future, int target, ByteBuffer payload, Delivery level) {
        int length = payload.remaining();
        Outcome.Failure<?> failure = reserveLarge(future, level, length);
        if (failure != null) {
            return failure;
        }
        // Copied outside the lock: the group's thread must not wait for megabytes.
        Slab[] slabs = cut(target, payload);
        // The caller's future is not this one: cancelling it frees no memory.
        Submission.OfOutcome own = future.relay();
        own.thenRun(() -> largeDone(length));
        boolean wakeNow;
        lock.lock();
        try {
            if (refusal != null) {
                largeBytes -= length;
                return refusal;
            }
            BlockBuilder builder = levels[level.ordinal()];
            long seq = builder.appendWhole(slabs);
            builder.outcomes.add(seq, own, clock.getAsLong());
            if (future instanceof Submission.OfReceipt) {
                builder.limit.accepted(seq);
            }
            wakeNow = wakeOnce();
        } finally {
            lock.unlock();
        }
        if (wakeNow) {
            wake.run();
        }
        return null;
    }

    private Outcome.@Nullable Failure<?> reserveLarge(Submission<?> future, Delivery level, int length) {
        boolean isOfModel = future instanceof Submission.OfOutcome;
        lock.lock();
        try {
            if (refusal != null) {
                return refusal;
            }
            long affordable = Math.max(messageBudget.getAsLong(), isOfModel ? MODEL_ENTRY_BYTES : 0);
            if (length > affordable) {
                return new Outcome.NotExecuted<>(
                        Reason.TOO_LARGE,
                        "the message has " + length + " bytes, but the memory budget of the smallest member allows "
                                + affordable + ": split it, or give the members larger heaps");
            }
            if (isOverLimit(levels[level.ordinal()], future, length)) {
                return busy(TIME_LIMIT);
            } else if (largeBytes > 0 && largeBytes + length > Math.min(largeLimitBytes, largeBudget.getAsLong())) {
                return busy("the limit for all large messages together");
            }
            largeBytes += length;
            return null;
        } finally {
            lock.unlock();
        }
    }

    /** The protocol's blocks grow with the rate, so they tell roughly how large a burst of messages may be. */
    private boolean isOverLimit(BlockBuilder builder, Submission<?> future, int length) {
        return future instanceof Submission.OfReceipt
                && builder.limit.refuses(length, builder.waitingBytes(), (long) BURST_BLOCKS * blockBytes, clock);
    }

    /** Sets the size of the blocks that the protocol wants now. */
    public void blockBytes(int bytes) {
        if (bytes != blockBytes) {
            blockBytes = bytes;
        }
    }

    private Slab[] cut(int target, ByteBuffer payload) {
        try {
            return Fragmenter.cut(target, payload, Fragmenter.partBytes(blockBytes));
        } catch (Exception | Error e) {
            largeDone(payload.remaining());
            throw e;
        }
    }

    /** Starts to accept submissions. */
    public void open() {
        refuse(null);
    }

    /** Rejects further submissions with this outcome. Accepted ones stay in the queue. */
    public void refuse(Reason reason, String why) {
        refuse(new Outcome.NotExecuted<>(reason, why));
    }

    /** Takes tallies from now on, although it refuses other submissions. */
    public void acceptTallies() {
        lock.lock();
        try {
            acceptsTallies = true;
        } finally {
            lock.unlock();
        }
    }

    private void refuse(Outcome.@Nullable NotExecuted<?> with) {
        lock.lock();
        try {
            refusal = with;
        } finally {
            lock.unlock();
        }
    }

    /**
     * The next block of a level, if anything waits: borrowed until the next call of this. Group's thread only.
     *
     * @param maxBytes positive; the entry that reaches this size is the block's last
     */
    public Optional<Block> take(Delivery level, int origin, int maxBytes) {
        settle();
        lock.lock();
        try {
            BlockBuilder builder = levels[level.ordinal()];
            if (builder.isHeld()) {
                return Optional.empty();
            }
            woken = false;
            BlockBuilder.Taken taken = builder.take(origin, maxBytes);
            Block block = taken.block();
            if (block == null) {
                return Optional.empty();
            }
            builder.limit.taken(builder.handedSeq(), block.length(), builder.waitingBytes(), clock.getAsLong());
            hasWaiting = countWaiting() > 0;
            takenLast = taken.last() ? block.slab() : null;
            return Optional.of(block);
        } finally {
            lock.unlock();
        }
    }

    /** Ends the loan of the block taken last. Group's thread only. */
    public void settle() {
        Slab slab = takenLast;
        if (slab != null) {
            takenLast = null;
            slab.release();
        }
    }

    /** Holds back later submissions until {@link #release}. Those that are already queued can still be taken. */
    public void hold() {
        lock.lock();
        try {
            for (BlockBuilder builder : levels) {
                builder.hold();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Ends {@link #hold}. */
    public void release() {
        lock.lock();
        try {
            for (BlockBuilder builder : levels) {
                builder.release();
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * The futures of this many submissions from this sequence number on; null where there is none or it is answered.
     */
    public @Nullable Submission<?>[] claim(Delivery level, long seq, int count) {
        @Nullable Submission<?>[] futures = new Submission<?>[count];
        BlockBuilder builder = levels[level.ordinal()];
        long taken;
        lock.lock();
        try {
            taken = builder.outcomes.takenNanos(seq);
            builder.outcomes.claim(seq, futures);
            builder.delivered(seq + count - 1);
        } finally {
            lock.unlock();
        }
        if (taken != 0) {
            delivered.accept(clock.getAsLong() - taken);
        }
        return futures;
    }

    /**
     * The last call: refuses everything from now on and releases all memory. Group's thread only.
     *
     * @return completes every open submission: rejected if the protocol never got it, unknown if it did
     */
    public Runnable close(String why) {
        settle();
        List<Submission<?>> never = new ArrayList<>();
        List<Submission<?>> perhaps = new ArrayList<>();
        Outcome.NotExecuted<?> rejected = new Outcome.NotExecuted<>(Reason.NOT_A_MEMBER, why);
        lock.lock();
        try {
            refusal = rejected;
            acceptsTallies = false;
            for (BlockBuilder builder : levels) {
                drain(builder, never, perhaps);
            }
        } finally {
            lock.unlock();
        }
        Outcome.Unknown<?> unknown =
                new Outcome.Unknown<>(why + "; it may be in the log: look for it there before you submit it again");
        return () -> {
            perhaps.forEach(future -> future.fail(unknown));
            never.forEach(future -> future.fail(rejected));
        };
    }

    private static void drain(BlockBuilder builder, List<Submission<?>> never, List<Submission<?>> perhaps) {
        long from = builder.outcomes.oldest();
        @Nullable Submission<?>[] open = new Submission<?>[(int) builder.outcomes.span()];
        builder.outcomes.claim(from, open);
        for (int i = 0; i < open.length; i++) {
            Submission<?> future = open[i];
            if (future != null) {
                (from + i <= builder.handedSeq() ? perhaps : never).add(future);
            }
        }
        builder.clear();
    }

    /** True if nothing waits and nothing that was taken is without an outcome. */
    public boolean isIdle() {
        lock.lock();
        try {
            for (BlockBuilder builder : levels) {
                if (!builder.isEmpty() || builder.outcomes.span() > 0) {
                    return false;
                }
            }
            return true;
        } finally {
            lock.unlock();
        }
    }

    /** Completes when all that was taken at this level so far has its outcome. Any thread. */
    public CompletableFuture<Void> settled(Delivery level) {
        lock.lock();
        try {
            CompletableFuture<?> newest = levels[level.ordinal()].outcomes.newest();
            return newest == null ? CompletableFuture.completedFuture(null) : newest.handle((outcome, failure) -> null);
        } finally {
            lock.unlock();
        }
    }

    /** Entries that wait for the group's thread. */
    public long waitingEntries() {
        lock.lock();
        try {
            return countWaiting();
        } finally {
            lock.unlock();
        }
    }

    /** For how long the oldest submission without an outcome has waited; 0 if there is none. */
    public long waitsNanos() {
        long oldest = 0;
        lock.lock();
        try {
            for (BlockBuilder builder : levels) {
                long of = builder.outcomes.oldestNanos();
                oldest = oldest == 0 || of != 0 && of - oldest < 0 ? of : oldest;
            }
        } finally {
            lock.unlock();
        }
        return oldest == 0 ? 0 : clock.getAsLong() - oldest;
    }

    private long countWaiting() {
        long sum = 0;
        for (BlockBuilder builder : levels) {
            sum += builder.waitingEntries();
        }
        return sum;
    }

    /** Bytes of memory in use, from submission to delivery. */
    public long usedBytes() {
        lock.lock();
        try {
            return pool.lentBytes() + largeBytes;
        } finally {
            lock.unlock();
        }
    }

    /** How often the answer was BUSY. */
    public long busyCount() {
        lock.lock();
        try {
            return busy;
        } finally {
            lock.unlock();
        }
    }

    /** Whether any submission is queued. Does not take the lock. Group's thread. */
    public boolean hasWaiting() {
        return hasWaiting;
    }

    private boolean wakeOnce() {
        // A volatile write would wait until the payload has reached the cache.
        if (!hasWaiting) {
            hasWaiting = true;
        }
        boolean wakeNow = !woken;
        woken = true;
        return wakeNow;
    }

    private void largeDone(int length) {
        lock.lock();
        try {
            largeBytes -= length;
        } finally {
            lock.unlock();
        }
    }

    private Outcome.Failure<?> busy(String bound) {
        busy++;
        return new Outcome.NotExecuted<>(
                Reason.BUSY, "the group is slower than its submitters and " + bound + " is reached; try again later");
    }
}
