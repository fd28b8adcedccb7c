package org.consort.services.machine;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.consort.service.Incremental;
import org.consort.service.Services;
import org.consort.services.machine.CheckpointOutput.SavedState;
import org.consort.spi.Blocking;
import org.consort.spi.model.StateMachineContext;
import org.consort.spi.replication.ServiceCall;
import org.consort.spi.replication.SpeculativeResult;
import org.consort.spi.replication.StateChange;

/**
 * Calls a user's object: loads checkpoints, applies operations, answers reads and saves the state. It runs these steps
 * one after the other on worker threads, and reports to its {@link Listener} on the group's thread, in the same order.
 * After {@link #end} or a failure, the steps that have not started are skipped.
 */
final class ObjectExecutor {

    private static final int RESULTS_BYTES = 4 << 20;

    /** How long closing a registration waits for the call that the object is executing. */
    private static final long WITHDRAWAL_NANOS = Services.DEFAULT_TIMEOUT.toNanos();

    /** Receives the outcomes of steps, on the group's thread. */
    interface Listener {

        /** Called when the object has reached the state that the service had when the executor began. */
        void caughtUp();

        /**
         * Called when the object has executed a call, either just now or before the executor began. For an earlier
         * call, the result and the vote may no longer be available.
         */
        void executed(ServiceOperation call, Optional<ByteBuffer> result, Optional<Vote> vote);

        void applied(ServiceOperation change);

        void attempted(SpeculativeResult attempt);

        /**
         * Called when the object has speculatively executed these calls, but their changes cannot be written to the
         * log.
         */
        void attemptFailed(List<ServiceCall> calls, Throwable cause);

        /** Called when a step has failed. The object's state is then unknown, and the executor has stopped. */
        void failed(String what, Throwable cause);
    }

    /** A task on the object's executor. */
    private interface Step {
        void run() throws IOException;
    }

    /**
     * The outcome of saving an object after the call with the log index {@code through}: either the saved state, or the
     * exception that the object threw.
     */
    record Saved(long through, Optional<SavedState> state, Optional<Throwable> failure) {}

    private final RegisteredObject registered;
    private final ExecutedCalls executed;
    private final StateMachineContext context;
    private final Listener listener;
    private final Executor workers;

    /**
     * The flag of the most recently posted step if that step loads a whole state. Setting the flag skips the load,
     * which is safe if a newer whole state arrives before any other step is posted.
     */
    private Optional<AtomicBoolean> skippableLoad = Optional.empty();

    private byte[] lastWhole = new byte[0];
    private volatile Optional<byte[]> runningRead = Optional.empty();
    private volatile Optional<ServiceCall> attemptedCall = Optional.empty();
    private volatile boolean hasFailed;
    private volatile boolean over;
    private volatile boolean isRunning;
    private final CompletableFuture<Boolean> idleAfterClose = new CompletableFuture<>();

    ObjectExecutor(RegisteredObject registered, StateMachineContext context, Listener listener) {
        this.registered = registered;
        this.executed = registered.executed();
        this.context = context;
        this.listener = listener;
        this.workers = registered.endpoint().map(Endpoint::threads).orElse(context::work);
    }

    /** Stops the executor and suppresses all further reports to the listener. Must be called on the group's thread. */
    void end() {
        over = true;
    }

    /**
     * Loads a checkpoint and applies the operations that follow it. If the object already has the state of the
     * checkpoint or of one of the operations, it continues from there without loading.
     *
     * @param acceptsMismatches whether results that differ from the confirmed results are accepted as if they matched
     * @param differingFields the fields whose initial values differ from another replica's. Each has to be a part of
     *     the state, and so be changed by the load
     */
    void begin(
            Checkpoint checkpoint,
            List<ServiceOperation> operations,
            boolean acceptsMismatches,
            List<String> differingFields) {
        post("load the state", () -> {
            if (registered.diverged().getAndSet(false) || !executed.isAt(checkpoint, operations)) {
                load(checkpoint);
            }
            List<String> settings = registered
                    .fields()
                    .unchanged(differingFields, registered.object().get());
            if (!settings.isEmpty() && !acceptsMismatches) {
                throw new FieldMismatchException(settings);
            }
        });
        post("catch up", () -> {
            for (Iterator<ServiceOperation> all = operations.iterator(); all.hasNext() && !isStopped(); ) {
                apply(all.next(), acceptsMismatches);
            }
            if (!isStopped()) {
                report(listener::caughtUp);
            }
        });
    }

