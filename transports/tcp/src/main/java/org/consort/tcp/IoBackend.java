package org.consort.tcp;

import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.util.Map;
import java.util.concurrent.ThreadFactory;

/** The API by which the operating system reports that sockets are ready. */
enum IoBackend {
    /** The best one that is available on this machine. */
    AUTO,
    /** Linux only, through native code. */
    EPOLL,
    /** Available everywhere. */
    NIO;

    private static final int UNACKNOWLEDGED_MILLIS = 20_000;

    /**
     * The backend that is actually used: never {@link #AUTO}.
     *
     * @throws IllegalArgumentException if epoll is required and not available
     */
    IoBackend resolved() {
        if (this == NIO) {
            return NIO;
        }
        if (Epoll.isAvailable()) {
            return EPOLL;
        }
        if (this == EPOLL) {
            throw new IllegalArgumentException(
                    "transport tcp: setting 'io' is 'epoll', but epoll is not available here ("
                            + Epoll.unavailabilityCause() + "); use 'auto' or 'nio'");
        }
        return NIO;
    }

    /**
     * Creates an event loop. Netty 4.1 has them only in groups, so there its global executor outlives the loop by a
     * second.
     */
    @SuppressWarnings("deprecation") // Since Netty 4.2.
    EventLoop newLoop(ThreadFactory threads) {
        if (load("io.netty.channel.SingleThreadIoEventLoop")) {
            return Netty42.newLoop(this, threads);
        }
        // Only the interface's next() has the same return type in both versions.
        EventLoopGroup group = this == EPOLL ? new EpollEventLoopGroup(1, threads) : new NioEventLoopGroup(1, threads);
        return group.next();
    }

    /** Returns false if this version of Netty lacks the class. */
    private static boolean load(String name) {
        try {
            Class.forName(name, true, IoBackend.class.getClassLoader());
            return true;
        } catch (ClassNotFoundException e) {
            return false;
        }
    }

    /** The only code that may use what Netty 4.1 lacks. */
    private static final class Netty42 {
        static EventLoop newLoop(IoBackend io, ThreadFactory threads) {
            return new SingleThreadIoEventLoop(
                    null, threads, io == EPOLL ? EpollIoHandler.newFactory() : NioIoHandler.newFactory()) {
                /**
                 * Netty ends a loop for good if it has no memory to log an exception, as while another thread fills the
                 * heap.
                 */
                @Override
                protected void run() {
                    while (true) {
                        try {
                            super.run();
                            return;
                        } catch (OutOfMemoryError e) {
                            // The loop's channels and tasks are intact.
                        }
                    }
                }
            };
        }
    }

    /**
     * Options by which a connection to an unreachable machine ends after about 20 seconds, even if it is idle. With NIO
     * the system's defaults apply. A dialled connection has no limit on unacknowledged data, because Linux applies that
     * limit to the full receive window of a paused peer too. The link's own probes tell the two cases apart.
     */
    Map<ChannelOption<Integer>, Integer> timeouts(boolean isAccepted) {
        return this == EPOLL
                ? Map.of(
                        EpollChannelOption.TCP_USER_TIMEOUT, isAccepted ? UNACKNOWLEDGED_MILLIS : 0,
                        EpollChannelOption.TCP_KEEPIDLE, 15,
                        EpollChannelOption.TCP_KEEPINTVL, 2,
                        EpollChannelOption.TCP_KEEPCNT, 3)
                : Map.of();
    }

    Class<? extends ServerChannel> serverChannel() {
        return this == EPOLL ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
    }

    Class<? extends SocketChannel> clientChannel() {
        return this == EPOLL ? EpollSocketChannel.class : NioSocketChannel.class;
    }
}
