package org.consort.memory.machine;

import java.util.ArrayList;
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
 * What this node knows about the parties of barriers, over all incarnations of its member. It is not replicated. It outlives the bundle, so it uses
 * none of the bundle's classes. Group's thread.
 */
final class KnownParties {

    /** The parties of older barriers become unknown again. */
    static final int MAX_BARRIERS = 1024;

    /** The member of each party that passed a barrier with this node the last time. The oldest barrier comes first. */
    private volatile Map<String, List<MemberId>> passed = new LinkedHashMap<>();

    private volatile AtomicReference<@Nullable View> view = new AtomicReference<>();
    private volatile AtomicReference<@Nullable MemberId> unreported = new AtomicReference<>();

    /** Continues with what earlier versions of the bundle knew. */
    @SuppressWarnings("unchecked")
    void attach(Map<String, Object> shared) {
        passed = (Map<String, List<MemberId>>) shared.computeIfAbsent("passed", key -> passed);
        view = (AtomicReference<@Nullable View>) shared.computeIfAbsent("view", key -> view);
        unreported = (AtomicReference<@Nullable MemberId>) shared.computeIfAbsent("unreported", key -> unreported);
    }

    /** This node is a member of a view. */
    void enter(View next) {
        View before = view.getAndSet(next);
        if (before != null) {
            firstGone(before.members().stream().map(Member::id).toList()).ifPresent(unreported::set);
        }
    }

    /** These parties have passed a barrier, and one of them is at this node. */
    void passed(String barrier, List<MemberId> parties) {
        String key = key(barrier, parties.size());
        passed.remove(key);
        passed.put(key, new ArrayList<>(parties));
        if (passed.size() > MAX_BARRIERS) {
            passed.remove(passed.keySet().iterator().next());
        }
    }

    /** A member that passed this barrier the last time, and has left. */
    Optional<MemberId> lostParty(String barrier, int parties) {
        return firstGone(passed.getOrDefault(key(barrier, parties), List.of()));
    }

    /** If the parties of this barrier are unknown: a member that has left since a caller was last told of a loss. */
    Optional<MemberId> possiblyLostParty(String barrier, int parties) {
        return Optional.ofNullable(unreported.get()).filter(member -> !passed.containsKey(key(barrier, parties)));
    }

    /** A caller was told of a loss. After one report for each party of this node, the barrier's parties are unknown again. */
    void reported(String barrier, int parties, String node) {
        unreported.set(null);
        passed.computeIfPresent(key(barrier, parties), (key, members) -> {
            List<MemberId> own = members.stream()
                    .filter(member -> member.name().equals(node))
                    .toList();
            members.remove(own.get(0));
            return own.size() > 1 ? members : null;
        });
    }

    private Optional<MemberId> firstGone(List<MemberId> members) {
        View current = view.get();
        return members.stream()
                .filter(member -> current != null && !current.contains(member))
                .findFirst();
    }

    private static String key(String barrier, int parties) {
        return barrier + "/" + parties;
    }
}
