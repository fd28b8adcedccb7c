package org.consort.tcp;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.consort.MemberId;
import org.consort.links.BadInputException;
import org.consort.links.Rejection;
import org.consort.spi.transport.ChannelHandler.Refusal;
import org.consort.spi.transport.LinkAuthenticator;

/**
 * The response of a dialled node.
 *
 * @param refusal the reason of a refusal; empty if the request is accepted
 * @param who the responding node's member of that group, if there is one
 * @param why an explanation for people
 */
record HandshakeResponse(Optional<Refusal> refusal, Optional<MemberId> who, String why) {

    /** On the wire, a refusal is its position in this list, counted from 1; 0 means accepted. Only append to this list. */
    private static final List<Refusal> CODES = List.of(
            Refusal.NO_SUCH_GROUP,
            Refusal.OTHER_MEMBER,
            Refusal.SAME_NAME,
            Refusal.INCOMPATIBLE,
            Refusal.SELF,
            Refusal.SILENT,
            Refusal.DENIED);

    /** Refusals that only a member of the group can give: so it names itself, and proves its identity if the channel has a guard. */
    private static final Set<Refusal> OF_A_MEMBER = Set.of(Refusal.OTHER_MEMBER, Refusal.SAME_NAME, Refusal.SELF);

    static HandshakeResponse accepted(MemberId self) {
        return new HandshakeResponse(Optional.empty(), Optional.of(self), "");
    }

    static HandshakeResponse refused(Rejection why) {
        return new HandshakeResponse(Optional.of(why.refusal()), why.self(), why.why());
    }

    /** Encodes the message. If there is an exchange, this side's proof follows the fields. */
    ByteBuf encode(Optional<LinkAuthenticator.Accepted> exchange) {
        ByteBuf body = Unpooled.buffer().writeByte(refusal.map(CODES::indexOf).orElse(-1) + 1);
        HandshakeFields.putMember(body, who);
        HandshakeFields.putText(body, why);
        exchange.ifPresent(proven -> body.writeBytes(proven.confirmation(ByteBufUtil.getBytes(body))));
        return HandshakeFraming.encode(WireFormat.ANSWER_MAGIC, body);
    }

    /** Decodes the fields of a body. A token may follow them. */
    static HandshakeResponse decode(ByteBuf body) throws BadInputException {
        int code = HandshakeFields.octet(body);
        if (code < 0 || code > CODES.size()) {
            throw new BadInputException("an answer of unknown kind " + code);
        }
        Optional<MemberId> who = HandshakeFields.member(body);
        if (code == 0 && who.isEmpty()) {
            throw new BadInputException("an accepting answer that names no member");
        }
        if (code > 0 && who.isEmpty() && OF_A_MEMBER.contains(CODES.get(code - 1))) {
            throw new BadInputException("a refusal that only a member can give, and that names no member");
        }
        Optional<Refusal> refusal = code == 0 ? Optional.empty() : Optional.of(CODES.get(code - 1));
        return new HandshakeResponse(refusal, who, HandshakeFields.text(body));
    }
}
