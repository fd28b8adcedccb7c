package org.consort.etcd;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultithreadEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.SocketAddress;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.consort.internal.ClientConnection;
import org.consort.internal.FullHeap;

/**
 * Serves gRPC and JSON on one port. It intercepts each new connection on gRPC's server socket, terminates TLS, and
 * inspects the first bytes. Only connections that begin with the HTTP/2 preface are handed back to gRPC. Runs on the
 * event loop.
 */
final class PortSharing extends ChannelInboundHandlerAdapter {

    /** The first four bytes of the HTTP/2 preface, "PRI ". No HTTP/1.1 request begins with them. */
    private static final int PREFACE = 0x50524920;

    private static final long FIRST_BYTES_SECONDS = 10;

    private static final AttributeKey<Boolean> IS_TRUSTED = AttributeKey.valueOf("consort.etcd.trusted");

    private final Optional<TlsFiles> tls;
    private final Function<ClientConnection, CompletableFuture<Boolean>> trust;
    private final int limit;
    private final BufferLimit buffers;
    private final StreamCounter streams = new StreamCounter();
    private final BooleanSupplier isJoining;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Consumer<Channel> json;
    private final Map<List<SocketAddress>, String> commonNames = new HashMap<>();
    private final Set<Channel> connections = new HashSet<>();
    private final ThrottledWarnings warnings = new ThrottledWarnings();

    private volatile Optional<Channel> listening = Optional.empty();

    /**
     * Creates the handler for the server socket.
     *
     * @param trust decides, once for each connection, whether its client {@linkplain Credentials#isTrusted is trusted}
     * @param hasPermissions tests whether the connection from an address has a call whose client has permissions
     * @param isJoining returns true while the node is joining, during which new gRPC connections have to wait
     * @param json adds the handlers for HTTP/1.1 to a connection
     */
    PortSharing(
            EtcdSettings settings,
            Function<ClientConnection, CompletableFuture<Boolean>> trust,
            Predicate<SocketAddress> hasPermissions,
            BooleanSupplier isJoining,
            Consumer<Channel> json) {
        this.tls = settings.tls();
        this.trust = trust;
        this.limit = settings.limits().connections();
        this.buffers = new BufferLimit(settings.limits().bufferBytes(), hasPermissions, this::warn);
        this.isJoining = isJoining;
        this.json = json;
    }

    /**
     * Creates the server's single event loop. The loop ignores a second registration of a channel, because gRPC
     * registers each connection that it receives, and this class has already registered those connections.
     */
    @SuppressWarnings("deprecation") // Netty 4.1 does not have the replacement for the deprecated API.
    static EventLoopGroup newEventLoop() {
        ThreadFactory threads = new DefaultThreadFactory("consort-etcd", true);
        if (MultithreadEventLoopGroup.class.equals(NioEventLoopGroup.class.getSuperclass())) {
            return new NioEventLoopGroup(1, threads) {
                @Override
                public ChannelFuture register(Channel channel) {
                    return channel.isRegistered() ? channel.newSucceededFuture() : super.register(channel);
                }
            };
        }
        return Netty42.newEventLoop(threads);
    }

    /** Isolates all uses of classes that exist in Netty 4.2 but not in Netty 4.1. */
    private static final class Netty42 {

        static EventLoopGroup newEventLoop(ThreadFactory threads) {
            return new SingleThreadIoEventLoop(null, threads, NioIoHandler.newFactory()) {
                @Override
                public ChannelFuture register(Channel channel) {
                    return channel.isRegistered() ? channel.newSucceededFuture() : super.register(channel);
                }

                /** Netty ends a loop for good if it has no memory to log an exception. */
                @Override
                protected void run() {
                    FullHeap.retrying(super::run).run();
                }
            };
        }
    }

    /** Netty stops accepting after an error, and never resumes if it has no memory for the task that would do so. */
    void resumeAccepting() {
        listening.ifPresent(server -> server.config().setAutoRead(true));
    }

    /** Returns true if the port accepts connections. May be called from any thread. */
    boolean isOpen() {
        return listening.filter(Channel::isOpen).isPresent();
    }

    ServerChannel newServerChannel() {
        NioServerSocketChannel server = new NioServerSocketChannel() {
            /** Netty would close the port for good if the heap is full while it accepts a connection. */
            @Override
            protected boolean closeOnReadError(Throwable cause) {
                return !isActive();
            }
        };
        server.pipeline().addLast(this);
        listening = Optional.of(server);
        server.closeFuture().addListener(done -> {
            // The gRPC and JSON handlers both delay this close until the connection's calls have ended.
            List.copyOf(connections).forEach(Channel::close);
            checkClosed(server);
        });
        return server;
    }

    /**
     * Waits until the port and all connections are closed, and returns false if the timeout expires first. May be
     * called from any thread except the event loop.
     */
    boolean awaitClosed(long timeoutMillis) throws InterruptedException {
        return closed.await(timeoutMillis, TimeUnit.MILLISECONDS);
    }

    private void checkClosed(Channel server) {
        if (!server.isOpen() && connections.isEmpty()) {
            closed.countDown();
        }
    }

    /** Returns true if the client of a connection {@linkplain Credentials#isTrusted is trusted}. */
    static boolean isTrusted(Channel connection) {
        return Boolean.TRUE.equals(connection.attr(IS_TRUSTED).get());
    }

