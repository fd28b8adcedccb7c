package org.consort.spi.protocol;

import java.nio.ByteBuffer;
import org.consort.Provisional;

/**
 * A protocol that collects the members' answers to a vote, so that they take one log entry together. With any other
 * protocol, the host writes each answer to the log. The protocol reports through a {@link VotingContext}.
 */
@Provisional
public interface VotingProtocol extends Protocol {

    /**
     * Adds this member's answer to a vote. Every member of the view is expected to answer.
     * {@link VotingContext#collected} reports the collected answers at one member. A change of the view may lose a
     * collection; the caller then asks again.
     *
     * @param voteId identifies the vote
     * @param answer at most {@link Tally#ANSWER_LIMIT} bytes, copied; an empty one abstains, so that nobody waits for
     *     it
     * @return false if the protocol can't collect the answer now; the host then sends the answer through the log
     */
    boolean vote(long voteId, ByteBuffer answer);
}
