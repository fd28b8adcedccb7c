package org.consort.host.kernel.submission;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.consort.Delivery;
import org.consort.Outcome;
import org.consort.Outcome.Reason;
import org.consort.Receipt;
import org.consort.host.base.wire.Entries;
import org.consort.spi.Slab;
import org.consort.spi.protocol.Block;
import org.jspecify.annotations.Nullable;

/**
 * Accepts submissions from any thread, and hands them to the group's thread as blocks. Everything that is waiting when
 * that thread next runs is sent together. The queue is bounded in bytes and {@linkplain QueueLimit by waiting time}.
 *
 * <p>A submission is copied only once, directly to the memory that it is sent from. This happens under one short lock,
 * under which the submission also gets its sequence number. Each delivery level has its own sequence numbers, so that a
 * submission that is deliberately dropped leaves no gap in the log.
 */
public final class SubmissionQueue {

    /**
     * The entry size that models may always use, regardless of the memory budget. The largest state change of a service
     * fits into it.
     */
    private static final long MODEL_ENTRY_BYTES = 22 << 20;

    private static final int BURST_BLOCKS = 128;

    /** The memory of the futures that wait for one submission. For a small one, it is far more than its payload. */
    private static final int FUTURES_BYTES = 256;

    private static final int MIN_PENDING = 16_384;

    /**
     * The block size that is assumed until the protocol has reported one. It is small, because the links may be slow.
     */
    private static final int FIRST_BLOCK_BYTES = 8 << 10;

    /** The refusal is the same for all limits of the queue, so that callers that compete for it wait in one order. */
    private static final Outcome.Failure<?> FULL =
            new Outcome.NotExecuted<>(Reason.BUSY, "the group is slower than its callers, and the queue is full");

    private final ReentrantLock lock = new ReentrantLock();
    private final BlocksInFlight inFlight = new BlocksInFlight();
    private final LongAdder busy = new LongAdder();
    private final SlabPool pool;
    private final BlockBuilder[] levels = new BlockBuilder[Delivery.values().length];
    private final long largeLimitBytes;
    private final Runnable wake;
    private final Runnable beforeWaiting;
    private Outcome.@Nullable NotExecuted<?> refusal;
    private volatile boolean acceptsTallies;
    private boolean woken;
    private volatile boolean hasWaiting;
    private volatile int blockBytes = FIRST_BLOCK_BYTES;
    private long largeBytes;
    private @Nullable Slab takenLast;
    private LongSupplier messageBudget = () -> Long.MAX_VALUE;
    private LongSupplier largeBudget = () -> Long.MAX_VALUE;
    private LongSupplier futuresBudget = () -> Long.MAX_VALUE;
    private LongSupplier clock = () -> 0;
    private LongConsumer delivered = nanos -> {};

    /**
     * Creates a queue that rejects all submissions until it is opened.
     *
     * @param limitBytes the memory limit for the messages of up to half a block, from submission to delivery
     * @param largeLimitBytes the size limit for one message, which is also the memory limit for all messages above half
     *     a block together
     * @param refusal the reason why the queue is not open yet
     * @param wake wakes the group's thread; called on any thread
     * @param beforeWaiting throws an exception on a thread that must not wait for the futures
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
     * Enables measuring how long submissions wait until they are delivered. For each block, the longest wait is
     * reported. Must be called before anything is submitted.
     *
     * @param clock supplies the time in nanoseconds, on any thread
     * @param delivered receives each duration, on the group's thread
     */
    public void timed(LongSupplier clock, LongConsumer delivered) {
        this.clock = clock;
        this.delivered = delivered;
    }

    /**
     * Additionally limits the messages above half a block by the memory budget. Must be called before anything is
     * submitted.
     *
     * @param eachBytes the size limit for one message
     * @param allBytes the memory limit for all such messages together; a single message may exceed it
     * @param futuresBytes the memory limit for the futures of smaller submissions
     */
    public void budget(LongSupplier eachBytes, LongSupplier allBytes, LongSupplier futuresBytes) {
        this.futuresBudget = futuresBytes;
        this.messageBudget = eachBytes;
        this.largeBudget = allBytes;
    }

    /**
     * Accepts a submission, or rejects it immediately. The payload is copied, and the future never completes
     * exceptionally. May be called from any thread.
     */
    public CompletableFuture<Outcome<ByteBuffer>> submit(int kind, int target, ByteBuffer payload, Delivery level) {
        return submit(new Submission.OfOutcome(kind, beforeWaiting), target, payload, level);
    }

    /** Like {@link #submit}, for a user's message. The future completes with the receipt, or exceptionally. */
    public CompletableFuture<Receipt> submitMessage(int target, ByteBuffer payload, Delivery level) {
        return submit(new Submission.OfReceipt(beforeWaiting), target, payload, level);
    }

