package org.consort.tcp;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.consort.MemberId;
import org.consort.links.DialAttempt;
import org.consort.links.DialerProof;
import org.consort.links.GroupChannel;
import org.consort.links.Rejection;
import org.consort.spi.transport.ChannelHandler;
import org.consort.spi.transport.ChannelRequest;

/** The channel of one group, on one event loop. */
final class TcpChannel extends GroupChannel {

    private final TransportContext context;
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
        this.events = events;
        this.address = address;
    }

    /** The event loop on which its links run. Callable from any thread. */
    EventLoop events() {
        return events;
    }

    @Override
    protected DialAttempt dial(String to, Optional<MemberId> expected, DialAttempt.Outcome outcome) {
        HandshakeRequest request = new HandshakeRequest(
                expected.isEmpty(), request().group(), request().self(), address, expected);
        return new OutboundHandshake(
                context,
                events,
                new OutboundHandshake.Target(
                        request, to, new DialerProof(request().guard())),
                outcome);
    }

    @Override
    protected byte[] frameReport(ByteBuffer body) {
        ByteBuf plain = Unpooled.wrappedBuffer(body.flip());
        ByteBuf report = context.tls()
                .map(tls -> SignedCrashReport.sign(tls.identity(), plain))
                .orElse(plain);
        return ByteBufUtil.getBytes(HandshakeFraming.encode(WireFormat.HELLO_MAGIC, report));
    }

    /** Adds a link that another member dialled. Its request has been checked, and its connection is on this event loop now. */
    void admit(AcceptedConnection accepted, HandshakeRequest request) {
        if (isClosed()) {
            InboundHandshake.refuse(accepted, Rejection.late());
            return;
        }
        if (inboundLinks >= context.settings().links().linksLimit()) {
            context.counters().overLimit.increment();
            InboundHandshake.refuse(accepted, Rejection.crowded(request().self()));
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
        accepted.channel()
                .writeAndFlush(
                        accepted.encode(HandshakeResponse.accepted(request().self())));
        stands(link);
        proveOlderIncarnations(request.from());
        accepted.channel().config().setAutoRead(true);
    }
}
