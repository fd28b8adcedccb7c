package org.consort.services.machine;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.OutcomeUnknownException;
import org.consort.View;
import org.consort.models.ModelStateMachine;
import org.consort.models.Responses;
import org.consort.service.ServiceInfo;
import org.consort.spi.ByteReader;
import org.consort.spi.MalformedException;
import org.consort.spi.model.Entry;
import org.consort.spi.model.Snapshot;
import org.consort.spi.model.StateMachineContext;
import org.consort.spi.replication.ReplicationAlgorithm;

/**
 * The replicated state machine of the services model. It routes each log entry to its service, and runs the services'
 * timers. Runs on the group's thread unless a method is documented otherwise.
 *
 * <p>While a replica is waiting for its turn or for a retry, the state machine ticks twice a second.
 */
final class ServicesStateMachine extends ModelStateMachine<SavedServices> {

    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long WATCH_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long REPEAT_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long TICK = 1;
    private static final long WATCH = 2;
    private static final long REPEAT = 3;
    private static final long RETRY = 4;

    private final LocalRegistry registry;
    private final Map<String, ReplicatedService> services = new ConcurrentSkipListMap<>();
    private final Departures departures = new Departures(this);
    private final CallRouter router;
    private final ServiceMemory memory;
    private final Map<String, LocalReplica> localReplicas = new HashMap<>();
    private final Set<LocalReplica> ticking = new LinkedHashSet<>();
    private final Set<RegisteredObject> busy = new LinkedHashSet<>();
    private final Set<ReplicatedService> backlogged = new LinkedHashSet<>();
    private final Set<CallRetries> retrying = new LinkedHashSet<>();

    /**
     * The timeout tasks of callers that wait for results. All timeouts have the same length, so the oldest task is due
     * first.
     */
    private final Deque<Runnable> repeatTimeouts = new ArrayDeque<>();

    private Optional<View> view = Optional.empty();
    private List<MemberId> present = List.of();
    private long index;
    private OptionalLong updateIndex = OptionalLong.empty();
    private final AtomicBoolean notificationScheduled = new AtomicBoolean();
    private volatile boolean joined;
    private volatile int level;
    private boolean isTickScheduled;

    ServicesStateMachine(StateMachineContext context, LocalRegistry registry) {
        super(context, registry.counters());
        this.registry = registry;
        this.router = new CallRouter(this, registry);
        this.memory = new ServiceMemory(context.memory());
    }

    ServiceCounters counters() {
        return registry.counters();
    }

    ServiceMemory memory() {
        return memory;
    }

    Departures departures() {
        return departures;
    }

    /** Returns the router for this node's calls. May be called on any thread. */
    CallRouter router() {
        return router;
    }

    /** Returns the group's version level of this model; see {@link Levels}. May be called on any thread. */
    int level() {
        return level;
    }

    @Override
    public void levelChanged(int raised) {
        level = raised;
        services.values().forEach(service -> service.releases().levelChanged());
        if (joined) {
            context().execute(() -> registry.names().forEach(this::changed));
        }
    }

    View view() {
        return view.orElseThrow();
    }

    /** Returns the members of the current view. */
    List<MemberId> present() {
        return present;
    }

    boolean isMember() {
        return serves() && present.contains(self());
    }

    /** Index of the last log event. */
    long index() {
        return index;
    }

    Optional<RegisteredObject> registered(String name) {
        return registry.registered(name);
    }

    /** Returns the service with this name, if it exists. May be called on any thread. */
    Optional<ReplicatedService> service(String name) {
        return Optional.ofNullable(services.get(name));
    }

    Collection<ReplicatedService> services() {
        return services.values();
    }

    LocalReplica localReplica(String name) {
        return localReplicas.computeIfAbsent(name, key -> new LocalReplica(this, key));
    }

    /** Returns the current services as the public API presents them. May be called on any thread. */
    Map<String, ServiceInfo> list() {
        Map<String, ServiceInfo> list = new TreeMap<>();
        services.forEach((name, service) -> list.put(name, service.info()));
        return list;
    }

    /**
     * Returns the name of the encoding of a service's requests, or empty if the service does not exist at this member.
     * May be called on any thread.
     */
    Optional<String> encoding(String service) {
        return service(service)
                .map(replicatedService -> replicatedService.descriptor().encoding());
    }

