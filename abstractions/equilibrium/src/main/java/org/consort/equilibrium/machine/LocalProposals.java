package org.consort.equilibrium.machine;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.consort.equilibrium.AgreementKind;
import org.consort.equilibrium.MaxMap;

/**
 * The proposals of this node by agreement, over all incarnations of its member: the last number, or the join of everything that was proposed.
 * Thread-safe.
 */
final class LocalProposals {

    private record Proposal(AgreementKind<?> kind, Object value) {}

    private final Map<String, Proposal> all = new ConcurrentHashMap<>();
    private final Set<String> fresh = ConcurrentHashMap.newKeySet();

    /**
     * Adds a proposal.
     *
     * @param check throws if the resulting proposal is not possible; nothing has changed then
     * @return false if an earlier proposal was not taken yet: whoever takes that one takes this one too
     */
    boolean add(String name, AgreementKind<?> kind, Object value, Consumer<Object> check) {
        all.compute(name, (n, before) -> {
            boolean adds =
                    kind instanceof MaxMap && before != null && before.kind().equals(kind);
            Object next = adds ? joined((Map<?, ?>) before.value(), (Map<?, ?>) value) : value;
            check.accept(next);
            return new Proposal(kind, next);
        });
        return fresh.add(name);
    }

    private static Map<String, Long> joined(Map<?, ?> before, Map<?, ?> more) {
        Map<String, Long> all = new TreeMap<>();
        before.forEach((name, number) -> all.put((String) name, (Long) number));
        more.forEach((name, number) -> all.merge((String) name, (Long) number, Math::max));
        return NumberMap.of(all);
    }

    /** Adds a proposal that was made before this object existed. */
    void adopt(String name, AgreementKind<?> kind, Object value) {
        all.putIfAbsent(name, new Proposal(kind, value));
    }

    /** The proposal, if it has changed since it was taken last. */
    Optional<Object> takeFresh(String name, AgreementKind<?> kind) {
        return fresh.remove(name) ? take(name, kind) : Optional.empty();
    }

    /** The proposal, even if it was taken before: for a machine that does not know it yet. */
    Optional<Object> take(String name, AgreementKind<?> kind) {
        fresh.remove(name);
        return Optional.ofNullable(all.get(name))
                .filter(proposal -> proposal.kind().equals(kind))
                .map(Proposal::value);
    }

    /** Removes the proposal, because the agreement was dropped. */
    void remove(String name) {
        all.remove(name);
        fresh.remove(name);
    }
}
