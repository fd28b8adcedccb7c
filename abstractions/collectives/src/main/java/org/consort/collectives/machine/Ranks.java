package org.consort.collectives.machine;

import java.util.Map;
import java.util.Set;
import org.consort.MemberId;

/**
 * The members of a communicator between two failures.
 *
 * @param index the index of the log entry that assigned the ranks; together with the name, it identifies the
 *     communicator
 * @param members the members by rank, in ascending order
 */
record Ranks(long index, int size, Map<Integer, MemberId> members, Set<Integer> newRanks) {

    int rankOf(MemberId member) {
        return members.entrySet().stream()
                .filter(entry -> entry.getValue().equals(member))
                .findFirst()
                .orElseThrow()
                .getKey();
    }

    /** Returns the next rank in the ring that has a member. */
    int after(int rank) {
        int next = (rank + 1) % size;
        return members.containsKey(next) ? next : after(next);
    }
}
