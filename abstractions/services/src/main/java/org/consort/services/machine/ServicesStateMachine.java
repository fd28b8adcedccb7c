package org.consort.services.machine;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consort.ConsortException;
import org.consort.Delivery;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.OutcomeUnknownException;
import org.consort.View;
import org.consort.models.ModelStateMachine;
import org.consort.models.Responses;
import org.consort.service.ServiceInfo;
import org.consort.service.ServiceInfo.Role;
import org.consort.service.ServiceSpec;
import org.consort.spi.ByteReader;
import org.consort.spi.MalformedException;
import org.consort.spi.model.Entry;
import org.consort.spi.model.Snapshot;
import org.consort.spi.model.StateMachineContext;
import org.consort.spi.replication.ReplicationAlgorithm;
import org.consort.spi.replication.ServiceCall;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state machine of the model: passes log entries to the services that they are for, and results to the
 * callers at this member. Group's thread, except where a method says otherwise.
 *
 * <p>Some things may never happen: a submission may not be ordered, and a donor may not send its state. While anything
 * is pending, the machine checks twice a second and tries again.
 */
final class ServicesStateMachine extends ModelStateMachine<SavedServices> {

    private static final long RECONCILE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long RESEND_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long WATCH_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long REPEAT_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long RECONCILE = 1;
    private static final long RESEND = 2;
    private static final long WATCH = 3;

    /** A message of a service's algorithm that was not ordered. */
    private record UnsentMessage(ReplicatedService service, long generation, ByteBuffer message) {}

    private final LocalRegistry registry;
    private final Map<String, ReplicatedService> services = new ConcurrentSkipListMap<>();
    private final Map<String, ReplicaRegistration> registrations = new TreeMap<>();
    private final Map<Long, PendingCall> awaiting = new TreeMap<>();
    private final Set<RegisteredObject> busy = new LinkedHashSet<>();
    private final ObjectStateOffers offers;
    private List<UnsentMessage> unsent = new ArrayList<>();
    private List<MemberId> present = List.of();
    private long index;
    private final CompletableFuture<Boolean> stopped = new CompletableFuture<>();
    private final AtomicBoolean notificationScheduled = new AtomicBoolean();
    private volatile boolean joined;
    private boolean armed;

    ServicesStateMachine(StateMachineContext context, LocalRegistry registry) {
        super(context, registry.counters());
        this.registry = registry;
        this.offers = new ObjectStateOffers(context, this::arm);
    }

    ServiceCounters counters() {
        return registry.counters();
    }

    /** The members of the group. */
    List<MemberId> present() {
        return present;
    }

    boolean isMember() {
        return serves() && present.contains(self());
    }

    /**
     * Whether an event of the log concerns the state that this node keeps: that of this member or, while the node
     * applies its log after a restart, that of its previous incarnation.
     */
    boolean isLocal(MemberId member) {
        return member.equals(self()) || !isMember() && member.name().equals(self().name());
    }

    /** Index of the last log event. */
    long index() {
        return index;
    }

    Optional<RegisteredObject> registered(String name) {
        return registry.registered(name);
    }

    Optional<ReplicatedService> service(String name) {
        return Optional.ofNullable(services.get(name));
    }

    ReplicaRegistration registration(String name) {
        return registrations.computeIfAbsent(name, n -> new ReplicaRegistration(this, n));
    }

    /** The present services, as users see them. Any thread. */
    Map<String, ServiceInfo> list() {
        Map<String, ServiceInfo> list = new TreeMap<>();
        services.forEach((name, service) -> list.put(name, service.info()));
        return list;
    }

    /** The name of the encoding of a service's requests; empty if this member does not know the service. Any thread. */
    Optional<String> encoding(String service) {
        return service(service)
                .map(replicatedService -> replicatedService.descriptor().encoding());
    }

