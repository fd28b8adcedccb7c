package org.consort.tcp;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.consort.internal.FullHeap;
import org.consort.links.Endpoint;

/** Binds the listening port of the transport, and starts a handshake for each accepted connection. */
final class TcpListener {

    private static final int BACKLOG = 1024;
    private static final long RESUME_SECONDS = 1;
    /** The maximum number of connections with an incomplete handshake. */
    private static final int PENDING_HANDSHAKE_LIMIT = 512;

    private final TransportContext context;
    /** The connections with an incomplete handshake, oldest first. Accessed only on the listener's event loop. */
    private final Set<Channel> pendingHandshakes = new LinkedHashSet<>();

    private final Channel channel;

    /**
     * Binds the port.
     *
     * @throws UncheckedIOException if the port cannot be bound; the message names the address and explains what to do
     */
    TcpListener(TransportContext context, EventLoop loop) {
        this.context = context;
        Endpoint bind = context.settings().links().bind();
        ServerBootstrap bootstrap = new ServerBootstrap();
        context.settings().io().timeouts(true).forEach(bootstrap::childOption);
        ChannelFuture binding = bootstrap
                .group(loop)
                .channelFactory(context.settings().io()::newServerChannel)
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                // Use unpooled buffers for handshakes, because a pool would reserve megabytes for the listener's
                // thread.
                .childOption(ChannelOption.ALLOCATOR, UnpooledByteBufAllocator.DEFAULT)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel child) {
                        receive(child);
                    }
                })
                .bind(new InetSocketAddress(bind.host(), bind.port()));
        binding.awaitUninterruptibly();
        if (!binding.isSuccess()) {
            String why = context.settings().links().cannotListen(binding.cause());
            throw new UncheckedIOException(new IOException(why, binding.cause()));
        }
        this.channel = binding.channel();
        loop.scheduleWithFixedDelay(
                FullHeap.skipping(this::resumeAccepting), RESUME_SECONDS, RESUME_SECONDS, TimeUnit.SECONDS);
    }

    /**
     * After an error, Netty stops accepting connections, and schedules a task that resumes accepting. If the heap is
     * full, Netty can't create that task, and the port would never accept a connection again.
     */
    private void resumeAccepting() {
        channel.config().setAutoRead(true);
    }

    Channel channel() {
        return channel;
    }

    int port() {
        return ((InetSocketAddress) channel.localAddress()).getPort();
    }

    private void receive(Channel child) {
        if (pendingHandshakes.size() >= PENDING_HANDSHAKE_LIMIT) {
            // Evict the oldest pending handshake instead of refusing the new connection. A real member needs only a few
            // milliseconds, and idle connections could otherwise lock it out.
            Channel oldest = pendingHandshakes.iterator().next();
            pendingHandshakes.remove(oldest);
            // Netty reports a close asynchronously, so this handshake may already have timed out and been counted.
            if (oldest.isActive()) {
                context.counters().overLimit.increment();
                context.clientWarnings()
                        .warn("connection closed: too many handshakes in progress", oldest.remoteAddress());
                oldest.close();
            }
        }
        pendingHandshakes.add(child);
        ReceiveBuffer buffer = new ReceiveBuffer(context);
        child.config().setRecvByteBufAllocator(buffer);
        AcceptedConnection accepted = new AcceptedConnection(child, buffer, context, Optional.empty());
        child.pipeline()
                .addLast(
                        new TlsDetector(context),
                        new TcpInboundHandshake(accepted).handler(() -> pendingHandshakes.remove(child)));
    }

    void close() {
        channel.close().awaitUninterruptibly();
    }
}
