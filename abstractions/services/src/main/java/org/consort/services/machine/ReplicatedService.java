package org.consort.services.machine;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.consort.Delivery;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.models.Responses;
import org.consort.service.ServiceInfo;
import org.consort.service.ServiceInfo.Role;
import org.consort.spi.ByteReader;
import org.consort.spi.MalformedException;
import org.consort.spi.model.StateMachine;
import org.consort.spi.replication.Replication;
import org.consort.spi.replication.ReplicationAlgorithm;
import org.consort.spi.replication.ReplicationContext;
import org.consort.spi.replication.ServiceCall;
import org.consort.spi.replication.SpeculativeResult;
import org.consort.spi.replication.StateChange;

/**
 * One service at one member. Its replicas and the state of its replication algorithm are replicated; its
 * {@link ServiceState} is local to this member. Group's thread.
 *
 * <p>A replica has one of three roles. It is <em>live</em> if its object serves, <em>dormant</em> if it has the current
 * state but no object, and <em>fetching</em> while it gets the state from another replica. A member that asks to
 * replicate the service and has the state up to that entry of the log is live at once. If no replica is left to get the
 * state from, the service waits until one returns or a user removes it.
 */
final class ReplicatedService implements ReplicationContext {

    private final ServicesStateMachine machine;
    private final Replicas replicas = new Replicas();
    private ServiceDescriptor descriptor;
    private long generation;
    /** See {@link ServiceOperation#history()}. */
    private long history;

    private final MethodVersions methods = new MethodVersions();
    private final AtomicLong calls = new AtomicLong();
    private final AtomicLong mismatches = new AtomicLong();
    private Replication replication;
    private final CallIds ids;
    private ServiceState serviceState;
    private Optional<ObjectStateFetch> fetch = Optional.empty();
    private Optional<ObjectExecutor> attempting = Optional.empty();
    private Optional<String> refusal = Optional.empty();
    private volatile ServiceInfo publishedInfo;
    private volatile boolean isPublishedAsMissing;
    private List<MemberId> reportedReplicas = List.of();
    private List<MemberId> reportedMembers = List.of();

    ReplicatedService(ServicesStateMachine machine, ServiceDescriptor descriptor, ReplicationAlgorithm algorithm) {
        this.machine = machine;
        this.descriptor = descriptor;
        this.ids = new CallIds(machine::resultUnknown);
        this.replication = algorithm.create(this);
        this.serviceState = new ServiceState(descriptor.stateful());
        this.publishedInfo = descriptor.info(0, List.of());
    }

    ServiceDescriptor descriptor() {
        return descriptor;
    }

    long generation() {
        return generation;
    }

    long calls() {
        return calls.get();
    }

    long history() {
        return history;
    }

    MethodVersions methods() {
        return methods;
    }

    /** Whether an object may provide the initial state, because that replaces no other. */
    boolean canBeFounded() {
        return replicas.isEmpty() && (generation == 0 || !descriptor.stateful());
    }

    /** Whether the log knows of no member that has the state. */
    boolean isStateMissing() {
        return replicas.isEmpty() && !canBeFounded();
    }

    static String whyStateMissing(String name) {
        return "no member has the state of service '" + name
                + "': bring back a node that has it, or give it up with Services.remove or 'consort:service remove "
                + name + " --force'";
    }

    /** Takes the state of this node's previous incarnation if it is the last copy, and complete. */
    void inherit(ReplicatedService previous) {
        if (isStateMissing() && !serviceState.isCurrent() && previous.history == history) {
            serviceState.begin(previous.state().checkpoint(), previous.state().operations());
            settle(machine.index());
        }
    }

    ServiceState state() {
        return serviceState;
    }

    Replication replication() {
        return replication;
    }

    CallIds ids() {
        return ids;
    }

    Replicas replicas() {
        return replicas;
    }

    Optional<Replica> replica(MemberId member) {
        return replicas.of(member);
    }

    Optional<ObjectStateFetch> fetch() {
        return fetch;
    }

    /** Restores the replicated state from a snapshot. Called before any other method. */
    void restored(long itsGeneration, long itsHistory, long itsCalls, List<Replica> itsReplicas) {
        generation = itsGeneration;
        history = itsHistory;
        calls.set(itsCalls);
        itsReplicas.forEach(replicas::put);
    }

    // Log events

