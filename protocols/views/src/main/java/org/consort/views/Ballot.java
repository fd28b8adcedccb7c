package org.consort.views;

import org.consort.spi.ByteReader;
import org.consort.spi.Frame;

/**
 * The Paxos ballot number of an attempt to end a view. The higher attempt wins, then the younger member.
 *
 * @param attempt from 1; 0 for none
 * @param rank rank of the member that coordinates it
 */
record Ballot(long attempt, int rank) implements Comparable<Ballot> {

    static final Ballot NONE = new Ballot(0, 0);

    @Override
    public int compareTo(Ballot other) {
        int byAttempt = Long.compare(attempt, other.attempt);
        return byAttempt != 0 ? byAttempt : Integer.compare(rank, other.rank);
    }

    void write(Frame frame) {
        frame.putLong(attempt).putInt(rank);
    }

    static Ballot read(ByteReader in) {
        return new Ballot(in.getCounter(), in.getOrdinal());
    }

    /** Reads the ballot of the member with this rank, at the end of a frame. */
    static Ballot readLast(ByteReader in, int rank) {
        Ballot ballot = read(in);
        in.atEnd();
        in.check(ballot.rank() == rank, "a ballot of another member");
        return ballot;
    }
}
