package org.consort.services.machine;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.consort.Delivery;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.OutcomeUnknownException;
import org.consort.service.ServiceInfo;
import org.consort.service.ServiceInfo.Role;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;
import org.consort.spi.model.StateMachine;
import org.consort.spi.model.StateMachineContext;
import org.consort.spi.replication.Replication;
import org.consort.spi.replication.ReplicationContext;
import org.consort.spi.replication.ServiceCall;
import org.consort.spi.replication.StateChange;

/**
 * One service, as the log defines it: its {@link ServiceState}, its replicas, their {@link ResultVotes}, and the state
 * of its replication algorithm. {@link LocalReplica} connects it with this member's object. Runs on the group's thread
 * unless a method is documented otherwise.
 *
 * <p>A new replica is {@link Role#LOADING}. It waits for a fresh checkpoint if any other replica can write one, so that
 * its object does not have to replay earlier calls. It is {@link Role#READY} once its object has caught up. A withdrawn
 * replica is {@link Role#SAVING} while it writes its last checkpoint. {@link Releases} decides which replicas are
 * {@link Role#STANDBY}.
 */
final class ReplicatedService implements ReplicationContext {

    private final ServicesStateMachine machine;
    private final ServiceDescriptor descriptor;
    private final long generation;
    private final Replicas replicas = new Replicas();
    private final ServiceState state;
    private final ResultVotes votes = new ResultVotes();
    private final Checkpoints checkpoints;
    private final Releases releases;
    private final Replication replication;
    private final CallAdmission admission;
    private CallIds ids;
    private final AtomicLong calls = new AtomicLong();

    // These fields are derived from the replicas and cached, so that they are not recomputed for each call.
    private List<MemberId> serving = List.of();
    private List<OfferedMethods> methods = List.of();
    private Set<Integer> components = Set.of();

    // The following fields are local to this member, and are not replicated.
    private final WaitingCallers callers;
    private final Readers readers;
    private final CallRetries retries;
    private final AtomicLong mismatches = new AtomicLong();
    private Optional<String> refusal = Optional.empty();
    private ByteBuffer currentMessage = StateMachine.NOTHING;
    private List<MemberId> reportedMembers = List.of();

    // This field is published for other threads to read.
    private volatile ServiceInfo publishedInfo;

    /**
     * Creates the service.
     *
     * @param generation the log index at which the service is created
     */
    ReplicatedService(ServicesStateMachine machine, ServiceDescriptor descriptor, long generation, ServiceState state) {
        this.machine = machine;
        this.descriptor = descriptor;
        this.generation = generation;
        this.state = state;
        this.callers = new WaitingCallers(machine.router());
        this.readers = new Readers(this);
        this.retries = new CallRetries(this);
        this.checkpoints = new Checkpoints(this);
        this.releases = new Releases(this);
        this.admission = new CallAdmission(this);
        this.ids = new CallIds(machine.router()::resultUnknown);
        this.replication = machine.algorithm(descriptor.algorithm()).create(this);
        this.publishedInfo = descriptor.info(generation, List.of());
    }

    ServicesStateMachine machine() {
        return machine;
    }

    /** Returns the properties that all replicas of the service must share. May be called on any thread. */
    ServiceDescriptor descriptor() {
        return descriptor;
    }

    String name() {
        return descriptor.name();
    }

    long generation() {
        return generation;
    }

    ServiceState state() {
        return state;
    }

    Replicas replicas() {
        return replicas;
    }

    /** Returns the members whose objects serve calls, with the longest-serving member first. */
    List<MemberId> serving() {
        return serving;
    }

    ResultVotes votes() {
        return votes;
    }

    Checkpoints checkpoints() {
        return checkpoints;
    }

    Releases releases() {
        return releases;
    }

    /** Whether a new object would have to replay calls whose results a caller may have seen. */
    boolean hasUnsavedResults() {
        return descriptor.replaysCalls() && state.hasCallsBefore(votes.confirmedIndex() + 1);
    }

    Replication replication() {
        return replication;
    }

    CallIds ids() {
        return ids;
    }

    /** Returns the interfaces of the objects that will execute the next call. */
    List<OfferedMethods> methods() {
        return methods;
    }

