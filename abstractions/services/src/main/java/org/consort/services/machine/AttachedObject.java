package org.consort.services.machine;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.consort.spi.replication.ServiceCall;
import org.consort.spi.replication.SpeculativeResult;
import org.consort.spi.replication.StateChange;

/**
 * Connects this member's object to a replicated service, from the time it loads a checkpoint until it is withdrawn or
 * fails. Runs on the group's thread.
 *
 * <p>The object executes calls before the group has confirmed their results. All its output therefore waits in one
 * queue: a result waits until the replicas have agreed on it, and a read or a checkpoint waits until all earlier output
 * is confirmed. No caller ever sees a state that the group may still reject.
 */
final class AttachedObject implements ObjectExecutor.Listener {

    /**
     * The object counts as failed if it lags so far behind that more than this many of its unapplied operations are
     * older than the last checkpoint.
     */
    private static final int LAG_OPERATIONS = 2 * Limits.UNCONFIRMED_CALLS;

    private static final long LAG_BYTES = 2L * Limits.UNCONFIRMED_BYTES;
    private static final int PENDING_READS = 1 << 12;
    private static final long PENDING_READ_BYTES = 16 << 20;

    /**
     * One item of the object's output: a test of whether it is confirmed, and the action that passes it on once it is.
     */
    private record Output(BooleanSupplier isConfirmed, Runnable release) {}

    private final ReplicatedService service;
    private final LocalReplica owner;
    private final RegisteredObject registered;
    private final ObjectExecutor executor;
    private final GrowthMeter growth;
    private final Deque<Output> outputs = new ArrayDeque<>();
    private final Deque<Vote> unsentVotes = new ArrayDeque<>();

    /** The requests of the unanswered reads, by their callbacks. */
    private final Map<Consumer<Optional<ByteBuffer>>, byte[]> reads = new LinkedHashMap<>();

    private List<String> comparedFields = List.of();
    private long readBytes;
    private int pendingOperations;
    private long pendingBytes;
    private boolean hasBegun;
    private boolean isTrial;
    private boolean hasCaughtUp;
    private boolean mayVote;
    private boolean isVoting;
    private boolean isOver;

    /** The index at which the object was last asked to save its state. */
    private long savedIndex;

    private boolean isAttempting;

    /** The speculatively executed calls whose outcome has been submitted but is not in the log yet. */
    private Optional<SpeculativeResult> attempted = Optional.empty();

    private final List<ByteBuffer> sentOutcomes = new ArrayList<>();

    /** The log index of the most recent outcome of this object's speculative attempts. */
    private long orderedAttempt;

    /** The log index of the last speculative attempt that has been released from the output queue. */
    private long releasedAttempt;

    AttachedObject(ReplicatedService service, LocalReplica owner, RegisteredObject registered) {
        this.service = service;
        this.owner = owner;
        this.registered = registered;
        this.executor = new ObjectExecutor(registered, service.machine().context(), this);
        this.growth = new GrowthMeter(service, executor);
    }

    ObjectExecutor executor() {
        return executor;
    }

    GrowthMeter growth() {
        return growth;
    }

    boolean hasBegun() {
        return hasBegun;
    }

    boolean hasCaughtUp() {
        return hasCaughtUp;
    }

    /** Whether the object has applied all operations, and all its results are confirmed. */
    boolean isIdle() {
        return hasCaughtUp && pendingOperations == 0 && !isAttempting;
    }

    /**
     * Returns true if this object has calls to execute, and the service is better off without it: other replicas have
     * confirmed one of them, or a new replica waits for a checkpoint.
     */
    boolean isHoldingUp() {
        return pendingOperations > 0
                && (service.votes().confirmedIndex() > registered.executed().index()
                        || service.descriptor().isActive()
                                && service.checkpoints().isAwaitedByReplica());
    }

    /** Whether all results that the object has produced are confirmed. */
    boolean isConfirmed() {
        return outputs.isEmpty();
    }

    /** Returns true while votes that this object has submitted are not in the log yet. */
    boolean isVoting() {
        return isVoting;
    }

    /**
     * Returns true if an update of the model is waiting for a checkpoint that includes the calls on which this object
     * may vote.
     */
    boolean owesCheckpoint() {
        return mayVote
                && updateLimit() < Long.MAX_VALUE
                && service.state().hasCallsBefore(updateLimit())
                && service.checkpoints().failures().reason().isEmpty();
    }

    /**
     * Returns the log index below which the object may vote during an update of the model, or {@code Long.MAX_VALUE} if
     * there is no such limit. The object votes only on calls that it will save in a checkpoint. A closed object has no
     * limit, because it has already saved all its calls.
     */
    private long updateLimit() {
        OptionalLong begun = service.machine().updateIndex();
        return begun.isPresent() && service.descriptor().replaysCalls() && !registered.isClosed()
                ? Math.max(begun.getAsLong(), savedIndex) + 1
                : Long.MAX_VALUE;
    }

