package org.consort.equilibrium.machine;

import java.util.AbstractMap.SimpleImmutableEntry;
import java.util.Map;
import java.util.Map.Entry;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.consort.equilibrium.AgreementKind;
import org.consort.equilibrium.MaxMap;
import org.consort.internal.NumberMap;

/**
 * This node's proposal for each agreement, kept across all incarnations of its member. A proposal is the last proposed
 * number, or the join of all proposed maps. The data survives an update of this bundle, so it uses none of the bundle's
 * classes. Thread-safe.
 */
final class LocalProposals {

    /**
     * The kind and value of the proposal for each agreement. Proposing the same value again creates a new entry object,
     * which counts as a new proposal.
     */
    private volatile Map<String, Entry<AgreementKind<?>, Object>> all = new ConcurrentHashMap<>();
    /**
     * The proposals that the state machine had already taken when it made its last snapshot. The next version of the
     * bundle starts from that snapshot.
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

    /** Records that the proposals taken so far are contained in a snapshot. Must be called on the group's thread. */
    void captured() {
        saved.putAll(taken);
    }

    /**
     * Adds a proposal.
     *
     * @param check throws if the proposal is invalid, in which case nothing changes. If a map adds names, it receives
     *     the join with the earlier proposals, because their total size is limited
     * @return false if an earlier proposal is still waiting to be taken. A {@code MaxMap} is then merged with the
     *     earlier proposal, and any other value replaces it
     */
    boolean add(String name, AgreementKind<?> kind, Object value, Consumer<Object> check) {
        all.compute(name, (n, before) -> {
            if (!(kind instanceof MaxMap) || before == null || !before.getKey().equals(kind)) {
                check.accept(value);
                return new SimpleImmutableEntry<>(kind, value);
            }
            NumberMap earlier = LatticeElement.numbers(before.getValue());
            NumberMap next = earlier.join(LatticeElement.numbers(value));
            check.accept(next.size() > earlier.size() ? next : value);
            return new SimpleImmutableEntry<>(kind, next);
        });
        return fresh.add(name);
    }

    /** Takes the proposal for an agreement if there has been a new proposal since it was last taken. */
    @SuppressWarnings("ReferenceEquality") // compare by identity, because an equal proposal can move a midpoint again
    Optional<Object> takeFresh(String name, AgreementKind<?> kind) {
        fresh.remove(name);
        return all.get(name) != taken.getOrDefault(name, saved.get(name)) ? take(name, kind) : Optional.empty();
    }

    /**
     * Takes the proposal for an agreement even if it was taken before. Used for a state machine that does not have the
     * proposal yet.
     */
    Optional<Object> take(String name, AgreementKind<?> kind) {
        fresh.remove(name);
        return Optional.ofNullable(taken.compute(name, (key, before) -> all.get(key)))
                .filter(proposal -> proposal.getKey().equals(kind))
                .map(Entry::getValue);
    }

    /** Removes this node's proposal for the named agreement, because the agreement was dropped. */
    void remove(String name) {
        all.remove(name);
        taken.remove(name);
        saved.remove(name);
        fresh.remove(name);
    }
}