    @Override
    protected ByteBuffer execute(Entry entry, ByteReader in) {
        registry.reaches(this, entry);
        index = entry.index();
        int kind = in.getByte();
        switch (kind) {
            case EntryCodec.CALL, EntryCodec.CALL_ONCE, EntryCodec.STAMPED_CALL ->
                call(entry, CallEntry.read(kind, in));
            case EntryCodec.ANSWER ->
                service(in.getText(Limits.NAME_BYTES))
                        .ifPresent(
                                service -> service.readers().answered(in.getLong(), in.getRest(Limits.RESULT_BYTES)));
            case EntryCodec.PROMOTE -> promote(entry, in.getText(Limits.NAME_BYTES), in.getLong());
            case EntryCodec.RESULT ->
                service(in.getText(Limits.NAME_BYTES))
                        .ifPresent(service -> service.published(in.getLong(), in.getRest(Limits.RESULT_BYTES)));
            case EntryCodec.REPLICATE -> replicate(entry.sender(), ReplicaRequest.read(in));
            case EntryCodec.SERVE, EntryCodec.RETIRE, EntryCodec.STAND_BY, EntryCodec.ACCEPT_RELEASE ->
                changeRole(entry.sender(), kind, in);
            case EntryCodec.REMOVE -> remove(entry, in.getText(Limits.NAME_BYTES), in.getLong());
            case EntryCodec.CHECKPOINT -> checkpoint(entry, in.getText(Limits.NAME_BYTES), in.getLong());
            case EntryCodec.LEAVE -> {
                boolean blocksGroup = in.getFlag();
                if (present.contains(entry.sender())) {
                    departures.announced(entry.sender(), blocksGroup);
                }
            }
            case EntryCodec.REPLICA_MESSAGE,
                    EntryCodec.VOTES,
                    EntryCodec.CHUNK,
                    EntryCodec.CHECKPOINT_FAILED,
                    EntryCodec.SIZE -> {
                Optional<ReplicatedService> service = service(in.getText(Limits.NAME_BYTES));
                long generation = in.getLong();
                service.filter(found -> found.generation() == generation)
                        .ifPresent(found -> fromReplica(found, entry.sender(), kind, in));
            }
            default -> throw new MalformedException("an entry of an unknown kind");
        }
        checkBacklogs();
        return NOTHING;
    }

    /** Lets the callers of backlogged services continue. Call it after each event that changes the replicated state. */
    private void checkBacklogs() {
        if (!backlogged.isEmpty()) {
            backlogged.removeIf(service -> !service.admission().checkBacklog());
        }
    }

    private void fromReplica(ReplicatedService service, MemberId sender, int kind, ByteReader in) {
        if (kind == EntryCodec.REPLICA_MESSAGE) {
            service.onReplicaMessage(sender, in, index);
            return;
        } else if (kind == EntryCodec.VOTES) {
            service.voted(sender, in.getList(Limits.UNCONFIRMED_CALLS, Vote::read));
            return;
        } else if (kind == EntryCodec.SIZE) {
            service.checkpoints().measured(in.getLong(), in.getCounter());
            return;
        }
        Optional<LocalReplica> own = Optional.of(localReplica(service.name())).filter(local -> sender.equals(self()));
        own.ifPresent(LocalReplica::checkpointEntryOrdered);
        if (kind == EntryCodec.CHUNK) {
            service.checkpoints().chunk(sender, CheckpointChunk.read(in));
        } else {
            own.ifPresent(local -> local.conditions().failureReported());
            service.checkpoints().failed(sender, in.getText(4 * Limits.REASON_CHARS), in.getCounter());
        }
    }

    private void changeRole(MemberId sender, int kind, ByteReader in) {
        String name = in.getText(Limits.NAME_BYTES);
        Optional<ReplicatedService> service = service(name);
        service.ifPresent(found -> {
            switch (kind) {
                case EntryCodec.SERVE -> found.serve(sender, in.getLong(), in.getFlag(), index);
                case EntryCodec.RETIRE -> found.retire(sender, Retirement.read(in), index);
                case EntryCodec.STAND_BY -> found.releases().standBy(sender, index);
                default -> found.releases().accept(sender);
            }
        });
        if (sender.equals(self())) {
            localReplica(name).ordered();
        }
        service.ifPresent(ReplicatedService::settle);
        service.ifPresentOrElse(this::removeIfEnded, () -> changed(name));
    }

