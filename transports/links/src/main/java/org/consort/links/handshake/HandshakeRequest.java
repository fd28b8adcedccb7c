package org.consort.links.handshake;

import java.util.List;
import java.util.Optional;
import org.consort.MemberId;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;

/**
 * The request with which a dialling node begins the handshake.
 *
 * @param group the group for which it dials
 * @param from the member that dials
 * @param address the address at which that member can be dialled
 * @param expected the member to link to; empty in a greeting, which only asks which member listens at the address
 * @param extension up to 8 numbers that the transport defines, and has to check
 */
public record HandshakeRequest(
        String group, MemberId from, String address, Optional<MemberId> expected, List<Integer> extension) {

    /** Returns true if the request only asks which member listens at the address, and false if it asks for a link. */
    public boolean isGreeting() {
        return expected.isEmpty();
    }

    /** Encodes the fields of the body. */
    public ByteWriter encode() {
        ByteWriter body = new ByteWriter().putByte(isGreeting() ? MessageType.GREET : MessageType.LINK);
        HandshakeFields.putText(body, group);
        HandshakeFields.putMember(body, Optional.of(from));
        HandshakeFields.putText(body, address);
        HandshakeFields.putMember(body, expected);
        HandshakeFields.putExtension(body, extension);
        return body;
    }

    /**
     * Decodes the fields of a body. A token may follow them.
     *
     * @throws MalformedException if they are invalid
     */
    public static HandshakeRequest decode(ByteReader body) {
        int type = body.getByte();
        if (type != MessageType.LINK && type != MessageType.GREET) {
            throw new MalformedException("a request of unknown type " + type);
        }
        String group = HandshakeFields.text(body);
        MemberId from =
                HandshakeFields.member(body).orElseThrow(() -> new MalformedException("a request without a sender"));
        String address = HandshakeFields.text(body);
        Optional<MemberId> expected = HandshakeFields.member(body);
        boolean greeting = type == MessageType.GREET;
        body.check(greeting || expected.isPresent(), "a link request without a target");
        return new HandshakeRequest(
                group, from, address, greeting ? Optional.empty() : expected, HandshakeFields.extension(body));
    }
}