    CallAdmission admission() {
        return admission;
    }

    Readers readers() {
        return readers;
    }

    CallRetries retries() {
        return retries;
    }

    LocalReplica local() {
        return machine.localReplica(name());
    }

    /** Returns true if a new registration may create the service again, because no state would be lost. */
    boolean canBeCreated() {
        return replicas.isEmpty() && !(descriptor.stateful() && state.hasCheckpoint());
    }

    /**
     * Takes over the call IDs of the service that this service replaces. A call with an ID is then not executed again
     * when the only object of a stateless service is replaced.
     */
    void inheritIds(ReplicatedService predecessor) {
        ids = predecessor.ids;
    }

    /** Writes the replicated state, except for the {@link ServiceState} and the constructor's arguments. */
    void save(ByteWriter out) {
        out.putLong(calls.get());
        out.putList(replicas.all(), (to, replica) -> replica.writeTo(to));
        votes.save(out);
        checkpoints.save(out);
        releases.save(out);
        ids.write(out);
        replication.save(out);
    }

    /**
     * Reads the state that {@link #save} wrote. Must be called before any other method, but may be called on any
     * thread.
     */
    void restore(ByteReader in) {
        calls.set(in.getLong());
        in.getList(Limits.REPLICAS, Replica::read).forEach(replicas::put);
        votes.restore(in, state.operations());
        checkpoints.restore(in);
        releases.restore(in);
        ids.read(in);
        replication.restore(in);
    }

    /** Writes the replicated state that level 1 has added. */
    void saveLevelOne(ByteWriter out) {
        admission.save(out);
        releases.deployments().save(out);
    }

    void restoreLevelOne(ByteReader in) {
        admission.restore(in);
        releases.deployments().restore(in);
    }

    // ---- calls

    /** Passes an admitted call to the replication algorithm. Returns the reason if that is too busy for it. */
    Optional<String> accept(ServiceCall call) {
        refusal = Optional.empty();
        replication.ordered(call);
        calls.addAndGet(refusal.isEmpty() ? 1 : 0);
        return refusal;
    }

    /** Registers a caller at this member that waits for the result of the call with this log index. */
    void await(long call, PendingCall caller) {
        callers.add(call, caller);
    }

    /**
     * Returns true if a caller at this member is waiting for a result, or this member still has to write a final
     * checkpoint.
     */
    boolean isAwaited() {
        return !callers.isEmpty()
                || readers.isAwaited()
                || !retries.isEmpty()
                || local().isWithdrawing()
                || local().attached().filter(AttachedObject::owesCheckpoint).isPresent();
    }

    /**
     * Answers a caller at this member that has repeated a call with the same ID. If this member does not have the
     * result, it requests the result from the other members through the log.
     */
    void repeat(CallIds.Call first, PendingCall caller) {
        byte[] result = first.result;
        if (result != null) {
            machine.router().answer(caller, result);
        } else {
            if (first.waiting.isEmpty()) {
                machine.limitWait(() -> ids.giveUp(first));
            }
            ids.await(first, caller);
            publish(first.index, new byte[0]);
        }
    }

    /**
     * Applies an entry in which a member publishes the result of a call. An empty result is a request for the result
     * instead.
     */
    void published(long index, byte[] result) {
        if (result.length > 0) {
            learn(index, ByteBuffer.wrap(result), false);
            return;
        }
        ids.byIndex(index).ifPresent(call -> {
            call.isWanted = call.result == null;
            Optional.ofNullable(call.result).ifPresent(known -> publish(index, known));
        });
    }

    /**
     * Stores the result of a call if the call has an ID, and answers the callers that repeated it. {@code isOwn} is
     * false if the result came from another member.
     */
    void learn(long index, ByteBuffer result, boolean isOwn) {
        ids.byIndex(index).filter(call -> call.result == null).ifPresent(call -> {
            byte[] copy = ServiceOperation.copy(result);
            ids.keep(call, copy);
            call.waiting.forEach(caller -> machine.router().answer(caller, copy));
            call.waiting.clear();
            if (call.isWanted && isOwn) {
                publish(index, copy);
            }
            call.isWanted = false;
        });
    }

