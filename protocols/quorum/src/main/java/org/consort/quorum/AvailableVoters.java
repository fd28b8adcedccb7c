package org.consort.quorum;

/**
 * The voters that are not gone. This is no lambda: linking one for the first time would delay a group that waits for
 * its new leader.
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
