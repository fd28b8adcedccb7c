package org.consort.services.machine;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.consort.service.ServiceInfo.Role;
import org.consort.services.machine.CheckpointOutput.SavedState;
import org.consort.services.machine.Retirement.Cause;
import org.consort.spi.replication.StateChange;

/**
 * This member's replica of one service. After every change, it compares the registered object with this member's role
 * in the log, and takes the next step: it requests a role, loads the object, reports that the object serves, or retires
 * it. It submits one such entry at a time. It also raises the service's conditions at this node. Runs on the group's
 * thread.
 *
 * <p>An object that has failed starts again from a fresh checkpoint, after a pause that doubles with each failure.
 */
final class LocalReplica {

    private static final int FIRST_RETRY_TICKS = 2;
    private static final int MAX_RETRY_TICKS = 600;
    private static final int MAX_DOUBLINGS = 16;

    /** How long a handover waits for an object that lags behind the checkpoint. */
    private static final int HANDOVER_TICKS = 10;

    /** If an object fails after it has served for this long, the backoff before its retry is reset to the minimum. */
    private static final long STABLE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final ServicesStateMachine machine;
    private final String name;
    private final ServiceConditions conditions;

    /** The object for which this member has a role in the log, or has asked for a role. */
    private Optional<RegisteredObject> object = Optional.empty();

    private Optional<AttachedObject> attached = Optional.empty();
    private Optional<CheckpointWriter> writer = Optional.empty();

    /**
     * The reason why the object has stopped. It is set from the moment at which the object stops until this member no
     * longer has a role in the log.
     */
    private Optional<Retirement> retirement = Optional.empty();

    /**
     * The index of the checkpoint from which the object last failed to start, or empty if the object failed while it
     * was serving.
     */
    private OptionalLong failedStart = OptionalLong.empty();

    /**
     * True if the last start failed because replaying the calls gave different results. Another replay from the same
     * checkpoint would differ too.
     */
    private boolean hasReplayDiffered;

    /** The standby status of the object, or empty if the object is not on standby. */
    private Optional<StandbyStatus> standby = Optional.empty();

    private int standbyTicks;

    /** Whether the object has waited for another release since it began to stand by. */
    private boolean hasWaited;

    /** The number of ticks for which the service has been waiting for a replica to stand by or to serve. */
    private int interruptedTicks;

    private boolean isReplaying;
    private boolean acceptsReplay;
    private boolean isSubmitting;
    private boolean isServing;
    private long servingSinceNanos;
    private int failures;
    private int retryTicks;

    LocalReplica(ServicesStateMachine machine, String name) {
        this.machine = machine;
        this.name = name;
        this.conditions = new ServiceConditions(machine.context(), name);
    }

    Optional<AttachedObject> attached() {
        return attached;
    }

    ServiceConditions conditions() {
        return conditions;
    }

    /** Whether this member's object has the service's state, and executes its calls. */
    boolean isServing() {
        return isServing;
    }

    /** Whether this member may still have to write the last checkpoint of a closed object. */
    boolean isWithdrawing() {
        return attached.isPresent()
                && (object.filter(RegisteredObject::isClosed).isPresent()
                        || retirement.filter(Retirement.SAVING::equals).isPresent());
    }

    /**
     * Returns true if this object can be discarded: the service does not exist, no object is registered for it here,
     * and no entry is in flight.
     */
    boolean isUnused() {
        return !isSubmitting && machine.registered(name).isEmpty() && service().isEmpty();
    }

    private Optional<ReplicatedService> service() {
        return machine.service(name);
    }

    private Optional<Replica> role() {
        return service().flatMap(service -> service.replicas().of(machine.self()));
    }

    /**
     * Advances the timers of this replica. Called after half a second each time that the replica has requested a tick.
     */
    void tick() {
        retryTicks = Math.max(0, retryTicks - 1);
        standbyTicks++;
        interruptedTicks++;
        writer.ifPresent(CheckpointWriter::tick);
        attached.filter(current -> isServing)
                .ifPresent(current -> current.growth().tick());
        reconcile();
    }

    /** Called when an entry in which this member requested or gave up a role has reached the log. */
    void ordered() {
        isSubmitting = false;
    }

    /** Called when an entry of the {@link CheckpointWriter} has reached the log. */
    void checkpointEntryOrdered() {
        writer.ifPresent(CheckpointWriter::ordered);
    }

