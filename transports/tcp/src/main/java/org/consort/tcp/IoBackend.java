package org.consort.tcp;

import io.netty.channel.ChannelOption;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollDomainSocketChannelConfig;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.LeakPresenceDetector.AllocationProhibitedException;
import java.lang.invoke.MethodHandles;
import java.util.List;
import java.util.Map;
import org.consort.links.NetworkErrors;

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
     * Loads classes in advance that are first needed when a connection breaks. Loading them from a file takes
     * milliseconds, and that would be on the thread on which a group is just recovering from a crash.
     */
    static void preloadClasses() {
        try {
            for (Class<?> later : List.of(
                    NetworkErrors.class, EpollDomainSocketChannelConfig.class, AllocationProhibitedException.class)) {
                MethodHandles.lookup().ensureInitialized(later);
            }
        } catch (IllegalAccessException e) {
            throw new AssertionError("public classes", e);
        }
    }

    IoHandlerFactory handlers() {
        return this == EPOLL ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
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
