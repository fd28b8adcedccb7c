package org.consort.equilibrium.machine;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.consort.Registration;
import org.consort.equilibrium.MoveFunction;
import org.jspecify.annotations.Nullable;

/**
 * What this node keeps when its member rejoins under a new incarnation: the current state machine, the node's proposals, its subscriptions and its
 * move functions. Thread-safe.
 */
final class LocalRegistry {

    private final AtomicReference<@Nullable EquilibriumStateMachine> serving = new AtomicReference<>();
    private final LocalProposals proposals = new LocalProposals();
    private final List<SettledSubscription> subscriptions = new CopyOnWriteArrayList<>();
    private final Map<String, MoveFunction> moveFunctions = new ConcurrentHashMap<>();
    private final EquilibriumCounters counters = new EquilibriumCounters();

    /** Makes this the current state machine, which answers reads from now on. */
    void serve(EquilibriumStateMachine machine) {
        serving.set(machine);
    }

    /** The machine that follows the log, or the last one that did; empty before the first. */
    Optional<EquilibriumStateMachine> serving() {
        return Optional.ofNullable(serving.get());
    }

    LocalProposals proposals() {
        return proposals;
    }

    List<SettledSubscription> subscriptions() {
        return subscriptions;
    }

    EquilibriumCounters counters() {
        return counters;
    }

    Optional<MoveFunction> moveFunction(String name) {
        return Optional.ofNullable(moveFunctions.get(name));
    }

    /**
     * Registers a move function.
     *
     * @throws IllegalArgumentException if one of this name is registered already
     */
    Registration add(String name, MoveFunction function) {
        if (moveFunctions.putIfAbsent(name, function) != null) {
            throw new IllegalArgumentException(
                    "there is a move function '" + name + "' already: close its registration first");
        }
        return () -> moveFunctions.remove(name, function);
    }
}
