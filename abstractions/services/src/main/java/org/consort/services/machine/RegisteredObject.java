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
    private final ServiceObject object;
    private final Invoker invoker;
    private final Optional<Endpoint> endpoint;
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
            ObjectProgress progress) {
        this.spec = spec;
        this.descriptor = new ServiceDescriptor(
                spec.name(),
                spec.algorithm(),
                encoding.name(),
                isActive,
                !spec.stateless(),
                List.of(spec.type().getName()));
        this.release = spec.stateless() ? Releases.NONE : spec.release().orElseGet(this::fingerprint);
        this.fields = descriptor.replaysCalls() && spec.release().isEmpty()
                ? InitialFields.of(spec.object())
                : InitialFields.NONE;
        this.properties = ServiceProperties.of(spec.properties());
        this.methods = OfferedMethods.of(spec, encoding);
        this.object = new ServiceObject(
                spec,
                progress,
                descriptor.replaysCalls()
                        ? ". If this release has executed calls, roll out the correction with release(\"" + release
                                + "\")"
                        : "");
        this.invoker = new Invoker(spec, object, isActive, encoding, methods.components(), running, active);
        this.endpoint = spec.executor().map(threads -> new Endpoint(invoker, threads, isClosed::get));
        this.executor = new SequentialExecutor(progress);
        this.executed = new ExecutedCalls(progress);
        this.diverged = progress.field("diverged", new AtomicBoolean());
        this.registration = progress.field("registration", new AtomicReference<>(CLOSED));
        Object id = spec.properties().getOrDefault(SERVICE_ID, OPEN);
        if (!id.equals(registration.getAndSet(id))) {
            diverged.set(true);
        }
    }

    private String fingerprint() {
        return descriptor.isActive()
                ? ReleaseFingerprint.of(spec.name(), spec.object())
                : ReleaseFingerprint.ofCode(spec.name(), spec.object());
    }

    /**
     * Stops the object, and saves its final checkpoint if it needs one. The user may modify the object afterwards, so a
     * later registration reloads its state. The exception is an exported OSGi service that is registered again with the
     * same ID, which is assumed to be unchanged.
     *
     * @return false if the registration was already closed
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

    /** Sets the function that {@link #close} calls to save the object's last checkpoint. */
    void onClose(Supplier<Optional<ObjectExecutor.Saved>> save) {
        saveAtClose = save;
    }

    /** Removes and returns the checkpoint that {@link #close} has saved, if any. */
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

    /** Returns true if the replica recorded in the log has this object's release and interface. */
    boolean matches(Replica role) {
        return (release.equals(role.release()) || role.release().equals(Releases.NONE))
                && methods.equals(role.methods());
    }

    ServiceObject object() {
        return object;
    }

    /** Returns the endpoint that executes this object's calls concurrently, if the object has an executor. */
    Optional<Endpoint> endpoint() {
        return endpoint;
    }

    /** Returns true if the object is still executing a call that has stalled. */
    boolean isStalled() {
        return invoker.running().filter(RunningCall::isStalled).isPresent();
    }

    boolean hangs() {
        return invoker.running().filter(RunningCall::hangs).isPresent();
    }

    ServiceProperties properties() {
        return latest().properties;
    }

    /**
     * Returns the latest registration of this object, which is either this registration or a replacement with other
     * properties.
     */
    RegisteredObject latest() {
        return replacement.orElse(this);
    }

    /**
     * Adopts the properties of another registration of the same object. Returns false if that registration differs in
     * anything but its properties.
     */
    boolean replace(RegisteredObject next) {
        boolean same = !isClosed()
                && next.spec.object() == spec.object()
                && next.descriptor().equals(descriptor())
                && next.release.equals(release);
        replacement = same ? Optional.of(next) : replacement;
        return same;
    }

    boolean isStateful() {
        return descriptor.stateful();
    }

    /**
     * Returns true if the object can continue from its current state without loading the checkpoint. The answer is only
     * a hint, because it may be out of date.
     */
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

    /**
     * Returns the flag that is set if the object must reload the group's state, because it has failed or the user has
     * registered it again.
     */
    AtomicBoolean diverged() {
        return diverged;
    }

    Invoker invoker() {
        return invoker;
    }

    /**
     * Returns the object's executor. All incarnations and bundle versions share it, so that the operations of a new
     * state machine run after those of the previous one.
     */
    SequentialExecutor executor() {
        return executor;
    }

    CompletableFuture<ServiceInfo> live() {
        return live;
    }

    /**
     * Replaces a failed {@code live} future, so that users can wait for the object again when it restarts after a
     * failure. Must be called on the group's thread.
     */
    void expectLive() {
        if (live.isCompletedExceptionally()) {
            live = new CompletableFuture<>();
        }
        if (isClosed()) {
            live.completeExceptionally(new IllegalStateException("its registration was closed"));
        }
    }

    /**
     * Completes the {@code live} future, because the object now serves or stands by. Must be called on the group's
     * thread.
     */
    void serve(ServiceInfo info) {
        live.complete(info);
    }

    /** Records that another member's object serves, so that calls need not wait for this object. */
    void servedElsewhere() {
        servedElsewhere.complete(true);
    }

    /**
     * Returns true if a new call has to wait, either for this object to serve or behind earlier calls that are still
     * queued.
     */
    boolean isAwaited() {
        return calls.size() > 0 || !live.isDone() && !servedElsewhere.isDone();
    }

    /**
     * Records that the object has begun to load the service's state, so that it no longer has its own initial state.
     */
    void markLoaded() {
        hasLoaded = true;
    }

    /** Whether the object has failed after it began to follow a service, and so may be in any state. */
    boolean isStateUnknown() {
        return hasLoaded && isStateful() && failure.isPresent();
    }

    /**
     * Submits a call once this object or another member's object serves, or once it is certain that this object will
     * not serve.
     *
     * @param stopped completes when this member no longer takes part in the group
     * @return false if too many calls are already waiting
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

    /** Returns the last failure of the object. It is cleared when the object serves again. */
    Optional<Failure> failure() {
        return failure;
    }

    /**
     * Returns a message that explains why the object cannot serve, which call stalls it, or why it stands by. Returns
     * an empty string if there is no problem.
     */
    String status() {
        return failure.map(Failure::reason)
                .or(() -> invoker.running().map(RunningCall::why))
                .orElse(standbyReason);
    }

    /**
     * Sets the reason why the object stands by.
     *
     * @param why the reason, or an empty string if the object does not stand by
     */
    void setStandbyReason(String why) {
        standbyReason = why;
    }

    /**
     * Records that the object has failed or that the group has refused it, and fails the {@code live} future. Must be
     * called on the group's thread.
     */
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
