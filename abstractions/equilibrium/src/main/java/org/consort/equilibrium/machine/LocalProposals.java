package org.consort.equilibrium.machine;

import java.util.AbstractMap.SimpleImmutableEntry;
import java.util.Map;
import java.util.Map.Entry;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.consort.equilibrium.AgreementKind;
import org.consort.equilibrium.MaxMap;

/**
 * The proposals of this node by agreement, over all incarnations of its member: the last number, or the join of
 * everything that was proposed. They outlive the bundle, so they use none of its classes. Thread-safe.
 */
final class LocalProposals {

    /** The kind and value of each proposal. Proposing the same value again creates another object. */
    private volatile Map<String, Entry<AgreementKind<?>, Object>> all = new ConcurrentHashMap<>();
    /**
     * Those that the state machine had taken at its last snapshot, with which the next version of the bundle starts.
     */
    private volatile Map<String, Entry<AgreementKind<?>, Object>> saved = new ConcurrentHashMap<>();

    private final Map<String, Entry<AgreementKind<?>, Object>> taken = new ConcurrentHashMap<>();
    private final Set<String> fresh = ConcurrentHashMap.newKeySet();

    /** Continues with the proposals of earlier versions of the bundle. */
    @SuppressWarnings("unchecked")
    void attach(Map<String, Object> shared) {
        all = (Map<String, Entry<AgreementKind<?>, Object>>) shared.computeIfAbsent("proposals", key -> all);
        saved = (Map<String, Entry<AgreementKind<?>, Object>>) shared.computeIfAbsent("saved", key -> saved);
    }

    /** The state machine has taken a snapshot. Group's thread. */
    void captured() {

        saved.putAll(taken);
    }

    /**
     * Adds a proposal.
     *
     * @param check throws if the resulting proposal is not possible; nothing has changed then
     * @return false if an earlier proposal was not taken yet: whoever takes that one takes this one too
     */
    boolean add(String name, AgreementKind<?> kind, Object value, Consumer<Object> check) {
        all.compute(name, (n, before) -> {
            boolean adds =
                    kind instanceof MaxMap && before != null && before.getKey().equals(kind);
            Object next = adds ? joined((Map<?, ?>) before.getValue(), (Map<?, ?>) value) : value;
            check.accept(next);
            return new SimpleImmutableEntry<>(kind, next);
        });
        return fresh.add(name);
    }

    private static Map<String, Long> joined(Map<?, ?> before, Map<?, ?> more) {
        Map<String, Long> all = new TreeMap<>();
        before.forEach((name, number) -> all.put((String) name, (Long) number));
        more.forEach((name, number) -> all.merge((String) name, (Long) number, Math::max));
        return all;
    }

    /** The proposal, if it has changed since it was taken last. */
    @SuppressWarnings("ReferenceEquality") // an equal proposal can move a midpoint again
    Optional<Object> takeFresh(String name, AgreementKind<?> kind) {
        fresh.remove(name);
        return all.get(name) != taken.getOrDefault(name, saved.get(name)) ? take(name, kind) : Optional.empty();
    }

    /** The proposal, even if it was taken before: for a machine that does not know it yet. */
    Optional<Object> take(String name, AgreementKind<?> kind) {
        fresh.remove(name);
        return Optional.ofNullable(taken.compute(name, (key, before) -> all.get(key)))
                .filter(proposal -> proposal.getKey().equals(kind))
                .map(Entry::getValue);
    }

    /** Removes the proposal, because the agreement was dropped. */
    void remove(String name) {
        all.remove(name);
        taken.remove(name);
        saved.remove(name);
        fresh.remove(name);
    }
}