    /** Checks that the object can load a checkpoint, can save the state for a rollback, and can drop it again. */
    void beginTrial(Checkpoint checkpoint, long limitBytes) {
        post("load the state", () -> load(checkpoint));
        post("save the state", () -> saveTo(new CheckpointOutput(limitBytes, false)));
        post("load the state", () -> {
            executed.clear();
            registered.object().unload();
            report(listener::caughtUp);
        });
    }

    private void load(Checkpoint checkpoint) throws IOException {
        executed.clear();
        if (registered.isStateful()) {
            registered.object().load(checkpoint.open());
        }
        executed.startAt(checkpoint);
        lastWhole = new byte[0];
    }

    void perform(ServiceOperation operation) {
        post(operation.isCall() ? "execute a call" : "apply a change", () -> apply(operation, false));
    }

    /**
     * Replaces the object's state with the complete state that a change contains. An earlier such load that has not
     * started yet is skipped.
     */
    void replace(ServiceOperation change, Checkpoint whole) {
        skippableLoad.ifPresent(isSuperseded -> isSuperseded.set(true));
        AtomicBoolean isSuperseded = new AtomicBoolean();
        post("load the state", () -> {
            if (!isSuperseded.get()) {
                load(whole);
                lastWhole = change.bytes();
            }
            report(() -> listener.applied(change));
        });
        skippableLoad = Optional.of(isSuperseded);
    }

    private void apply(ServiceOperation operation, boolean acceptsMismatch) throws IOException {
        if (operation.isCall()) {
            execute(operation, acceptsMismatch);
            return;
        } else if (!(registered.object().get() instanceof Incremental incremental)) {
            throw new IOException(
                    "it does not implement " + Incremental.class.getName() + ", but an object of another member does");
        } else if (!executed.include(operation)) {
            executed.clear();
            incremental.apply(new ByteArrayInputStream(operation.bytes()));
        }
        report(() -> listener.applied(operation));
    }

    private void execute(ServiceOperation call, boolean acceptsMismatch) {
        if (!executed.include(call)) {
            // Clear the interrupt flag, which the previous call may have left set.
            Thread.interrupted();
            Invoker.Result result = registered.invoker().execute(call);
            boolean isAccepted = acceptsMismatch || call.isImported() && !ResultCodec.isUnreadable(result.bytes());
            long digest = isAccepted && call.isConfirmed() ? call.digest() : executed.digestWith(result.hash());
            executed.add(call, result.bytes(), digest);
        }
        Optional<ByteBuffer> result = executed.result(call);
        Optional<Vote> vote = executed.vote(call);
        if (vote.isPresent() && call.contradicts(vote.get().digest())) {
            // Fail immediately. The listener would also detect the mismatch, but only after later calls had already
            // taken effect.
            throw new ResultMismatchException(call, result);
        }
        report(() -> listener.executed(call, result, vote));
    }

    void attempt(List<ServiceCall> calls) {
        post("execute a call", () -> {
            executed.clear();
            List<ByteBuffer> results = new ArrayList<>();
            for (int bytes = 0; results.size() < calls.size() && bytes <= RESULTS_BYTES; ) {
                ServiceCall call = calls.get(results.size());
                attemptedCall = Optional.of(call);
                try {
                    results.add(registered.invoker().invoke(call.request()));
                } catch (RuntimeException | Error e) {
                    abortAttempt(List.of(call), e);
                    return;
                } finally {
                    attemptedCall = Optional.empty();
                }
                bytes += results.get(results.size() - 1).remaining();
            }
            List<ServiceCall> done = calls.subList(0, results.size());
            try {
                SpeculativeResult attempt = new SpeculativeResult(done, results, change());
                report(() -> listener.attempted(attempt));
            } catch (IOException | RuntimeException | Error e) {
                abortAttempt(done, e);
            }
        });
    }

    /** Returns the call that the object is executing speculatively, if any. */
    Optional<ServiceCall> attemptedCall() {
        return attemptedCall;
    }

    private void abortAttempt(List<ServiceCall> calls, Throwable cause) {
        hasFailed = true;
        report(() -> listener.attemptFailed(calls, cause));
    }

    private StateChange change() throws IOException {
        if (!registered.isStateful()) {
            return StateChange.NONE;
        }
        BoundedOutput out = new BoundedOutput(StateChange.MAX_BYTES);
        if (registered.object().get() instanceof Incremental incremental) {
            incremental.takeChanges(out);
            return new StateChange(false, ByteBuffer.wrap(out.toByteArray()));
        }
        registered.object().tryLoad(StateChange.MAX_BYTES);
        registered.object().save(out);
        byte[] whole = out.toByteArray();
        boolean same = Arrays.equals(whole, lastWhole);
        lastWhole = whole;
        return same ? StateChange.NONE : new StateChange(true, ByteBuffer.wrap(whole));
    }

