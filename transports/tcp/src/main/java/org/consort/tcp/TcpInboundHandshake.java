package org.consort.tcp;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.consort.links.CrashReport;
import org.consort.links.Rejection;
import org.consort.links.handshake.HandshakeFraming;
import org.consort.links.handshake.HandshakeRequest;
import org.consort.links.handshake.InboundHandshake;
import org.consort.spi.ByteReader;
import org.consort.spi.transport.ChannelHandler.ConnectFailure;
import org.consort.spi.transport.LinkAuthenticator;
import org.jspecify.annotations.Nullable;

/** The handshake of an accepted connection, with or without TLS. Runs on the listener's event loop. */
final class TcpInboundHandshake extends InboundHandshake<TcpChannel> {

    private final AcceptedConnection accepted;
    private final Channel channel;
    private final Optional<Tls> tls;

    TcpInboundHandshake(AcceptedConnection accepted) {
        super(accepted.context(), String.valueOf(accepted.channel().remoteAddress()));
        this.accepted = accepted;
        this.channel = accepted.channel();
        this.tls = accepted.context().tls();
    }

    /**
     * The handler for the connection's pipeline.
     *
     * @param ended runs once, however the handshake ends
     */
    ChannelHandler handler(Runnable ended) {
        return new Events(ended);
    }

    @Override
    protected void send(byte[] message) {
        channel.writeAndFlush(Unpooled.wrappedBuffer(message));
    }

    @Override
    protected void sendLast(byte[] message) {
        channel.writeAndFlush(Unpooled.wrappedBuffer(message)).addListener(ChannelFutureListener.CLOSE);
    }

    @Override
    protected void close() {
        channel.close();
    }

    /**
     * Checks that, with TLS, the connection's certificate belongs to the member that sent the request. If it does not,
     * the response reveals nothing about the group, not even whether this node is in the group.
     */
    @Override
    protected boolean check(HandshakeRequest request) {
        if (tls.isEmpty()) {
            return true;
        }
        if (channel.pipeline().get(SslHandler.class) == null) {
            refuseTlsMismatch("the listening node requires TLS, but the connecting node does not use it");
            return false;
        }
        try {
            tls.get().check(channel, request.from());
            return true;
        } catch (LinkAuthenticator.Denied e) {
            denied(String.valueOf(e.getMessage()));
            String why = "the certificate of the connecting node does not belong to '"
                    + request.from().name() + "'";
            refuse(new Rejection(ConnectFailure.DENIED, Optional.empty(), why));
            return false;
        }
    }

    private void refuseTlsMismatch(String why) {
        invalid("connection refused: " + why + ": " + TlsFailure.REMEDY);
        refuse(new Rejection(ConnectFailure.INCOMPATIBLE, Optional.empty(), why + ": " + TlsFailure.REMEDY));
    }

    @Override
    protected int signedReportLimitBytes() {
        return SignedCrashReport.BODY_LIMIT_BYTES;
    }

    /**
     * Decodes a crash report. The sender of a report is not a node, so it does not use TLS. If the nodes use TLS, the
     * report must instead be signed by the crashed member.
     */
    @Override
    protected CrashReport decodeReport(ByteReader body) throws LinkAuthenticator.Denied {
        return tls.isPresent() ? SignedCrashReport.verify(tls.get().identity(), body) : super.decodeReport(body);
    }

    /**
     * Moves the connection from the listener's event loop to the group's event loop. Nothing needs to be read in
     * between, because the peer is waiting for the response.
     */
    @Override
    protected void link(TcpChannel group, HandshakeRequest request, Optional<LinkAuthenticator.Accepted> exchange) {
        channel.config().setAutoRead(false).setAllocator(accepted.context().memory());
        channel.pipeline().remove(Events.class);
        if (channel.pipeline().get(LingeringClose.class) != null) {
            channel.pipeline().remove(LingeringClose.class);
        }
        channel.deregister().addListener(left -> {
            if (!left.isSuccess()) {
                channel.unsafe().closeForcibly();
                return;
            }
            group.events().register(channel).addListener(arrived -> {
                if (arrived.isSuccess()) {
                    group.admit(accepted.with(exchange), request);
                } else {
                    channel.unsafe().closeForcibly();
                }
            });
        });
    }

    /** Passes Netty's events on to the handshake. */
    private final class Events extends ChannelInboundHandlerAdapter {
        private final ByteBuf unread =
                Unpooled.buffer(256, HandshakeFraming.HEADER_BYTES + SignedCrashReport.BODY_LIMIT_BYTES);
        private final Runnable ended;
        private @Nullable Future<?> timer;
        private boolean hasRead;

        Events(Runnable ended) {
            this.ended = ended;
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            timer = context.executor()
                    .schedule(
                            () -> {
                                // The connection may already be closed. Netty reports a close asynchronously, so the
                                // timer may not have been cancelled yet.
                                if (context.channel().isActive()) {
                                    timedOut();
                                }
                            },
                            accepted.context().handshakeMillis(),
                            TimeUnit.MILLISECONDS);
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf in = (ByteBuf) message;
            try {
                if (!isDone() && !hasRead && TlsDetector.isTls(in)) {
                    refuseTlsMismatch("the connecting node uses TLS, but the listening node does not");
                }
                while (!isDone() && in.isReadable()) {
                    hasRead = true;
                    unread.writeBytes(in, Math.min(in.readableBytes(), unread.maxWritableBytes()));
                    ByteBuffer view = unread.nioBuffer();
                    received(view);
                    unread.skipBytes(unread.readableBytes() - view.remaining()).discardReadBytes();
                }
            } finally {
                in.release();
            }
        }

        /**
         * Handles a failed TLS handshake. If the connection was closed during that handshake, {@link #channelInactive}
         * counts the failure instead.
         */
        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (!isDone()
                    && event instanceof SslHandshakeCompletionEvent shaken
                    && !shaken.isSuccess()
                    && !(shaken.cause() instanceof ClosedChannelException)) {
                denied(TlsFailure.of(shaken.cause()).why());
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            disconnected(hasRead || channel.pipeline().get(SslHandler.class) != null);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            context.close();
        }

        @Override
        public void handlerRemoved(ChannelHandlerContext context) {
            if (timer != null) {
                timer.cancel(false);
            }
            ended.run();
        }
    }
}