    @Override
    protected ByteBuffer execute(Entry entry, ByteReader in) {
        registry.reaches(this, entry);
        index = entry.index();
        return switch (in.getByte()) {
            case EntryCodec.CALL -> call(entry, "", in);
            case EntryCodec.CALL_ONCE -> call(entry, in.getText(Limits.NAME_BYTES), in);
            case EntryCodec.RESULT -> {
                service(in.getText(Limits.NAME_BYTES))
                        .ifPresent(service -> service.published(in.getLong(), in.getRest(Limits.RESULT_BYTES)));
                yield NOTHING;
            }
            case EntryCodec.REPLICATE -> replicate(entry, ReplicaRequest.read(in));
            case EntryCodec.RETIRE -> {
                Optional<ReplicatedService> service = service(in.getText(Limits.NAME_BYTES));
                boolean keeps = in.getByte() == 1;
                service.ifPresent(s -> s.retire(entry.sender(), keeps, index));
                service.ifPresent(this::removeIfEnded);
                yield NOTHING;
            }
            case EntryCodec.REMOVE -> remove(in.getText(Limits.NAME_BYTES));
            case EntryCodec.STATE -> {
                ObjectStateChunk chunk = ObjectStateChunk.read(in);
                service(chunk.service()).ifPresent(service -> service.chunk(entry.sender(), chunk, index));
                yield NOTHING;
            }
            case EntryCodec.REPLICA_MESSAGE -> {
                Optional<ReplicatedService> service = service(in.getText(Limits.NAME_BYTES));
                long generation = in.getLong();
                service.filter(s -> s.generation() == generation)
                        .ifPresent(s -> s.onReplicaMessage(entry.sender(), in, index));
                yield NOTHING;
            }
            default -> throw new MalformedException("an entry of an unknown kind");
        };
    }

    @Override
    protected ByteBuffer malformed(String why) {
        return Responses.notExecuted(Outcome.Reason.REFUSED, "the entry is invalid: " + why);
    }

    private ByteBuffer remove(String name) {
        ReplicatedService service = services.get(name);
        if (service == null) {
            return Responses.notExecuted(Outcome.Reason.NO_SUCH_TARGET, "there is no service '" + name + "'");
        }
        List<MemberId> users = service.replicas().all().stream()
                .filter(replica -> !replica.is(Role.DORMANT))
                .map(Replica::member)
                .toList();
        if (!users.isEmpty()) {
            return Responses.notExecuted(
                    Outcome.Reason.REFUSED,
                    "service '" + name + "' has objects on " + users + ": close their registrations first");
        }
        remove(service);
        return NOTHING;
    }

    private void remove(ReplicatedService service) {
        String name = service.descriptor().name();
        service.ids().giveUpAll();
        service.state().drop();
        services.remove(name);
        registration(name).changed();
        notifyListeners();
    }

    /**
     * An endpoint ends with its only object. Its name belongs to one run of one framework, so it would otherwise stay
     * forever.
     */
    private void removeIfEnded(ReplicatedService service) {
        String name = service.descriptor().name();
        if (name.startsWith(ServiceSpec.ENDPOINT_PREFIX)
                && !service.descriptor().stateful()
                && service.replicas().isEmpty()) {
            lostAll(name, "the service was withdrawn");
            remove(service);
            if (registered(name).isEmpty()) {
                registrations.remove(name);
            }
        }
    }

