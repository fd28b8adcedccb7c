package org.consort.memory.machine;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.jspecify.annotations.Nullable;

/**
 * Records which members took part in each barrier that this node has passed, across all of its incarnations. A barrier
 * is identified by its name and its number of parties. The data is not replicated. It survives an update of this
 * bundle, so it uses none of the bundle's classes. Accessed only on the group's thread.
 */
final class KnownParties {

    /** The maximum number of barriers whose parties are remembered. Beyond it, the oldest barrier is forgotten. */
    static final int MAX_BARRIERS = 1024;

    /**
     * The members with which this node last passed each barrier, as long as none of them has left. The oldest barrier
     * comes first.
     */
    private volatile Map<Map.Entry<String, Integer>, List<MemberId>> intact = new LinkedHashMap<>();

    private volatile AtomicReference<@Nullable View> view = new AtomicReference<>();
    private volatile AtomicReference<@Nullable MemberId> departed = new AtomicReference<>();

    /** Takes over the data that earlier versions of the bundle have recorded. */
    @SuppressWarnings("unchecked")
    void attach(Map<String, Object> shared) {
        intact = (Map<Map.Entry<String, Integer>, List<MemberId>>) shared.computeIfAbsent("intact", key -> intact);
        view = (AtomicReference<@Nullable View>) shared.computeIfAbsent("view", key -> view);
        departed = (AtomicReference<@Nullable MemberId>) shared.computeIfAbsent("departed", key -> departed);
    }

    /**
     * Processes a new view that contains this node: records a member that has left, and forgets the barriers that have
     * lost a member.
     */
    void enter(View next) {
        Optional.ofNullable(view.getAndSet(next)).stream()
                .flatMap(before -> before.members().stream())
                .map(Member::id)
                .filter(member -> !next.contains(member))
                .findFirst()
                .ifPresent(departed::set);
        intact.values().removeIf(members -> !members.stream().allMatch(next::contains));
    }

    /** Returns the member that this node most recently saw leave the view, if any. */
    Optional<MemberId> departed() {
        return Optional.ofNullable(departed.get());
    }

    /** Records the parties that have passed a barrier. One of them must be at this node. */
    void passed(String barrier, List<MemberId> parties) {
        forget(barrier, parties.size());
        intact.put(
                Map.entry(barrier, parties.size()), parties.stream().distinct().toList());
        if (intact.size() > MAX_BARRIERS) {
            intact.remove(intact.keySet().iterator().next());
        }
    }

    /** The members of a barrier's parties; empty if they are unknown. */
    List<MemberId> of(String barrier, int parties) {
        return intact.getOrDefault(Map.entry(barrier, parties), List.of());
    }

    void forget(String barrier, int parties) {
        intact.remove(Map.entry(barrier, parties));
    }
}