    /** Compares this member's local object with its role in the log, and takes the next step if they differ. */
    void reconcile() {
        Optional<RegisteredObject> registered = machine.registered(name);
        if (object.isPresent() && !object.equals(registered)) {
            withdraw(object.get());
        }
        if (service()
                .filter(service ->
                        service.serving().isEmpty() || service.releases().awaitsStandby())
                .isEmpty()) {
            interruptedTicks = 0;
        }
        Optional<Replica> role = role();
        if (role.isEmpty()) {
            detach();
            writer = Optional.empty();
        }
        if (machine.isMember()) {
            attached.ifPresent(AttachedObject::sendVotes);
            role.ifPresentOrElse(this::follow, () -> register(registered));
        }
        if (service().stream()
                .flatMap(service -> service.serving().stream())
                .anyMatch(member -> !member.equals(machine.self()))) {
            registered.ifPresent(RegisteredObject::servedElsewhere);
        }
        updateStandby();
        conditions.showReplica(
                registered, isServing || standby.filter(StandbyStatus::isReady).isPresent());
        conditions.showSaving(writer.map(CheckpointWriter::savingSeconds).orElse(0));
        conditions.showRollout(service());
        if (service().filter(conditions::showState).isPresent()) {
            machine.tickLater(this);
        }
    }

    /**
     * Notifies the user and the operator when the object enters or leaves standby, or when the reason for its standby
     * changes.
     */
    private void updateStandby() {
        Optional<StandbyStatus> before = standby;
        standbyTicks = before.isEmpty() ? 0 : standbyTicks;
        hasWaited = before.filter(status -> hasWaited || status.state() == StandbyStatus.State.WAITING)
                .isPresent();
        standby = role().filter(role -> role.is(Role.STANDBY) && object.isPresent() && !isSubmitting)
                .map(role ->
                        StandbyStatus.of(service().orElseThrow(), role, standbyTicks, interruptedTicks, hasWaited));
        if (!standby.equals(before)) {
            conditions.showStandby(standby);
            machine.registered(name)
                    .ifPresent(registered -> registered.setStandbyReason(
                            standby.map(StandbyStatus::message).orElse("")));
            object.ifPresent(this::reportStandby);
        }
        if (standby.filter(status -> status.state() == StandbyStatus.State.WAITING)
                .isPresent()) {
            machine.tickLater(this);
        }
    }

    private void reportStandby(RegisteredObject registered) {
        if (standby.isPresent() && standby.get().state() == StandbyStatus.State.BLOCKED) {
            reportFailure(
                    registered,
                    standby.get().message(),
                    new IllegalStateException(standby.get().message()));
            return;
        }
        registered.clearFailure();
        registered.expectLive();
        if (standby.filter(StandbyStatus::isReady).isPresent()) {
            reportReady(registered);
        }
    }

    /**
     * Reports that the object is ready. Updates the node's conditions first, so that the node is already ready when the
     * user's future completes.
     */
    private void reportReady(RegisteredObject registered) {
        registered.clearFailure();
        conditions.showReplica(Optional.of(registered), true);
        registered.serve(service().orElseThrow().info());
    }

    /**
     * Reports that the object has failed. Updates the node's conditions first, so that the node is already unready when
     * the user's future fails.
     */
    private void reportFailure(RegisteredObject registered, String reason, Throwable cause) {
        RegisteredObject.Failure failure = new RegisteredObject.Failure(Limits.shorten(reason), cause);
        conditions.showFailure(failure);
        registered.fail(failure);
    }

    private void register(Optional<RegisteredObject> registered) {
        if (isSubmitting) {
            return;
        }
        object = Optional.empty();
        retirement = Optional.empty();
        if (registered.filter(each -> each.failure().isPresent()).isEmpty()) {
            failures = 0;
            retryTicks = 0;
            hasReplayDiffered = false;
        }
        if (isNeededNow()) {
            retryTicks = Math.min(retryTicks, FIRST_RETRY_TICKS);
        }
        if (registered.isEmpty()) {
            acceptsReplay = false;
        } else if (retryTicks > 0) {
            machine.tickLater(this);
        } else if (machine.hasJoined() && !wouldDifferAgain()) {
            object = registered;
            registered.get().expectLive();
            submit(EntryCodec.replicate(request(registered.get())));
        }
    }

