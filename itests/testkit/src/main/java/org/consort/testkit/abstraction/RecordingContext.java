package org.consort.testkit.abstraction;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.consort.Delivery;
import org.consort.Group;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.spi.model.StateMachine;
import org.consort.spi.model.StateMachineContext;

/**
 * The context of a machine under test. Everything that the machine asks for waits in a queue until the test runs it, in any order that the test
 * chooses. Its submissions have no outcome until the incarnation ends, and its answers are dropped, unless a test overrides that. One thread.
 */
public class RecordingContext implements StateMachineContext {

    private final Group group;
    private final List<Runnable> work = new ArrayList<>();
    private final List<Runnable> tasks = new ArrayList<>();
    private final List<Runnable> callbacks = new ArrayList<>();
    private final List<Long> alarms = new ArrayList<>();
    private final List<MemberId> ejected = new ArrayList<>();
    private final List<CompletableFuture<Outcome>> open = new ArrayList<>();
    private final List<Consumer<Outcome>> readers = new ArrayList<>();
    private boolean over;

    /** Makes the context of a machine in this group. */
    public RecordingContext(Group group) {
        this.group = group;
    }

    /** Ends the machine's incarnation. From now on the context behaves as the host's does then. */
    public void end() {
        over = true;
        tasks.clear();
        alarms.clear();
        open.forEach(outcome -> callback(() -> outcome.complete(new Outcome.Unknown("member has ended"))));
        open.clear();
        readers.forEach(then -> then.accept(new Outcome.Rejected(Outcome.Reason.NOT_A_MEMBER, "member has ended")));
        readers.clear();
    }

    /** True after {@link #end}. */
    public boolean isOver() {
        return over;
    }

    /** Runs everything that waits, and what that adds, until nothing is left: the group's thread first, then workers, then callbacks. */
    public void settle() {
        while (isBusy()) {
            List<Runnable> next = !tasks.isEmpty() ? tasks : !work.isEmpty() ? work : callbacks;
            next.remove(0).run();
        }
    }

    /** True if anything waits. */
    public boolean isBusy() {
        return !work.isEmpty() || !tasks.isEmpty() || !callbacks.isEmpty();
    }

    /** What waits for a worker thread: to be run and removed in any order. */
    public List<Runnable> work() {
        return work;
    }

    /** What waits for the group's thread, in order. */
    public List<Runnable> tasks() {
        return tasks;
    }

    /** What waits for the callback thread, in order. */
    public List<Runnable> callbacks() {
        return callbacks;
    }

    /** The timers that were set since the last call. */
    public List<Long> takeAlarms() {
        List<Long> taken = List.copyOf(alarms);
        alarms.clear();
        return taken;
    }

    /** The members that the machine asked to remove from the group. */
    public List<MemberId> ejected() {
        return List.copyOf(ejected);
    }

    @Override
    public Group group() {
        return group;
    }

    @Override
    public CompletableFuture<Outcome> submit(ByteBuffer payload, Delivery level) {
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        if (over) {
            outcome.complete(new Outcome.Rejected(Outcome.Reason.NOT_A_MEMBER, "member has ended"));
        } else {
            open.add(outcome);
            order(payload, outcome);
        }
        return outcome;
    }

    /**
     * A submission to be ordered; by default it never is.
     *
     * @param payload borrowed for the call
     * @param outcome to be completed when it is
     */
    protected void order(ByteBuffer payload, CompletableFuture<Outcome> outcome) {}

    /** By default, this member is up to date. */
    @Override
    public void readPoint(Consumer<Outcome> then) {
        if (over) {
            then.accept(new Outcome.Rejected(Outcome.Reason.NOT_A_MEMBER, "member has ended"));
        } else {
            readers.add(then);
            tasks.add(() -> {
                readers.remove(then);
                then.accept(new Outcome.Acknowledged(new Receipt(1, 0), StateMachine.NOTHING));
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
}
