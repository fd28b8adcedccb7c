package org.consort.tcp;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.consort.MemberId;
import org.consort.links.BadInputException;
import org.consort.links.DialAttempt;
import org.consort.links.DialerProof;
import org.consort.links.Endpoint;
import org.consort.links.NetworkErrors;
import org.consort.links.OutboundLink;
import org.consort.links.Resolver;
import org.consort.spi.transport.ChannelHandler.Refusal;
import org.consort.spi.transport.LinkAuthenticator;
import org.jspecify.annotations.Nullable;

/** One attempt to reach the node at an address: connect, send the handshake and read the response, all within one timeout. */
final class OutboundHandshake extends ChannelInboundHandlerAdapter implements DialAttempt {

    private static final int ANSWER_READ_BYTES = 256;

    /** TCP itself would try again after ever longer pauses. */
    private static final int CONNECT_MILLIS = 1_000;

    /**
     * What to dial.
     *
     * @param dialerProof authenticates both ends, if the channel requires it
     */
    record Target(HandshakeRequest request, String address, DialerProof dialerProof) {}

    private final TransportContext transportContext;
    private final EventLoop loop;
    private final HandshakeRequest request;
    private final String address;
    private final DialerProof dialerProof;
    private final Outcome outcome;
    private final ByteBuf received =
            Unpooled.buffer(ANSWER_READ_BYTES, 2 * (WireFormat.HEADER_BYTES + WireFormat.PROOF_LIMIT));
    private @Nullable Channel channel;
    private @Nullable Future<?> timer;
    private boolean isPadded;
    private boolean done;

    OutboundHandshake(TransportContext transportContext, EventLoop loop, Target target, Outcome outcome) {
        this.transportContext = transportContext;
        this.loop = loop;
        this.request = target.request();
        this.address = target.address();
        this.dialerProof = target.dialerProof();
        this.outcome = outcome;
    }

    @Override
    public void start() {
        transportContext.counters().dials.increment();
        int millis = transportContext.settings().links().handshakeMillis();
        timer = loop.schedule(() -> timedOut(millis), millis, TimeUnit.MILLISECONDS);
        Optional<Endpoint> endpoint = Endpoint.parse(address).filter(e -> e.port() > 0);
        if (endpoint.isEmpty()) {
            fail(Refusal.NO_ADDRESS, "'" + address + "' is no address; it must be host:port or [IPv6]:port");
            return;
        }
        transportContext
                .resolver()
                .resolve(endpoint.get(), loop, new Resolver.Answer(this::connect, why -> fail(Refusal.SILENT, why)));
    }

    private void timedOut(int millis) {
        String hint = isPadded
                ? " after it had connected: the node hangs, or the network drops large packets (check the MTU)"
                : "";
        fail(Refusal.SILENT, "no answer within " + millis + " ms" + hint);
    }

    @Override
    public void cancel() {
        end();
        // Without a socket, there is nothing to close, and Netty throws an exception.
        if (channel != null && channel.isRegistered()) {
            channel.close();
        }
    }