    /** Orders a call. Returns empty if it is accepted. */
    Optional<EntryCodec.Refusal> call(ServiceCall call, String encoding) {
        if (!encoding.equals(descriptor.encoding())) {
            return Optional.of(new EntryCodec.Refusal(
                    Outcome.Reason.REFUSED,
                    "service '" + descriptor.name() + "' uses the encoding '" + descriptor.encoding()
                            + "', but the call uses '" + encoding + "'"));
        } else if (reportedReplicas.isEmpty()) {
            return Optional.of(new EntryCodec.Refusal(
                    Outcome.Reason.NO_SUCH_TARGET,
                    isStateMissing()
                            ? whyStateMissing(descriptor.name())
                            : "no member has an object of service '" + descriptor.name() + "' now"));
        }
        Optional<EntryCodec.Refusal> unknown = methods.admit(descriptor.name(), call);
        if (unknown.isPresent()) {
            return unknown;
        }
        refusal = Optional.empty();
        replication.ordered(call);
        calls.addAndGet(refusal.isEmpty() ? 1 : 0);
        return refusal.map(why -> new EntryCodec.Refusal(
                Outcome.Reason.BUSY, "service '" + descriptor.name() + "': " + why + "; try again later"));
    }

    /**
     * A caller at this member has repeated a call. If this member does not know the result, it asks the others through
     * the log.
     */
    void repeat(CallIds.Call first, PendingCall caller) {
        byte[] result = first.result;
        if (result != null) {
            machine.answer(caller, result);
        } else {
            if (first.waiting.isEmpty()) {
                machine.limitWait(first);
            }
            ids.await(first, caller);
            publish(first.index, new byte[0]);
        }
    }

    /** A member has published the result of a call. An empty one asks for it. */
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

    /** Notes the result of a call, if it has an ID. {@code isOwn} is false if another member has published it. */
    void learn(long index, ByteBuffer result, boolean isOwn) {
        ids.byIndex(index).filter(call -> call.result == null).ifPresent(call -> {
            byte[] copy = ServiceOperation.copy(result);
            ids.keep(call, copy);
            call.waiting.forEach(caller -> machine.answer(caller, copy));
            call.waiting.clear();
            if (call.isWanted && isOwn) {
                publish(index, copy);
            }
            call.isWanted = false;
        });
    }

    /** If the group is busy, the caller times out and may ask again. */
    private void publish(long index, byte[] result) {
        if (machine.isMember()) {
            machine.context().submit(EntryCodec.result(descriptor.name(), index, result), Delivery.ATOMIC);
        }
    }

    /**
     * Handles a member's request to replicate the service.
     *
     * @return the response to that member
     */
    ByteBuffer replicate(MemberId member, ReplicaRequest request, long index) {
        boolean here = machine.isLocal(member);
        Optional<String> clash = incompatibility(request);
        if (clash.isPresent()) {
            return Responses.notExecuted(Outcome.Reason.REFUSED, clash.get());
        }
        Optional<Replica> serving = replica(member).filter(replica -> replica.is(Role.READY) && request.object());
        boolean holds = request.holds() && request.generation() == generation;
        if (serving.isPresent()) {
            replicas.put(Replica.live(member, serving.get().since(), request.properties()));
        } else if (holds || request.object() && !descriptor.stateful() && !replicas.isEmpty()) {
            replicas.put(
                    request.object()
                            ? Replica.live(member, index, request.properties())
                            : Replica.dormant(member, index));
            if (!descriptor.stateful() && here) {
                serviceState.begin(new byte[0], List.of());
            }
        } else if (request.object() && replicas.donor(member).isPresent()) {
            replicas.put(Replica.fetching(member, replicas.donor(member).get(), index, request.properties()));
            // If the donor has lost the state meanwhile, it retires, and the member asks again.
            if (replicas.donor(member).get().equals(self()) && serviceState.isCurrent()) {
                machine.offers().begin(new ObjectStateOffer(descriptor.name(), index, member, serviceState));
            }
            fetch = here ? Optional.of(new ObjectStateFetch()) : fetch;
        } else if (request.object() && request.founds() && canBeFounded()) {
            found(member, request, index);
        } else {
            return Responses.waiting();
        }
        methods.offer(member, request.methods());
        settle(index);
        return StateMachine.NOTHING;
    }

