package org.consort.tcp;

import io.netty.channel.EventLoop;
import java.util.List;
import java.util.Optional;
import org.consort.links.CrashReport;
import org.consort.links.DialAttempt;
import org.consort.links.Rejection;
import org.consort.links.handshake.CrashReportCodec;
import org.consort.links.handshake.HandshakeRequest;
import org.consort.links.handshake.HandshakeResponse;
import org.consort.links.handshake.OutboundHandshake;
import org.consort.links.transport.ChannelContext;
import org.consort.links.transport.LinkChannel;
import org.consort.spi.transport.ChannelHandler;
import org.consort.spi.transport.ChannelRequest;

/** The TCP channel of one group. All of its links run on one Netty event loop. */
final class TcpChannel extends LinkChannel {

    private final TransportContext context;
    private final EventLoop events;
    private int inboundLinks;

    /** Creates a channel that is not started. */
    TcpChannel(
            ChannelRequest request,
            ChannelHandler handler,
            EventLoop events,
            ChannelContext shared,
            TransportContext context) {
        super(request, handler, shared);
        this.context = context;
        this.events = events;
    }

    /** The event loop on which its links run. Callable from any thread. */
    EventLoop events() {
        return events;
    }

    @Override
    protected DialAttempt dial(OutboundHandshake.Target target, DialAttempt.Outcome outcome) {
        return new TcpOutboundHandshake(context, events, target, outcome);
    }

    @Override
    protected Optional<byte[]> frameReport(CrashReport report) {
        byte[] plain = CrashReportCodec.encode(report);
        byte[] body = context.tls()
                .map(tls -> SignedCrashReport.sign(tls.identity(), plain))
                .orElse(plain);
        return Optional.of(context.framing().request(body));
    }

    /**
     * Adds an incoming link that another member has dialled. Its request has already been checked, and its connection
     * has been moved to this channel's event loop.
     */
    void admit(AcceptedConnection accepted, HandshakeRequest request) {
        Optional<Rejection> refusal = refusal(inboundLinks);
        if (refusal.isPresent()) {
            accepted.refuse(refusal.get());
            return;
        }
        if (!accepted.channel().isActive()) {
            return;
        }
        inboundLinks++;
        accepted.channel().closeFuture().addListener(over -> inboundLinks--);
        TcpInboundLink link =
                new TcpInboundLink(request.from(), accepted, request().frameLimitBytes(), this);
        accepted.channel().pipeline().addLast(link);
        accepted.respond(HandshakeResponse.accepted(request().self(), List.of()));
        established(link);
        proveOlderIncarnations(request.from());
        accepted.channel().config().setAutoRead(true);
    }
}
