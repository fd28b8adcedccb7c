package org.consort.services.machine;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.consort.ConsortException;
import org.consort.MemberId;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.service.ServiceInfo.Role;
import org.consort.services.machine.EntryCodec.Refusal;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * Tracks when one service needs a checkpoint, which members may write it, and which callers wait for it.
 * {@link CheckpointWriter} does the writing at this member. Runs on the group's thread unless a method is documented
 * otherwise.
 */
final class Checkpoints {

    private final ReplicatedService service;
    private final ServicesStateMachine machine;
    private final ServiceState state;
    private final Replicas replicas;

    // The following fields are replicated state.
    private final CheckpointFailures failures = new CheckpointFailures();

    /** A checkpoint is due until the last checkpoint includes this log index. */
    private long requestedIndex;

    // The following fields are local to this member, and are not replicated.
    private final NavigableMap<Long, PendingCall> callers = new TreeMap<>();
    private boolean isAwaitedByReplica;
    private long chargedBytes;
    private volatile long publishedIndex;
    private volatile long publishedLimitBytes;

    Checkpoints(ReplicatedService service) {
        this.service = service;
        this.machine = service.machine();
        this.state = service.state();
        this.replicas = service.replicas();
    }

    CheckpointFailures failures() {
        return failures;
    }

    // ---- requests for a checkpoint

    /** Requests a checkpoint that includes all operations up to the current log index. */
    void request() {
        requestedIndex = machine.index();
    }

    /** Requests a checkpoint, unless the last checkpoint already includes all calls. */
    void requestForCalls() {
        if (state.hasUnsavedCalls()) {
            request();
        }
    }

    /** Handles a user's request for a checkpoint. {@code caller} is present only at the user's own member. */
    void requestForUser(Optional<PendingCall> caller) {
        if (!service.descriptor().stateful()) {
            caller.ifPresent(waiting -> machine.router().answer(waiting, new byte[0]));
            return;
        } else if (!service.serving().isEmpty()) {
            request();
            failures.renew();
        }
        caller.ifPresent(waiting -> callers.put(machine.index(), waiting));
        service.settle();
    }

    /** Whether a requested checkpoint is not in the log yet. */
    boolean isRequested() {
        return requestedIndex > state.checkpoint().through();
    }

    boolean isAwaitedByReplica() {
        return isAwaitedByReplica;
    }

    /** Whether a serving replica, or the creator of the service, should save its state now. */
    boolean isDue() {
        boolean isWanted = isAwaitedByReplica
                || service.admission().isPaused() && state.hasUnsavedCalls()
                || isRequested()
                || !failures.reason().isEmpty()
                || state.isCheckpointDue(budgetBytes());
        return isWanted && service.descriptor().stateful() && state.incoming().isEmpty() && !replicas.has(Role.SAVING);
    }

    /**
     * Returns true if a checkpoint can still be expected: a replica has a saved state to write, or not all serving
     * replicas have failed to save theirs.
     */
    boolean isPossible() {
        return replicas.has(Role.SAVING) || failures.count() < service.serving().size();
    }

    /** The members that may write the next checkpoint, in the order in which they try. */
    List<MemberId> writers() {
        return state.hasCheckpoint()
                ? service.serving()
                : replicas.with(Role.LOADING).stream()
                        .limit(1)
                        .map(Replica::member)
                        .toList();
    }

    // ---- log events

    void chunk(MemberId writer, CheckpointChunk chunk) {
        Optional<Role> role = replicas.of(writer).map(Replica::role);
        boolean isValid = role.isPresent()
                && service.descriptor().stateful()
                && role.get() != Role.STANDBY
                && (role.get() != Role.LOADING || !state.hasCheckpoint())
                && chunk.through() < machine.index()
                && service.votes().isConfirmedThrough(chunk.through());
        if (isValid && state.receive(writer, chunk, role.get() == Role.SAVING)) {
            machine.counters().checkpoints.increment();
            failures.clear();
            service.settle();
        } else {
            service.local().reconcile();
        }
    }

    /** Applies an entry in which a member abandons its checkpoint; see {@link EntryCodec#checkpointFailed}. */
    void failed(MemberId writer, String reason, long sizeBytes) {
        state.abandonIncoming(writer::equals);
        if (!reason.isEmpty()) {
            failures.add(reason);
        }
        if (sizeBytes > 0) {
            state.measured(sizeBytes, state.operationCount());
        }
        service.settle();
    }

    /** Applies an entry with the measured size of the state; see {@link EntryCodec#size}. */
    void measured(long checkpoint, long sizeBytes) {
        if (checkpoint == state.checkpoint().through()) {
            state.measured(sizeBytes, state.operationCount());
            service.local().advanceCheckpoint();
        }
    }

    /**
     * Updates the state after the replicas or the checkpoint have changed. Releases the replicas and callers that wait
     * for a checkpoint if it now exists or has become impossible.
     */
    void settle() {
        state.abandonIncoming(writer -> replicas.of(writer).isEmpty());
        for (Replica replica : replicas.with(Role.LOADING)) {
            if (state.hasCheckpoint() && (state.checkpoint().through() >= replica.since() || !isPossible())) {
                replicas.put(replica.withRole(Role.LOADING, replica.since()));
            }
        }
        isAwaitedByReplica = replicas.all().stream().anyMatch(Replica::awaitsCheckpoint);
        charge();
        publishedIndex = state.checkpoint().through();
        publishedLimitBytes = limitBytes();
        answerCallers();
    }

    private void answerCallers() {
        Map<Long, PendingCall> satisfied = callers.headMap(state.checkpoint().through(), true);
        satisfied.values().forEach(caller -> machine.router().answer(caller, new byte[0]));
        satisfied.clear();
        if (!callers.isEmpty() && failures.count() >= service.serving().size()) {
            Refusal why = service.serving().isEmpty()
                    ? service.admission().whyNotServing()
                    : new Refusal(
                            Outcome.Reason.REFUSED,
                            "service '" + service.name() + "': "
                                    + ServiceConditions.whyNoCheckpoint(failures.reason()));
            failCallers(new NotExecutedException(why.reason(), why.detail()));
        }
    }

    void failCallers(ConsortException failure) {
        callers.values().forEach(caller -> machine.router().fail(caller, failure));
        callers.clear();
    }

    // ---- memory

    /** Reports the present size of the state to the memory budget. */
    void charge() {
        charge(state.chargedBytes());
    }

    /** Releases the service's share of the memory budget. */
    void releaseMemory() {
        charge(0);
    }

    private void charge(long bytes) {
        machine.memory().charge(bytes - chargedBytes);
        chargedBytes = bytes;
    }

    /** Returns the maximum size of this service's state that the memory budget currently allows, in bytes. */
    long budgetBytes() {
        return machine.memory().limitBytes(chargedBytes);
    }

    /** How large the next checkpoint may be. A state that has not grown can be saved even if the budget is full. */
    long limitBytes() {
        return Math.max(budgetBytes(), state.checkpoint().sizeBytes() + Limits.CHUNK_BYTES);
    }

    /**
     * Makes an object that is being closed save its final checkpoint; see {@link ObjectExecutor#saveAtClose}. May be
     * called on any thread.
     */
    Optional<ObjectExecutor.Saved> saveAtClose(ObjectExecutor executor) {
        return executor.saveAtClose(publishedIndex, publishedLimitBytes);
    }

    void save(ByteWriter out) {
        failures.save(out.putLong(requestedIndex));
    }

    void restore(ByteReader in) {
        requestedIndex = in.getLong();
        failures.restore(in);
    }
}