    /** Returns false if the object began before another replica turned out to differ from it in these fields. */
    boolean hasCompared(List<String> differingFields) {
        return !hasBegun || isTrial || comparedFields.containsAll(differingFields);
    }

    /** Loads the service's state into the object; see {@link ObjectExecutor#begin}. */
    void begin(boolean acceptsMismatches, List<String> differingFields) {
        hasBegun = true;
        comparedFields = differingFields;
        pendingOperations = service.state().operationCount();
        pendingBytes = service.state().operationBytes();
        executor.begin(service.state().checkpoint(), service.state().operations(), acceptsMismatches, differingFields);
        service.machine().watch(registered);
    }

    /**
     * Starts a trial of an object of another release. The trial checks that the object can load and save the state,
     * without executing any call.
     */
    void beginTrial() {
        hasBegun = true;
        isTrial = true;
        executor.beginTrial(service.state().checkpoint(), service.checkpoints().limitBytes());
    }

    void end() {
        isOver = true;
        executor.end();
        registered.onClose(Optional::empty);
        outputs.clear();
        Map<Consumer<Optional<ByteBuffer>>, byte[]> unanswered = new LinkedHashMap<>(reads);
        reads.clear();
        // Another replica takes the reads over, except for one that would stall that replica too.
        unanswered.forEach((then, request) -> then.accept(Optional.of(request)
                .filter(executor::isStalledBy)
                .map(stalled -> ResultCodec.thrown(
                        new TimeoutException("the replica has stopped serving while it executed this call")))));
    }

    // ---- operations from the log

    /**
     * Passes an operation from the log to the object.
     *
     * @param whole the new checkpoint, if the operation contains the whole state
     */
    void perform(ServiceOperation operation, Optional<Checkpoint> whole) {
        if (!hasBegun || isTrial) {
            return;
        }
        pendingOperations++;
        pendingBytes += operation.size();
        if (whole.isPresent()) {
            executor.replace(operation, whole.get());
        } else {
            executor.perform(operation);
        }
        service.machine().watch(registered);
        if (pendingOperations > service.state().operationCount() + LAG_OPERATIONS
                || pendingBytes > service.state().operationBytes() + LAG_BYTES + 2L * StateChange.MAX_BYTES) {
            owner.failed(
                    "keep up with the other replicas",
                    new IllegalStateException("it is " + pendingOperations + " calls behind"));
        }
    }

    void attempt(List<ServiceCall> calls) {
        isAttempting = true;
        executor.attempt(calls);
        service.machine().watch(registered);
    }

    /**
     * Records a message that the replication algorithm is sending, because it may contain the outcome of this object's
     * speculative attempt.
     */
    void sent(ByteBuffer message) {
        if (attempted.isPresent()) {
            sentOutcomes.add(message);
        }
    }

    /**
     * Called when the outcome of one of this member's speculative attempts is in the log. The outcome may date from
     * before an update of the model's bundle. If this object is making a different attempt at that time, its state is
     * reloaded.
     *
     * @param message the message that contains the outcome
     * @return true if it is the outcome of this object's attempt
     */
    boolean attemptOrdered(ByteBuffer message, long index) {
        boolean isOwn = sentOutcomes.contains(message);
        sentOutcomes.clear();
        if (isOwn) {
            orderedAttempt = index;
        } else if (isAttempting) {
            owner.reload();
        }
        attempted = Optional.empty();
        isAttempting = false;
        return isOwn;
    }

    /** Fails the current speculative attempt, because its outcome was refused by the log. */
    void attemptRefused(Throwable cause) {
        attemptFailed(attempted.map(SpeculativeResult::calls).orElse(List.of()), cause);
    }

    /** Fails the call in which this primary hangs, and the primary itself. An endpoint serves its other calls. */
    void abandonAttempt(String why) {
        if (isAttempting && registered.endpoint().isEmpty()) {
            TimeoutException cause = new TimeoutException(
                    "the primary has given up and undone the call, and needs a restart if the call never ends: " + why);
            failCalls(executor.attemptedCall().stream().toList(), cause);
            failed("execute a call", cause);
        }
    }

    /** Executes a read-only call. {@code then} receives an empty result if this object cannot answer the call. */
    void read(byte[] request, Consumer<Optional<ByteBuffer>> then) {
        if (reads.size() >= PENDING_READS || readBytes > PENDING_READ_BYTES) {
            then.accept(Optional.empty());
            return;
        }
        reads.put(then, request);
        readBytes += request.length;
        executor.read(
                request,
                result -> whenConfirmed(() -> {
                    reads.remove(then);
                    readBytes -= request.length;
                    then.accept(Optional.of(result));
                }));
        service.machine().watch(registered);
    }

