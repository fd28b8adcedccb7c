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
 * @param transport name of the transport that the group runs on; empty if the one that answers is not in it
 * @param addresses where members can be asked, each with its transport's name before it
 * @param roundOrIncarnation with {@link Verdict#RENEW}, the latest incarnation of the joiner's name that the group
 *     knows; with {@link Verdict#WAIT}, what the next request to the same node has to repeat; else 0
 * @param others names of the nodes that may have the group's state, as far as the one that answers knows: if it is not
 *     in the group, all of them; with {@link Verdict#ACCEPTED}, those that the group continued without
 * @param copy what the one that answers has of the group's state
 */
public record JoinResponse(
        Verdict verdict,
        String why,
        String transport,
        List<String> addresses,
        long roundOrIncarnation,
        List<String> others,
        StateCopy copy) {

    /** No clock produces greater incarnations, and their successors would soon overflow. */
    private static final long NUMBER_LIMIT = Long.MAX_VALUE / 2;

    /** The possible answers. */
    public enum Verdict {
        /** The responder is not in the group either. */
        NOT_IN,
        /** The state is on its way. */
        ACCEPTED,
        /** Not now; ask again. */
        WAIT,
        /** The joiner can't be admitted until an operator changes something. */
        REFUSED,
        /** The group knows this incarnation or a later one already: choose a greater one. */
        RENEW,
        /** The group runs on another transport than the one it was asked over: ask there. */
        ELSEWHERE,
        /** The group is blocked and needs the joiner's vote. A snapshot for its {@link FirstLog} is on its way. */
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
