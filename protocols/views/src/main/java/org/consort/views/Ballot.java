package org.consort.views;

import org.consort.spi.ByteReader;
import org.consort.spi.Frame;

/**
 * The Paxos ballot number of an attempt to end a view. Ballots are ordered by attempt and then by rank, so the younger
 * member wins a tie.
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

    /** Reads a ballot that is the last field of a frame, and checks that it belongs to the member with this rank. */
    static Ballot readLast(ByteReader in, int rank) {
        Ballot ballot = read(in);
        in.atEnd();
        in.check(ballot.rank() == rank, "a ballot of another member");
        return ballot;
    }
}
