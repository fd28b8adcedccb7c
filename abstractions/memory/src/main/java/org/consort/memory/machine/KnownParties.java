package org.consort.memory.machine;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.jspecify.annotations.Nullable;

/**
 * What this node knows about the parties of barriers, over all incarnations of its member. It is not replicated. It outlives the bundle, so it uses
 * none of the bundle's classes. A barrier's key is its name and its number of parties. Group's thread.
 */
final class KnownParties {

    /** The parties of older barriers become unknown again. */
    static final int MAX_BARRIERS = 1024;

    /** The member of each party that passed a barrier with this node the last time. The oldest barrier comes first. */
    private volatile Map<Map.Entry<String, Integer>, List<MemberId>> passed = new LinkedHashMap<>();

    /** The barriers that have rejected a caller since the last departure, and how many parties of this node each has yet to reject. */
    private volatile Map<Map.Entry<String, Integer>, Integer> rejected = new LinkedHashMap<>();

    private volatile AtomicReference<@Nullable View> view = new AtomicReference<>();

    /** The last member that has left, until a barrier opens that has rejected a caller. */
    private volatile AtomicReference<@Nullable MemberId> departed = new AtomicReference<>();

    /** Continues with what earlier versions of the bundle knew. */
    @SuppressWarnings("unchecked")
    void attach(Map<String, Object> shared) {
        passed = (Map<Map.Entry<String, Integer>, List<MemberId>>) shared.computeIfAbsent("passed", key -> passed);
        rejected = (Map<Map.Entry<String, Integer>, Integer>) shared.computeIfAbsent("rejected", key -> rejected);
        view = (AtomicReference<@Nullable View>) shared.computeIfAbsent("view", key -> view);
        departed = (AtomicReference<@Nullable MemberId>) shared.computeIfAbsent("departed", key -> departed);
    }

    /** This node is a member of a view. */
    void enter(View next) {
        View before = view.getAndSet(next);
        if (before != null) {
            firstGone(before.members().stream().map(Member::id).toList()).ifPresent(member -> {
                departed.set(member);
                rejected.clear();
            });
        }
    }

    /** These parties have passed a barrier, and one of them is at this node. */
    void passed(String barrier, List<MemberId> parties) {
        var key = Map.entry(barrier, parties.size());
        List<MemberId> before = passed.getOrDefault(key, List.of());
        if (rejected.remove(key) != null) {
            departed.set(null);
            // The same parties often use several barriers in turn, so the replacement is expected at all of them.
            Set<MemberId> replaced = Set.copyOf(before);
            passed.replaceAll((other, members) ->
                    members.size() == parties.size() && replaced.equals(Set.copyOf(members)) ? parties : members);
        }
        putLast(passed, key, parties);
    }

    /** A member that passed this barrier the last time, and has left. */
    Optional<MemberId> lostParty(String barrier, int parties) {
        var key = Map.entry(barrier, parties);
        return firstGone(passed.getOrDefault(key, List.of())).filter(member -> !hasRejectedAll(key));
    }

    /** If the parties of this barrier are unknown: a member that has left, and may be one of them. */
    Optional<MemberId> possiblyLostParty(String barrier, int parties) {
        var key = Map.entry(barrier, parties);
        return Optional.ofNullable(departed.get())
                .filter(member -> !passed.containsKey(key) && !hasRejectedAll(key) && !isForSurvivors(parties));
    }

    /** A caller was told of a loss. */
    void reported(String barrier, int parties, String node) {
        var key = Map.entry(barrier, parties);
        int left = rejected.computeIfAbsent(key, absent -> ownParties(key, node));
        putLast(rejected, key, left - 1);
    }

    private boolean hasRejectedAll(Map.Entry<String, Integer> key) {
        return rejected.getOrDefault(key, 1) <= 0;
    }

    /** Whether the callers know of the loss, and continue with fewer parties. */
    private boolean isForSurvivors(int parties) {
        return !rejected.isEmpty() && rejected.keySet().stream().allMatch(key -> parties < key.getValue());
    }

    /** A new barrier is assumed to have as many parties at this node as the last one of its size. */
    private int ownParties(Map.Entry<String, Integer> key, String node) {
        List<MemberId> similar = passed.values().stream()
                .filter(members -> members.size() == key.getValue())
                .reduce(List.of(), (older, newer) -> newer);
        return (int) passed.getOrDefault(key, similar).stream()
                .filter(member -> member.name().equals(node))
                .count();
    }

    private Optional<MemberId> firstGone(List<MemberId> members) {
        View current = view.get();
        return members.stream()
                .filter(member -> current != null && !current.contains(member))
                .findFirst();
    }

    private static <K, V> void putLast(Map<K, V> barriers, K key, V value) {
        barriers.remove(key);
        barriers.put(key, value);
        if (barriers.size() > MAX_BARRIERS) {
            barriers.remove(barriers.keySet().iterator().next());
        }
    }
}