    @Override
    protected ByteBuffer malformed(String why) {
        return Responses.notExecuted(Outcome.Reason.REFUSED, "the entry is invalid: " + why);
    }

    private void remove(Entry entry, String name, long token) {
        Optional<PendingCall> caller = router.caller(entry, token);
        ReplicatedService service = services.get(name);
        if (service == null) {
            router.refuse(
                    caller,
                    token,
                    new EntryCodec.Refusal(Outcome.Reason.NO_SUCH_TARGET, "there is no service '" + name + "'"));
        } else if (!service.replicas().isEmpty()) {
            List<MemberId> users =
                    service.replicas().all().stream().map(Replica::member).toList();
            router.refuse(
                    caller,
                    token,
                    new EntryCodec.Refusal(
                            Outcome.Reason.REFUSED,
                            "service '" + name + "' has objects on " + users + ": close their registrations first"));
        } else {
            remove(service, "service '" + name + "' was removed");
            changed(name);
            caller.ifPresent(waiting -> router.answer(waiting, new byte[0]));
        }
    }

    private void remove(ReplicatedService service, String why) {
        service.end(why);
        service.checkpoints().releaseMemory();
        services.remove(service.name());
        backlogged.remove(service);
        localReplica(service.name()).conditions().clearState();
        notifyListeners();
    }

    /**
     * Removes a service that has no replicas left, if it is an endpoint or if its creator never saved a state. An
     * endpoint's name is specific to one run of one OSGi framework, so the service would otherwise stay forever.
     */
    private void removeIfEnded(ReplicatedService service) {
        if (service.canBeCreated()
                && (service.descriptor().stateful() || service.descriptor().isEndpoint())) {
            remove(service, "the service was withdrawn");
            changed(service.name());
        }
    }

    private void call(Entry entry, CallEntry call) {
        Optional<PendingCall> caller = router.caller(entry, call.token());
        ReplicatedService service = services.get(call.service());
        if (service == null) {
            router.refuse(caller, call.token(), noSuchService(call.service()));
            return;
        }
        service.admission()
                .ordered(entry.sender(), call, caller)
                .ifPresent(why -> router.refuse(caller, call.token(), why));
        if (service.admission().checkBacklog()) {
            backlogged.add(service);
        }
    }

    private void promote(Entry entry, String name, long token) {
        Optional<PendingCall> caller = router.caller(entry, token);
        ReplicatedService service = services.get(name);
        Optional<EntryCodec.Refusal> refusal = service == null
                ? Optional.of(noSuchService(name))
                : service.releases()
                        .promote(entry.sender())
                        .map(why -> new EntryCodec.Refusal(Outcome.Reason.REFUSED, "service '" + name + "': " + why));
        service(name).ifPresent(ReplicatedService::settle);
        refusal.ifPresentOrElse(
                why -> router.refuse(caller, token, why),
                () -> caller.ifPresent(waiting -> router.answer(waiting, new byte[0])));
    }

    private void checkpoint(Entry entry, String name, long token) {
        Optional<PendingCall> caller = router.caller(entry, token);
        service(name)
                .ifPresentOrElse(
                        service -> service.checkpoints().requestForUser(caller),
                        () -> router.refuse(caller, token, noSuchService(name)));
    }

    private static EntryCodec.Refusal noSuchService(String service) {
        return new EntryCodec.Refusal(
                Outcome.Reason.NO_SUCH_TARGET,
                ServiceDescriptor.namesEndpoint(service)
                        ? "service '" + service + "' was withdrawn, or its node has left the group"
                        : "no member of the group has ever had a service '" + service + "'");
    }

