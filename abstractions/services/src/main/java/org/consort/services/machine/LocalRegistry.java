package org.consort.services.machine;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.consort.Group;
import org.consort.Registration;
import org.consort.models.ModelRegistry;
import org.consort.models.PendingCallers;
import org.consort.models.encoding.PlainEncoding;
import org.consort.service.ServiceInfo;
import org.consort.service.ServiceSpec;
import org.consort.spi.CallbackFuture;
import org.consort.spi.replication.ReplicationAlgorithm;
import org.consort.spi.replication.ValueEncoding;
import org.consort.spi.service.ServiceInterface;

/**
 * Holds the local state that this node keeps when it rejoins under a new incarnation: the current state machine,
 * registered objects, pending calls, algorithms, encodings and listeners. Thread-safe.
 */
final class LocalRegistry extends ModelRegistry<ServicesStateMachine, ServiceCounters> {

    private final Map<String, RegisteredObject> registered = new ConcurrentHashMap<>();
    private final PendingCallers<PendingCall> callers = new PendingCallers<>();
    private final Map<String, ReplicationAlgorithm> installed = new ConcurrentHashMap<>();
    private final Map<String, ValueEncoding> encodings = new ConcurrentHashMap<>();
    private final Map<String, ReplicationAlgorithm> algorithms;
    private final Map<Thread, String> active;
    private final ValueEncoding plain = PlainEncoding.evolving(Optional.empty());
    private final List<Consumer<Map<String, ServiceInfo>>> listeners = new CopyOnWriteArrayList<>();
    private final Map<Thread, RunningCall> running = new ConcurrentHashMap<>();
    /** For each service, the {@link ObjectProgress} fields of the object that was registered last. */
    private volatile Map<String, Map<String, Object>> kept = new ConcurrentHashMap<>();

    /**
     * Creates an empty registry.
     *
     * @param algorithms the algorithms that are installed at this node, by name; the map may change
     * @param active the {@code active} services of all groups, by the thread that is running one of their methods
     */
    LocalRegistry(Map<String, ReplicationAlgorithm> algorithms, Map<Thread, String> active) {
        super(new ServiceCounters());
        this.algorithms = algorithms;
        this.active = active;
    }

    /** Takes over the objects' progress that earlier versions of the bundle have recorded. */
    @SuppressWarnings("unchecked")
    void attach(Map<String, Object> shared) {
        kept = (Map<String, Map<String, Object>>) shared.computeIfAbsent("objects", key -> kept);
    }

    ValueEncoding plain() {
        return plain;
    }

    Optional<ReplicationAlgorithm> algorithm(String name) {
        return Optional.ofNullable(installed.get(name)).or(() -> Optional.ofNullable(algorithms.get(name)));
    }

    List<String> algorithms() {
        List<String> names = new ArrayList<>(algorithms.keySet());
        names.addAll(installed.keySet());
        names.sort(null);
        return names;
    }

    Optional<ValueEncoding> encoding(String name) {
        return name.equals(plain.name()) ? Optional.of(plain) : Optional.ofNullable(encodings.get(name));
    }

    Registration install(ReplicationAlgorithm algorithm) {
        installed.put(algorithm.name(), algorithm);
        return () -> installed.remove(algorithm.name(), algorithm);
    }

    Registration install(ValueEncoding encoding) {
        encodings.put(encoding.name(), encoding);
        return () -> encodings.remove(encoding.name(), encoding);
    }

