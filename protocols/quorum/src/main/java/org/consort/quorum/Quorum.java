package org.consort.quorum;

import java.util.List;
import org.consort.View;

/**
 * Decides whether a set of voters is a quorum. Any two quorums of one configuration have a live voter in common,
 * provided that the evidence of crashes is correct; see {@code docs/internals/adr/0010-half-the-voters.md}.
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

    /**
     * Returns true if the selected voters are a quorum of the configuration, so that they can elect a leader or commit
     * an entry.
     */
    boolean of(VoterConfiguration config, VotePredicate votes) {
        return of(config, votes, true);
    }

    /**
     * Returns true if the selected voters are a quorum of the configuration. If {@code isHalfEnough} is false, exactly
     * half of the voters are not a quorum, even if the other half is proven dead.
     */
    boolean of(VoterConfiguration config, VotePredicate votes, boolean isHalfEnough) {
        return of(config.voters(), votes, isHalfEnough)
                && (!config.isJoint() || of(config.former(), votes, isHalfEnough));
    }

    /**
     * Returns true if the leader and one other voter together are a quorum. That voter can then infer that every entry
     * that it has received is committed, because the leader already had the entry. This does not hold with a log on
     * disk, because the leader sends entries before they are stable on its own disk. See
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
     * Returns true if the policy allows {@code next} to become the voters. Under a static policy, the new voters must
     * include a majority of the configured names, unless all current voters are available.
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
     * Returns true if the voter counts towards the size of the configuration. A voter that died before it had started
     * does not count, because it was never part of a quorum. A member that has learned this needs only a majority of
     * the remaining voters. Such a majority intersects every majority of all voters, and every majority of any subset
     * that other members may count.
     */
    private boolean counts(Voter voter) {
        return hasFixedVoters || !status.hasNeverEntered(voter.id());
    }

    /** Returns true if exactly half of the voters are proven dead, and all remaining voters agree. */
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
