package org.consort.links.nio;

import java.util.Optional;
import org.consort.links.handshake.HandshakeFraming;
import org.consort.links.handshake.HandshakeRequest;
import org.consort.links.handshake.HandshakeResponse;
import org.consort.spi.transport.LinkAuthenticator;

/**
 * A connection on which another member has asked for a link. The request has been checked, and the peer is waiting for
 * the response.
 *
 * @param address the address from which it was dialled, for messages
 * @param exchange the exchange that authenticated the dialling node; empty if that is not needed
 */
public record AcceptedSocket(
        Connection connection,
        HandshakeFraming framing,
        HandshakeRequest request,
        String address,
        Optional<LinkAuthenticator.Accepted> exchange) {

    /** Sends the response to the request. */
    public void answer(HandshakeResponse response) {
        connection.send(response.encode(framing, exchange));
    }
}
