package org.consort.links.handshake;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.consort.MemberId;
import org.consort.links.Rejection;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;
import org.consort.spi.transport.ChannelHandler.ConnectFailure;
import org.consort.spi.transport.LinkAuthenticator;

/**
 * The response with which a dialled node accepts or refuses a handshake request.
 *
 * @param refusal the reason of a refusal; empty if the request is accepted
 * @param who the responding node's identity in the requested group, if it has one
 * @param why a human-readable explanation
 * @param extension up to 8 numbers that the transport defines, and has to check
 */
public record HandshakeResponse(
        Optional<ConnectFailure> refusal, Optional<MemberId> who, String why, List<Integer> extension) {

    /**
     * On the wire, a refusal is its position in this list, counted from 1; 0 means accepted. Only append to this list.
     */
    private static final List<ConnectFailure> CODES = List.of(
            ConnectFailure.NO_SUCH_GROUP,
            ConnectFailure.OTHER_MEMBER,
            ConnectFailure.SAME_NAME,
            ConnectFailure.INCOMPATIBLE,
            ConnectFailure.SELF,
            ConnectFailure.SILENT,
            ConnectFailure.DENIED);

    /**
     * The refusals that only a member of the group can send. Such a response must name the member, and prove its
     * identity if the channel has an authenticator.
     */
    private static final Set<ConnectFailure> OF_A_MEMBER =
            Set.of(ConnectFailure.OTHER_MEMBER, ConnectFailure.SAME_NAME, ConnectFailure.SELF);

    /** Returns a response that accepts a request. */
    public static HandshakeResponse accepted(MemberId self, List<Integer> extension) {
        return new HandshakeResponse(Optional.empty(), Optional.of(self), "", extension);
    }

    /** Returns a response that refuses a request. */
    public static HandshakeResponse refused(Rejection why) {
        return new HandshakeResponse(Optional.of(why.refusal()), why.self(), why.why(), List.of());
    }

    /**
     * Encodes and frames the message. If the link is authenticated, this side's confirmation token follows the fields.
     */
    public byte[] encode(HandshakeFraming framing, Optional<LinkAuthenticator.Accepted> exchange) {
        ByteWriter body = new ByteWriter().putByte(refusal.map(CODES::indexOf).orElse(-1) + 1);
        HandshakeFields.putMember(body, who);
        HandshakeFields.putText(body, why);
        HandshakeFields.putExtension(body, extension);
        exchange.ifPresent(proven -> body.putRaw(proven.confirmation(body.toBytes())));
        return framing.response(body.toBytes());
    }

    /**
     * Decodes the fields of a body. A token may follow them.
     *
     * @throws MalformedException if they are invalid
     */
    public static HandshakeResponse decode(ByteReader body) {
        int code = body.getByte();
        if (code > CODES.size()) {
            throw new MalformedException("a response of unknown type " + code);
        }
        Optional<ConnectFailure> refusal =
                code == MessageType.ACCEPTED ? Optional.empty() : Optional.of(CODES.get(code - 1));
        Optional<MemberId> who = HandshakeFields.member(body);
        boolean isOfMember = refusal.map(OF_A_MEMBER::contains).orElse(true);
        body.check(who.isPresent() || !isOfMember, "a response that only a member can give, and that names no member");
        return new HandshakeResponse(refusal, who, HandshakeFields.text(body), HandshakeFields.extension(body));
    }
}