    /** Returns true if no replica serves, and the object has not yet failed to start from the current checkpoint. */
    private boolean isNeededNow() {
        return service()
                .filter(service -> !service.replicas().has(Role.READY) && !failedStart.equals(checkpointIndex()))
                .isPresent();
    }

    private OptionalLong checkpointIndex() {
        return service().stream()
                .mapToLong(service -> service.state().checkpoint().through())
                .findAny();
    }

    private boolean wouldDifferAgain() {
        return hasReplayDiffered
                && failedStart.equals(checkpointIndex())
                && service()
                        .filter(service -> !service.replicas().has(Role.READY))
                        .isPresent();
    }

    private ReplicaRequest request(RegisteredObject registered) {
        boolean continues = role().isPresent()
                || service().filter(service -> registered.isAt(service.state())).isPresent();
        return new ReplicaRequest(
                registered.descriptor(),
                !continues,
                registered.release(),
                registered.fields(),
                registered.properties(),
                registered.methods());
    }

    /** Takes the next step for a member that has a role. */
    private void follow(Replica role) {
        ReplicatedService service = service().orElseThrow();
        if (writer.isEmpty()) {
            writer = Optional.of(new CheckpointWriter(service, this));
        }
        if (object.isEmpty() && retirement.isEmpty()) {
            adopt(service, role);
        }
        if (retirement.isEmpty()
                && object.filter(registered -> registered.matches(role)).isEmpty()) {
            // The role in the log belongs to another object, for which the previous version of the model's bundle
            // requested it. Retire from the role.
            object = Optional.empty();
            retirement = Optional.of(Retirement.WITHDRAWN);
        }
        if (retirement.isPresent()) {
            retire(role, retirement.get());
            return;
        } else if (role.is(Role.STANDBY)) {
            detach();
            return;
        }
        RegisteredObject registered = object.orElseThrow();
        if (registered.isStateUnknown() && !service.state().hasCheckpoint()) {
            failed(
                    "provide the initial state",
                    new IllegalStateException(
                            "the service was removed after the object had failed: register a new object"));
            return;
        }
        List<String> differing = service.releases().differingFields(role);
        if (!isServing
                && attached.filter(begun -> !begun.hasCompared(differing)).isPresent()) {
            detach();
        }
        AttachedObject current = attached.orElseGet(() -> new AttachedObject(service, this, registered));
        attached = Optional.of(current);
        if (!current.hasBegun() && !role.awaitsCheckpoint()) {
            begin(service, registered, current);
        }
        if (current.hasCaughtUp() && role.is(Role.READY) && !isServing) {
            serve(service, registered, current);
        }
        if (!isSubmitting && machine.hasJoined()) {
            updateRole(role, registered, current);
        }
        advanceCheckpoint();
    }

    private void updateRole(Replica role, RegisteredObject registered, AttachedObject current) {
        if (current.hasCaughtUp() && role.is(Role.LOADING)) {
            submit(EntryCodec.serve(name, role.since(), acceptsReplay));
        } else if (!Arrays.equals(
                        role.properties().bytes(), registered.properties().bytes())
                || service().orElseThrow().releases().isUnnamed() && role.is(Role.READY)) {
            submit(EntryCodec.replicate(request(registered)));
        } else if (role.is(Role.READY) && service().orElseThrow().releases().awaitsStandby()) {
            standByWhenIdle(current);
        }
    }

    /**
     * Switches to standby once the object is idle or the handover timeout has passed. Only a serving replica can answer
     * callers, so the object gets some time to finish its calls.
     */
    private void standByWhenIdle(AttachedObject current) {
        if (current.isIdle() || interruptedTicks >= HANDOVER_TICKS) {
            submit(EntryCodec.standBy(name));
        } else {
            machine.tickLater(this);
        }
    }

    /**
     * Resumes the role that the previous version of the model's bundle requested, which is still in the log after an
     * update. The registered object is used only if it is fit for that role.
     */
    private void adopt(ReplicatedService service, Replica role) {
        object = machine.registered(name)
                .filter(registered -> (role.is(Role.READY) || role.is(Role.STANDBY))
                        && registered.failure().isEmpty()
                        && service.descriptor()
                                .incompatibility(registered.descriptor())
                                .isEmpty()
                        && (role.is(Role.STANDBY)
                                || !service.descriptor().replaysCalls()
                                || registered.isAt(service.state())));
    }

