package com.example.unix;

import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.consort.links.DialAttempt;
import org.consort.links.OutboundLink;
import org.consort.links.handshake.HandshakeResponse;
import org.consort.links.handshake.OutboundHandshake;
import org.consort.links.nio.AcceptedSocket;
import org.consort.links.nio.DialledSocket;
import org.consort.links.nio.SelectorEventLoop;
import org.consort.links.nio.SocketGroupChannel;
import org.consort.links.nio.SocketOutboundHandshake;
import org.consort.links.transport.ChannelContext;
import org.consort.spi.transport.ChannelHandler;
import org.consort.spi.transport.ChannelHandler.ConnectFailure;
import org.consort.spi.transport.ChannelRequest;

/** The links of one group. Each link has a connection of its own. */
final class UnixChannel extends SocketGroupChannel {

    UnixChannel(ChannelRequest request, ChannelHandler handler, SelectorEventLoop loop, ChannelContext context) {
        super(request, handler, loop, context);
    }

    @Override
    protected UnixInboundLink accept(AcceptedSocket accepted) {
        UnixInboundLink link = new UnixInboundLink(accepted, this);
        accepted.answer(HandshakeResponse.accepted(request().self(), List.of()));
        established(link);
        return link;
    }

    @Override
    protected DialAttempt dial(OutboundHandshake.Target target, DialAttempt.Outcome outcome) {
        return new SocketOutboundHandshake(transport(), loop(), target, outcome) {
            @Override
            protected void lookUp(String address) {
                if (!UnixTransport.isAddress(address)) {
                    fail(ConnectFailure.NO_ADDRESS, "'" + address + "' is not the absolute path of a socket");
                } else if (Files.notExists(Path.of(address))) {
                    fail(ConnectFailure.NOBODY, "there is no such socket");
                } else {
                    connect(UnixDomainSocketAddress.of(address));
                }
            }

            @Override
            protected UnixOutboundLink link(DialledSocket dialled, OutboundLink.Owner owner) {
                return new UnixOutboundLink(dialled, UnixChannel.this, owner);
            }
        };
    }
}