    private void connect(InetSocketAddress to) {
        if (done) {
            return;
        }
        Bootstrap bootstrap = new Bootstrap();
        transportContext.settings().io().timeouts().forEach(bootstrap::option);
        ChannelFuture connecting = bootstrap
                .group(loop)
                .channel(transportContext.settings().io().clientChannel())
                .disableResolver()
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.SO_KEEPALIVE, true)
                .option(ChannelOption.ALLOCATOR, transportContext.memory())
                .option(ChannelOption.RECVBUF_ALLOCATOR, new FixedRecvByteBufAllocator(ANSWER_READ_BYTES))
                .option(
                        ChannelOption.CONNECT_TIMEOUT_MILLIS,
                        Math.min(
                                CONNECT_MILLIS,
                                transportContext.settings().links().handshakeMillis()))
                .handler(
                        transportContext.tls().isPresent()
                                ? overTls(transportContext.tls().get())
                                : this)
                .connect(to);
        channel = connecting.channel();
        connecting.addListener(connected -> {
            if (loop.inEventLoop()) {
                connected(connected.cause());
            } else {
                // No socket could be created, so the channel has no loop.
                loop.execute(() -> connected(connected.cause()));
            }
        });
    }

    private void connected(@Nullable Throwable failure) {
        if (failure != null) {
            fail(NetworkErrors.refused(failure) ? Refusal.NOBODY : Refusal.SILENT, NetworkErrors.describe(failure));
        }
    }

    private ChannelHandler overTls(Tls tls) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel made) {
                made.pipeline().addLast(tls.dialling(made), OutboundHandshake.this);
            }
        };
    }

    private void end() {
        done = true;
        if (timer != null) {
            timer.cancel(false);
        }
    }

    private void fail(Refusal refusal, String why) {
        fail(refusal, Optional.empty(), why);
    }

    private void fail(Refusal refusal, Optional<MemberId> who, String why) {
        if (done) {
            return;
        }
        cancel();
        outcome.failed(refusal, who, why);
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        Channel dialled = context.channel();
        if (done) {
            dialled.close();
        } else if (dialled.localAddress().equals(dialled.remoteAddress())) {
            // TCP lets a socket connect to itself if its local port happens to be the dialled one. That is possible
            // only when nobody listens.
            fail(Refusal.NOBODY, "nothing listens there");
        } else if (transportContext.tls().isEmpty()) {
            sayHello(dialled);
        }
    }

    private void sayHello(Channel dialled) {
        if (!request.greet() && dialled.localAddress() instanceof InetSocketAddress local) {
            Optional<ByteBuf> padding = HandshakePadding.from(local.getAddress());
            isPadded = padding.isPresent();
            padding.ifPresent(dialled::write);
        }
        ByteBuf body = request.body().writeBytes(dialerProof.opening());
        dialerProof.said(ByteBufUtil.getBytes(body));
        dialled.writeAndFlush(HandshakeFraming.encode(WireFormat.HELLO_MAGIC, body));
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (done || !(event instanceof SslHandshakeCompletionEvent shaken)) {
            return;
        }
        if (shaken.isSuccess()) {
            sayHello(context.channel());
        } else if (!(shaken.cause() instanceof ClosedChannelException)) {
            fail(TlsFailure.of(shaken.cause()));
        }
    }

    private void fail(TlsFailure failure) {
        if (!done && failure.refusal() == Refusal.DENIED) {
            transportContext.counters().deniedHandshakes.increment();
        }
        fail(failure.refusal(), failure.why());
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        try {
            if (!done) {
                received.writeBytes(in, Math.min(in.readableBytes(), received.maxWritableBytes()));
                Optional<HandshakeFraming.Message> whole =
                        HandshakeFraming.decode(WireFormat.ANSWER_MAGIC, WireFormat.PROOF_LIMIT, received);
                if (whole.isPresent()) {
                    heard(context, whole.get());
                }
            }
        } catch (BadInputException e) {
            transportContext.counters().badHandshakes.increment();
            fail(Refusal.INCOMPATIBLE, "the answering node sent " + e.why());
        } catch (LinkAuthenticator.Denied e) {
            transportContext.counters().deniedHandshakes.increment();
            fail(Refusal.DENIED, "the answering node could not be authenticated: " + e.getMessage());
        } finally {
            in.release();
        }
    }

    private void heard(ChannelHandlerContext context, HandshakeFraming.Message message)
            throws BadInputException, LinkAuthenticator.Denied {
        if (message.major() != WireFormat.MAJOR) {
            fail(
                    Refusal.INCOMPATIBLE,
                    "it speaks wire version " + message.version() + ", this node " + WireFormat.VERSION);
            return;
        }
        ByteBuf body = message.body();
        if (body.isReadable() && body.getByte(body.readerIndex()) == WireFormat.CHALLENGE) {
            byte[] proof = dialerProof.prove(HandshakeFraming.rest(body.skipBytes(1)));
            context.writeAndFlush(HandshakeFraming.encode(WireFormat.HELLO_MAGIC, WireFormat.PROOF, proof));
            return;
        }
        int start = body.readerIndex();
        HandshakeResponse response = HandshakeResponse.decode(body);
        byte[] fields = ByteBufUtil.getBytes(body, start, body.readerIndex() - start);
        if (transportContext.tls().isPresent() && response.who().isPresent()) {
            transportContext.tls().get().check(context.channel(), response.who().get());
        }
        dialerProof.check(response.who(), fields, HandshakeFraming.rest(body));
        Optional<MemberId> who = response.who();
        if (response.refusal().isPresent()) {
            fail(response.refusal().get(), who, response.why());
        } else if (who.isEmpty() || !request.expected().map(who.get()::equals).orElse(true)) {
            fail(Refusal.OTHER_MEMBER, who, "it is another member than the one dialled");
        } else {
            end();
            context.pipeline().remove(this);
            outcome.met(new Met(context.channel()), who.get());
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        fail(Refusal.SILENT, "it closed the connection without an answer");
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        fail(TlsFailure.of(cause));
    }

    /** The accepted connection. It belongs to the owner of the attempt from now on. */
    private final class Met implements DialedConnection {
        private final Channel met;

        Met(Channel met) {
            this.met = met;
        }

        @Override
        public OutboundLink link(OutboundLink.Owner owner) {
            return new TcpOutboundLink(
                    new TcpOutboundLink.Met(met, received, dialerProof.exchange()), transportContext, owner);
        }

        @Override
        public void part() {
            met.close();
        }
    }
}
