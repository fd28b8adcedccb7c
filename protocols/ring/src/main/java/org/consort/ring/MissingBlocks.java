package org.consort.ring;

import org.consort.spi.ByteReader;
import org.consort.spi.Frame;

/**
 * A range of one origin's blocks that a member lacks, and fetches from another member.
 *
 * @param origin rank of the origin
 * @param first sequence number of the first missing block
 * @param last sequence number of the last missing block
 */
record MissingBlocks(int origin, long first, long last) {

    void write(Frame frame) {
        frame.putByte(origin).putLong(first).putLong(last);
    }

    static MissingBlocks read(ByteReader in, int members) {
        int origin = RankVector.rank(in, members);
        long first = in.getCounter();
        return new MissingBlocks(origin, first, in.getCounter());
    }
}