    private void begin(ReplicatedService service, RegisteredObject registered, AttachedObject current) {
        registered.markLoaded();
        if (!service.releases().isCurrent(role().orElseThrow())) {
            acceptsReplay = false;
            current.beginTrial();
            return;
        }
        boolean isAlone = !service.replicas().has(Role.READY);
        acceptsReplay &= isAlone;
        isReplaying = service.descriptor().stateful()
                && service.state()
                        .hasCallsBefore(Math.min(
                                role().orElseThrow().since(), service.votes().confirmedIndex() + 1))
                && !registered.isAt(service.state());
        if (isReplaying) {
            conditions.showReplay(service.state().operationCount());
        }
        if (registered.executed().index() < service.state().forkIndex()) {
            registered.diverged().set(true);
        }
        current.begin(acceptsReplay, service.releases().differingFields(role().orElseThrow()));
    }

    private void serve(ReplicatedService service, RegisteredObject registered, AttachedObject current) {
        isServing = true;
        isReplaying = false;
        acceptsReplay = false;
        servingSinceNanos = machine.context().nanoTime();
        conditions.clearReplay();
        if (service.descriptor().replaysCalls()) {
            registered.onClose(() -> service.checkpoints().saveAtClose(current.executor()));
        }
        if (!registered.isClosed()) {
            current.beginVoting();
        }
        if (registered.methods().hasReadOnly() || registered.endpoint().isPresent()) {
            machine.router().direct().listen();
        }
        registered.setStandbyReason("");
        reportReady(registered);
    }

    /** Makes the object save its state, or writes the next chunks of a checkpoint, if either is due. */
    void advanceCheckpoint() {
        if (writer.isPresent() && attached.isPresent() && machine.hasJoined()) {
            Role role = role().map(Replica::role).orElse(Role.SAVING);
            boolean mayWrite = retirement.isEmpty()
                    || role == Role.SAVING && attached.get().isConfirmed();
            boolean waits = mayWrite && writer.get().advance(attached.get(), role);
            if (waits || isServing && attached.get().growth().isWaiting()) {
                machine.tickLater(this);
            }
        }
    }

    // ---- withdrawal and failure of the object

    private void withdraw(RegisteredObject closed) {
        object = Optional.empty();
        isServing = false;
        acceptsReplay = false;
        conditions.clearObject();
        writer.ifPresent(CheckpointWriter::reset);
        Optional<ObjectExecutor.Saved> last = closed.takeLastSave().filter(saved -> attached.isPresent());
        last.flatMap(ObjectExecutor.Saved::failure)
                .ifPresent(cause -> writer.orElseThrow().failed(cause));
        Optional<SavedState> state = last.flatMap(ObjectExecutor.Saved::state);
        state.ifPresent(saved -> writer.orElseThrow().adopt(last.orElseThrow().through(), saved));
        Retirement unsaved = closed.isStalled() ? Retirement.STALLED : Retirement.WITHDRAWN;
        retirement = Optional.of(state.isPresent() ? Retirement.SAVING : unsaved);
        // Keep the executor of an active object, because its votes still count. Stop any other executor, because a
        // speculative attempt may have overlapped with the user's changes to the closed object.
        attached.filter(current -> !closed.descriptor().isActive())
                .ifPresent(current -> current.executor().end());
    }

    /**
     * Continues a retirement that may have been waiting for this member's votes. Called when votes have reached the
     * log.
     */
    void proceedIfRetiring() {
        if (retirement.isPresent()) {
            reconcile();
        }
    }

    private void retire(Replica role, Retirement why) {
        if (isSubmitting
                || !machine.hasJoined()
                || attached.filter(AttachedObject::isVoting).isPresent()) {
            return;
        }
        boolean hasUpload = why.cause() == Cause.SAVING && writer.orElseThrow().hasUpload();
        if (role.is(Role.SAVING) && hasUpload) {
            advanceCheckpoint();
        } else {
            submit(EntryCodec.retire(name, hasUpload || why.cause() != Cause.SAVING ? why : Retirement.WITHDRAWN));
        }
    }

