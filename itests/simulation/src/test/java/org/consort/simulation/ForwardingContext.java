package org.consort.simulation;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.consort.Delivery;
import org.consort.Group;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.spi.model.MemoryBudget;
import org.consort.spi.model.StateMachineContext;

/** Forwards calls to the context of a state machine. A test overrides the methods that it wants to intercept. */
abstract class ForwardingContext implements StateMachineContext {

    private final StateMachineContext context;

    ForwardingContext(StateMachineContext context) {
        this.context = context;
    }

    /** Returns a context that answers every read point request with this index, without contacting other members. */
    static StateMachineContext withStaleReads(StateMachineContext context, long index) {
        return new ForwardingContext(context) {
            @Override
            public void readPoint(Consumer<Outcome<Receipt>> then) {
                execute(() -> then.accept(new Outcome.Done<>(new Receipt(0, index), new Receipt(0, index))));
            }
        };
    }

    @Override
    public Group group() {
        return context.group();
    }

    @Override
    public CompletableFuture<Outcome<ByteBuffer>> submit(ByteBuffer payload, Delivery level) {
        return context.submit(payload, level);
    }

    @Override
    public void readPoint(Consumer<Outcome<Receipt>> then) {
        context.readPoint(then);
    }

    @Override
    public void answer(long voteId, ByteBuffer answer) {
        context.answer(voteId, answer);
    }

    @Override
    public void work(Runnable task) {
        context.work(task);
    }

    @Override
    public boolean callback(Runnable task) {
        return context.callback(task);
    }

    @Override
    public void execute(Runnable task) {
        context.execute(task);
    }

    @Override
    public void submitUntilOrdered(ByteBuffer payload) {
        context.submitUntilOrdered(payload);
    }

    @Override
    public long appliedIndex() {
        return context.appliedIndex();
    }

    @Override
    public <T> CompletableFuture<T> future() {
        return context.future();
    }

    @Override
    public MemoryBudget memory() {
        return context.memory();
    }

    @Override
    public long nanoTime() {
        return context.nanoTime();
    }

    @Override
    public long wallClockMillis() {
        return context.wallClockMillis();
    }

    @Override
    public void callAfter(long delayNanos, long token) {
        context.callAfter(delayNanos, token);
    }

    @Override
    public boolean eject(MemberId member, String why) {
        return context.eject(member, why);
    }

    @Override
    public void raise(String key, Group.Condition condition) {
        context.raise(key, condition);
    }

    @Override
    public void raise(String key, Group.Condition condition, Throwable cause) {
        context.raise(key, condition, cause);
    }

    @Override
    public void clear(String key) {
        context.clear(key);
    }

    @Override
    public void logFailure(String what, Throwable cause) {
        context.logFailure(what, cause);
    }
}
