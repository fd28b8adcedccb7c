package org.consort.services.machine;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.consort.service.ServiceInfo;
import org.consort.service.ServiceSpec;
import org.consort.services.release.ReleaseFingerprint;
import org.consort.spi.replication.ValueEncoding;

/**
 * An object that a user has registered. It is kept when the member rejoins and its state machine is replaced.
 * Thread-safe.
 */
final class RegisteredObject {

    private static final int AWAITING_CALLS = Limits.UNCONFIRMED_CALLS;
    private static final String SERVICE_ID = "endpoint.service.id";
    private static final String OPEN = "open";
    private static final String CLOSED = "closed";

    /** Why an object does not serve, as a message for operators. */
    record Failure(String reason, Throwable cause) {}

    private final ServiceSpec<?> spec;
    private final ServiceDescriptor descriptor;
    private final String release;
    private final InitialFields fields;
    private final Invoker invoker;
    private final SequentialExecutor executor;
    private final SequentialExecutor calls = new SequentialExecutor();
    private final ExecutedCalls executed;
    private final AtomicBoolean diverged;
    private final AtomicReference<Object> registration;
    private volatile CompletableFuture<ServiceInfo> live = new CompletableFuture<>();
    private final ServiceProperties properties;
    private final OfferedMethods methods;
    private volatile Optional<RegisteredObject> replacement = Optional.empty();
    private volatile Optional<Failure> failure = Optional.empty();
    private volatile String standbyReason = "";
    private volatile List<String> differingFields = List.of();
    private volatile boolean hasLoaded;
    private final CompletableFuture<Boolean> servedElsewhere = new CompletableFuture<>();
    private final AtomicBoolean isClosed = new AtomicBoolean();
    private volatile Supplier<Optional<ObjectExecutor.Saved>> saveAtClose = Optional::empty;
    private volatile Optional<ObjectExecutor.Saved> lastSave = Optional.empty();

    RegisteredObject(
            ServiceSpec<?> spec,
            boolean isActive,
            ValueEncoding encoding,
            Map<Thread, RunningCall> running,
            Map<Thread, String> active,
            ObjectProgress progress,
            InitialFields.Cache initialFields) {
        this.spec = spec;
        this.descriptor = new ServiceDescriptor(
                spec.name(),
                spec.algorithm(),
                encoding.name(),
                isActive,
                !spec.stateless(),
                List.of(spec.type().getName()));
        this.release = descriptor.replaysCalls()
                ? spec.release().orElseGet(() -> ReleaseFingerprint.of(spec.name(), spec.object()))
                : Releases.NONE;
        this.fields = descriptor.replaysCalls() && spec.release().isEmpty()
                ? initialFields.of(spec.object(), progress)
                : InitialFields.NONE;
        this.properties = ServiceProperties.of(spec.properties());
        this.methods = OfferedMethods.of(spec, encoding);
        this.invoker = new Invoker(spec, isActive, encoding, methods.components(), running, active);
        this.executor = new SequentialExecutor(progress);
        this.executed = new ExecutedCalls(progress);
        this.diverged = progress.field("diverged", new AtomicBoolean());
        this.registration = progress.field("registration", new AtomicReference<>(CLOSED));
        Object id = spec.properties().getOrDefault(SERVICE_ID, OPEN);
        if (!id.equals(registration.getAndSet(id))) {
            diverged.set(true);
        }
    }

    /**
     * Stops the object, and saves its last checkpoint if it needs one. The user may change the object from then on.
     * That is not so for an exported OSGi service that returns with the same ID.
     *
     * @return false if it was closed already
     */
    boolean close() {
        if (isClosed.getAndSet(true)) {
            return false;
        }
        lastSave = saveAtClose.get();
        registration.updateAndGet(id -> id.equals(OPEN) ? CLOSED : id);
        live.completeExceptionally(new IllegalStateException("its registration was closed"));
        return true;
    }

    boolean isClosed() {
        return isClosed.get();
    }

    /** Sets how {@link #close} saves the last checkpoint. */
    void onClose(Supplier<Optional<ObjectExecutor.Saved>> save) {
        saveAtClose = save;
    }

    /** Removes and returns what {@link #close} has saved. */
    Optional<ObjectExecutor.Saved> takeLastSave() {
        Optional<ObjectExecutor.Saved> taken = lastSave;
        lastSave = Optional.empty();
        return taken;
    }

    String name() {
        return spec.name();
    }

    String release() {
        return release;
    }