    /** See {@link org.consort.service.Services#register}. */
    Registration register(ServiceSpec<?> spec) {
        ReplicationAlgorithm algorithm = algorithm(spec.algorithm())
                .orElseThrow(() -> new IllegalArgumentException(
                        "service '" + spec.name() + "': the replication algorithm '" + spec.algorithm()
                                + "' is not installed on this node; installed algorithms: " + algorithms()));
        ValueEncoding encoding = spec.encoding().orElse(plain);
        new ServiceInterface(spec.type()).check(encoding);
        ObjectProgress progress = ObjectProgress.of(kept, spec.name(), spec.object());
        RegisteredObject object = new RegisteredObject(spec, algorithm.isActive(), encoding, running, active, progress);
        RegisteredObject present = registered.merge(spec.name(), object, (old, next) -> old);
        if (present != object && !present.replace(object)) {
            throw new IllegalStateException(
                    "service '" + spec.name() + "' already has an object on this node; close its registration first");
        }
        if (present == object) {
            kept.put(spec.name(), progress.fields());
        }
        spec.encoding().ifPresent(own -> encodings.put(own.name(), own));
        notifyMachine(spec.name());
        return () -> {
            if (present.latest() == object && present.close()) {
                registered.remove(spec.name(), present);
                kept.values().removeIf(ObjectProgress::isStale);
                if (present.object().isSupplied()) {
                    // The progress would keep that object alive.
                    kept.remove(spec.name(), progress.fields());
                }
                notifyMachine(spec.name());
            }
        };
    }

    /** See {@link org.consort.service.Services#watch}. */
    Registration watch(Consumer<Map<String, ServiceInfo>> listener) {
        listeners.add(requireNonNull(listener, "listener"));
        serving()
                .filter(ServicesStateMachine::hasJoined)
                .ifPresent(machine -> machine.context().callback(() -> listener.accept(machine.list())));
        return () -> listeners.remove(listener);
    }

    /** Passes the current list of services to the listeners. Runs on the callback thread. */
    void notifyListeners(ServicesStateMachine machine) {
        if (!listeners.isEmpty() && serving().filter(now -> now == machine).isPresent()) {
            Map<String, ServiceInfo> list = machine.list();
            // Use a separate callback for each listener, so that a failing listener does not affect the others.
            listeners.forEach(listener -> machine.context().callback(() -> listener.accept(list)));
        }
    }

    private CompletableFuture<ServiceInfo> callerFuture(CompletableFuture<ServiceInfo> live, Group group) {
        // Derive the future from one of the group's futures, so that it throws if a callback blocks on it. There may be
        // no state machine context yet from which to create such a future.
        CompletableFuture<ServiceInfo> result = group.joined().newIncompleteFuture();
        live.whenCompleteAsync(
                (info, failure) -> {
                    if (failure == null) {
                        result.complete(info);
                    } else {
                        result.completeExceptionally(failure);
                    }
                },
                live.isDone() ? Runnable::run : this::complete);
        return result;
    }

    /** The call that an object of this group is executing on the current thread. */
    Optional<RunningCall> currentCall() {
        return Optional.ofNullable(running.get(Thread.currentThread()));
    }

    /** Returns the reason why the current thread must not call the given service, or empty if it may. */
    Optional<String> whyNoCall(String called) {
        return Optional.ofNullable(active.get(Thread.currentThread()))
                .map(caller -> "service '" + caller + "' can't call service '" + called
                        + "', because each of its active replicas would repeat the call: replicate '" + caller
                        + "' with hot-standby");
    }

    private void complete(Runnable task) {
        serving().ifPresentOrElse(machine -> machine.context().complete(task), task);
    }

    private void notifyMachine(String name) {
        serving().ifPresent(machine -> machine.context().execute(() -> machine.changed(name)));
    }

    Optional<RegisteredObject> registered(String name) {
        return Optional.ofNullable(registered.get(name));
    }

    List<String> names() {
        return registered.keySet().stream().sorted().toList();
    }

    /** The calls that are on their way to the log. */
    PendingCallers<PendingCall> callers() {
        return callers;
    }

    /** Returns a future that completes on the callback thread when the registered object starts to serve. */
    CompletableFuture<ServiceInfo> live(String name, Group group) {
        return registered(name)
                .map(object -> callerFuture(object.live(), group))
                .orElseGet(() -> CallbackFuture.failed(new IllegalArgumentException(
                        "no object of service '" + name + "' is registered on this node")));
    }
}
