package org.consort.services.machine;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.consort.service.Incremental;
import org.consort.service.Replicated;
import org.consort.spi.model.StateMachineContext;
import org.consort.spi.replication.ServiceCall;
import org.consort.spi.replication.SpeculativeResult;
import org.consort.spi.replication.StateChange;

/**
 * Applies the operations of a {@link ServiceState} to an object, one after the other on worker threads, and reports the
 * results to the {@link ReplicatedService} on the group's thread. After {@link #end}, operations that have not started
 * are skipped.
 */
final class ObjectExecutor {

    private static final int RESULTS_BYTES = 4 << 20;

    /** A task on the object's executor. */
    private interface Step {
        void run() throws IOException;
    }

    /** A state to load. It can be skipped if the next state arrives before any operation needs this one. */
    private static final class Load {
        volatile boolean superseded;
    }

    private final RegisteredObject registered;
    private final ExecutedCalls executed;
    private final StateMachineContext context;
    private final ReplicatedService service;
    private Optional<Load> skippable = Optional.empty();
    private byte[] lastWhole = new byte[0];
    private volatile boolean over;

    ObjectExecutor(RegisteredObject registered, StateMachineContext context, ReplicatedService service) {
        this.registered = registered;
        this.executed = registered.executed();
        this.context = context;
        this.service = service;
    }

    RegisteredObject registered() {
        return registered;
    }

    /** Stops the executor. Group's thread. */
    void end() {
        over = true;
    }

    /**
     * Loads a checkpoint, unless the object is at one of the operations that follow it. It then skips them up to that
     * one.
     */
    void begin(Optional<byte[]> checkpoint, List<ServiceOperation> operations) {
        post(() -> {
            if (registered.diverged().getAndSet(false) || operations.stream().noneMatch(executed::endWith)) {
                executed.clear();
            }
        });
        checkpoint.ifPresent(state -> load(state, () -> !executed.isEmpty()));
        operations.forEach(this::perform);
    }

    private void load(byte[] state, BooleanSupplier isPast) {
        skippable.ifPresent(last -> last.superseded = true);
        Load load = new Load();
        post(() -> {
            if (!load.superseded && !isPast.getAsBoolean() && registered.object() instanceof Replicated replicated) {
                executed.clear();
                replicated.load(new ByteArrayInputStream(state));
                lastWhole = state;
            }
        });
        skippable = Optional.of(load);
    }

    void perform(ServiceOperation operation) {
        if (operation.call()) {
            execute(operation);
        } else if (operation.whole()) {
            load(operation.bytes(), () -> false);
        } else {
            apply(operation);
        }
    }

    private void execute(ServiceOperation operation) {
        ServiceCall call = operation.asCall();
        post(() -> {
            if (!executed.include(operation)) {
                executed.add(operation, registered.invoker().invoke(call.request()));
            }
            Optional<ByteBuffer> result = executed.result(operation);
            runOnGroupThread(() -> service.executed(call, result));
        });
    }

    private void apply(ServiceOperation operation) {
        post(() -> {
            if (!(registered.object() instanceof Incremental incremental)) {
                throw new IOException("it does not implement " + Incremental.class.getName()
                        + ", but an object of another member does");
            }
            if (!executed.include(operation)) {
                executed.clear();
                incremental.apply(new ByteArrayInputStream(operation.bytes()));
            }
        });
    }

    void attempt(List<ServiceCall> calls) {
        post(() -> {
            executed.clear();
            List<ByteBuffer> results = new ArrayList<>();
            int bytes = 0;
            for (ServiceCall call : calls) {
                ByteBuffer result = registered.invoker().invoke(call.request());
                results.add(result);
                bytes += result.remaining();
                if (bytes > RESULTS_BYTES) {
                    break;
                }
            }
            SpeculativeResult attempt = new SpeculativeResult(calls.subList(0, results.size()), results, change());
            runOnGroupThread(() -> service.attempted(this, attempt));
        });
    }

    private StateChange change() throws IOException {
        BoundedOutput out = new BoundedOutput(StateChange.MAX_BYTES);
        if (registered.object() instanceof Incremental incremental) {
            incremental.takeChanges(out);
            return new StateChange(false, ByteBuffer.wrap(out.toByteArray()));
        } else if (registered.object() instanceof Replicated replicated) {
            replicated.save(out);
            byte[] whole = out.toByteArray();
            boolean same = Arrays.equals(whole, lastWhole);
            lastWhole = whole;
            return same ? StateChange.NONE : new StateChange(true, ByteBuffer.wrap(whole));
        }
        return StateChange.NONE;
    }

    /** Takes a checkpoint after all operations that were submitted before. */
    void capture(long through) {
        post(() -> {
            byte[] state = save(registered);
            runOnGroupThread(() -> service.captured(this, through, state));
        });
    }

    static byte[] save(RegisteredObject registered) throws IOException {
        BoundedOutput out = new BoundedOutput(Limits.STATE_BYTES);
        if (registered.object() instanceof Replicated replicated) {
            replicated.save(out);
        }
        return out.toByteArray();
    }

    private void runOnGroupThread(Runnable event) {
        context.execute(() -> {
            if (!over) {
                event.run();
            }
        });
    }

    private void post(Step step) {
        skippable = Optional.empty();
        registered.executor().post(() -> guard(step), context::work);
        service.busy(registered);
    }

    private void guard(Step step) {
        if (over) {
            return;
        }
        try {
            step.run();
        } catch (IOException | RuntimeException | Error e) {
            // The step may have changed the object without recording it.
            executed.clear();
            String why = "its object failed in a method that must not fail: " + e;
            runOnGroupThread(() -> service.failed(this, why));
        }
    }
}
