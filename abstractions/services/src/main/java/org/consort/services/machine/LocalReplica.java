package org.consort.services.machine;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.consort.service.ServiceInfo.Role;
import org.consort.services.machine.CheckpointOutput.SavedState;
import org.consort.services.machine.Retirement.Cause;
import org.consort.spi.replication.StateChange;

/**
 * This member's replica of one service. After every change, it compares the registered object with this member's role
 * in the log, and takes the next step: it asks for a role, loads the object, reports that the object serves, or retires
 * it. It submits one such entry at a time. It also raises the service's conditions at this node. Group's thread.
 *
 * <p>An object that has failed starts again from a fresh checkpoint, after a pause that doubles with each failure.
 */
final class LocalReplica {

    private static final int MAX_RETRY_TICKS = 600;

    /** After serving for this long, an object's earlier failures no longer count. */
    private static final long STABLE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final ServicesStateMachine machine;
    private final String name;
    private final ServiceConditions conditions;

    /** The object for which this member has a role in the log, or has asked for a role. */
    private Optional<RegisteredObject> object = Optional.empty();

    private Optional<AttachedObject> attached = Optional.empty();
    private Optional<CheckpointWriter> writer = Optional.empty();

    /** Present from the moment at which the object stops until this member has no role any more. */
    private Optional<Retirement> retirement = Optional.empty();

    /** The checkpoint after which a replay has differed. Another replay from there would differ too. */
    private OptionalLong differingReplay = OptionalLong.empty();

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

    /** Whether this member has nothing to do with a service of this name. */
    boolean isUnused() {
        return !isSubmitting && machine.registered(name).isEmpty() && service().isEmpty();
    }

    private Optional<ReplicatedService> service() {
        return machine.service(name);
    }

    private Optional<Replica> role() {
        return service().flatMap(service -> service.replicas().of(machine.self()));
    }

    /** Called every half second, as long as this replica asks for it. */
    void tick() {
        retryTicks = Math.max(0, retryTicks - 1);
        writer.ifPresent(CheckpointWriter::tick);
        reconcile();
    }

    /** An entry with which this member asked for a role, or gave it up, is in the log. */
    void ordered() {
        isSubmitting = false;
    }

    /** An entry of the {@link CheckpointWriter} is in the log. */
    void checkpointEntryOrdered() {
        writer.ifPresent(CheckpointWriter::ordered);
    }

    /** Compares what this member has with what the log says, and takes the next step if they differ. */
    void reconcile() {
        Optional<RegisteredObject> registered = machine.registered(name);
        if (object.isPresent() && !object.equals(registered)) {
            withdraw(object.get());
        }
        Optional<Replica> role = role();
        if (role.isEmpty()) {
            detach();
            writer = Optional.empty();
        }
        if (machine.isMember()) {
            role.ifPresentOrElse(this::follow, () -> register(registered));
        }
        conditions.showReplica(registered, isServing);
        conditions.showSaving(writer.map(CheckpointWriter::savingSeconds).orElse(0));
        if (service().filter(conditions::showState).isPresent()) {
            machine.tickLater(this);
        }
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
            differingReplay = OptionalLong.empty();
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

    private boolean wouldDifferAgain() {
        return service()
                .filter(service -> !service.replicas().has(Role.READY)
                        && differingReplay.equals(
                                OptionalLong.of(service.state().checkpoint().through())))
                .isPresent();
    }

    private ReplicaRequest request(RegisteredObject registered) {
        boolean continues = role().isPresent()
                || service().filter(service -> registered.isAt(service.state())).isPresent();
        return new ReplicaRequest(registered.descriptor(), !continues, registered.properties(), registered.methods());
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
        if (retirement.isPresent()) {
            retire(role, retirement.get());
            return;
        }
        RegisteredObject registered = object.orElseThrow();
        AttachedObject current = attached.orElseGet(() -> new AttachedObject(service, this, registered));
        attached = Optional.of(current);
        if (!current.hasBegun() && !role.awaitsCheckpoint()) {
            begin(service, registered, current);
        }
        if (current.hasCaughtUp() && role.is(Role.READY) && !isServing) {
            serve(service, registered, current);
        }
        if (!isSubmitting && machine.hasJoined()) {
            if (current.hasCaughtUp() && role.is(Role.LOADING)) {
                submit(EntryCodec.serve(name, role.since(), acceptsReplay));
            } else if (!Arrays.equals(
                    role.properties().bytes(), registered.properties().bytes())) {
                submit(EntryCodec.replicate(request(registered)));
            }
        }
        advanceCheckpoint();
    }

    /** After an update of the model's bundle, the log still has the role that the previous version asked for. */
    private void adopt(ReplicatedService service, Replica role) {
        object = machine.registered(name)
                .filter(registered -> role.is(Role.READY)
                        && registered.failure().isEmpty()
                        && registered.methods().equals(role.methods())
                        && service.descriptor()
                                .incompatibility(registered.descriptor())
                                .isEmpty()
                        && (!service.descriptor().replaysCalls() || registered.isAt(service.state())));
        retirement = object.isPresent() ? Optional.empty() : Optional.of(Retirement.WITHDRAWN);
    }

    private void begin(ReplicatedService service, RegisteredObject registered, AttachedObject current) {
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
        current.begin(acceptsReplay);
    }

    private void serve(ReplicatedService service, RegisteredObject registered, AttachedObject current) {
        isServing = true;
        isReplaying = false;
        acceptsReplay = false;
        servingSinceNanos = machine.context().nanoTime();
        conditions.clearReplay();
        if (service.descriptor().replaysCalls()) {
            registered.onClose(
                    () -> current.executor().saveAtClose(service.publishedCheckpoint(), service.publishedLimitBytes()));
        }
        if (registered.methods().hasReadOnly()) {
            machine.reads().listen();
        }
        // The node has to be ready by the time that the user learns of it.
        registered.clearFailure();
        conditions.showReplica(Optional.of(registered), true);
        registered.serve(service.info());
    }

    /** Has the object save its state, or writes the next chunks, if that is due. */
    void advanceCheckpoint() {
        if (writer.isPresent() && attached.isPresent() && machine.hasJoined()) {
            Role role = role().map(Replica::role).orElse(Role.SAVING);
            boolean mayWrite = retirement.isEmpty()
                    || role == Role.SAVING && attached.get().isConfirmed();
            if (mayWrite && writer.get().advance(attached.get(), role)) {
                machine.tickLater(this);
            }
        }
    }

    // ---- the end of an object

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
        retirement = Optional.of(state.isPresent() ? Retirement.SAVING : Retirement.WITHDRAWN);
        // The votes of an active object still count. An attempt may have overlapped with what the user does next.
        attached.filter(current -> !closed.descriptor().isActive())
                .ifPresent(current -> current.executor().end());
    }

