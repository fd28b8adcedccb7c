package org.consort.host;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consort.Registration;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.log.StateMachineLookup;
import org.consort.host.kernel.state.GroupState;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.model.StateMachine;
import org.slf4j.Logger;

/**
 * The second phase of a graceful leave, after {@link LeaveGrace}: it lets the models
 * {@linkplain StateMachine#prepareToLeave prepare to leave}, for example by writing checkpoints, and waits for them for
 * a limited time. Thread-safe.
 */
final class ModelDeparture {

    private static final Logger LOG = PlainTextLogger.of(ModelDeparture.class);

    private final AtomicBoolean hasBegun = new AtomicBoolean();
    private final CompletableFuture<Void> over = new CompletableFuture<>();

    /**
     * Begins this phase for the current member, unless it has already begun. The future completes when all models are
     * prepared or the time limit has passed.
     */
    CompletableFuture<Void> begin(MemberContext context, GroupState state) {
        if (hasBegun.compareAndSet(false, true)) {
            prepare(context, context.isServing() ? state.machines().all() : List.of());
        }
        return over;
    }

    private void prepare(MemberContext context, List<StateMachineLookup.Model> models) {
        Map<String, CompletableFuture<?>> prepared = new TreeMap<>();
        for (StateMachineLookup.Model model : models) {
            // The node has to leave even if a model fails to prepare. That is no worse than a crash.
            prepared.put(model.name(), prepare(model.machine()).exceptionally(failure -> {
                LOG.warn(
                        "CONSORT-H129 group={} this node leaves although model '{}' has not finished its checkpoints",
                        context.name(),
                        model.name(),
                        failure);
                return null;
            }));
        }
        CompletableFuture.allOf(prepared.values().toArray(CompletableFuture<?>[]::new))
                .whenComplete((done, failure) -> over.complete(null));
        if (!over.isDone()) {
            long limitNanos = context.settings().timing().leaveCheckpointNanos();
            Registration limit = context.environment().after(limitNanos, () -> {
                List<String> late = prepared.keySet().stream()
                        .filter(name -> !prepared.getOrDefault(name, over).isDone())
                        .toList();
                if (over.complete(null)) {
                    LOG.warn(
                            "CONSORT-H129 group={} this node leaves although the models {} have not finished their checkpoints after leave.checkpoint.ms={}",
                            context.name(),
                            late,
                            TimeUnit.NANOSECONDS.toMillis(limitNanos));
                }
            });
            over.thenRun(limit::close);
        }
    }

    private static CompletableFuture<?> prepare(StateMachine machine) {
        try {
            return machine.prepareToLeave();
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
