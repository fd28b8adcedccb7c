package org.consort.testkit.sim;

import java.util.List;
import org.consort.View;

/**
 * Requires a group to continue down to its last member, if the survivors were in contact with each dead member until it
 * died. Under the static policy, they may stall if too few of the configured nodes are left. Under the majority policy,
 * they may stall if they had lost contact with dead members that could have formed a majority.
 */
public final class ByContact implements SurvivalPolicy {

    @Override
    public boolean mayStall(List<Left> left) {
        View view = left.get(0).view();
        return switch (view.policy()) {
            case LAST_SURVIVOR -> false;
            case MAJORITY -> left.stream().allMatch(member -> mayHaveBeenLeftBehind(member, left));
            case STATIC -> {
                long named = left.stream()
                        .filter(member -> view.quorumOf().contains(member.id().name()))
                        .count();
                yield named < view.quorumOf().size() / 2 + 1;
            }
        };
    }

    private static boolean mayHaveBeenLeftBehind(Left member, List<Left> left) {
        View view = member.view();
        long outOfContact = view.members().stream()
                .filter(m -> left.stream().noneMatch(other -> other.id().equals(m.id())))
                .filter(m -> !member.diedInContact().contains(m.id()))
                .count();
        return 2 * outOfContact > view.size() - member.diedInContact().size();
    }
}
