package org.consort.http;

import org.apache.felix.http.jetty.ConnectorFactory;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.component.LifeCycle;

/**
 * Adds to Jetty's connector the {@link ConnectionLimit}, {@link AcceptedSockets}, {@link DeadSelectors}, the
 * {@link LockingConnectionFactory}, {@link JettyProblems}, the {@link ConnectionOwner} and the {@link HttpListener},
 * which answers 503 while the server starts or stops.
 *
 * <p>Felix HTTP has no settings for these, and exposes Jetty's server only to connector factories. So this factory
 * takes the existing connector from the server, and returns it with the additions.
 */
final class ConnectorSetup implements ConnectorFactory {

    private final ConnectionLimit limit;
    private final HttpListener listener;
    private final ConnectorRepair repair;
    private final Runnable beforeStop;

    /** @param beforeStop runs when Jetty begins to stop, while its connections are still open */
    ConnectorSetup(ConnectionLimit limit, HttpListener listener, ConnectorRepair repair, Runnable beforeStop) {
        this.beforeStop = beforeStop;
        this.repair = repair;
        this.limit = limit;
        this.listener = listener;
    }

    @Override
    public Connector createConnector(org.eclipse.jetty.server.Server server) {
        if (server.getConnectors().length == 0) {
            throw new IllegalStateException("the HTTP server has not opened its port: see the previous error");
        }
        ServerConnector connector = (ServerConnector) server.getConnectors()[0];
        HttpConfiguration http =
                connector.getConnectionFactory(HttpConnectionFactory.class).getHttpConfiguration();
        // Otherwise a header that differs only in its case, such as a token, is replaced by the connection's earlier
        // one.
        http.setHeaderCacheCaseSensitive(true);
        server.setErrorHandler(new JettyProblems());
        http.addCustomizer(listener);
        http.addCustomizer(ConnectionOwner::attach);
        install(connector, limit);
        server.removeConnector(connector);
        // A connection factory can be added only to a stopped connector. Felix HTTP starts the connector again.
        LifeCycle.stop(connector);
        listener.starting(connector);
        connector.addConnectionFactory(new LockingConnectionFactory(http));
        repair.watch(connector);
        server.addEventListener(new LifeCycle.Listener() {
            @Override
            public void lifeCycleStopping(LifeCycle event) {
                beforeStop.run();
            }
        });
        return connector;
    }

    /** Creates a stopped connector with the address, the settings and the additions of another one. */
    static ServerConnector successor(ServerConnector old, ConnectionLimit limit) {
        HttpConfiguration http =
                old.getConnectionFactory(HttpConnectionFactory.class).getHttpConfiguration();
        ServerConnector next = new ServerConnector(
                old.getServer(),
                old.getAcceptors(),
                old.getSelectorManager().getSelectorCount(),
                new LockingConnectionFactory(http));
        next.setHost(old.getHost());
        next.setPort(old.getPort());
        next.setIdleTimeout(old.getIdleTimeout());
        next.setAcceptQueueSize(old.getAcceptQueueSize());
        install(next, limit);
        return next;
    }

    private static void install(ServerConnector connector, ConnectionLimit limit) {
        limit.install(connector);
        AcceptedSockets.install(connector);
        DeadSelectors.install(connector);
    }
}
