package org.consort.ring;

import org.consort.spi.ByteReader;

/**
 * A frame of the current view whose header is already read.
 *
 * @param kind one of the kinds in {@link MessageKind}
 * @param from rank of the sender
 * @param in positioned at the body
 */
record ReceivedFrame(int kind, int from, ByteReader in) {

    Ballot ballot() {
        Ballot ballot = new Ballot(in.getInt(), in.getInt());
        in.check(ballot.attempt() >= 0, "a ballot out of range");
        return ballot;
    }
}