    /** Like {@link #submitMessage}, for a message with an ID. A large one is copied only if there is room for it. */
    public CompletableFuture<Receipt> submitOnce(String id, ByteBuffer payload) {
        long length = Entries.onceLength(id, payload);
        if (length <= Fragmenter.WHOLE_LIMIT_BYTES) {
            return submitMessage(Entries.ONCE_TARGET, Entries.once(id, payload), Delivery.ATOMIC);
        }
        Submission.OfReceipt future = new Submission.OfReceipt(beforeWaiting);
        Outcome.Failure<?> failure = length > largeLimitBytes
                ? tooLarge(length)
                : addLarge(
                        future,
                        (int) length,
                        () -> cut(Entries.ONCE_TARGET, Entries.once(id, payload)),
                        Delivery.ATOMIC);
        if (failure != null) {
            future.fail(failure);
        }
        return future;
    }

    private Outcome.Failure<?> tooLarge(long length) {
        return new Outcome.NotExecuted<>(
                Reason.TOO_LARGE, length + " bytes are more than message.limit.bytes=" + largeLimitBytes);
    }

    private <T> CompletableFuture<T> submit(Submission<T> future, int target, ByteBuffer payload, Delivery level) {
        int length = payload.remaining();
        Outcome.Failure<?> failure;
        if (length > largeLimitBytes) {
            failure = tooLarge(length);
        } else if (level == Delivery.RELIABLE && length > Fragmenter.NEVER_CUT_BYTES) {
            // A RELIABLE message can't be fragmented. A joiner would lack the fragments from before its view, because
            // they are not part of the replicated state.
            failure = new Outcome.NotExecuted<>(
                    Reason.TOO_LARGE,
                    "a RELIABLE message may have " + Fragmenter.NEVER_CUT_BYTES + " bytes, but this one has " + length
                            + ": submit it as ATOMIC, or split it");
        } else if (length > Fragmenter.WHOLE_LIMIT_BYTES) {
            failure = addLarge(future, length, () -> cut(target, payload), level);
        } else {
            failure = add(future, target, payload, level);
        }
        if (failure != null) {
            future.fail(failure);
        }
        return future;
    }

