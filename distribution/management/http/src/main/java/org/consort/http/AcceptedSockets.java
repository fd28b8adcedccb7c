package org.consort.http;

import java.nio.channels.SelectableChannel;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.eclipse.jetty.io.SelectorManager;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.IO;
import org.eclipse.jetty.util.component.LifeCycle;

/**
 * Closes the sockets that Jetty accepts while it stops. Jetty passes them to a selector that no longer runs, so their
 * clients would wait forever. Thread-safe.
 */
final class AcceptedSockets implements SelectorManager.AcceptListener, LifeCycle.Listener {

    private static final long ACCEPTOR_MILLIS = 200;

    private final Set<SelectableChannel> open = ConcurrentHashMap.newKeySet();

    private volatile boolean isStopped;

    private AcceptedSockets() {}

    /** Starts to track the sockets that a connector accepts. The connector must not have started yet. */
    static void install(ServerConnector connector) {
        connector.getSelectorManager().addEventListener(new AcceptedSockets());
        connector.addEventListener(new LifeCycle.Listener() {
            @Override
            public void lifeCycleStopping(LifeCycle stopping) {
                stopAcceptor(connector);
            }
        });
    }

    /**
     * Waits for the acceptor thread to hand over its last socket. Jetty would otherwise interrupt the thread, and the
     * JDK leaks a socket that an interrupted thread has just accepted: {@code accept} throws, and the descriptor is
     * never closed. In addition, if the connector restarts immediately, an acceptor that is still running closes the
     * new port. The wait often lasts for the full timeout, because Jetty joins a pooled thread, which does not
     * terminate.
     */
    private static void stopAcceptor(ServerConnector connector) {
        connector.close();
        try {
            connector.join(ACCEPTOR_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void onAccepting(SelectableChannel channel) {
        open.add(channel);
        if (isStopped) {
            IO.close(channel);
        }
    }

    @Override
    public void onAcceptFailed(SelectableChannel channel, Throwable cause) {
        open.remove(channel);
    }

    @Override
    public void onClosed(SelectableChannel channel) {
        open.remove(channel);
    }

    @Override
    public void lifeCycleStarting(LifeCycle selectors) {
        isStopped = false;
    }

    @Override
    public void lifeCycleStopped(LifeCycle selectors) {
        isStopped = true;
        open.forEach(IO::close);
        open.clear();
    }
}
