package org.consort.services.machine;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.consort.service.ServiceInfo;
import org.consort.service.ServiceSpec;
import org.consort.spi.replication.ValueEncoding;

/**
 * An object that a user has registered. It is kept when the member rejoins and its state machine is replaced.
 * Thread-safe.
 */
final class RegisteredObject {

    private static final int AWAITING_CALLS = 1 << 10;
    private static final String SERVICE_ID = "endpoint.service.id";
    private static final String OPEN = "open";
    private static final String CLOSED = "closed";

    private final ServiceSpec<?> spec;
    private final ValueEncoding encoding;
    private final Invoker invoker;
    private final SequentialExecutor executor;
    private final SequentialExecutor calls = new SequentialExecutor();
    private final ExecutedCalls executed;
    private final AtomicBoolean diverged;
    private final AtomicReference<Object> registration;
    private volatile CompletableFuture<ServiceInfo> live = new CompletableFuture<>();
    private final ServiceProperties properties;
    private final Map<String, Integer> methods;
    private volatile Optional<RegisteredObject> replacement = Optional.empty();
    private volatile String why = "";

    RegisteredObject(
            ServiceSpec<?> spec,
            ValueEncoding encoding,
            Map<Thread, RunningCall> running,
            Map<Thread, String> active,
            ObjectProgress progress) {
        this.spec = spec;
        this.encoding = encoding;
        this.properties = ServiceProperties.of(spec.properties());
        this.invoker = new Invoker(spec, encoding, running, active);
        this.methods = !spec.stateless() && spec.algorithm().equals(ServiceSpec.ACTIVE)
                ? MethodVersions.of(spec.type(), encoding)
                : Map.of();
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
     * The user may change the object from now on. That is not so for an exported OSGi service that returns with the
     * same ID.
     */
    void close() {
        registration.updateAndGet(id -> id.equals(OPEN) ? CLOSED : id);
        live.completeExceptionally(new IllegalStateException("its registration was closed"));
    }

    String name() {
        return spec.name();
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
        boolean same = next.object() == object() && next.descriptor().equals(descriptor());
        replacement = same ? Optional.of(next) : replacement;
        return same;
    }

    Map<String, Integer> methods() {
        return methods;
    }

    ExecutedCalls executed() {
        return executed;
    }

    /**
     * Set if the member is ejected for this object's results, or the user registers it again. The object must then load
     * the group's state.
     */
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

    /** The service has a state again, so users can wait for the object again. Group's thread. */
    void expectLive() {
        if (why.isEmpty() && live.isCompletedExceptionally()) {
            live = new CompletableFuture<>();
        }
    }

    /** Whether calls wait for the object. Later ones must not overtake them. */
    boolean isAwaited() {
        return calls.size() > 0;
    }

    /**
     * Submits a call when the object serves, or when it is certain that it won't.
     *
     * @param stopped completes when this member no longer takes part in the group
     * @return false if too many calls wait
     */
    boolean whenLive(Runnable call, CompletableFuture<?> stopped) {
        if (calls.size() >= AWAITING_CALLS) {
            return false;
        }
        calls.post(call, next -> CompletableFuture.anyOf(live, stopped).whenComplete((info, failure) -> next.run()));
        return true;
    }

    /** Why the object can't serve; empty if it can. */
    String why() {
        return why;
    }

    /** Why the object can't serve, or which call stalls it; empty if all is well. */
    String status() {
        return why.isEmpty() ? invoker.running().map(RunningCall::why).orElse("") : why;
    }

    /** The object has failed, or the group has refused it. It must be registered again. */
    void refuse(String reason) {
        why = reason;
    }

    ServiceDescriptor descriptor() {
        return new ServiceDescriptor(
                spec.name(),
                spec.algorithm(),
                encoding.name(),
                !spec.stateless(),
                spec.onMismatch() == ServiceSpec.MismatchPolicy.EJECT,
                List.of(spec.type().getName()));
    }
}