    /**
     * Submits a result, or a request for one, to the log without retrying. If the group is busy, the caller times out
     * and may repeat the call.
     */
    private void publish(long index, byte[] result) {
        if (machine.isMember()) {
            machine.context().submit(EntryCodec.result(name(), index, result), Delivery.ATOMIC);
        }
    }

    void voted(MemberId voter, List<Vote> given) {
        if (replicas.of(voter).filter(releases::isCurrent).isPresent()) {
            given.forEach(vote -> votes.add(voter, vote));
            countVotes(serving);
        }
        if (voter.equals(self())) {
            local().attached().ifPresent(AttachedObject::votesOrdered);
        }
        local().proceedIfRetiring();
    }

    private void countVotes(List<MemberId> voters) {
        if (votes.count(
                voters,
                descriptor.replaysCalls() ? machine.departures().staying(voters) : voters,
                replication::confirmed)) {
            if (!descriptor.stateful()) {
                state.commit(votes.confirmedIndex(), List.of());
            }
            local().attached().ifPresent(AttachedObject::release);
        }
    }

    /** Passes a result of this member's object to the replication algorithm, after the replicas have confirmed it. */
    void executed(ServiceCall call, Optional<ByteBuffer> result) {
        result.ifPresentOrElse(known -> replication.executed(call, known), () -> replication.skipped(call));
    }

    void onReplicaMessage(MemberId by, ByteReader message, long index) {
        if (!serving.contains(by)) {
            return;
        }
        long checkpointed = state.checkpoint().through();
        currentMessage = message.copy().getRestView();
        try {
            replication.received(by, message, index);
        } catch (IllegalArgumentException e) {
            throw new MalformedException(String.valueOf(e.getMessage()));
        } finally {
            currentMessage = StateMachine.NOTHING;
        }
        if (state.checkpoint().through() != checkpointed) {
            settle();
        }
    }

    // ---- replicas

    /**
     * Handles a member's request to replicate the service. Returns the reason if the request is refused, or empty if it
     * is accepted.
     */
    Optional<String> replicate(MemberId member, ReplicaRequest request, long index) {
        Optional<String> clash = descriptor.incompatibility(request.descriptor());
        if (clash.isEmpty()) {
            boolean hasState = descriptor.stateful();
            String release = releases.requested(request.release());
            replicas.put(replicas.of(member)
                    .map(known -> known.withProperties(request.properties()))
                    .orElse(new Replica(
                            member,
                            hasState ? Role.LOADING : Role.READY,
                            index,
                            hasState && (request.needsCheckpoint() || !state.hasCheckpoint()),
                            release,
                            request.fields(),
                            request.properties(),
                            request.methods())));
        }
        return clash;
    }

    /**
     * Applies a member's report that its object has loaded the state. The replica then starts to serve, or stands by if
     * it belongs to another release.
     */
    void serve(MemberId member, long since, boolean acceptsReplay, long index) {
        Optional<Replica> loaded =
                replicas.of(member).filter(replica -> replica.is(Role.LOADING) && replica.since() == since);
        if (loaded.isEmpty()) {
            return;
        } else if (!releases.isCurrent(loaded.get())) {
            releases.loaded(loaded.get(), index);
            return;
        } else if (acceptsReplay) {
            // The replay was accepted despite differing results, so this object's state differs from the state that the
            // log defines. No other object may serve until this state is saved.
            boolean isAlone = serving.isEmpty();
            replicas.removeIf(replica -> isAlone || replica.member().equals(member));
            if (!isAlone) {
                return;
            }
            checkpoints.request();
            state.fork(index);
        }
        checkpoints.failures().retry();
        replicas.put(loaded.get().withRole(Role.READY, index));
        releases.served(loaded.get());
    }