    /** Saves the state after all operations that are in the log now. */
    void save(long limitBytes, boolean mayBeTooLarge, Consumer<ObjectExecutor.Saved> then) {
        long index = service.machine().index();
        savedIndex = index;
        sendVotes();
        executor.save(
                limitBytes,
                mayBeTooLarge,
                // A primary may have executed calls whose outcome reached the log only after this request. The saved
                // state includes these calls, so the checkpoint gets the index of their outcome.
                saved -> whenConfirmed(() -> then.accept(
                        new ObjectExecutor.Saved(Math.max(index, releasedAttempt), saved.state(), saved.failure()))));
    }

    // ---- events from the object's executor

    @Override
    public void caughtUp() {
        hasCaughtUp = true;
        owner.reconcile();
    }

    @Override
    public void executed(ServiceOperation call, Optional<ByteBuffer> result, Optional<Vote> vote) {
        if (!call.isConfirmed()) {
            vote.ifPresent(unsentVotes::add);
            sendVotes();
        }
        outputs.add(new Output(call::isConfirmed, () -> {
            if (vote.isPresent() && call.contradicts(vote.get().digest())) {
                failed("execute a call", new ResultMismatchException(call, result));
            } else {
                finished(call);
                service.executed(call.asCall(), result);
            }
        }));
        release();
    }

    @Override
    public void applied(ServiceOperation change) {
        finished(change);
    }

    private void finished(ServiceOperation operation) {
        pendingOperations--;
        pendingBytes -= operation.size();
    }

    @Override
    public void attempted(SpeculativeResult attempt) {
        attempted = Optional.of(attempt);
        outputs.add(new Output(() -> orderedAttempt > releasedAttempt, () -> releasedAttempt = orderedAttempt));
        owner.changeSaved(attempt.change());
        service.replication().attempted(attempt);
    }

    @Override
    public void attemptFailed(List<ServiceCall> calls, Throwable cause) {
        failCalls(calls, cause instanceof Error ? cause : new IllegalStateException(LocalReplica.whyUndone(cause)));
        if (cause instanceof Error || calls.isEmpty()) {
            failed("execute a call", cause);
        } else {
            owner.changeFailed(cause);
        }
    }

    /**
     * Writes a failure without a state change to the log as the outcome of the calls, so that the next primary does not
     * execute them again and fail in the same way.
     */
    private void failCalls(List<ServiceCall> calls, Throwable thrown) {
        if (!calls.isEmpty()) {
            ByteBuffer result = ResultCodec.thrown(thrown);
            service.replication()
                    .attempted(new SpeculativeResult(
                            calls,
                            calls.stream().map(call -> result.duplicate()).toList(),
                            StateChange.NONE));
        }
    }

    @Override
    public void failed(String what, Throwable cause) {
        owner.failed(what, cause);
    }

    // ---- confirmation

    private void whenConfirmed(Runnable task) {
        outputs.add(new Output(() -> true, task));
        release();
    }

    /** Passes on the queued output, up to the first item that is not confirmed yet. */
    void release() {
        while (!isOver && !outputs.isEmpty() && outputs.getFirst().isConfirmed().getAsBoolean()) {
            outputs.removeFirst().release().run();
        }
    }

    /** Called when this member's last votes are in the log. Submits the next votes, if there are any. */
    void votesOrdered() {
        isVoting = false;
        sendVotes();
    }

    /**
     * Allows the object to vote. It must not vote earlier, because only from now on does closing the object save its
     * state in a checkpoint.
     */
    void beginVoting() {
        mayVote = true;
        sendVotes();
    }

    /**
     * Submits the object's unsent votes. Only one entry with votes is in flight at a time, so the votes on concurrent
     * calls share an entry.
     */
    void sendVotes() {
        while (!unsentVotes.isEmpty()
                && unsentVotes.getFirst().call() <= service.votes().confirmedIndex()) {
            unsentVotes.removeFirst();
        }
        if (isVoting || isOver || !mayVote) {
            return;
        }
        long limit = Math.min(service.machine().departures().voteLimit(service), updateLimit());
        List<Vote> votes = new ArrayList<>();
        while (!unsentVotes.isEmpty() && unsentVotes.getFirst().call() < limit) {
            votes.add(unsentVotes.removeFirst());
        }
        if (!votes.isEmpty()) {
            isVoting = true;
            service.machine()
                    .context()
                    .submitUntilOrdered(EntryCodec.votes(service.name(), service.generation(), votes));
        }
    }
}
