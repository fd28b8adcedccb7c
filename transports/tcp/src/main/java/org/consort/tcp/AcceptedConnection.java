package org.consort.tcp;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import java.util.Optional;
import org.consort.links.Rejection;
import org.consort.links.handshake.HandshakeResponse;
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

    /** Returns a copy of this record with the authentication exchange of the completed handshake. */
    AcceptedConnection with(Optional<LinkAuthenticator.Accepted> proven) {
        return new AcceptedConnection(channel, buffer, context, proven);
    }

    /** Sends a response to the request. */
    ChannelFuture respond(HandshakeResponse response) {
        return channel.writeAndFlush(Unpooled.wrappedBuffer(response.encode(context.framing(), exchange)));
    }

    /** Sends a refusal and closes the connection. */
    void refuse(Rejection why) {
        context.counters().refusedHandshakes.increment();
        respond(HandshakeResponse.refused(why)).addListener(ChannelFutureListener.CLOSE);
    }
}