    private Optional<String> incompatibility(ReplicaRequest request) {
        return canBeFounded()
                ? Optional.empty()
                : descriptor
                        .incompatibility(request.descriptor())
                        .or(() -> methods.incompatibility(descriptor.name(), request.methods())
                                .filter(why -> request.object()));
    }

    private void found(MemberId member, ReplicaRequest request, long index) {
        machine.lostAll(descriptor.name(), "all members that knew the result of the call are gone");
        ids.giveUpAll();

        descriptor = request.descriptor();
        generation = index;
        history = ServiceOperation.history(member.incarnation(), index, ByteBuffer.wrap(request.initial()));
        replication = machine.algorithm(descriptor.algorithm()).create(this);
        serviceState.drop();
        serviceState = new ServiceState(descriptor.stateful());
        reportedReplicas = List.of();
        attempting = Optional.empty();
        replicas.put(Replica.live(member, index, request.properties()));
        if (machine.isLocal(member)) {
            serviceState.begin(request.initial(), List.of());
        }
        machine.counters().founded.increment();
    }

    /** A member has lost its object, or its state. */
    void retire(MemberId member, boolean keeps, long index) {
        boolean holds = replica(member).filter(c -> !c.is(Role.FETCHING)).isPresent();
        if (keeps && holds && descriptor.stateful()) {
            replicas.put(Replica.dormant(member, index));
        } else {
            replicas.remove(member);
        }
        settle(index);
    }

    void chunk(MemberId by, ObjectStateChunk chunk, long index) {
        Optional<Replica> found = replicas.fetch(chunk.fetch());
        if (found.isEmpty()
                || found.get().donor().filter(by::equals).isEmpty()
                || found.get().chunks() != chunk.number()) {
            return;
        }
        MemberId member = found.get().member();
        boolean here = machine.isLocal(member);
        if (here) {
            fetch.ifPresent(half -> half.add(chunk.bytes()));
        }
        if (chunk.last()) {
            replicas.put(Replica.live(member, index, found.get().properties()));
            if (here) {
                // If the state is not complete, this member retires: its registration notices that the state is not
                // current.
                fetch.ifPresent(half -> half.into(serviceState));
                fetch = Optional.empty();
                machine.counters().fetched.increment();
            }
            settle(index);
        } else {
            replicas.put(found.get().further());
        }
    }

    void onReplicaMessage(MemberId by, ByteReader message, long index) {
        if (!reportedReplicas.contains(by)) {
            return;
        }
        try {
            replication.received(by, message, index);
        } catch (IllegalArgumentException e) {
            throw new MalformedException(String.valueOf(e.getMessage()));
        }
        settle(index);
    }

    void viewChanged(long index) {
        boolean had = !replicas.isEmpty();
        replicas.retain(machine.present());
        if (had && replicas.isEmpty()) {
            machine.lostAll(
                    descriptor.name(),
                    "all members that had an object of service '" + descriptor.name() + "' are gone");
        }
        settle(index);
    }

    /** Notifies the algorithm of the present replicas, and starts this member's object if it may serve. */
    void settle(long index) {
        methods.retain(replicas);
        List<MemberId> live = replicas.live();
        boolean serves = live.contains(self());
        if (!serves) {
            serviceState.detach();
        }
        if (replicas.all().stream().noneMatch(replica -> machine.isLocal(replica.member()))) {
            fetch = Optional.empty();
        }
        attach();
        if (!live.equals(reportedReplicas) || !machine.present().equals(reportedMembers)) {
            reportedReplicas = live;
            reportedMembers = machine.present();
            replication.changed(live, reportedMembers, index);
        }
        publishInfo();
        machine.registration(descriptor.name()).reconcile();
    }

    /** Starts this member's object if it may serve. */
    private void attach() {
        boolean serves =
                replica(self()).filter(replica -> replica.is(Role.READY)).isPresent();
        if (serves
                && serviceState.isCurrent()
                && serviceState.executor().isEmpty()
                && !machine.registration(descriptor.name()).isLeaving()) {
            machine.registered(descriptor.name())
                    .filter(object -> methods.isOffered(self(), object.methods()))
                    .ifPresent(object -> {
                        serviceState.attach(new ObjectExecutor(object, machine.context(), this));
                        machine.registration(descriptor.name()).attached(object);
                        publishInfo();
                        object.live().complete(info());
                    });
        }
    }

    // Events of the object

