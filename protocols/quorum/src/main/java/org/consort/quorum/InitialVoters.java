package org.consort.quorum;

import java.util.List;
import org.consort.View;
import org.consort.VoterId;
import org.consort.spi.protocol.VoterSet;
import org.consort.spi.protocol.VoterSet.Stage;

/**
 * Selects the voters that a new durable group gets automatically, without an operator: the configured members under a
 * static policy, and otherwise the first three nodes.
 */
final class InitialVoters {

    private static final int DEFAULT_COUNT = 3;

    private InitialVoters() {}

    /** The voters of a group that is bootstrapped, forced, or moved to disk in this view. */
    static VoterSet of(View view) {
        List<VoterId> ids = view.members().stream().map(VoterId::of).toList();
        boolean isStatic = view.policy() == View.Policy.STATIC;
        boolean hasOutgrownItsNames = isStatic && ids.size() > 1 && configured(ids, view) < ids.size();
        if (hasOutgrownItsNames || areComplete(ids, view)) {
            return new VoterSet(ids, Stage.FIXED);
        }
        return new VoterSet(ids, isStatic && view.number() == 1 ? Stage.BOOTSTRAPPING : Stage.GROWING);
    }

    static boolean areComplete(List<VoterId> voters, View view) {
        return view.policy() == View.Policy.STATIC
                ? configured(voters, view) == view.quorumOf().size()
                : voters.size() >= DEFAULT_COUNT;
    }

    /** Returns true if the named node should be added to the given voters, which must still be incomplete. */
    static boolean lack(List<VoterId> voters, String name, View view) {
        return voters.stream().noneMatch(voter -> voter.name().equals(name))
                && (view.policy() != View.Policy.STATIC || view.quorumOf().contains(name));
    }

    private static long configured(List<VoterId> voters, View view) {
        return voters.stream()
                .filter(voter -> view.quorumOf().contains(voter.name()))
                .count();
    }
}