    private ByteBuffer call(Entry entry, String id, ByteReader in) {
        long token = in.getLong();
        String service = in.getText(Limits.NAME_BYTES);
        String encoding = in.getText(Limits.NAME_BYTES);
        ReplicatedService replicatedService = services.get(service);
        if (replicatedService == null) {
            return refused(entry, token, noSuchService(service));
        }
        ServiceCall call =
                new ServiceCall(index, entry.sender(), ByteBuffer.wrap(in.getRest(ServiceCall.MAX_REQUEST_BYTES)));
        int checksum = id.isEmpty() ? 0 : CallIds.checksum(call.request());
        Optional<CallIds.Call> first =
                id.isEmpty() ? Optional.empty() : replicatedService.ids().byId(id);
        if (first.isPresent() && first.get().checksum != checksum) {
            return refused(
                    entry,
                    token,
                    new EntryCodec.Refusal(
                            Outcome.Reason.REFUSED,
                            "the ID '" + id
                                    + "' belongs to a call with another method or other arguments: repeat a call exactly as it was, and use a new ID only for a new call"));
        } else if (first.isPresent()) {
            if (entry.isLocal()) {
                registry.callers().take(token).ifPresent(caller -> replicatedService.repeat(first.get(), caller));
            }
            return NOTHING;
        }
        Optional<EntryCodec.Refusal> refusal = replicatedService.call(call, encoding);
        if (refusal.isPresent()) {
            return refused(entry, token, refusal.get());
        } else if (!id.isEmpty()) {
            replicatedService.ids().add(id, index, checksum);
        }
        if (entry.isLocal()) {
            registry.callers().take(token).ifPresent(caller -> awaiting.put(index, caller));
        }
        return NOTHING;
    }

    private static EntryCodec.Refusal noSuchService(String service) {
        return new EntryCodec.Refusal(
                Outcome.Reason.NO_SUCH_TARGET,
                service.startsWith(ServiceSpec.ENDPOINT_PREFIX)
                        ? "service '" + service + "' was withdrawn, or its node has left the group"
                        : "no member of the group has ever had a service '" + service + "'");
    }

    /** Submits a call. If no object serves, but one of this node is about to, the call waits for that. Any thread. */
    void submit(PendingCall caller, String encoding, byte[] request) {
        Optional<RegisteredObject> awaited = registered(caller.service())
                .filter(object -> object.isAwaited() || !object.live().isDone() && !isServedElsewhere(object.name()));
        if (awaited.isEmpty()) {
            order(caller, encoding, request);
        } else if (!awaited.get().whenLive(() -> order(caller, encoding, request), stopped)) {
            failCall(
                    caller,
                    new NotExecutedException(
                            Outcome.Reason.BUSY,
                            "too many calls are waiting for service '" + caller.service()
                                    + "' to become ready; try again later"));
        }
    }

    private boolean isServedElsewhere(String name) {
        return service(name).stream()
                .flatMap(service -> service.info().replicas().stream())
                .anyMatch(replica ->
                        replica.role() == Role.READY && !replica.member().equals(self()));
    }

    private void order(PendingCall caller, String encoding, byte[] request) {
        long token = registry.callers().add(caller);
        context()
                .submit(EntryCodec.call(token, caller, encoding, request), Delivery.ATOMIC)
                // If the call is in the log, the state machine has taken over the pending call.
                .thenAccept(outcome -> registry.callers()
                        .take(token)
                        .ifPresent(left -> left.result().completeExceptionally(failure(outcome))));
    }

    private ConsortException failure(Outcome<ByteBuffer> outcome) {
        if (outcome instanceof Outcome.NotExecuted<?> no) {
            registry.counters().refused.increment();
            return no.exception();
        }
        registry.counters().unknown.increment();
        return outcome instanceof Outcome.Unknown<?> unknown
                ? unknown.exception()
                : new OutcomeUnknownException(outcome.toString());
    }

    private ByteBuffer refused(Entry entry, long token, EntryCodec.Refusal why) {
        if (entry.isLocal()) {
            registry.callers()
                    .take(token)
                    .ifPresent(caller -> failCall(caller, new NotExecutedException(why.reason(), why.detail())));
        }
        return NOTHING;
    }

    private ByteBuffer replicate(Entry entry, ReplicaRequest request) {
        String name = request.descriptor().name();
        ReplicatedService service = services.get(name);
        if (service == null) {
            if (!request.object() || !request.founds()) {
                return Responses.waiting();
            } else if (services.size() >= Limits.SERVICES) {
                return Responses.notExecuted(
                        Outcome.Reason.REFUSED,
                        "the group already has the maximum of " + Limits.SERVICES
                                + " services: use another group for more");
            }
        }
        if (registry.algorithm(request.descriptor().algorithm()).isEmpty()) {
            context().eject(self(), missingAlgorithmReason(request.descriptor()));
            return NOTHING;
        }
        if (service == null) {
            service = new ReplicatedService(
                    this, request.descriptor(), algorithm(request.descriptor().algorithm()));
            services.put(name, service);
        }
        return service.replicate(entry.sender(), request, index);
    }