    /**
     * Detaches the object from the service. The object reloads the state later if this member still has a role that
     * needs the state.
     */
    void detach() {
        Optional<AttachedObject> last = attached;
        attached = Optional.empty();
        isServing = false;
        writer.ifPresent(CheckpointWriter::reset);
        last.ifPresent(AttachedObject::end);
        conditions.clearReplay();
    }

    /**
     * Retires the object, because it has failed and can no longer serve.
     *
     * @param what completes the sentence "The object can't ..."
     */
    void failed(String what, Throwable cause) {
        boolean differs = cause instanceof FieldMismatchException || cause instanceof ResultMismatchException;
        hasReplayDiffered = differs && isReplaying;
        String reason = differs
                ? ServiceConditions.whyDiffers(name, cause, hasReplayDiffered)
                : "the object can't " + what + ": " + ResultCodec.describe(cause);
        retirement = Optional.of(new Retirement(differs ? Cause.DIFFERS : Cause.FAILED, reason));
        fail(reason, cause);
        reconcile();
    }

    /**
     * Reports a call that has been running for too long. The object counts as failed if it
     * {@linkplain AttachedObject#isHoldingUp holds up} the service, or hangs as a primary.
     *
     * @param why a description of the stalled call, or an empty string if there is none
     */
    void stalled(String why) {
        conditions.showStall(why);
        if (!why.isEmpty()
                && isServing
                && attached.filter(AttachedObject::isHoldingUp).isPresent()) {
            failed("keep up with the other replicas", new IllegalStateException(why));
        } else if (!why.isEmpty() && object.filter(RegisteredObject::hangs).isPresent()) {
            attached.ifPresent(current -> current.abandonAttempt(why));
        }
    }

    /** Fails the object, because the group has refused it as a replica. */
    void refused(String reason) {
        fail(reason, new IllegalStateException(reason));
    }

    private void fail(String reason, Throwable cause) {
        failedStart = isServing ? OptionalLong.empty() : checkpointIndex();
        boolean wasStable = isServing && machine.context().nanoTime() - servingSinceNanos > STABLE_NANOS;
        failures = wasStable ? 1 : Math.min(failures + 1, MAX_DOUBLINGS);
        retryTicks = Math.min(1 << failures, MAX_RETRY_TICKS);
        acceptsReplay = false;
        machine.counters().failures.increment();
        detach();
        conditions.clearObject();
        object.ifPresent(failed -> reportFailure(failed, reason, cause));
        object = Optional.empty();
    }

    /** See {@link org.consort.service.Services#acceptReplay}. Returns false if there is nothing to accept. */
    boolean acceptReplay() {
        if (standby.isPresent() && service().orElseThrow().releases().isBlocked()) {
            submit(EntryCodec.acceptRelease(name));
            reconcile();
            return true;
        } else if (object.isPresent() || !wouldDifferAgain()) {
            return false;
        }
        hasReplayDiffered = false;
        retryTicks = 0;
        acceptsReplay = true;
        machine.registered(name).ifPresent(RegisteredObject::expectLive);
        reconcile();
        return true;
    }

    // ---- checkpoints and changes that can't be saved

    void checkpointFailed(String reason, Throwable cause) {
        conditions.showCheckpointFailure(Limits.shorten(reason), cause);
    }

    void changeSaved(StateChange change) {
        if (change.bytes().hasRemaining()) {
            conditions.showChange(change.bytes().remaining());
        }
    }

    /**
     * Reloads the object, because it has made a change that cannot be written to the log and so no longer matches the
     * replicated state.
     */
    void changeFailed(Throwable cause) {
        conditions.showChangeFailure(cause);
        reload();
    }

    static String whyUndone(Throwable cause) {
        if (cause instanceof KeptEntriesException) {
            return "the effects of the call on the state were undone, because " + cause.getMessage();
        }
        return "the effects of the call on the state were undone, because the primary can't write them to the log: "
                + ResultCodec.describe(cause) + ". Each batch of calls may change at most "
                + (StateChange.MAX_BYTES >> 20)
                + " MiB, and an object that is not Incremental always changes its whole state";
    }

    /** Restores the object to the state that is in the log. It keeps its role meanwhile. */
    void reload() {
        if (retirement.isEmpty() && attached.isPresent()) {
            detach();
            reconcile();
        }
    }

    private void submit(ByteBuffer entry) {
        isSubmitting = true;
        machine.context().submitUntilOrdered(entry);
    }
}