    InitialFields fields() {
        return fields;
    }

    /** The last difference is remembered after the other object has stopped, because the states may have diverged. */
    void noteDifferingFields(List<String> names) {
        if (!names.isEmpty()) {
            differingFields = names;
        }
    }

    List<String> differingFields() {
        return differingFields;
    }

    /** Whether the log describes this object's release and interface. */
    boolean matches(Replica role) {
        return release.equals(role.release()) && methods.equals(role.methods());
    }

    Object object() {
        return spec.object();
    }

    ServiceProperties properties() {
        return latest().properties;
    }

    /** The last registration of this object: this one, or one with other properties. */
    RegisteredObject latest() {
        return replacement.orElse(this);
    }

    /** Takes over the properties of another registration. Returns false if that differs in anything else. */
    boolean replace(RegisteredObject next) {
        boolean same = !isClosed()
                && next.object() == object()
                && next.descriptor().equals(descriptor())
                && next.release.equals(release);
        replacement = same ? Optional.of(next) : replacement;
        return same;
    }

    boolean isStateful() {
        return descriptor.stateful();
    }

    /** Whether the object can continue from where it is, without loading the checkpoint. Only a hint. */
    boolean isAt(ServiceState state) {
        return !diverged.get()
                && executed.index() >= state.forkIndex()
                && executed.isAt(state.checkpoint(), state.operations());
    }

    OfferedMethods methods() {
        return methods;
    }

    ExecutedCalls executed() {
        return executed;
    }

    /** Set if the object must load the group's state, because it has failed or the user has registered it again. */
    AtomicBoolean diverged() {
        return diverged;
    }

    Invoker invoker() {
        return invoker;
    }

    /**
     * One executor for all incarnations and bundle versions, so that a new one's operations run after those of the last
     * one.
     */
    SequentialExecutor executor() {
        return executor;
    }

    CompletableFuture<ServiceInfo> live() {
        return live;
    }

    /** The object starts again after a failure, so users can wait for it again. Group's thread. */
    void expectLive() {
        if (live.isCompletedExceptionally()) {
            live = new CompletableFuture<>();
        }
        if (isClosed()) {
            live.completeExceptionally(new IllegalStateException("its registration was closed"));
        }
    }

    /** The object serves, or stands by. Group's thread. */
    void serve(ServiceInfo info) {
        live.complete(info);
    }

    /** Another member's object serves, so calls need not wait for this object. */
    void servedElsewhere() {
        servedElsewhere.complete(true);
    }

    /** Whether a call has to wait for the object, or for the earlier calls that have waited for it. */
    boolean isAwaited() {
        return calls.size() > 0 || !live.isDone() && !servedElsewhere.isDone();
    }

    /** The object no longer has its own initial state. */
    void markLoaded() {
        hasLoaded = true;
    }

    /** Whether the object has failed after it began to follow a service, and so may be in any state. */
    boolean isStateUnknown() {
        return hasLoaded && isStateful() && failure.isPresent();
    }

    /**
     * Submits a call when this object or another object serves, or when it is certain that it won't.
     *
     * @param stopped completes when this member no longer takes part in the group
     * @return false if too many calls wait
     */
    boolean whenLive(Runnable call, CompletableFuture<?> stopped) {
        if (calls.size() >= AWAITING_CALLS) {
            return false;
        }
        calls.post(
                call,
                next -> CompletableFuture.anyOf(live, servedElsewhere, stopped)
                        .whenComplete((info, failure) -> next.run()));
        return true;
    }

    /** The last failure of the object, until the object serves again. */
    Optional<Failure> failure() {
        return failure;
    }

    /** Why the object can't serve, or which call stalls it; empty if all is well. */
    String status() {
        return failure.map(Failure::reason)
                .or(() -> invoker.running().map(RunningCall::why))
                .orElse(standbyReason);
    }

    /** @param why empty if the object does not stand by */
    void setStandbyReason(String why) {
        standbyReason = why;
    }

    /** The object has failed, or the group has refused it. Group's thread. */
    void fail(Failure why) {
        failure = Optional.of(why);
        diverged.set(true);
        Exception thrown = new IllegalStateException("service '" + name() + "': " + why.reason(), why.cause());
        if (!live.completeExceptionally(thrown)) {
            live = CompletableFuture.failedFuture(thrown);
        }
    }

    void clearFailure() {
        failure = Optional.empty();
    }

    ServiceDescriptor descriptor() {
        return descriptor;
    }
}
