package org.consort.ratis;

import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.consort.MemberId;

/**
 * One server's view of its Raft group.
 *
 * @param canReconfigure whether the server is the leader, has queued all entries of earlier terms, and has no change of
 *     voters or leader in progress
 * @param voters the voters in the server's latest configuration; empty before it has a configuration
 * @param oldVoters the former voters if the configuration is joint; otherwise empty
 */
record RaftStatus(
        long term, Optional<MemberId> leader, boolean canReconfigure, Set<MemberId> voters, Set<MemberId> oldVoters) {

    static final RaftStatus STARTING = new RaftStatus(0, Optional.empty(), false, Set.of(), Set.of());

    boolean isLeader(MemberId member) {
        return leader.filter(member::equals).isPresent();
    }

    /**
     * Returns true if a majority of the voters remains without the given members. While the voters are being changed,
     * this must hold for both the old and the new voters.
     */
    boolean hasQuorumWithout(Set<MemberId> absent) {
        return Stream.of(voters, oldVoters)
                .allMatch(half -> half.isEmpty()
                        || 2 * half.stream().filter(absent::contains).count() < half.size());
    }
}