    /** Adds a small submission to the queue. Returns the reason if it is rejected, and otherwise null. */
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
            boolean mayUseSpare = future instanceof Submission.OfOutcome;
            if (isOverLimit(builder, future, length)
                    || hasTooManyFutures(builder, future)
                    || !builder.reserve(length, mayUseSpare)) {
                return busy();
            }
            long now = builder.beginsBlock() ? clock.getAsLong() : 0;
            long seq = isCut
                    ? builder.appendFragments(target, payload, partBytes)
                    : builder.append(future.kind(), target, payload);
            builder.outcomes.add(seq, future, now);
            if (future instanceof Submission.OfReceipt) {
                builder.limit.accepted(seq);
            }
            markWaiting();
            wakeNow = !mayWaitForFrame(builder) && wakeOnce();
        } finally {
            lock.unlock();
        }
        if (wakeNow) {
            wake.run();
        }
        return null;
    }

    private Outcome.@Nullable Failure<?> addLarge(
            Submission<?> future, int length, Supplier<Slab[]> copy, Delivery level) {
        Outcome.Failure<?> failure = reserveLarge(future, level, length);
        if (failure != null) {
            return failure;
        }
        // The payload is copied outside the lock, because the group's thread must not wait while megabytes are copied.
        Slab[] slabs;
        try {
            slabs = copy.get();
        } catch (Exception | Error e) {
            largeDone(length);
            throw e;
        }
        // The memory is accounted through a separate future, because cancelling the caller's future frees no memory.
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
            markWaiting();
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
            if (isOverLimit(levels[level.ordinal()], future, length)
                    || largeBytes > 0 && largeBytes + length > Math.min(largeLimitBytes, largeBudget.getAsLong())) {
                return busy();
            }
            largeBytes += length;
            return null;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Returns true if a user's message exceeds the limit on waiting time. The allowed burst is derived from the
     * protocol's block size, which grows with the group's throughput.
     */
    private boolean isOverLimit(BlockBuilder builder, Submission<?> future, int length) {
        return future instanceof Submission.OfReceipt
                && builder.limit.refuses(length, builder.waitingBytes(), (long) BURST_BLOCKS * blockBytes, clock);
    }

    /** Returns true if the futures fill their share. Models may go further, so that messages can't crowd them out. */
    private boolean hasTooManyFutures(BlockBuilder builder, Submission<?> future) {
        long pending = builder.outcomes.span() / (future instanceof Submission.OfOutcome ? 2 : 1);
        return pending >= MIN_PENDING
                && future.kind() == Entries.MESSAGE
                && pending >= futuresBudget.getAsLong() / 2 / FUTURES_BYTES;
    }

    /** Sets the size of the blocks that the protocol wants now. */
    public void blockBytes(int bytes) {
        if (bytes != blockBytes) {
            blockBytes = bytes;
        }
    }

    private Slab[] cut(int target, ByteBuffer payload) {
        return Fragmenter.cut(target, payload, Fragmenter.partBytes(blockBytes));
    }

    /** Starts to accept submissions. */
    public void open() {
        refuse(null);
    }

    /** Rejects further submissions with this outcome. Accepted ones stay in the queue. */
    public void refuse(Reason reason, String why) {
        refuse(new Outcome.NotExecuted<>(reason, why));
    }

    /** Accepts tallies from now on, even while other submissions are rejected. */
    public void acceptTallies() {
        acceptsTallies = true;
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
     * Takes the next block of the given delivery level, if any submission is waiting. The block is only borrowed until
     * the next call of this method. Must be called on the group's thread.
     *
     * @param maxBytes a positive size; the entry that reaches this size is the block's last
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
            long now = clock.getAsLong();
            builder.limit.taken(builder.handedSeq(), block.length(), builder.waitingBytes(), now);
            if (level == Delivery.ATOMIC) {
                inFlight.taken(builder.handedSeq(), now);
            }
            hasWaiting = countWaiting() > 0;
            takenLast = taken.last() ? block.slab() : null;
            return Optional.of(block);
        } finally {
            lock.unlock();
        }
    }

    /** Releases the block that was taken last. Must be called on the group's thread. */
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

    /** Releases the submissions that {@link #hold} has held back, so that they can be taken from the queue. */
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
     * Removes and returns the futures of {@code count} delivered submissions, starting at the given sequence number. An
     * element is null if its entry has no future, or already has an outcome.
     */
    public @Nullable Submission<?>[] claim(Delivery level, long seq, int count) {
        @Nullable Submission<?>[] futures = new Submission<?>[count];
        BlockBuilder builder = levels[level.ordinal()];
        long now = clock.getAsLong();
        long taken;
        boolean wakeNow = false;
        lock.lock();
        try {
            taken = builder.outcomes.takenNanos(seq);
            builder.outcomes.claim(seq, futures);
            builder.delivered(seq + count - 1);
            if (level == Delivery.ATOMIC) {
                inFlight.delivered(seq + count - 1, now);
                // The burst may be past the point at which it takes blocks, and no further frame need follow.
                wakeNow = inFlight.isEmpty() && !builder.isEmpty() && wakeOnce();
            }
        } finally {
            lock.unlock();
        }
        if (taken != 0) {
            delivered.accept(now - taken);
        }
        try {
            if (wakeNow) {
                wake.run();
            }
        } catch (RejectedExecutionException transportClosed) {
            // The claimed futures must reach the caller. The member is about to end, which fails the waiting ones.
        }
        return futures;
    }

    /**
     * Closes the queue, which rejects all submissions from now on, and releases all memory. Must be called on the
     * group's thread.
     *
     * @param count receives the number of pending submissions
     * @return a task that fails every pending submission: as not executed if the protocol never received it, and
     *     otherwise with an unknown outcome
     */
    public Runnable close(String why, IntConsumer count) {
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
        count.accept(never.size() + perhaps.size());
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

    /** Returns true if no submission is waiting, and every accepted submission has its outcome. */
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

    /**
     * Returns a future that completes when all submissions that were accepted so far at the given delivery level have
     * their outcomes. May be called from any thread.
     */
    public CompletableFuture<Void> settled(Delivery level) {
        lock.lock();
        try {
            CompletableFuture<?> newest = levels[level.ordinal()].outcomes.newest();
            return newest == null ? CompletableFuture.completedFuture(null) : newest.handle((outcome, failure) -> null);
        } finally {
            lock.unlock();
        }
    }

    /** Returns the number of entries that are waiting for the group's thread to take them. */
    public long waitingEntries() {
        lock.lock();
        try {
            return countWaiting();
        } finally {
            lock.unlock();
        }
    }

    /** Returns how long the oldest submission without an outcome has been waiting, or 0 if there is none. */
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

    /** Returns the memory that is held by submissions that are not delivered yet, in bytes. */
    public long usedBytes() {
        lock.lock();
        try {
            return pool.lentBytes() + largeBytes;
        } finally {
            lock.unlock();
        }
    }

    /** Returns how many submissions were rejected with BUSY. */
    public long busyCount() {
        return busy.sum();
    }

    /** Returns true if any submission is queued. Does not take the lock. Must be called on the group's thread. */
    public boolean hasWaiting() {
        return hasWaiting;
    }

    /**
     * Returns true if the waiting submissions need not wake the group's thread. Only atomic blocks are certain to be
     * delivered, and so to wake it.
     */
    private boolean mayWaitForFrame(BlockBuilder builder) {
        return builder.level == Delivery.ATOMIC && builder.waitingBytes() < FIRST_BLOCK_BYTES && inFlight.areQueueing();
    }

    private void markWaiting() {
        // The flag is only written if it changes, because a volatile write would stall until the copied payload has
        // reached the cache.
        if (!hasWaiting) {
            hasWaiting = true;
        }
    }

    private boolean wakeOnce() {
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

    private Outcome.Failure<?> busy() {
        busy.increment();
        return FULL;
    }
}
