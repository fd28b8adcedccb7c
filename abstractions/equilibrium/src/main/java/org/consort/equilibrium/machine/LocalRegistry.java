package org.consort.equilibrium.machine;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.consort.PlainText;
import org.consort.Registration;
import org.consort.equilibrium.MoveFunction;
import org.consort.models.ModelRegistry;

/**
 * Holds the local state that this node keeps when it rejoins under a new incarnation: the current state machine, the
 * node's proposals, its subscriptions and its move functions. Thread-safe.
 */
final class LocalRegistry extends ModelRegistry<EquilibriumStateMachine, EquilibriumCounters> {

    private final LocalProposals proposals = new LocalProposals();
    private final Map<String, List<SettledSubscription>> subscriptions = new ConcurrentHashMap<>();
    private final Map<String, MoveFunction> moveFunctions = new ConcurrentHashMap<>();

    LocalRegistry() {
        super(new EquilibriumCounters());
    }

    LocalProposals proposals() {
        return proposals;
    }

    /** Returns all subscriptions, sorted by agreement name and then oldest first. */
    List<SettledSubscription> subscriptions() {
        return new TreeMap<>(subscriptions)
                .values().stream().flatMap(List::stream).toList();
    }

    /** The subscriptions to agreements of this name, the oldest first. */
    List<SettledSubscription> subscriptions(String name) {
        return subscriptions.getOrDefault(name, List.of());
    }

    void subscribe(SettledSubscription subscription) {
        subscriptions.compute(subscription.name(), (name, known) -> {
            List<SettledSubscription> more = known == null ? new CopyOnWriteArrayList<>() : known;
            more.add(subscription);
            return more;
        });
    }

    void unsubscribe(SettledSubscription subscription) {
        subscriptions.computeIfPresent(subscription.name(), (name, known) -> {
            known.remove(subscription);
            return known.isEmpty() ? null : known;
        });
    }

    Optional<MoveFunction> moveFunction(String name) {
        return Optional.ofNullable(moveFunctions.get(name));
    }

    /**
     * Registers a move function.
     *
     * @throws IllegalArgumentException if a function with this name is already registered
     */
    Registration add(String name, MoveFunction function) {
        if (moveFunctions.putIfAbsent(name, function) != null) {
            throw new IllegalArgumentException(
                    "move function '" + PlainText.line(name) + "' is already registered: close its registration first");
        }
        return () -> moveFunctions.remove(name, function);
    }
}
