package org.consort.links.transport;

import java.util.List;
import java.util.Optional;
import org.consort.MemberId;
import org.consort.links.DialAttempt;
import org.consort.links.GroupChannel;
import org.consort.links.handshake.HandshakeContext;
import org.consort.links.handshake.HandshakeRequest;
import org.consort.links.handshake.OutboundHandshake;
import org.consort.spi.transport.ChannelHandler;
import org.consort.spi.transport.ChannelRequest;

/** A group's channel of a {@link LinkTransport}, which opens its links with the library's handshake. */
public abstract class LinkChannel extends GroupChannel {

    private final LinkTransport<?, ?> transport;

    /** Creates a channel that is not started. */
    protected LinkChannel(ChannelRequest request, ChannelHandler handler, ChannelContext context) {
        super(request, handler, context.resources);
        this.transport = context.transport;
    }

    /** Creates a connection attempt, without starting it. */
    protected abstract DialAttempt dial(OutboundHandshake.Target target, DialAttempt.Outcome outcome);

    /** The numbers that the transport adds to a request for a link; see {@link HandshakeRequest#extension}. */
    protected List<Integer> requestExtension() {
        return List.of();
    }

    /** Returns the transport's context for handshakes. May be called from any thread. */
    protected final HandshakeContext<?> transport() {
        return transport;
    }

    @Override
    protected final DialAttempt dial(String to, Optional<MemberId> expected, DialAttempt.Outcome outcome) {
        List<Integer> extension = expected.isEmpty() ? List.of() : requestExtension();
        HandshakeRequest first =
                new HandshakeRequest(request().group(), request().self(), transport.address(), expected, extension);
        return dial(new OutboundHandshake.Target(to, first, request().authenticator()), outcome);
    }
}
