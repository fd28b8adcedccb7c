package org.consort.host.base.wire;

import java.util.List;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;

/**
 * A node's response to a {@link JoinRequest}.
 *
 * @param verdict the answer
 * @param why the reason, for operators
 * @param transport the name of the transport that the group runs on; empty if the responder is not in the group
 * @param addresses the addresses at which members can be asked, each prefixed with the name of its transport
 * @param roundOrIncarnation with {@link Verdict#RENEW}, the latest incarnation with the joiner's name that the group
 *     knows; with {@link Verdict#WAIT}, the round number that the next request to the same node has to echo; otherwise
 *     0
 * @param others the names of the nodes that may have the group's state, as far as the responder knows: all such nodes
 *     if the responder is not in the group; with {@link Verdict#ACCEPTED}, the nodes that the group has continued
 *     without
 * @param copy the responder's copy of the group's state
 */
public record JoinResponse(
        Verdict verdict,
        String why,
        String transport,
        List<String> addresses,
        long roundOrIncarnation,
        List<String> others,
        StateCopy copy) {

    /**
     * The upper limit for {@code roundOrIncarnation}. No clock produces a greater incarnation number, and its
     * successors would soon overflow.
     */
    private static final long NUMBER_LIMIT = Long.MAX_VALUE / 2;

    /** The possible answers. */
    public enum Verdict {
        /** The responder is not in the group either. */
        NOT_IN,
        /** The joiner is accepted, and the responder starts the state transfer. */
        ACCEPTED,
        /** The joiner can't be admitted now, and has to ask again later. */
        WAIT,
        /** The joiner can't be admitted until an operator changes something. */
        REFUSED,
        /**
         * The group already knows this incarnation or a later one, so the joiner needs a greater incarnation number.
         */
        RENEW,
        /**
         * The group runs on a different transport than the one that carried the request. The joiner has to ask again
         * over the group's transport.
         */
        ELSEWHERE,
        /**
         * The group is blocked and needs the joiner's vote. The responder sends a snapshot for the joiner's
         * {@link FirstLog}.
         */
        CATCH_UP
    }

    public JoinResponse {
        addresses = List.copyOf(addresses);
        others = List.copyOf(others);
    }

    public ByteWriter write(ByteWriter out) {
        out.putByte(verdict.ordinal()).putText(why).putText(transport);
        ViewCodec.texts(out, addresses);
        out.putLong(roundOrIncarnation);
        ViewCodec.texts(out, others);
        return copy.write(out);
    }

    public static JoinResponse read(ByteReader in) {
        Verdict verdict = in.getEnum(Verdict.values());
        JoinResponse response = new JoinResponse(
                verdict,
                in.getText(),
                in.getText(),
                ViewCodec.texts(in),
                in.getLong(),
                ViewCodec.texts(in),
                StateCopy.read(in));
        if (response.roundOrIncarnation < 0 || response.roundOrIncarnation > NUMBER_LIMIT) {
            throw new MalformedException("number " + response.roundOrIncarnation + " is out of range");
        }
        in.atEnd();
        return response;
    }
}
