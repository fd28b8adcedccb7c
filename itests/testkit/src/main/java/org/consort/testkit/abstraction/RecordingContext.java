package org.consort.testkit.abstraction;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.consort.Delivery;
import org.consort.Group;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.spi.model.MemoryBudget;
import org.consort.spi.model.StateMachineContext;

/**
 * The context of a state machine under test. It queues the machine's tasks, and the test runs them in the order that it
 * chooses. By default, submissions have no outcome until the incarnation ends, and answers to votes are dropped. Not
 * thread-safe.
 */
public class RecordingContext implements StateMachineContext {

    private final Group group;
    private final List<Runnable> work = new ArrayList<>();
    private final List<Runnable> tasks = new ArrayList<>();
    private final List<Runnable> callbacks = new ArrayList<>();
    private final List<Long> alarms = new ArrayList<>();
    private final List<MemberId> ejected = new ArrayList<>();
    private final List<CompletableFuture<Outcome<ByteBuffer>>> open = new ArrayList<>();
    private final List<Consumer<Outcome<Receipt>>> readers = new ArrayList<>();
    private final Map<String, Group.Condition> conditions = new ConcurrentSkipListMap<>();
    private final Map<String, Throwable> causes = new ConcurrentHashMap<>();
    private final List<Throwable> failures = new CopyOnWriteArrayList<>();
    private boolean over;
    private final List<ByteBuffer> refused = new ArrayList<>();
    private long nanos;

    /** Creates the context for a state machine in the given group. */
    public RecordingContext(Group group) {
        this.group = group;
    }

    /**
     * Ends the machine's incarnation. From then on, the context rejects submissions and drops tasks, as the host's
     * context does.
     */
    public void end() {
        over = true;
        tasks.clear();
        alarms.clear();
        conditions.clear();
        causes.clear();
        open.forEach(outcome -> callback(() -> outcome.complete(new Outcome.Unknown<>("member has ended"))));
        open.clear();
        readers.forEach(
                then -> then.accept(new Outcome.NotExecuted<>(Outcome.Reason.NOT_A_MEMBER, "member has ended")));
        readers.clear();
    }

    /** Returns true once {@link #end} has been called. */
    public boolean isOver() {
        return over;
    }

    /**
     * Runs queued tasks until none is left. Tasks for the group's thread run first, then tasks for worker threads, then
     * callbacks.
     */
    public void settle() {
        while (isBusy()) {
            List<Runnable> next = !tasks.isEmpty() ? tasks : !work.isEmpty() ? work : callbacks;
            next.remove(0).run();
        }
    }

    /** True if any task is queued. */
    public boolean isBusy() {
        return !work.isEmpty() || !tasks.isEmpty() || !callbacks.isEmpty();
    }

    /** Returns the tasks for worker threads. The test may run and remove them in any order. */
    public List<Runnable> work() {
        return work;
    }

    /** Returns the tasks for the group's thread, in order. */
    public List<Runnable> tasks() {
        return tasks;
    }

    /** Returns the tasks for the callback thread, in order. */
    public List<Runnable> callbacks() {
        return callbacks;
    }

    /** Returns and removes the tokens of the timers that were set since the last call. */
    public List<Long> takeAlarms() {
        List<Long> taken = List.copyOf(alarms);
        alarms.clear();
        return taken;
    }

    /** The members that the machine asked to remove from the group. */
    public List<MemberId> ejected() {
        return List.copyOf(ejected);
    }

    /** Returns the conditions that are currently raised, sorted by key. The map is empty after {@link #end}. */
    public Map<String, Group.Condition> conditions() {
        return new TreeMap<>(conditions);
    }

    /**
     * Returns the cause that the host would have logged with the condition that is currently raised under this key, if
     * there is a cause.
     */
    public Optional<Throwable> causeOf(String key) {
        return Optional.ofNullable(causes.get(key));
    }

    @Override
    public void raise(String key, Group.Condition condition) {
        record(key, condition, Optional.empty());
    }

    @Override
    public void raise(String key, Group.Condition condition, Throwable cause) {
        record(key, condition, Optional.of(cause));
    }