    /** Votes are in the log. A retiring replica may have been waiting for them. */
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

    private void detach() {
        Optional<AttachedObject> last = attached;
        attached = Optional.empty();
        isServing = false;
        writer.ifPresent(CheckpointWriter::reset);
        last.ifPresent(AttachedObject::end);
        conditions.clearReplay();
    }

    /** The state machine stops. */
    void stop() {
        detach();
    }

    /**
     * The object can't serve any more.
     *
     * @param what completes the sentence "The object can't ..."
     */
    void failed(String what, Throwable cause) {
        boolean differs = cause instanceof ResultMismatchException;
        boolean isReplay = differs && isReplaying;
        String reason = differs ? whyDiffers(cause, isReplay) : "the object can't " + what + ": " + cause;
        retirement = Optional.of(new Retirement(differs ? Cause.DIFFERS : Cause.FAILED, reason));
        differingReplay = isReplay
                ? OptionalLong.of(service().orElseThrow().state().checkpoint().through())
                : OptionalLong.empty();
        fail(reason, cause);
        reconcile();
    }

    /** The group does not accept the object as a replica. */
    void refused(String reason) {
        fail(reason, new IllegalStateException(reason));
    }

    private void fail(String reason, Throwable cause) {
        boolean wasStable = isServing && machine.context().nanoTime() - servingSinceNanos > STABLE_NANOS;
        failures = wasStable ? 1 : Math.min(failures + 1, Short.SIZE);
        retryTicks = Math.min(1 << failures, MAX_RETRY_TICKS);
        acceptsReplay = false;
        machine.counters().failures.increment();
        detach();
        conditions.clearObject();
        object.ifPresent(failed -> {
            RegisteredObject.Failure failure = new RegisteredObject.Failure(Limits.shorten(reason), cause);
            // The node has to be unready by the time that the user learns of it.
            conditions.showFailure(failure);
            failed.fail(failure);
        });
        object = Optional.empty();
    }

    private String whyDiffers(Throwable mismatch, boolean isReplay) {
        return isReplay
                ? "the replay of the calls since the last checkpoint differs: " + mismatch.getMessage()
                        + ". Start the release that executed these calls, and then update it. To give up their results"
                        + " instead, call Services.acceptReplay or run 'consort:service accept-replay " + name
                        + " --force' on this node"
                : "the replica was ejected, because " + mismatch.getMessage()
                        + ". Check that the object is deterministic, and that all replicas apply the same rules";
    }

    /** See {@link org.consort.service.Services#acceptReplay}. Returns false if no replay differs. */
    boolean acceptReplay() {
        if (object.isPresent() || !wouldDifferAgain()) {
            return false;
        }
        differingReplay = OptionalLong.empty();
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

    /** The object is ahead of the log with a change that can't be written there. */
    void changeFailed(Throwable cause) {
        conditions.showChangeFailure(cause);
        reload();
    }

    static String whyUndone(Throwable cause) {
        return "the effects of the call on the state were undone, because the primary can't write them to the log: "
                + cause + ". Each batch of calls may change at most " + (StateChange.MAX_BYTES >> 20)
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
