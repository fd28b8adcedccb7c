package org.consort.quorum;

/**
 * A predicate that selects the voters that are neither suspected nor dead. It is a class and not a lambda, because
 * linking a lambda on first use would delay a group that is waiting for its new leader.
 */
record AvailableVoters(VoterConfiguration config, CommitDelivery delivery) implements VotePredicate {
    @Override
    public boolean has(int seat) {
        for (Voter voter : config.all()) {
            if (voter.seat() == seat) {
                return !delivery.isGone(voter.id());
            }
        }
        return false;
    }
}
