package org.consort.http;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.consort.Health;
import org.consort.internal.Daemons;
import org.consort.internal.FullHeap;
import org.consort.internal.HeapSensor;
import org.consort.internal.PlainTextLogger;
import org.consort.internal.osgi.ProblemCode;
import org.consort.internal.osgi.ProblemSource;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.component.LifeCycle;
import org.slf4j.Logger;

/**
 * Restarts Jetty's connector if it does not answer after a full heap. Jetty does not replace a selector or an acceptor
 * that has run out of memory, and a node whose probes get no answer is restarted, even if it has the last copy of a
 * state.
 */
final class ConnectorRepair implements ProblemSource {

    private static final Logger LOG = PlainTextLogger.of(ConnectorRepair.class);

    private static final long IDLE_MILLIS = 60_000;
    private static final int ANSWER_MILLIS = 4_000;

    private final HeapSensor heap = new HeapSensor();
    private final Thread thread = Daemons.create(FullHeap.retrying(this::run), "consort-http-repair");

    private volatile Optional<ServerConnector> connector = Optional.empty();
    private volatile boolean isBroken;
    private volatile boolean isClosed;

    void start() {
        thread.start();
    }

    void watch(ServerConnector started) {
        connector = Optional.of(started);
    }

    void close() {
        isClosed = true;
        thread.interrupt();
    }

    @Override
    public List<Health.Problem> problems() {
        return isBroken
                ? List.of(ProblemCode.COMPONENT_WAITING.of(
                        "org.consort.http",
                        "the HTTP server does not answer after a full heap: if this persists, restart this node"))
                : List.of();
    }

    private void run() {
        try {
            while (!isClosed) {
                if (heap.awaitRecovery(isBroken ? ANSWER_MILLIS : IDLE_MILLIS) || isBroken) {
                    connector.ifPresent(this::repair);
                }
            }
        } catch (InterruptedException e) {
            // The server is closing.
        }
    }

    private void repair(ServerConnector current) {
        // A connector at its limit of connections accepts none on purpose.
        isBroken = (isBroken || current.isStarted()) && !answers(current) && current.isAccepting();
        if (isBroken && !isClosed) {
            LOG.warn("the HTTP server is restarted, because it does not answer after a full heap");
            try {
                LifeCycle.stop(current);
                if (!isClosed) {
                    LifeCycle.start(current);
                }
                isBroken = false;
            } catch (RuntimeException e) {
                LOG.warn("the HTTP server can't be restarted, and tries again: {}", e.toString());
            }
        }
    }

    private static boolean answers(ServerConnector connector) {
        try (Socket socket = new Socket()) {
            InetAddress host = InetAddress.getByName(connector.getHost());
            socket.connect(
                    new InetSocketAddress(
                            host.isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : host,
                            connector.getLocalPort() > 0 ? connector.getLocalPort() : connector.getPort()),
                    ANSWER_MILLIS);
            socket.setSoTimeout(ANSWER_MILLIS);
            socket.getOutputStream()
                    .write("GET /health/live HTTP/1.0\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            return socket.getInputStream().read() >= 0;
        } catch (IOException e) {
            return false;
        }
    }
}