    void busy(RegisteredObject object) {
        machine.watch(object);
    }

    void executed(ServiceCall call, Optional<ByteBuffer> result) {
        serviceState.executed(call.index());
        result.ifPresentOrElse(known -> replication.executed(call, known), () -> replication.skipped(call));
    }

    void attempted(ObjectExecutor by, SpeculativeResult attempt) {
        if (attempting.filter(executor -> executor == by).isPresent()) {
            replication.attempted(attempt);
        }
    }

    void captured(ObjectExecutor by, long through, byte[] state) {
        if (serviceState.executor().filter(executor -> executor == by).isPresent()) {
            serviceState.captured(through, state);
        }
    }

    void failed(ObjectExecutor by, String why) {
        machine.counters().failures.increment();
        by.registered().refuse(why);
        by.registered().live().completeExceptionally(new IllegalStateException(why));
        if (serviceState.executor().filter(executor -> executor == by).isPresent()) {
            serviceState.detach();
            machine.registration(descriptor.name()).reconcile();
        }
    }

    /** A message of the algorithm can't be submitted. */
    void submissionFailed(String why) {
        serviceState.executor().ifPresent(executor -> failed(executor, why));
    }

    // Requests of the algorithm

    @Override
    public MemberId self() {
        return machine.self();
    }

    @Override
    public boolean ejectsOnMismatch() {
        return descriptor.compares();
    }

    @Override
    public boolean isIdle() {
        return serviceState.isIdle();
    }

    @Override
    public void execute(ServiceCall call) {
        append(ServiceOperation.of(call, history), false);
    }

    @Override
    public void apply(StateChange change, long index, boolean own) {
        boolean done = own && attempting.isPresent() && attempting.equals(serviceState.executor());
        if (own) {
            attempting = Optional.empty();
        }
        if (change.whole() || change.bytes().hasRemaining()) {
            append(ServiceOperation.of(change, index, history), done);
        }
    }

    private void append(ServiceOperation operation, boolean own) {
        history = operation.history();
        fetch.ifPresent(half -> half.append(operation));
        serviceState.append(operation, own, machine.isMember());
    }

    @Override
    public void attempt(List<ServiceCall> batch) {
        attempting = serviceState.executor();
        attempting.ifPresent(executor -> executor.attempt(batch));
    }

    @Override
    public void discardAttempt() {
        attempting = Optional.empty();
        serviceState.detach();
        attach();
    }

    @Override
    public void send(ByteBuffer message) {
        machine.send(this, message);
    }

    @Override
    public void answer(long call, ByteBuffer result) {
        machine.answer(call, result);
        learn(call, result, true);
    }

    @Override
    public void lost(long call, String why) {
        machine.lost(call, why);
        ids.byIndex(call).ifPresent(ids::giveUp);
    }

    @Override
    public void lostAll(String why) {
        machine.lostAll(descriptor.name(), why);
    }

    @Override
    public void refuse(String why) {
        refusal = Optional.of(why);
    }

    @Override
    public void demote(MemberId member, String why) {
        replicas.remove(member);
        if (member.equals(self())) {
            serviceState.drop();
        }
    }

    @Override
    public void mismatch(MemberId member, String why) {
        mismatches.incrementAndGet();
        machine.counters().mismatches.increment();
        if (descriptor.compares()) {
            if (member.equals(self())) {
                machine.registered(descriptor.name())
                        .ifPresent(object -> object.diverged().set(true));
            }
            machine.context().eject(member, "service '" + descriptor.name() + "': " + why);
        }
    }

    private void publishInfo() {
        isPublishedAsMissing = isStateMissing() && !serviceState.isCurrent();
        ServiceInfo now = descriptor.info(generation, replicas.info());
        if (!now.equals(publishedInfo)) {
            publishedInfo = now;
            machine.notifyListeners();
        }
    }

    /** The service as users see it. Any thread. */
    ServiceInfo info() {
        ServiceInfo last = publishedInfo;
        String why =
                machine.registered(last.name()).map(RegisteredObject::status).orElse("");
        return new ServiceInfo(
                last.name(),
                last.algorithm(),
                last.interfaces(),
                last.generation(),
                last.replicas(),
                calls.get(),
                mismatches.get(),
                why.isEmpty() && isPublishedAsMissing ? whyStateMissing(last.name()) : why);
    }
}
