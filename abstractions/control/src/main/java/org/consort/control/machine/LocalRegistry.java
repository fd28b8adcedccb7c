package org.consort.control.machine;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.consort.Outcome;
import org.consort.PlainText;
import org.consort.Registration;
import org.consort.control.Decision;
import org.consort.control.DecisionFunction;
import org.consort.control.Handler;
import org.consort.models.ModelRegistry;
import org.consort.models.PendingCallers;
import org.consort.spi.Blocking;
import org.consort.spi.ThreadRole;
import org.consort.spi.model.AwaitedRegistration;

/**
 * Holds the local state that one node keeps for a group across its state machines: the registered handlers and rules,
 * the callers that wait for changes, and the order in which user code runs. Thread-safe.
 */
final class LocalRegistry extends ModelRegistry<ControlStateMachine, ControlCounters> {

    private static final long CLOSE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final HandlerExecutor executor = new HandlerExecutor();
    private final Map<String, RegisteredHandler> handlers = new ConcurrentHashMap<>();
    private final Map<String, DecisionFunction> decisionFunctions = new ConcurrentHashMap<>();
    private final PendingCallers<CompletableFuture<Outcome<Decision>>> callers = new PendingCallers<>();

    /**
     * For each change type, a future that completes when its most recent rollbacks have run. All versions of this
     * bundle share this map, because they do not share the executor that would otherwise order the calls.
     */
    private volatile Map<String, Object> rollbacks = new ConcurrentHashMap<>();

    LocalRegistry() {
        super(new ControlCounters());
    }

    /**
     * Detaches the replaced state machine from the handlers. The next state machine takes over the registered handlers,
     * and is notified of later registrations.
     */
    @Override
    protected void replaced(ControlStateMachine machine) {
        machine.handlers().supersede();
    }

    /**
     * Returns the executor that all state machines share, so that a handler receives the calls of a new state machine
     * only after the calls of the previous one.
     */
    HandlerExecutor executor() {
        return executor;
    }

    void share(Map<String, Object> shared) {
        rollbacks = shared;
    }

    void rollsBack(String type, CompletableFuture<?> done) {
        rollbacks.put(type, done);
    }

    /**
     * Returns a future that completes when the type's earlier handlers have rolled back the changes that they had
     * prepared.
     */
    CompletableFuture<?> rolledBack(String type) {
        return (CompletableFuture<?>) rollbacks.getOrDefault(type, HandlerExecutor.NOW);
    }

    /** See {@link org.consort.control.Control#register(String, Handler)}. */
    Registration register(String type, Handler handler) {
        Set<String> types = new HashSet<>(handlers.keySet());
        serving().ifPresent(machine -> types.addAll(machine.handlers().types()));
        if (types.add(type) && types.size() > Limits.TYPES) {
            throw new IllegalStateException(HandlerRegistry.whyNoRoom(type));
        }
        RegisteredHandler registered = RegisteredHandler.of(type, handler);
        if (handlers.putIfAbsent(type, registered) != null) {
            throw new IllegalStateException(
                    "change type '" + PlainText.line(type) + "' already has a handler; close its registration first");
        }
        // Notify after the handler is in the map: a state machine that starts to serve in between finds it there, and
        // attaching it twice does no harm.
        serving().ifPresent(machine -> machine.handlers().registrationChanged(type));
        return new AwaitedRegistration(() -> close(registered), registered.released());
    }

    private void close(RegisteredHandler registered) {
        String type = registered.type();
        if (handlers.remove(type, registered)) {
            serving()
                    .<CompletableFuture<?>>map(machine -> machine.handlers().closed(type))
                    .orElse(HandlerExecutor.NOW)
                    .thenRun(() -> registered.released().complete(true));
        }
        // Do not wait if close() is called on the group's thread or by the handler itself, because that would deadlock.
        if (!ThreadRole.EVENT_LOOP.isCurrent() && !executor.isInStepOf(type)) {
            Blocking.awaitUninterruptibly(registered.released(), CLOSE_NANOS);
            registered.released().complete(true);
        }
    }

    /** See {@link org.consort.control.Control#register(String, org.consort.control.DecisionFunction)}. */
    Registration register(String rule, DecisionFunction decisionFunction) {
        if (decisionFunctions.putIfAbsent(rule, decisionFunction) != null) {
            throw new IllegalStateException("rule '" + rule + "' is already registered; close its registration first");
        }
        return () -> decisionFunctions.remove(rule, decisionFunction);
    }

    Optional<Handler> handler(String type) {
        return registered(type).map(RegisteredHandler::handler);
    }

    Optional<RegisteredHandler> registered(String type) {
        return Optional.ofNullable(handlers.get(type));
    }

    Collection<RegisteredHandler> handlers() {
        return List.copyOf(handlers.values());
    }

    boolean has(RegisteredHandler registered) {
        return registered.equals(handlers.get(registered.type()));
    }

    Optional<DecisionFunction> decisionFunction(String name) {
        return Optional.ofNullable(decisionFunctions.get(name));
    }

    /** Returns the local callers that are waiting for the decision on a change that they submitted. */
    PendingCallers<CompletableFuture<Outcome<Decision>>> callers() {
        return callers;
    }
}