    /** Applies a member's report that its object has stopped, and removes the member's replica. */
    void retire(MemberId member, Retirement why, long index) {
        Optional<Replica> retired = replicas.of(member);
        if (retired.isEmpty()) {
            return;
        }
        replicas.removeIf(replica -> replica.member().equals(member));
        state.abandonIncoming(member::equals);
        checkpoints.failures().retry();
        if (!replicas.has(Role.READY) && !callers.isEmpty()) {
            // Do not fail the callers yet, because during an update the next object will answer them.
            machine.limitWait(this::failCallersIfAbandoned);
        }
        boolean isOnPurpose = why.cause() == Retirement.Cause.WITHDRAWN || why.cause() == Retirement.Cause.SAVING;
        if (isOnPurpose && retired.get().is(Role.READY) && !replicas.has(Role.READY)) {
            releases.lastReplicaStops();
        }
        // Treat an object of another release as simply withdrawn. It has executed no calls, so it has nothing to save
        // and no call can have made it fail.
        switch (releases.isCurrent(retired.get()) ? why.cause() : Retirement.Cause.WITHDRAWN) {
            case WITHDRAWN -> {}
            case SAVING -> replicas.put(retired.get().withRole(Role.SAVING, index));
            case DIFFERS -> {
                mismatches.incrementAndGet();
                machine.counters().mismatches.increment();
            }
            case FAILED -> {
                if (!replicas.has(Role.READY)) {
                    discardUnconfirmedCalls(why.reason());
                }
            }
        }
    }

    /**
     * Discards the unconfirmed calls after the last replica has failed or crashed, because one of them may end every
     * object. This is safe, since no caller has seen an effect of an unconfirmed call.
     */
    private void discardUnconfirmedCalls(String reason) {
        countVotes(List.of());
        List<Long> discarded = votes.discardOpen();
        for (long call : discarded) {
            state.discardLast();
            discarded(call, reason);
        }
        if (!discarded.isEmpty()) {
            // Remove the replicas that are loading or saving, because their objects may have executed the discarded
            // calls.
            replicas.removeIf(releases::isCurrent);
        }
        if (machine.level() >= Levels.DISCARDED_CALLS) {
            replication.replicaLost(List.of()).forEach(call -> discarded(call, reason));
        }
    }

    private void discarded(long call, String reason) {
        lost(
                call,
                "the replicas of service '" + name() + "' have failed, so the call has no effect on its state: "
                        + reason);
        ids.remove(call);
    }

    /** @param leaving the members that had announced their leave before this view */
    void viewChanged(Set<MemberId> leaving) {
        Predicate<MemberId> isGone = member -> !machine.present().contains(member);
        // An object that has written the checkpoint for its leave did not hang, so the next one takes its calls over.
        Set<MemberId> unsuspected = checkpoints.isRequested() ? Set.of() : leaving;
        boolean hasLostObject = replicas.all().stream()
                .filter(replica -> !descriptor.replaysCalls() || !unsuspected.contains(replica.member()))
                .anyMatch(replica ->
                        isGone.test(replica.member()) && releases.isCurrent(replica) && !replica.is(Role.STANDBY));
        replicas.removeIf(replica -> isGone.test(replica.member()));
        if (hasLostObject && machine.level() >= Levels.DISCARDED_CALLS) {
            String reason = "their nodes have left the group";
            List<MemberId> remaining =
                    replicas.with(Role.READY).stream().map(Replica::member).toList();
            if (remaining.isEmpty()) {
                discardUnconfirmedCalls(reason);
            } else {
                replication.replicaLost(remaining).forEach(call -> discarded(call, reason));
            }
        }
        admission.viewChanged();
        readers.giveUp(isGone, "the member that executed the call of service '" + name() + "' is gone");
        settle();
        failCallersIfAbandoned();
    }

    private void failCallersIfAbandoned() {
        if (releases.isBlocked()) {
            lostAll("all members that had a serving object of service '" + name() + "' are gone");
        }
    }

    /** Updates all state that depends on the replicas or the checkpoint, after either has changed. */
    void settle() {
        List<MemberId> before = serving;
        serving = replicas.with(Role.READY).stream().map(Replica::member).toList();
        countVotes(serving);
        releases.settle(machine.index());
        methods = replicas.methods(releases.current());
        Set<Integer> common = OfferedMethods.commonComponents(methods);
        components = common.equals(components) ? components : common;
        checkpoints.settle();
        readers.settle();
        publishInfo();
        local().reconcile();
        if (!serving.equals(before) || !machine.present().equals(reportedMembers)) {
            reportedMembers = machine.present();
            replication.changed(serving, reportedMembers, machine.index());
        }
        machine.departures().check();
    }

