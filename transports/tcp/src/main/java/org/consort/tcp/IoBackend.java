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
import org.consort.internal.FullHeap;

/** The API by which the operating system reports that sockets are ready. */
enum IoBackend {
    /** Selects the best backend that is available on this machine. */
    AUTO,
    /** Uses epoll through native code. Available only on Linux. */
    EPOLL,
    /** Uses the JDK's NIO selector. Available on all platforms. */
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
     * Creates an event loop. Netty 4.1 can create event loops only as part of an event loop group, so with that
     * version, Netty's global executor thread outlives the loop by a second.
     */
    @SuppressWarnings("deprecation") // The event loop group classes are deprecated since Netty 4.2.
    EventLoop newLoop(ThreadFactory threads) {
        if (load("io.netty.channel.SingleThreadIoEventLoop")) {
            return Netty42.newLoop(this, threads);
        }
        // Call next() through the interface, because only there does it have the same return type in Netty 4.1 and 4.2.
        EventLoopGroup group = this == EPOLL ? new EpollEventLoopGroup(1, threads) : new NioEventLoopGroup(1, threads);
        return group.next();
    }

    /** Loads a class, and returns false if the installed version of Netty does not have it. */
    private static boolean load(String name) {
        try {
            Class.forName(name, true, IoBackend.class.getClassLoader());
            return true;
        } catch (ClassNotFoundException e) {
            return false;
        }
    }

    /** Isolates all uses of classes that exist in Netty 4.2 but not in Netty 4.1. */
    private static final class Netty42 {
        static EventLoop newLoop(IoBackend io, ThreadFactory threads) {
            return new SingleThreadIoEventLoop(
                    null, threads, io == EPOLL ? EpollIoHandler.newFactory() : NioIoHandler.newFactory()) {
                /**
                 * Restarts the loop after an {@code OutOfMemoryError}. Netty ends a loop permanently if it has no
                 * memory to log an exception, for example while another thread is filling the heap.
                 */
                @Override
                protected void run() {
                    // It is safe to continue, because the loop's channels and tasks are intact.
                    FullHeap.retrying(super::run).run();
                }
            };
        }
    }

    /**
     * Returns the socket options that end a connection to an unreachable machine after about 20 seconds, even if the
     * connection is idle. With NIO, the system's defaults apply. A dialled connection has no timeout for unacknowledged
     * data, because Linux also applies that timeout when the receive window of a paused peer is full. The link's own
     * probes distinguish an unreachable peer from a paused peer.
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

    ServerChannel newServerChannel() {
        if (this == EPOLL) {
            return new EpollServerSocketChannel();
        }
        return new NioServerSocketChannel() {
            /** Netty would close the port for good if the heap is full while it accepts a connection. */
            @Override
            protected boolean closeOnReadError(Throwable cause) {
                return !isActive();
            }
        };
    }

    Class<? extends SocketChannel> clientChannel() {
        return this == EPOLL ? EpollSocketChannel.class : NioSocketChannel.class;
    }
}
