package org.consort.spi.protocol;

import java.nio.ByteBuffer;
import org.consort.Provisional;

/**
 * A protocol that collects the members' answers to a vote, so that all answers together need only one log entry. With
 * any other protocol, the host writes each answer to the log. The protocol reports through a {@link VotingContext}.
 */
@Provisional
public interface VotingProtocol extends Protocol {

    /**
     * Adds this member's answer to a vote. Every member of the view is expected to answer.
     * {@link VotingContext#collected} reports the collected answers at one member. The answers collected so far may be
     * lost in a view change; the caller then submits its answer again.
     *
     * @param voteId identifies the vote
     * @param answer at most {@link Tally#ANSWER_LIMIT} bytes, copied; an empty answer is an abstention, so that nobody
     *     waits for this member
     * @return false if the protocol can't collect the answer now; the host then sends the answer through the log
     */
    boolean vote(long voteId, ByteBuffer answer);
}