    private void publishInfo() {
        ServiceInfo now = descriptor.info(generation, replicas.info());
        if (!now.equals(publishedInfo)) {
            publishedInfo = now;
            machine.notifyListeners();
        }
    }

    /** Fails all waiting callers, because the service was removed or this member stops following it. */
    void end(String why) {
        lostAll(why);
        ids.giveUpAll();
        readers.giveUp(reader -> true, why);
        retries.end();
        checkpoints.failCallers(new OutcomeUnknownException(why));
    }

    // ---- methods that the replication algorithm calls

    @Override
    public MemberId self() {
        return machine.self();
    }

    @Override
    public boolean isIdle() {
        return local().attached().filter(AttachedObject::isIdle).isPresent();
    }

    @Override
    public void execute(ServiceCall call) {
        ServiceOperation operation = ServiceOperation.of(call, components, state.history());
        state.append(operation);
        votes.open(operation);
        local().attached().ifPresent(object -> object.perform(operation, Optional.empty()));
        appended();
    }

    @Override
    public void apply(StateChange change, long index, boolean own) {
        boolean isApplied = own
                && local().attached()
                        .filter(each -> each.attemptOrdered(currentMessage, index))
                        .isPresent();
        Optional<AttachedObject> object = local().attached();
        if (change.whole() || change.bytes().hasRemaining()) {
            ServiceOperation operation = ServiceOperation.of(change, index, state.history(), votes.digest());
            state.append(operation);
            if (change.whole()) {
                state.commit(index, List.of(Chunk.uncompressed(operation.bytes())));
                checkpoints.failures().clear();
            }
            Optional<Checkpoint> whole = Optional.of(state.checkpoint()).filter(each -> change.whole());
            object.filter(each -> !isApplied).ifPresent(each -> each.perform(operation, whole));
            appended();
        }
        object.ifPresent(AttachedObject::release);
    }

    private void appended() {
        checkpoints.charge();
        local().advanceCheckpoint();
    }

    @Override
    public void attempt(List<ServiceCall> batch) {
        local().attached().filter(AttachedObject::hasBegun).ifPresent(object -> object.attempt(batch));
    }

    @Override
    public void discardAttempt() {
        local().reload();
    }

    @Override
    public void send(ByteBuffer message) {
        if (!serving.contains(self())) {
            return;
        }
        StateMachineContext context = machine.context();
        ByteBuffer entry = EntryCodec.replicaMessage(name(), generation, message);
        ByteBuffer copy = entry.slice(entry.limit() - message.remaining(), message.remaining());
        local().attached().ifPresent(object -> object.sent(copy));
        context.submit(entry, Delivery.ATOMIC).thenAccept(outcome -> {
            if (outcome instanceof Outcome.NotExecuted<?> no && no.reason() == Outcome.Reason.TOO_LARGE) {
                context.execute(() -> local().attached().ifPresent(object -> object.attemptRefused(no.exception())));
            } else if (outcome instanceof Outcome.NotExecuted) {
                context.submitUntilOrdered(entry);
            }
        });
    }

    @Override
    public void answer(long call, ByteBuffer result) {
        callers.answer(call, result);
        learn(call, result, true);
    }

    @Override
    public void lost(long call, String why) {
        callers.lost(call, why);
        ids.byIndex(call).ifPresent(ids::giveUp);
    }

    @Override
    public void lostAll(String why) {
        callers.lostAll(why);
    }

    @Override
    public void refuse(String why) {
        refusal = Optional.of(why);
    }

    /** Returns the service as the public API presents it. May be called on any thread. */
    ServiceInfo info() {
        ServiceInfo last = publishedInfo;
        return new ServiceInfo(
                last.name(),
                last.algorithm(),
                last.interfaces(),
                last.generation(),
                last.replicas(),
                calls.get(),
                mismatches.get(),
                machine.registered(last.name()).map(RegisteredObject::status).orElse(""));
    }
}
