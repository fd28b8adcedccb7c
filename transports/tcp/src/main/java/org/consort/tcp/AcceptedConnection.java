package org.consort.tcp;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.util.Optional;
import org.consort.spi.transport.LinkAuthenticator;

/**
 * A connection that another node dialled.
 *
 * @param buffer the receive buffer of the connection
 * @param exchange the exchange that authenticated the dialling node; empty if that has not happened, or is not needed
 */
record AcceptedConnection(
        Channel channel,
        ReceiveBuffer buffer,
        TransportContext context,
        Optional<LinkAuthenticator.Accepted> exchange) {

    /** The same connection, after the dialling node was authenticated. */
    AcceptedConnection proven(LinkAuthenticator.Accepted by) {
        return new AcceptedConnection(channel, buffer, context, Optional.of(by));
    }

    /** Encodes a response on this connection for the wire. */
    ByteBuf encode(HandshakeResponse response) {
        return response.encode(exchange);
    }
}