    /** Executes a read-only call after all steps that were posted before. */
    void read(byte[] request, Consumer<ByteBuffer> then) {
        post("execute a read-only call", () -> {
            runningRead = Optional.of(request);
            ByteBuffer result = registered.invoker().query(ByteBuffer.wrap(request));
            runningRead = Optional.empty();
            report(() -> then.accept(result));
        });
    }

    /** Returns true if the object is executing this request of {@link #read}, and that call has stalled. */
    boolean isStalledBy(byte[] request) {
        return runningRead.filter(running -> running == request).isPresent() && registered.isStalled();
    }

    /**
     * Saves the state after all steps that were posted before.
     *
     * @param mayBeTooLarge whether to measure the state first, so that a checkpoint that fails takes no memory
     */
    void save(long limitBytes, boolean mayBeTooLarge, Consumer<Saved> then) {
        post("load the state", () -> registered.object().tryLoad(limitBytes));
        post("save the state", () -> {
            Saved saved = save(limitBytes, mayBeTooLarge);
            report(() -> then.accept(saved));
        });
    }

    /**
     * Measures the size of the state after all previously posted steps. Reports 0 if the object cannot save its state.
     */
    void measure(LongConsumer then) {
        post("save the state", () -> {
            CheckpointOutput out = new CheckpointOutput(Long.MAX_VALUE, false);
            try {
                saveTo(out);
                report(() -> then.accept(out.sizeBytes()));
            } catch (IOException | RuntimeException | Error e) {
                // Ignore the failure here, because the next checkpoint reports it.
                report(() -> then.accept(0));
            }
        });
    }

    private Saved save(long limitBytes, boolean mayBeTooLarge) {
        try {
            if (mayBeTooLarge) {
                saveTo(new CheckpointOutput(limitBytes, false));
            }
            SavedState state = saveTo(new CheckpointOutput(limitBytes, true));
            return new Saved(executed.index(), Optional.of(state), Optional.empty());
        } catch (IOException | RuntimeException | Error e) {
            // Saving changes nothing, so the object can go on serving.
            return new Saved(executed.index(), Optional.empty(), Optional.of(e));
        }
    }

    private SavedState saveTo(CheckpointOutput out) throws IOException {
        registered.object().save(out);
        return out.finish();
    }

    /**
     * Saves the state of an object whose registration is being closed, on the closing thread. Afterwards the user may
     * change or destroy the object.
     *
     * @return empty if the object has executed no call after {@code checkpointIndex}, or is still executing a call
     */
    Optional<Saved> saveAtClose(long checkpointIndex, long limitBytes) {
        boolean isIdle = !isRunning
                || !registered.invoker().isRunningOnThisThread()
                        && Blocking.awaitUninterruptibly(idleAfterClose, WITHDRAWAL_NANOS);
        if (!isIdle || over || hasFailed || executed.index() <= checkpointIndex) {
            return Optional.empty();
        }
        Saved saved = save(limitBytes, false);
        try {
            registered.object().tryLoad(limitBytes);
            return Optional.of(saved);
        } catch (IOException | RuntimeException | Error e) {
            registered.diverged().set(true);
            // An OSGi service that is being unregistered can't supply an object, which says nothing about the state.
            return Optional.of(
                    e instanceof KeptEntriesException
                            ? new Saved(saved.through(), Optional.empty(), Optional.of(e))
                            : saved);
        }
    }

    private boolean isStopped() {
        return over || hasFailed || registered.isClosed();
    }

    private void report(Runnable event) {
        context.execute(() -> {
            if (!over) {
                event.run();
            }
        });
    }

    private void post(String what, Step step) {
        skippableLoad = Optional.empty();
        registered.executor().post(() -> guard(what, step), workers::execute);
    }

    private void guard(String what, Step step) {
        // Set the flag before checking for a close. Then either this step sees that the registration is closed, or the
        // closing thread sees that this step is running.
        isRunning = true;
        try {
            if (!isStopped()) {
                step.run();
            }
        } catch (IOException | RuntimeException | Error e) {
            // The failed step may have changed the object without recording the change, so the object's state is now
            // unknown.
            hasFailed = true;
            executed.clear();
            report(() -> listener.failed(what, e));
        } finally {
            isRunning = false;
            if (registered.isClosed()) {
                idleAfterClose.complete(true);
            }
        }
    }
}