    private void replicate(MemberId member, ReplicaRequest request) {
        String name = request.descriptor().name();
        if (registry.algorithm(request.descriptor().algorithm()).isEmpty()) {
            context().eject(self(), missingAlgorithmReason(request.descriptor()));
            return;
        }
        Optional<String> refusal;
        if (!services.containsKey(name) && services.size() >= Limits.SERVICES) {
            refusal = Optional.of("the group already has the maximum of " + Limits.SERVICES
                    + " services: use another group for more");
        } else {
            refusal = service(name)
                    .filter(known -> !known.canBeCreated())
                    .orElseGet(() -> create(member, request.descriptor()))
                    .replicate(member, request, index);
        }
        if (member.equals(self())) {
            localReplica(name).ordered();
            refusal.ifPresent(localReplica(name)::refused);
        }
        service(name).ifPresentOrElse(ReplicatedService::settle, () -> changed(name));
    }

    private ReplicatedService create(MemberId creator, ServiceDescriptor descriptor) {
        long history = ServiceOperation.history(creator.incarnation(), index, NOTHING);
        ReplicatedService service = new ReplicatedService(this, descriptor, index, new ServiceState(history));
        service(descriptor.name()).ifPresent(old -> {
            remove(old, "all members that knew the result of the call are gone");
            service.inheritIds(old);
        });
        services.put(descriptor.name(), service);
        counters().created.increment();
        return service;
    }

    private String missingAlgorithmReason(ServiceDescriptor descriptor) {
        return "service '" + descriptor.name() + "' is replicated by '" + descriptor.algorithm()
                + "', which isn't installed on this node: install it; installed algorithms: " + registry.algorithms();
    }

    /** Returns the replication algorithm with the given name. The algorithm must be installed. */
    ReplicationAlgorithm algorithm(String name) {
        return registry.algorithm(name).orElseThrow();
    }

    @Override
    public void viewChanged(View next) {
        enter();
        registry.reaches(this, next);
        registry.callers().viewChanged(next);
        boolean joins = !isMember();
        // A machine's first view may be older than its state.
        index = Math.max(index, next.index());
        view = Optional.of(next);
        present = next.members().stream().map(Member::id).toList();
        Set<MemberId> leaving = departures.save().keySet();
        departures.viewChanged();
        services.values().forEach(service -> service.viewChanged(leaving));
        services.values().forEach(this::removeIfEnded);
        departures.check();
        checkBacklogs();
        if (joins) {
            registry.names().forEach(this::changed);
        }
        if (joins && isMember()) {
            // Defer this work, because the member's submissions are accepted only after this view has been applied.
            context().execute(() -> {
                joined = true;
                List.copyOf(localReplicas.keySet()).stream().sorted().forEach(this::changed);
                notifyListeners();
            });
        }
    }

    @Override
    public void alarm(long token) {
        enter();
        if (token == REPEAT) {
            Optional.ofNullable(repeatTimeouts.poll()).ifPresent(Runnable::run);
        } else if (token == RETRY) {
            List<CallRetries> due = List.copyOf(retrying);
            retrying.clear();
            due.forEach(CallRetries::retry);
        } else if (token == WATCH) {
            checkRunningCalls();
        } else {
            isTickScheduled = false;
            List<LocalReplica> due = List.copyOf(ticking);
            ticking.clear();
            due.forEach(LocalReplica::tick);
            if (departures.tick()) {
                scheduleTick();
            }
        }
    }

    /** Calls {@link CallRetries#retry} soon. */
    void retryLater(CallRetries calls) {
        if (retrying.add(calls) && retrying.size() == 1) {
            context().callAfter(RETRY_NANOS, RETRY);
        }
    }

    /** Checks an object for a stalled call once a second, until the object is idle. */
    void watch(RegisteredObject object) {
        if (busy.add(object) && busy.size() == 1) {
            context().callAfter(WATCH_NANOS, WATCH);
        }
    }

    private void checkRunningCalls() {
        for (RegisteredObject object : List.copyOf(busy)) {
            Optional<RunningCall> running = object.invoker().running();
            running.ifPresent(call -> call.tick(caller -> timeOut(caller, call)));
            String stall = running.filter(call -> call.isOverdue() && !object.isClosed())
                    .map(RunningCall::why)
                    .orElse("");
            Optional.ofNullable(localReplicas.get(object.name())).ifPresent(local -> local.stalled(stall));
        }
        busy.removeIf(object ->
                object.executor().size() == 0 && object.invoker().running().isEmpty());
        if (!busy.isEmpty()) {
            context().callAfter(WATCH_NANOS, WATCH);
        }
    }