    private String missingAlgorithmReason(ServiceDescriptor descriptor) {
        return "service '" + descriptor.name() + "' is replicated by '" + descriptor.algorithm()
                + "', which isn't installed on this node: install it; installed algorithms: " + registry.algorithms();
    }

    /** The algorithm of this name, which must be installed. */
    ReplicationAlgorithm algorithm(String name) {
        return registry.algorithm(name).orElseThrow();
    }

    @Override
    public void viewChanged(View view) {
        enter();
        registry.reaches(this, view);
        boolean joins = !isMember();
        index = view.index();
        present = view.members().stream().map(Member::id).toList();
        services.values().forEach(service -> service.viewChanged(index));
        services.values().forEach(this::removeIfEnded);
        offers.retain(present);
        if (isMember()) {
            registry.handOver(this);
            registry.names().forEach(name -> registration(name).reconcile());
        }
        if (joins && isMember()) {
            // After this event, the member's submissions are accepted.
            context().execute(() -> {
                joined = true;
                notifyListeners();
            });
        }
    }

    @Override
    public void alarm(long token) {
        enter();
        if (token < 0) {
            services.values().forEach(service -> service.ids().byIndex(-token).ifPresent(service.ids()::giveUp));
            return;
        }
        if (token == WATCH) {
            checkRunningCalls();
            return;
        }
        if (token == RESEND) {
            List<UnsentMessage> again = unsent;
            unsent = new ArrayList<>();
            again.forEach(each -> send(each.service(), each.generation(), each.message()));
            return;
        }
        armed = false;
        List.copyOf(registrations.values()).forEach(ReplicaRegistration::tick);
        offers.resubmit();
    }

    /** Checks an object for a stalled call once a second, until it has nothing to do. */
    void watch(RegisteredObject object) {
        if (busy.add(object) && busy.size() == 1) {
            context().callAfter(WATCH_NANOS, WATCH);
        }
    }

    private void checkRunningCalls() {
        busy.removeIf(object -> object.executor().size() == 0);
        for (RegisteredObject object : busy) {
            object.invoker().running().ifPresent(call -> call.tick(caller -> timeOut(caller, call)));
        }
        if (!busy.isEmpty()) {
            context().callAfter(WATCH_NANOS, WATCH);
        }
    }

    private void timeOut(PendingCall caller, RunningCall stalled) {
        failCall(
                caller,
                new OutcomeUnknownException(
                        "service '" + caller.service() + "' did not answer in time; " + stalled.why()));
    }

    /** Something is pending: schedules the next check in half a second. */
    void arm() {
        if (!armed && isMember()) {
            armed = true;
            context().callAfter(RECONCILE_NANOS, RECONCILE);
        }
    }

    ObjectStateOffers offers() {
        return offers;
    }

    /** An object was registered under this name, or its registration was closed. */
    void changed(String name) {
        if (serves()) {
            registration(name).changed();
        }
    }

    /** Submits a message of an algorithm, and repeats it until it is ordered. */
    void send(ReplicatedService service, ByteBuffer message) {
        send(service, service.generation(), message);
    }

    private void send(ReplicatedService service, long generation, ByteBuffer message) {
        boolean live = service.replica(self())
                .filter(replica -> replica.is(Role.READY))
                .isPresent();
        if (!live || service.generation() != generation) {
            return;
        }
        context()
                .submit(EntryCodec.replicaMessage(service.descriptor().name(), generation, message), Delivery.ATOMIC)
                .thenAccept(outcome -> {
                    if (outcome instanceof Outcome.NotExecuted<?> no) {
                        context().execute(() -> submissionFailed(new UnsentMessage(service, generation, message), no));
                    }
                });
    }

