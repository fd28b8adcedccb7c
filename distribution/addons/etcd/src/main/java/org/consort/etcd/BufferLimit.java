package org.consort.etcd;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledHeapByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import java.net.SocketAddress;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Limits the memory that all connections together use for open streams, incomplete requests, and responses that clients
 * have not read. Each connection has its own allocator, which counts its buffers. When the limit is exceeded, the
 * connection that uses the most memory is closed. If connections without permissions use more than half of the limit,
 * the largest of those connections is closed instead. Runs on the event loop.
 */
final class BufferLimit {

    private final long limit;
    private final Predicate<SocketAddress> hasPermissions;
    private final Consumer<String> warn;
    private final Set<Allocator> connections = new HashSet<>();
    private final ReadThrottle throttle = new ReadThrottle();
    private long total;

    /**
     * Creates a limit of the given number of bytes.
     *
     * @param hasPermissions tests whether the connection from an address has a call whose client has permissions
     */
    BufferLimit(long limit, Predicate<SocketAddress> hasPermissions, Consumer<String> warn) {
        this.limit = limit;
        this.hasPermissions = hasPermissions;
        this.warn = warn;
    }

    /** Returns the handler that must precede gRPC's handler in the pipeline of each connection. */
    ReadThrottle throttle() {
        return throttle;
    }

    /** Counts the buffers that a connection allocates from now on. */
    void add(Channel channel) {
        Allocator allocator = new Allocator(channel);
        connections.add(allocator);
        channel.config().setAllocator(allocator);
        channel.closeFuture().addListener(closed -> remove(allocator));
    }

    /**
     * Adds memory other than buffers to a connection's usage, or subtracts it if {@code bytes} is negative. Does
     * nothing before the connection is passed to {@link #add}.
     */
    static void count(Channel channel, long bytes) {
        if (channel.alloc() instanceof Allocator connection) {
            connection.countObjects(bytes);
        }
    }

    /**
     * Adds memory other than buffers to a connection's usage until the given write completes. Does nothing before the
     * connection is passed to {@link #add}.
     */
    static void countUntil(ChannelFuture write, int bytes) {
        if (write.channel().alloc() instanceof Allocator connection) {
            connection.count(bytes);
            write.addListener(ended -> connection.count(-bytes));
        }
    }

    private void remove(Allocator connection) {
        if (connections.remove(connection)) {
            total -= connection.bytes;
        }
    }

    private void closeLargest() {
        // Prefer to close a connection without permissions. Otherwise an attacker could get a legitimate client
        // disconnected by spreading its own load over many small connections.
        List<Allocator> anonymous = connections.stream()
                .filter(each -> !hasPermissions.test(each.channel.remoteAddress()))
                .toList();
        boolean areMost = anonymous.stream().mapToLong(each -> each.bytes).sum() > limit / 2;
        Allocator largest =
                Collections.max(areMost ? anonymous : connections, Comparator.comparingLong(each -> each.bytes));
        remove(largest);
        throttle.discard(largest.channel);
        throttle.addUnfreed(largest.bytes);
        warn.accept("closing the connection of " + largest.channel.remoteAddress() + ", which holds "
                + (largest.bytes >> 10)
                + " KiB in open streams, incomplete requests or unread responses. All connections together may hold "
                + (limit >> 20)
                + " MiB: fix the client, or raise 'buffers.limit.mb'");
        close(largest.channel);
    }

    /** Closes a connection without waiting for the client. */
    static void close(Channel channel) {
        // Close in a later task, because a handler may be in the middle of an allocation. Bypass the pipeline's
        // handlers, because gRPC would wait for the calls to end.
        channel.eventLoop().execute(() -> channel.unsafe().close(channel.voidPromise()));
    }

    private final class Allocator extends AbstractByteBufAllocator {

        private final Channel channel;
        private long bytes;

        Allocator(Channel channel) {
            this.channel = channel;
        }

        private void countObjects(long more) {
            count(more);
            // Released memory may not be free yet, because queued tasks may still refer to the closed stream.
            throttle.addUnfreed(Math.max(0, -more));
        }

        private void count(long more) {
            if (connections.contains(this)) {
                bytes += more;
                total += more;
                if (total > limit) {
                    closeLargest();
                }
            }
        }

        @Override
        protected ByteBuf newHeapBuffer(int capacity, int maxCapacity) {
            return new UnpooledHeapByteBuf(this, capacity, maxCapacity) {
                @Override
                protected byte[] allocateArray(int length) {
                    count(length);
                    return new byte[length];
                }

                @Override
                protected void freeArray(byte[] array) {
                    count(-array.length);
                }
            };
        }

        /**
         * Returns a heap buffer instead, because unpooled direct memory is slow and Consort's transports need the
         * direct memory.
         */
        @Override
        protected ByteBuf newDirectBuffer(int capacity, int maxCapacity) {
            return newHeapBuffer(capacity, maxCapacity);
        }

        @Override
        public boolean isDirectBufferPooled() {
            return false;
        }
    }
}