    private void timeOut(PendingCall caller, RunningCall stalled) {
        router.fail(
                caller,
                new OutcomeUnknownException(
                        "service '" + caller.service() + "' did not answer in time; " + stalled.why()));
    }

    /** Calls {@link LocalReplica#tick} within half a second. */
    void tickLater(LocalReplica replica) {
        ticking.add(replica);
        scheduleTick();
    }

    void scheduleTick() {
        if (!isTickScheduled) {
            isTickScheduled = true;
            context().callAfter(TICK_NANOS, TICK);
        }
    }

    /**
     * Reconciles the local replica of a service, for example after an object was registered under this name or its
     * registration was closed.
     */
    void changed(String name) {
        if (serves()) {
            LocalReplica replica = localReplica(name);
            replica.reconcile();
            if (replica.isUnused()) {
                replica.conditions().showStall("");
                localReplicas.remove(name);
                ticking.remove(replica);
            }
        }
    }

    /** Schedules a timeout task to run in five seconds. The task ends a wait for a result that may never arrive. */
    void limitWait(Runnable giveUp) {
        repeatTimeouts.add(giveUp);
        context().callAfter(REPEAT_NANOS, REPEAT);
    }

    /**
     * Returns true once this member is in the group, so that its calls are accepted. Listeners are not notified until
     * then. May be called on any thread.
     */
    boolean hasJoined() {
        return joined;
    }

    /**
     * Schedules a notification of the listeners after the services or their replicas have changed. Notifications are
     * coalesced: listeners receive only the latest state at the time they are called.
     */
    void notifyListeners() {
        if (joined && !notificationScheduled.getAndSet(true)) {
            context().callback(() -> {
                notificationScheduled.set(false);
                registry.notifyListeners(this);
            });
        }
    }

    /**
     * Makes each {@code active} object write a checkpoint before the model is updated, because a user may close an
     * object while no version of the model is running to save it. See {@link AttachedObject#owesCheckpoint}.
     */
    @Override
    public void prepareToUpdate() {
        updateIndex = OptionalLong.of(index);
        services.values().forEach(service -> service.local().advanceCheckpoint());
    }

    /** The index of the last log event before an update of this model began; empty if there is no update. */
    OptionalLong updateIndex() {
        return updateIndex;
    }

    @Override
    public boolean isAwaited() {
        return services.values().stream().anyMatch(ReplicatedService::isAwaited);
    }

    @Override
    public CompletableFuture<?> prepareToLeave() {
        boolean answersReads = registry.names().stream()
                .flatMap(name -> registry.registered(name).stream())
                .anyMatch(object -> object.methods().hasReadOnly());
        boolean isConcerned = services.values().stream()
                .anyMatch(service -> service.descriptor().replaysCalls()
                        || service.info().replicas().stream()
                                .anyMatch(each -> each.role() == ServiceInfo.Role.STANDBY));
        if (!answersReads && !isConcerned) {
            return CompletableFuture.completedFuture(true);
        }
        context().execute(() -> {
            departures.request();
            scheduleTick();
        });
        return departures.mayLeave();
    }

    @Override
    public void stop() {
        release();
        router.stop();
        departures.stop();
    }

    private void release() {
        services.values()
                .forEach(service -> service.end("this member stopped before the result of the call was known"));
        localReplicas.values().forEach(LocalReplica::detach);
    }

    @Override
    protected Snapshot capture() {
        return StateSnapshot.of(level, index, services.values(), departures.save());
    }

    @Override
    protected SavedServices read(InputStream in) throws IOException {
        return SavedServices.read(in, (descriptor, generation, state) -> {
            if (registry.algorithm(descriptor.algorithm()).isEmpty()) {
                throw new IOException(missingAlgorithmReason(descriptor));
            }
            return new ReplicatedService(this, descriptor, generation, state);
        });
    }

    @Override
    protected void begin(Optional<SavedServices> restored) {
        restored.ifPresent(saved -> {
            release();
            services.values().forEach(service -> service.checkpoints().releaseMemory());
            services.clear();
            localReplicas.clear();
            ticking.clear();
            backlogged.clear();
            index = saved.index();
            departures.restore(saved.leaving());
            saved.services().forEach(service -> services.put(service.name(), service));
            levelChanged(level);
        });
        memory.charge(0);
        registry.serve(this);
    }
}
