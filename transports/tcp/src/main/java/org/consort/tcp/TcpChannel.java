package org.consort.tcp;

import io.netty.channel.EventLoop;
import java.util.List;
import java.util.Optional;
import org.consort.MemberId;
import org.consort.links.CrashReport;
import org.consort.links.DialAttempt;
import org.consort.links.GroupChannel;
import org.consort.links.LinkSettings;
import org.consort.links.Rejection;
import org.consort.links.handshake.CrashReportCodec;
import org.consort.links.handshake.HandshakeRequest;
import org.consort.links.handshake.HandshakeResponse;
import org.consort.links.handshake.OutboundHandshake;
import org.consort.spi.transport.ChannelHandler;
import org.consort.spi.transport.ChannelRequest;

/** The channel of one group, on one event loop. */
final class TcpChannel extends GroupChannel {

    private final TransportContext context;
    private final EventLoops loops;
    private final EventLoop events;
    private final String address;
    private int inboundLinks;

    /**
     * Creates a channel that is not started.
     *
     * @param address the address that other nodes dial
     */
    TcpChannel(
            ChannelRequest request,
            ChannelHandler handler,
            TransportContext context,
            EventLoops loops,
            EventLoop events,
            String address) {
        super(
                request,
                handler,
                new ChannelContext(
                        new NettyLinkEventLoop(events),
                        context.settings().links(),
                        context.counters(),
                        context.channels()));
        this.context = context;
        this.loops = loops;
        this.events = events;
        this.address = address;
    }

    /** The event loop on which its links run. Callable from any thread. */
    EventLoop events() {
        return events;
    }

    @Override
    protected DialAttempt dial(String to, Optional<MemberId> expected, DialAttempt.Outcome outcome) {
        HandshakeRequest request =
                new HandshakeRequest(request().group(), request().self(), address, expected, List.of());
        return new TcpOutboundHandshake(
                context,
                events,
                new OutboundHandshake.Target(to, request, request().authenticator()),
                outcome);
    }

    @Override
    protected byte[] frameReport(CrashReport report) {
        byte[] plain = CrashReportCodec.encode(report);
        return context.framing()
                .request(context.tls()
                        .map(tls -> SignedCrashReport.sign(tls.identity(), plain))
                        .orElse(plain));
    }

    @Override
    protected void retireLoop() {
        loops.replace(events);
    }

    /**
     * Adds a link that another member dialled. Its request has been checked, and its connection is on this event loop
     * now.
     */
    void admit(AcceptedConnection accepted, HandshakeRequest request) {
        if (isClosed()) {
            accepted.refuse(Rejection.late());
            return;
        }
        if (inboundLinks >= LinkSettings.LINKS_LIMIT) {
            context.counters().overLimit.increment();
            accepted.refuse(Rejection.tooManyLinks(request().self()));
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
