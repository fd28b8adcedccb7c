package org.consort.ring;

import java.util.BitSet;
import org.consort.spi.ByteReader;
import org.consort.spi.Frame;

/**
 * Reads and writes one value for each member of the view, by rank: sequence numbers, or whether the member belongs to a
 * set.
 */
final class RankVector {

    private RankVector() {}

    static void write(Frame frame, long[] seqs) {
        for (long seq : seqs) {
            frame.putLong(seq);
        }
    }

    /** Writes a set of ranks as one byte for each member. */
    static void writeRanks(Frame frame, BitSet ranks, int members) {
        for (int rank = 0; rank < members; rank++) {
            frame.putByte(ranks.get(rank) ? 1 : 0);
        }
    }

    /** Reads a member's rank, which is one byte, and checks that it is in the view. */
    static int rank(ByteReader in, int members) {
        int rank = in.getByte();
        in.check(rank < members, "a rank outside the view");
        return rank;
    }

    static BitSet readRanks(ByteReader in, int members) {
        BitSet ranks = new BitSet();
        for (int rank = 0; rank < members; rank++) {
            ranks.set(rank, in.getByte() != 0);
        }
        return ranks;
    }

    static long[] read(ByteReader in, int members) {
        long[] seqs = new long[members];
        for (int rank = 0; rank < members; rank++) {
            seqs[rank] = in.getCounter();
        }
        return seqs;
    }
}
