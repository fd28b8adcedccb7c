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
 * What this node knows about the parties of barriers, over all incarnations of its member. It is not replicated. It
 * outlives the bundle, so it uses none of the bundle's classes. A barrier's key is its name and its number of parties.
 * Group's thread.
 */
final class KnownParties {

    /** The parties of older barriers become unknown again. */
    static final int MAX_BARRIERS = 1024;

    /**
     * The members with which this node last passed each barrier, as long as none of them has left. The oldest barrier
     * comes first.
     */
    private volatile Map<Map.Entry<String, Integer>, List<MemberId>> intact = new LinkedHashMap<>();

    private volatile AtomicReference<@Nullable View> view = new AtomicReference<>();
    private volatile AtomicReference<@Nullable MemberId> departed = new AtomicReference<>();

    /** Continues with what earlier versions of the bundle knew. */
    @SuppressWarnings("unchecked")
    void attach(Map<String, Object> shared) {
        intact = (Map<Map.Entry<String, Integer>, List<MemberId>>) shared.computeIfAbsent("intact", key -> intact);
        view = (AtomicReference<@Nullable View>) shared.computeIfAbsent("view", key -> view);
        departed = (AtomicReference<@Nullable MemberId>) shared.computeIfAbsent("departed", key -> departed);
    }

    /** This node is a member of a view. */
    void enter(View next) {
        Optional.ofNullable(view.getAndSet(next)).stream()
                .flatMap(before -> before.members().stream())
                .map(Member::id)
                .filter(member -> !next.contains(member))
                .findFirst()
                .ifPresent(departed::set);
        intact.values().removeIf(members -> !members.stream().allMatch(next::contains));
    }

    /** The last member that this node saw leave. */
    Optional<MemberId> departed() {
        return Optional.ofNullable(departed.get());
    }

    /** These parties have passed a barrier, and one of them is at this node. */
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
