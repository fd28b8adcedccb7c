package org.consort.tcp;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.Objects;
import org.consort.links.NetworkErrors;
import org.consort.links.OutboundLink;
import org.consort.links.handshake.HandshakeFraming;
import org.consort.links.handshake.HandshakeResponse;
import org.consort.links.handshake.OutboundHandshake;
import org.consort.spi.transport.ChannelHandler.ConnectFailure;
import org.consort.spi.transport.LinkAuthenticator;
import org.consort.spi.transport.SocketErrors;
import org.jspecify.annotations.Nullable;

/** The dialling side of the handshake of the TCP transport, with or without TLS. */
final class TcpOutboundHandshake extends OutboundHandshake {

    private static final int RESPONSE_READ_BYTES = 256;

    // The name of this option is deprecated, but it is the only name that Netty 4.1 has.
    @SuppressWarnings("deprecation")
    private static final ChannelOption<RecvByteBufAllocator> READ_BUFFERS = ChannelOption.RCVBUF_ALLOCATOR;

    /** The connect timeout. It is short, because TCP itself would retry with ever longer pauses. */
    private static final int CONNECT_MILLIS = 1_000;

    private final TransportContext transportContext;
    private final EventLoop loop;
    private final Events events = new Events();
    private @Nullable Channel channel;

    TcpOutboundHandshake(TransportContext transportContext, EventLoop loop, Target target, Outcome outcome) {
        super(transportContext, new NettyLinkEventLoop(loop), target, outcome);
        this.transportContext = transportContext;
        this.loop = loop;
    }

    @Override
    protected void connect(SocketAddress to) {
        Bootstrap bootstrap = new Bootstrap();
        transportContext.settings().io().timeouts(false).forEach(bootstrap::option);
        ChannelFuture connecting = bootstrap
                .group(loop)
                .channel(transportContext.settings().io().clientChannel())
                .disableResolver()
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.SO_KEEPALIVE, true)
                .option(ChannelOption.ALLOCATOR, transportContext.memory())
                .option(READ_BUFFERS, new FixedRecvByteBufAllocator(RESPONSE_READ_BYTES))
                .option(
                        ChannelOption.CONNECT_TIMEOUT_MILLIS,
                        Math.min(CONNECT_MILLIS, transportContext.handshakeMillis()))
                .handler(events)
                .connect(to);
        channel = connecting.channel();
        connecting.addListener(connected -> {
            if (loop.inEventLoop()) {
                connected(connected.cause());
            } else {
                // No socket could be created, so the channel has no event loop, and Netty calls this listener on
                // another thread.
                loop.execute(() -> connected(connected.cause()));
            }
        });
    }

    private void connected(@Nullable Throwable failure) {
        if (failure != null) {
            fail(
                    SocketErrors.isRefused(failure) ? ConnectFailure.NOBODY : ConnectFailure.SILENT,
                    NetworkErrors.describe(failure));
        }
    }

    private Channel channel() {
        return Objects.requireNonNull(channel, "not connected");
    }

    @Override
    protected void send(byte[] message) {
        channel().writeAndFlush(Unpooled.wrappedBuffer(message));
    }

    @Override
    protected void close() {
        // Without a socket, there is nothing to close, and Netty throws an exception.
        if (channel != null && channel.isRegistered()) {
            channel.close();
        }
    }

    @Override
    protected void check(HandshakeResponse response) throws LinkAuthenticator.Denied {
        if (transportContext.tls().isPresent() && response.who().isPresent()) {
            transportContext.tls().get().check(channel(), response.who().get());
        }
    }

    @Override
    protected DialedConnection accepted(HandshakeResponse response, ByteBuffer rest) {
        Channel met = channel();
        met.pipeline().remove(events);
        return new DialedConnection() {
            @Override
            public OutboundLink link(OutboundLink.Owner owner) {
                return new TcpOutboundLink(
                        new TcpOutboundLink.Connection(met, Unpooled.wrappedBuffer(rest), exchange()),
                        transportContext,
                        owner);
            }

            @Override
            public void part() {
                met.close();
            }
        };
    }

    /** Passes Netty's events on to the handshake. */
    private final class Events extends ChannelInboundHandlerAdapter {
        private final ByteBuf unread = Unpooled.buffer(
                RESPONSE_READ_BYTES, 2 * (HandshakeFraming.HEADER_BYTES + HandshakeFraming.PROOF_LIMIT_BYTES));

        @Override
        public void channelActive(ChannelHandlerContext context) {
            Channel dialled = context.channel();
            // Set the field here too, because Netty may call this method before connect() has returned the channel.
            channel = dialled;
            if (isDone() || !established(dialled.localAddress(), dialled.remoteAddress())) {
                dialled.close();
            } else if (transportContext.tls().isPresent()) {
                // Add the TLS handler only after the connection is established, so that a probe connection costs
                // neither end a TLS handshake.
                dialled.pipeline().addFirst(transportContext.tls().get().dialling(dialled));
            } else {
                sendRequest(dialled.localAddress(), Integer.MAX_VALUE);
            }
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (isDone() || !(event instanceof SslHandshakeCompletionEvent shaken)) {
                return;
            }
            if (shaken.isSuccess()) {
                sendRequest(context.channel().localAddress(), Integer.MAX_VALUE);
            } else if (!(shaken.cause() instanceof ClosedChannelException)) {
                failed(TlsFailure.of(shaken.cause()));
            }
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf in = (ByteBuf) message;
            try {
                if (!isDone()) {
                    unread.writeBytes(in, Math.min(in.readableBytes(), unread.maxWritableBytes()));
                    ByteBuffer view = unread.nioBuffer();
                    received(view);
                    unread.skipBytes(unread.readableBytes() - view.remaining());
                }
            } finally {
                in.release();
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            fail(ConnectFailure.SILENT, "it closed the connection without an answer");
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            failed(TlsFailure.of(cause));
        }

        private void failed(TlsFailure failure) {
            if (!isDone() && failure.refusal() == ConnectFailure.DENIED) {
                transportContext.counters().deniedHandshakes.increment();
            }
            fail(failure.refusal(), failure.why());
        }
    }
}
