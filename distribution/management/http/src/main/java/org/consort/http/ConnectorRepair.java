package org.consort.http;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.UnaryOperator;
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
 * Replaces Jetty's connector if it does not answer after a full heap. Jetty does not replace a selector or an acceptor
 * that has run out of memory, and a node whose probes get no answer is restarted, even if it has the last copy of a
 * state. Restarting the old connector is not enough: it would still count the connections that its selector has lost.
 */
final class ConnectorRepair implements ProblemSource {

    private static final Logger LOG = PlainTextLogger.of(ConnectorRepair.class);

    private static final long IDLE_MILLIS = 60_000;
    private static final long RETRY_MILLIS = 500;
    private static final int ANSWER_MILLIS = 4_000;

    private final HeapSensor heap = new HeapSensor();
    private final Thread thread = Daemons.create(FullHeap.retrying(this::run), "consort-http-repair");

    private final ReentrantLock replacing = new ReentrantLock();
    private final UnaryOperator<ServerConnector> successor;
    private volatile Optional<ServerConnector> connector = Optional.empty();
    private boolean isCheckDue;
    private volatile boolean isSilent;
    private volatile boolean isClosed;

    /** @param successor creates a stopped connector with the settings of the given one */
    ConnectorRepair(UnaryOperator<ServerConnector> successor) {
        this.successor = successor;
    }

    void start() {
        thread.start();
    }

    void watch(ServerConnector started) {
        connector = Optional.of(started);
    }

    /** No connector is started after this method has returned. */
    void close() {
        thread.interrupt();
        replacing.lock();
        try {
            isClosed = true;
        } finally {
            replacing.unlock();
        }
    }

    @Override
    public List<Health.Problem> problems() {
        return isSilent
                ? List.of(ProblemCode.COMPONENT_WAITING.of(
                        "org.consort.http",
                        "the HTTP server does not answer after a full heap: if this persists, restart this node"))
                : List.of();
    }

    private void run() {
        try {
            while (!isClosed) {
                // The flag outlasts a check that runs out of memory.
                isCheckDue |= heap.awaitRecovery(isCheckDue ? RETRY_MILLIS : IDLE_MILLIS);
                if (isCheckDue) {
                    connector.ifPresent(this::check);
                    isCheckDue = isSilent;
                }
            }
        } catch (InterruptedException e) {
            // The server is closing.
        }
    }

    /** Replaces the connector if it is broken. The problem lasts until a later check gets an answer. */
    void check(ServerConnector current) {
        // Felix HTTP may not have started the first connector yet.
        isSilent = (isSilent || current.isStarted()) && !answers(current);
        // A connector at its limit of connections accepts none on purpose.
        if (isSilent && (!current.isStarted() || current.isAccepting() || DeadSelectors.existIn(current))) {
            replacing.lock();
            try {
                if (!isClosed && current.getServer().isStarted()) {
                    awaitWithInterrupts(
                            Daemons.start(FullHeap.skipping(() -> replace(current)), "consort-http-restart"));
                }
            } finally {
                replacing.unlock();
            }
        }
    }

    /**
     * Jetty waits without a timeout for a selector that stops or starts, and another full heap can end that selector's
     * thread. An interrupt ends the wait, and the next check tries again.
     */
    private void awaitWithInterrupts(Thread restart) {
        boolean wasInterrupted = false;
        while (restart.isAlive()) {
            try {
                restart.join(ANSWER_MILLIS);
                restart.interrupt();
            } catch (InterruptedException closing) {
                wasInterrupted = true;
            }
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void replace(ServerConnector broken) {
        LOG.warn("the HTTP server is restarted, because it does not answer after a full heap");
        try {
            LifeCycle.stop(broken);
            broken.getServer().removeConnector(broken);
            ServerConnector next = successor.apply(broken);
            watch(next);
            next.getServer().addConnector(next);
            LifeCycle.start(next);
        } catch (RuntimeException e) {
            LOG.warn("the HTTP server can't be restarted, and tries again: {}", e.toString());
        }
    }

    private boolean answers(ServerConnector connector) {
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