    private void record(String key, Group.Condition condition, Optional<Throwable> cause) {
        if (!condition.kind().isRaisedByModels()) {
            throw new IllegalArgumentException("only the host raises " + condition.kind());
        }
        if (over) {
            return;
        }
        Group.Condition before = conditions.put(key, condition);
        if (before == null || before.kind() != condition.kind()) {
            cause.ifPresentOrElse(present -> causes.put(key, present), () -> causes.remove(key));
        }
    }

    @Override
    public void clear(String key) {
        conditions.remove(key);
        causes.remove(key);
    }

    /** The exceptions that the machine has logged with {@link #logFailure}, in order. */
    public List<Throwable> loggedFailures() {
        return List.copyOf(failures);
    }

    @Override
    public void logFailure(String what, Throwable cause) {
        failures.add(cause);
    }

    @Override
    public Group group() {
        return group;
    }

    @Override
    public CompletableFuture<Outcome<ByteBuffer>> submit(ByteBuffer payload, Delivery level) {
        CompletableFuture<Outcome<ByteBuffer>> outcome = new CompletableFuture<>();
        if (over) {
            outcome.complete(new Outcome.NotExecuted<>(Outcome.Reason.NOT_A_MEMBER, "member has ended"));
        } else {
            open.add(outcome);
            order(payload, outcome);
        }
        return outcome;
    }

    /**
     * Called for each submission, so that a subclass can order it. By default, the submission is never ordered.
     *
     * @param payload the payload, which is valid only during the call
     * @param outcome the future to complete when the submission is ordered
     */
    protected void order(ByteBuffer payload, CompletableFuture<Outcome<ByteBuffer>> outcome) {}

    /** By default, acknowledges the read, as if this member were up to date. */
    @Override
    public void readPoint(Consumer<Outcome<Receipt>> then) {
        if (over) {
            then.accept(new Outcome.NotExecuted<>(Outcome.Reason.NOT_A_MEMBER, "member has ended"));
        } else {
            readers.add(then);
            tasks.add(() -> {
                readers.remove(then);
                then.accept(new Outcome.Done<>(new Receipt(1, 0), new Receipt(1, 0)));
            });
        }
    }

    @Override
    public void answer(long voteId, ByteBuffer answer) {}

    @Override
    public void work(Runnable task) {
        work.add(task);
    }

    @Override
    public boolean callback(Runnable task) {
        return callbacks.add(task);
    }

    @Override
    public void execute(Runnable task) {
        if (!over) {
            tasks.add(task);
        }
    }

    @Override
    public void callAfter(long delayNanos, long token) {
        if (!over) {
            alarms.add(token);
        }
    }

    @Override
    public boolean eject(MemberId member, String why) {
        return ejected.add(member);
    }

    @Override
    public void submitUntilOrdered(ByteBuffer payload) {
        ByteBuffer copy = ByteBuffer.allocate(payload.remaining())
                .put(payload.duplicate())
                .flip();
        submit(copy, Delivery.ATOMIC).thenAccept(outcome -> {
            if (outcome instanceof Outcome.NotExecuted) {
                refused.add(copy);
            }
        });
    }

    /**
     * Returns and removes the payloads passed to {@link #submitUntilOrdered} that were not executed and must be
     * submitted again.
     */
    public List<ByteBuffer> takeRefused() {
        List<ByteBuffer> taken = List.copyOf(refused);
        refused.clear();
        return taken;
    }

    /** Advances the monotonic clock and the wall clock. Both start at 0, and advance only through this method. */
    public void advanceClocks(Duration time) {
        nanos += time.toNanos();
    }

    @Override
    public long appliedIndex() {
        return 0;
    }

    @Override
    public <T> CompletableFuture<T> future() {
        return new CompletableFuture<>();
    }

    @Override
    public MemoryBudget memory() {
        return MemoryBudget.NOMINAL;
    }

    @Override
    public long nanoTime() {
        return nanos;
    }

    @Override
    public long wallClockMillis() {
        return TimeUnit.NANOSECONDS.toMillis(nanos);
    }
}