    private void submissionFailed(UnsentMessage one, Outcome.NotExecuted<?> why) {
        if (why.reason() == Outcome.Reason.TOO_LARGE) {
            one.service().submissionFailed("its state change is too large for the group: " + why.detail());
        } else {
            unsent.add(one);
            if (unsent.size() == 1) {
                context().callAfter(RESEND_NANOS, RESEND);
            }
        }
    }

    /** Completes the pending call, if its caller is at this member. */
    void answer(long call, ByteBuffer result) {
        PendingCall caller = awaiting.remove(call);
        if (caller != null) {
            answer(caller, ServiceOperation.copy(result));
        }
    }

    void answer(PendingCall caller, byte[] result) {
        run(caller, () -> caller.result().complete(ByteBuffer.wrap(result)));
    }

    /**
     * Limits the wait for the result of a repeated call, which no member may have any more. The timer's token is the
     * negated index.
     */
    void limitWait(CallIds.Call call) {
        context().callAfter(REPEAT_NANOS, -call.index);
    }

    /** Ends a repeated call. */
    void resultUnknown(PendingCall caller) {
        failCall(
                caller,
                new OutcomeUnknownException(
                        "a call with this ID was accepted before. It is still running, or its result is no longer kept. Do not repeat it with a new ID"));
    }

    void lost(long call, String why) {
        PendingCall caller = awaiting.remove(call);
        if (caller != null) {
            failCall(caller, new OutcomeUnknownException(why));
        }
    }

    void lostAll(String service, String why) {
        for (Map.Entry<Long, PendingCall> each : List.copyOf(awaiting.entrySet())) {
            if (each.getValue().service().equals(service)) {
                lost(each.getKey(), why);
            }
        }
    }

    private void failCall(PendingCall caller, ConsortException failure) {
        if (failure instanceof NotExecutedException) {
            registry.counters().refused.increment();
        } else {
            registry.counters().unknown.increment();
        }
        run(caller, () -> caller.result().completeExceptionally(failure));
    }

    private void run(PendingCall caller, Runnable telling) {
        if (caller.blocks()) {
            telling.run();
        } else {
            context().complete(telling);
        }
    }

    /**
     * Whether this member is in the group, so that its calls are accepted. Listeners are not notified until then. Any
     * thread.
     */
    boolean hasJoined() {
        return joined;
    }

    /**
     * The services or their replicas have changed. Listeners get the last of the changes that were made before they
     * were called.
     */
    void notifyListeners() {
        if (joined && !notificationScheduled.getAndSet(true)) {
            context().callback(() -> {
                notificationScheduled.set(false);
                registry.notifyListeners(this);
            });
        }
    }

    @Override
    public boolean isAwaited() {
        return !awaiting.isEmpty();
    }

    @Override
    public void stop() {
        release();
        stopped.complete(true);
    }

    private void release() {
        for (long call : List.copyOf(awaiting.keySet())) {
            lost(call, "this member stopped before the result of the call was known");
        }
        services.values().forEach(service -> {
            service.ids().giveUpAll();
            service.state().detach();
        });
    }

    @Override
    protected Snapshot capture() {
        return StateSnapshot.of(services.values());
    }

    @Override
    protected SavedServices read(InputStream in) throws IOException {
        return SavedServices.read(in, descriptor -> {
            @Nullable
            ReplicationAlgorithm algorithm =
                    registry.algorithm(descriptor.algorithm()).orElse(null);
            if (algorithm == null) {
                throw new IOException(missingAlgorithmReason(descriptor));
            }
            return new ReplicatedService(this, descriptor, algorithm);
        });
    }

    @Override
    protected void begin(Optional<SavedServices> restored) {
        restored.ifPresent(saved -> {
            release();
            services.clear();
            registrations.clear();
            offers.clear();
            unsent.clear();
            saved.services()
                    .forEach(service -> services.put(service.descriptor().name(), service));
        });
        registry.serve(this);
    }
}
