package org.consort.host.kernel.models;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.consort.Delivery;
import org.consort.Group;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.host.base.metrics.ModelConditions;
import org.consort.host.base.wire.Entries;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.ordering.LinearizableReads;
import org.consort.host.kernel.ordering.VoteAnswers;
import org.consort.host.kernel.submission.SubmissionQueue;
import org.consort.spi.model.MemoryBudget;
import org.consort.spi.model.StateMachineContext;
import org.consort.spi.protocol.Tally;

/**
 * The context through which one state machine uses the host, for example to submit entries, read and set timers. It is
 * valid for one incarnation of the member.
 */
public final class ModelContext implements StateMachineContext {

    private static final long RETRY_NANOS = 100_000_000L;

    private final MemberContext context;
    private final Group group;
    private final SubmissionQueue submissions;
    private final LinearizableReads reads;
    private final VoteAnswers votes;
    private final MemberModels models;
    private final MemoryBudget memory;
    private final ModelConditions conditions;
    private final int slot;
    private final int target;
    private volatile Optional<Outcome.NotExecuted<?>> refusal = Optional.empty();
    private volatile Optional<Outcome.NotExecuted<?>> ownRefusal = Optional.empty();
    private final AtomicInteger entering = new AtomicInteger();
    private volatile boolean over;

    ModelContext(
            MemberContext context,
            Group group,
            SubmissionQueue submissions,
            LinearizableReads reads,
            VoteAnswers votes,
            MemberModels models,
            MemoryBudget memory,
            ModelConditions conditions,
            int slot,
            int target) {
        this.context = context;
        this.group = group;
        this.submissions = submissions;
        this.reads = reads;
        this.votes = votes;
        this.models = models;
        this.memory = memory;
        this.conditions = conditions;
        this.slot = slot;
        this.target = target;
    }

    /**
     * Rejects submissions with the given outcome from now on, or accepts them again if it is empty. If
     * {@code sparesOwnEntries} is true, the state machine's own entries are still accepted.
     */
    public void refuse(Optional<Outcome.NotExecuted<?>> with, boolean sparesOwnEntries) {
        ownRefusal = sparesOwnEntries ? Optional.empty() : with;
        refusal = with;
    }

    /** Returns true if a submission that was not refused may still be on its way into the submission queue. */
    public boolean isEntered() {
        return entering.get() > 0;
    }

    /**
     * Closes this context because its state machine has stopped. Its later tasks, answers and timers are ignored, and
     * its conditions are cleared.
     */
    public void close() {
        over = true;
        conditions.close();
    }

    @Override
    public Group group() {
        return group;
    }

    @Override
    public CompletableFuture<Outcome<ByteBuffer>> submit(ByteBuffer payload, Delivery level) {
        return submit(payload, level, false);
    }

    private CompletableFuture<Outcome<ByteBuffer>> submit(ByteBuffer payload, Delivery level, boolean isOwn) {
        entering.incrementAndGet();
        try {
            var refused = (isOwn ? ownRefusal : refusal).or(() -> models.levelRefusal(slot, payload));
            if (refused.isEmpty()) {
                return submissions.submit(Entries.MESSAGE, target, payload, level);
            }
            CompletableFuture<Outcome<ByteBuffer>> failed = future();
            failed.complete(refused.get().asFailure());
            return failed;
        } finally {
            entering.decrementAndGet();
        }
    }

    @Override
    public void submitUntilOrdered(ByteBuffer payload) {
        ByteBuffer copy = ByteBuffer.allocate(payload.remaining())
                .put(payload.duplicate())
                .flip();
        boolean awaitsLevel =
                context.isServing() && models.levelRefusal(slot, copy).isPresent();
        submit(copy, Delivery.ATOMIC, true).thenAccept(outcome -> {
            if (outcome instanceof Outcome.NotExecuted<?> refused
                    && (awaitsLevel || refused.reason().isRetryable())) {
                // The retries stop when the member ends, because the task is then dropped.
                context.environment()
                        .after(
                                RETRY_NANOS,
                                () -> context.execute(() -> models.context(slot).submitUntilOrdered(copy)));
            }
        });
    }

    @Override
    public void readPoint(Consumer<Outcome<Receipt>> then) {
        Optional<Outcome.NotExecuted<?>> refused = refusal;
        if (refused.isPresent()) {
            then.accept(refused.get().asFailure());
            return;
        }
        reads.ask(outcome -> {
            // The refusal is checked again, because a state machine whose state was meanwhile saved for an update no
            // longer receives entries.
            Optional<Outcome.NotExecuted<?>> busy = refusal;
            if (outcome instanceof Outcome.Done && busy.isPresent()) {
                callback(() -> then.accept(busy.get().asFailure()));
            } else {
                then.accept(outcome);
            }
        });
    }

    @Override
    public void answer(long voteId, ByteBuffer answer) {
        if (answer.remaining() > Tally.ANSWER_LIMIT) {
            throw new IllegalArgumentException("an answer of " + answer.remaining() + " bytes; the limit is "
                    + Tally.ANSWER_LIMIT + ": answer with a digest");
        }
        byte[] copy = new byte[answer.remaining()];
        answer.duplicate().get(copy);
        execute(() -> votes.answer(voteId, copy));
    }

    @Override
    public void work(Runnable task) {
        context.executors().workers().execute(() -> context.guarded("a worker task", task));
    }

    @Override
    public boolean callback(Runnable task) {
        return context.executors().callbacks().offer(task, 0);
    }

    @Override
    public <T> CompletableFuture<T> future() {
        return context.executors().callbacks().future();
    }

    @Override
    public long appliedIndex() {
        return models.appliedIndex();
    }

    @Override
    public MemoryBudget memory() {
        return memory;
    }

    @Override
    public long nanoTime() {
        return context.now();
    }

    @Override
    public long wallClockMillis() {
        return context.environment().wallClockMillis();
    }

    @Override
    public void execute(Runnable task) {
        context.execute(() -> {
            if (!over) {
                task.run();
            }
        });
    }

    @Override
    public void callAfter(long delayNanos, long token) {
        execute(() -> models.timers().add(context.now() + Math.max(0, delayNanos), slot, token));
    }

    @Override
    public boolean eject(MemberId member, String why) {
        if (member.equals(context.self())) {
            context.distrusted().set(true);
        }
        context.execute(() -> context.eject(member, why));
        return !context.hasEnded();
    }

    @Override
    public void raise(String key, Group.Condition condition) {
        if (!context.hasEnded()) {
            conditions.raise(key, condition, null);
        }
    }

    @Override
    public void raise(String key, Group.Condition condition, Throwable cause) {
        if (!context.hasEnded()) {
            conditions.raise(key, condition, cause);
        }
    }

    @Override
    public void clear(String key) {
        if (!context.hasEnded()) {
            conditions.clear(key);
        }
    }

    @Override
    public void logFailure(String what, Throwable cause) {
        conditions.logFailure(what, cause, context.now());
    }
}
