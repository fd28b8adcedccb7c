package org.consort.http;

import jakarta.servlet.ServletRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consort.internal.PlainTextLogger;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.server.NetworkConnectionLimit;
import org.eclipse.jetty.server.ServerConnector;
import org.slf4j.Logger;

/**
 * Limits the number of connections to the server, so that clients can't use up the file descriptors that groups need.
 * At the limit, idle connections are closed to make room. The oldest connections that have never passed the access
 * check are closed too, because anybody could keep such connections busy and thereby lock out health probes.
 */
final class ConnectionLimit {

    private static final Logger LOG = PlainTextLogger.of(ConnectionLimit.class);
    private static final Path PROCESS_LIMITS = Path.of("/proc/self/limits");
    private static final Pattern OPEN_FILES = Pattern.compile("Max open files +(\\d+)");
    private static final long HEAP_BYTES_EACH = 8L * BodyMemory.FREE_BYTES;
    private static final long IDLE_MILLIS = 1_000;
    private static final long WARNING_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final int most;

    /** Connections that have not passed the access check yet, by the client's address. */
    private final Map<SocketAddress, Connection> unchecked = new ConcurrentHashMap<>();

    private volatile long warnedNanos = System.nanoTime() - WARNING_NANOS;

    ConnectionLimit(int most) {
        this.most = most;
    }

    /**
     * Returns the default limit: as many connections as the heap allows, and on Linux at most half of the file
     * descriptor limit.
     */
    static long byDefault() {
        long byHeap = Runtime.getRuntime().maxMemory() / HEAP_BYTES_EACH;
        try {
            Matcher files =
                    OPEN_FILES.matcher(Files.isReadable(PROCESS_LIMITS) ? Files.readString(PROCESS_LIMITS) : "");
            return files.find() ? Math.min(byHeap, Long.parseLong(files.group(1)) / 2) : byHeap;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Applies the limit to a connector. */
    void install(ServerConnector connector) {
        NetworkConnectionLimit limit = new NetworkConnectionLimit(most, connector) {
            @Override
            protected void limit() {
                warn();
                super.limit();
            }
        };
        limit.setEndPointIdleTimeout(IDLE_MILLIS);
        connector.getSelectorManager().addEventListener(limit);
        connector.addEventListener(new Connection.Listener() {
            @Override
            public void onOpened(Connection connection) {
                makeRoom(connector);
                SocketAddress client = connection.getEndPoint().getRemoteSocketAddress();
                if (client != null) {
                    unchecked.put(client, connection);
                }
                // Another thread may have closed the connection in the meantime.
                if (!connection.getEndPoint().isOpen()) {
                    onClosed(connection);
                }
            }

            @Override
            public void onClosed(Connection connection) {
                unchecked.values().remove(connection);
            }
        });
    }

    /** Records that the connection of a request has passed the access check. */
    void admitted(ServletRequest request) {
        if (!unchecked.isEmpty()) {
            unchecked.remove(new InetSocketAddress(request.getRemoteAddr(), request.getRemotePort()));
        }
    }

    private void makeRoom(ServerConnector connector) {
        if (connector.getConnectedEndPoints().size() >= most && unchecked.size() > most / 2) {
            unchecked.values().stream()
                    .min(Comparator.comparingLong(Connection::getCreatedTimeStamp))
                    .ifPresent(oldest -> oldest.getEndPoint().close());
        }
    }

    private void warn() {
        if (System.nanoTime() - warnedNanos >= WARNING_NANOS) {
            warnedNanos = System.nanoTime();
            LOG.warn(
                    "the HTTP server has reached its limit of {} connections: idle ones are closed, and new ones wait. If clients need more,"
                            + " raise 'ulimit -n' and 'connections.limit' in org.consort.http.cfg",
                    most);
        }
    }
}
