package org.consort.ring;

import org.jspecify.annotations.Nullable;

/**
 * A Paxos ballot number, which identifies one attempt to agree on the next view (Lamport 1998). A member that has
 * promised a ballot refuses all lower ballots.
 *
 * @param attempt the number of the attempt; 0 only in {@link #NONE}
 * @param coordinator ordinal of the member that coordinates it
 */
record Ballot(int attempt, int coordinator) implements Comparable<Ballot> {

    /** The placeholder for no ballot, which is lower than every real ballot. */
    static final Ballot NONE = new Ballot(0, 0);

    @Override
    public int compareTo(Ballot other) {
        int byAttempt = Integer.compare(attempt, other.attempt);
        return byAttempt != 0 ? byAttempt : Integer.compare(coordinator, other.coordinator);
    }

    // equals and hashCode are written by hand. A record's generated methods are linked on first use, which takes
    // milliseconds, and here the first use would be during the failover after a crash.

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Ballot ballot && compareTo(ballot) == 0;
    }

    @Override
    public int hashCode() {
        return 31 * attempt + coordinator;
    }

    boolean isNone() {
        return attempt == 0;
    }
}
