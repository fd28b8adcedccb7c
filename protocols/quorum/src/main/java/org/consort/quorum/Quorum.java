package org.consort.quorum;

import java.util.List;
import org.consort.View;

/**
 * Decides how many voters are enough. Any two quorums of one configuration share a living voter, provided that evidence
 * of death is true; see {@code docs/internals/adr/0010-half-the-voters.md}.
 */
final class Quorum {

    private final View.Policy policy;
    private final List<String> configured;
    private final MemberStatus status;
    private final boolean hasFixedVoters;

    /** @param hasFixedVoters true if the voters are fixed. A quorum is then a majority of them, without exceptions */
    Quorum(View view, MemberStatus status, boolean hasFixedVoters) {
        this.hasFixedVoters = hasFixedVoters;
        this.policy = hasFixedVoters ? View.Policy.MAJORITY : view.policy();
        this.configured = view.quorumOf();
        this.status = status;
    }

    static int majorityOf(int n) {
        return n / 2 + 1;
    }

    /** True if the voters that agree may elect, or commit, under a configuration. */
    boolean of(VoterConfiguration config, VotePredicate votes) {
        return of(config, votes, true);
    }

    /** The same, but half of the voters may not be enough, even if the others are dead. */
    boolean of(VoterConfiguration config, VotePredicate votes, boolean isHalfEnough) {
        return of(config.voters(), votes, isHalfEnough)
                && (!config.isJoint() || of(config.former(), votes, isHalfEnough));
    }

    /**
     * True if a leader and one other voter are a quorum. Then the other knows by itself what is committed: everything
     * that it has received, since the leader had that before. This does not hold with a log on disk, whose entries a
     * leader sends before they are stable on its own disk. See
     * {@code docs/internals/adr/0036-follower-commit-in-small-groups.md}.
     */
    boolean ofTwo(VoterConfiguration config, int leader, int other) {
        return !hasFixedVoters && of(config, new Two(leader, other));
    }

    private record Two(int leader, int other) implements VotePredicate {
        @Override
        public boolean has(int seat) {
            return seat == leader || seat == other;
        }
    }

    /**
     * True if the policy allows these to be the next voters. Under a static policy, a group whose voters are all
     * available may agree on anything.
     */
    boolean allows(List<Voter> next, VoterConfiguration now) {
        if (policy != View.Policy.STATIC) {
            return !next.isEmpty();
        }
        int names = 0;
        for (Voter voter : next) {
            names += isConfigured(voter) ? 1 : 0;
        }
        boolean allThere = true;
        for (Voter voter : now.all()) {
            allThere &= !status.isGone(voter.id());
        }
        return !next.isEmpty() && (allThere || names >= majorityOf(configured.size()));
    }

    private boolean of(List<Voter> voters, VotePredicate votes, boolean isHalfEnough) {
        int yes = 0;
        int counted = 0;
        for (int i = 0; i < voters.size(); i++) {
            yes += !voters.get(i).isAbsent() && votes.has(voters.get(i).seat()) ? 1 : 0;
            counted += counts(voters.get(i)) ? 1 : 0;
        }
        boolean majority = yes >= majorityOf(counted);
        if (policy == View.Policy.STATIC) {
            return majority && (yes == voters.size() || hasConfiguredMajority(voters, votes));
        }
        return majority || isHalfEnough && !hasFixedVoters && isLivingHalf(voters, votes, counted);
    }

    /**
     * False for a voter that died before it had started, and so was in no quorum. A member that knows this needs only a
     * majority of the rest. That intersects every majority of all voters, and of any subset that other members may
     * count.
     */
    private boolean counts(Voter voter) {
        return hasFixedVoters || !status.hasNeverEntered(voter.id());
    }

    /** True if exactly half are proven dead, and all others agree. */
    private boolean isLivingHalf(List<Voter> voters, VotePredicate votes, int counted) {
        int dead = 0;
        for (Voter voter : voters) {
            if (status.isCrashed(voter.id())) {
                dead += counts(voter) ? 1 : 0;
            } else if (!votes.has(voter.seat())) {
                return false;
            }
        }
        return dead > 0 && 2 * dead == counted;
    }

    private boolean hasConfiguredMajority(List<Voter> voters, VotePredicate votes) {
        int named = 0;
        for (Voter voter : voters) {
            named += votes.has(voter.seat()) && isConfigured(voter) ? 1 : 0;
        }
        return named >= majorityOf(configured.size());
    }

    private boolean isConfigured(Voter voter) {
        return configured.contains(voter.id().name());
    }
}
