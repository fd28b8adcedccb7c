package org.consort.equilibrium.machine;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.consort.Delivery;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.View;
import org.consort.spi.model.StateMachineContext;
import org.jspecify.annotations.Nullable;

/**
 * Connects a state machine with the host. It sends gossip messages with best-effort delivery, submits log entries with
 * atomic delivery, and manages timers.
 */
final class HostLink implements GossipContext {

    private final StateMachineContext context;
    private final MemberId self;
    private final long gapNanos;
    private final EquilibriumCounters counters;
    private final Map<Long, Runnable> calls = new HashMap<>();
    private final Map<Runnable, Long> latest = new HashMap<>();
    private @Nullable View view;
    private long tokens;

    HostLink(StateMachineContext context, long gapNanos, EquilibriumCounters counters) {
        this.context = context;
        this.self = context.group().self();
        this.gapNanos = gapNanos;
        this.counters = counters;
    }

    void enter(View next) {
        view = next;
    }

    @Override
    public View view() {
        return Optional.ofNullable(view).orElseThrow(() -> new IllegalStateException("there is no view yet"));
    }

    @Override
    public boolean isMember() {
        return view != null && view.contains(self);
    }

    @Override
    public boolean reportsFullValue() {
        return view().oldest().id().equals(self);
    }

    @Override
    public void broadcast(ByteBuffer message, Consumer<Outcome<ByteBuffer>> then) {
        counters.sent.increment();
        submit(message, Delivery.BEST_EFFORT, then);
    }

    @Override
    public void order(ByteBuffer entry, Consumer<Outcome<ByteBuffer>> then) {
        counters.reported.increment();
        submit(entry, Delivery.ATOMIC, then);
    }

    private void submit(ByteBuffer payload, Delivery level, Consumer<Outcome<ByteBuffer>> then) {
        context.submit(payload, level).thenAccept(outcome -> context.execute(() -> then.accept(outcome)));
    }

    @Override
    public void call(Runnable task, int gaps) {
        long token = ++tokens;
        calls.put(token, task);
        latest.put(task, token);
        context.callAfter(gaps * gapNanos, token);
    }

    /** Runs the task of an expired timer, unless the task has been rescheduled since. */
    void called(long token) {
        Runnable task = calls.remove(token);
        if (task != null && latest.remove(task, token)) {
            task.run();
        }
    }
}