    StreamCounter streams() {
        return streams;
    }

    /**
     * Returns the common name in the verified client certificate of a gRPC call's connection, or an empty string if
     * there is none.
     */
    String commonName(Attributes call) {
        return commonNames.isEmpty()
                ? ""
                : commonNames.getOrDefault(
                        Arrays.asList(
                                call.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR), call.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)),
                        "");
    }

    @Override
    public void channelRead(ChannelHandlerContext server, Object accepted) {
        Channel channel = (Channel) accepted;
        channel.config().setOption(ChannelOption.SO_KEEPALIVE, true);
        server.channel().eventLoop().register(channel);
        if (connections.size() >= limit) {
            warn("refusing connections, because " + limit + " are open: close some, or raise 'connections.limit'");
            channel.close();
            return;
        }
        connections.add(channel);
        channel.closeFuture().addListener(done -> {
            connections.remove(channel);
            checkClosed(server.channel());
        });
        tls.ifPresent(context -> channel.pipeline().addLast(context.newHandler(channel.alloc())));
        channel.pipeline().addLast(new Detector(server, channel));
    }

    private void warn(String text) {
        warnings.warn("{}", text);
    }

    private void rememberCertificate(Channel channel) throws InvalidNameException, SSLPeerUnverifiedException {
        SslHandler handler = channel.pipeline().get(SslHandler.class);
        if (handler == null || !handler.engine().getNeedClientAuth()) {
            return;
        }
        List<SocketAddress> ends = List.of(channel.localAddress(), channel.remoteAddress());
        for (Rdn part :
                new LdapName(handler.engine().getSession().getPeerPrincipal().getName()).getRdns()) {
            if (part.getType().equalsIgnoreCase("CN")) {
                commonNames.put(ends, part.getValue().toString());
            }
        }
        channel.closeFuture().addListener(closed -> commonNames.remove(ends));
    }

    /**
     * Buffers the first bytes of a connection until its protocol is detected and the handlers for that protocol are
     * installed.
     */
    private final class Detector extends ChannelInboundHandlerAdapter {

        private final ChannelHandlerContext server;
        private final ScheduledFuture<?> timer;
        private final ByteBuf received = Unpooled.buffer();

        Detector(ChannelHandlerContext server, Channel channel) {
            this.server = server;
            this.timer = channel.eventLoop().schedule(() -> channel.close(), FIRST_BYTES_SECONDS, TimeUnit.SECONDS);
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            received.writeBytes(bytes);
            bytes.release();
            if (received.readableBytes() >= Integer.BYTES
                    && context.channel().config().isAutoRead()) {
                identify(context);
            }
        }

        /** Stops reading until it is known whether the client is trusted, and then hands the connection over. */
        private void identify(ChannelHandlerContext context) {
            SocketChannel channel = (SocketChannel) context.channel();
            channel.config().setAutoRead(false);
            trust.apply(new ClientConnection(channel.localAddress(), channel.remoteAddress()))
                    .thenAcceptAsync(
                            isTrusted -> {
                                channel.attr(IS_TRUSTED).set(isTrusted);
                                handOverWhenJoined(context);
                            },
                            channel.eventLoop())
                    .exceptionallyAsync(
                            failure -> {
                                exceptionCaught(context, failure);
                                return null;
                            },
                            channel.eventLoop());
        }

        /**
         * Hands the connection over to gRPC or to the JSON gateway. A gRPC connection waits until the node has joined,
         * because a gRPC client uses its other endpoints until this server has answered the preface. An HTTP/1.1
         * connection does not wait, so that health probes are answered.
         */
        private void handOverWhenJoined(ChannelHandlerContext context) {
            Channel channel = context.channel();
            if (!channel.isOpen()) {
                return;
            }
            try {
                boolean waits = received.getInt(0) == PREFACE && isJoining.getAsBoolean();
                channel.config().setAutoRead(!waits);
                if (waits) {
                    channel.eventLoop()
                            .schedule(() -> handOverWhenJoined(context), Store.JOIN_POLL_MILLIS, TimeUnit.MILLISECONDS);
                } else {
                    handOver(context);
                }
            } catch (InvalidNameException | SSLPeerUnverifiedException e) {
                exceptionCaught(context, e);
            }
        }

        private void handOver(ChannelHandlerContext context) throws InvalidNameException, SSLPeerUnverifiedException {
            Channel channel = context.channel();
            if (received.getInt(0) == PREFACE) {
                rememberCertificate(channel);
                channel.pipeline().addLast(buffers.throttle(), new WriteCoalescer());
                server.fireChannelRead(channel);
                streams.add(channel);
            } else {
                json.accept(channel);
            }
            // Install the counting allocator only after the handover, because gRPC sets its own allocator.
            buffers.add(channel);
            timer.cancel(false);
            context.fireChannelRead(received).fireChannelReadComplete();
            if (!context.isRemoved()) {
                context.pipeline().remove(this);
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            timer.cancel(false);
            context.fireChannelInactive();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            BrokenClasses.check(cause);
            if (cause.getCause() instanceof SSLException refused) {
                warn("the TLS handshake with " + context.channel().remoteAddress() + " failed ("
                        + refused.getClass().getSimpleName()
                        + "): check that the client uses https, and has a certificate if 'tls.ca' is set");
            }
            context.close();
        }
    }
}
