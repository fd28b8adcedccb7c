package org.consort.http;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Hashtable;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.consort.commands.Problem;
import org.consort.internal.PlainTextLogger;
import org.consort.internal.osgi.ReplaceableServer;
import org.eclipse.jetty.http.HttpException;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.ServerConnector;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.cm.ConfigurationException;
import org.osgi.service.cm.ManagedService;
import org.slf4j.Logger;

/**
 * Makes Felix HTTP listen at an address. Felix HTTP opens its port when it receives a configuration
 * ({@code org.apache.felix.http.require.config} is set in the framework's properties), and closes the port when the
 * configuration is deleted.
 */
final class HttpListener implements HttpConfiguration.Customizer {

    private static final Logger LOG = PlainTextLogger.of(HttpListener.class);
    private static final String PID = "org.apache.felix.http";
    private static final String HOST = "org.apache.felix.http.host";
    private static final String PORT = "org.osgi.service.http.port";
    private static final long START_SECONDS = 5;

    /**
     * The minimum idle timeout of a connection. It does not close event streams, which send data at least every ten
     * seconds.
     */
    private static final long IDLE_MILLIS = 30_000;

    /**
     * The number of threads that are reserved for operators, who need the server most when all other threads are busy.
     */
    static final int RESERVED_THREADS = 8;

    /**
     * The number of threads for connection handling and for requests that are answered immediately. These are in
     * addition to the threads for operators, waiting requests and streams.
     */
    private static final int MORE_THREADS = 16;

    private final BundleContext bundles;
    private final ConfigurationAdmin configurations;
    private final ManagedService server;
    private final HttpSettings settings;
    private volatile Future<?> started = new CompletableFuture<>();
    private volatile boolean closing;

    /** @param server the service through which Felix HTTP gets its configuration */
    HttpListener(
            BundleContext bundles, ConfigurationAdmin configurations, ManagedService server, HttpSettings settings) {
        this.settings = settings;
        this.server = server;
        this.bundles = bundles;
        this.configurations = configurations;
    }

    /**
     * Tells Felix HTTP to open the server, which it does shortly after this method returns.
     *
     * @throws IllegalStateException if the port is already in use
     */
    void open() throws IOException {
        closeStartupServer();
        // Felix HTTP would only log that the port is taken.
        ReplaceableServer.requireFree(settings.socketAddress());
        // 'consort start' reads this line as soon as the server is up.
        LOG.info("http=http://{}/v1/groups", settings.address());
        configurations.getConfiguration(PID, "?").update(new Hashtable<>(felix(settings)));
    }

    /**
     * Moves the stopped connector to the real address. Called on the thread of Config Admin while Felix HTTP is
     * starting and has not found its servlets yet. Felix HTTP opens a port before anything can prevent it from
     * answering with status 404, so it was first given a temporary port.
     */
    void starting(ServerConnector stopped) {
        stopped.setHost(settings.host());
        stopped.setPort(settings.port());
        started = pendingUpdates();
    }

    /**
     * Returns a future that completes when Config Admin has delivered all pending updates. Felix Config Admin calls
     * managed services in order, so it calls a newly registered service only after all earlier updates.
     */
    private Future<?> pendingUpdates() {
        CompletableFuture<Boolean> called = new CompletableFuture<>();
        ServiceRegistration<?> marker = bundles.registerService(
                ManagedService.class,
                none -> called.complete(true),
                new Hashtable<>(Map.of(Constants.SERVICE_PID, HttpListener.class.getName())));
        return called.thenRun(marker::unregister);
    }

    /**
     * Refuses requests while Felix HTTP starts or stops. Its port is open then, and it would answer with status 404.
     */
    @Override
    public Request customize(Request request, HttpFields.Mutable responseHeaders) {
        if (closing || !started.isDone()) {
            throw new HttpException.RuntimeException(
                    Problem.UNAVAILABLE, "the server is starting or stopping: try again");
        }
        return request;
    }

    /** Answers all further requests with status 503. */
    void refuseRequests() {
        closing = true;
    }

    /** Closes the launcher's startup server, which has answered probes at the address until now. */
    private void closeStartupServer() throws IOException {
        try {
            for (ServiceReference<Closeable> each :
                    bundles.getServiceReferences(Closeable.class, "(consort.http=early)")) {
                Closeable startupServer = bundles.getService(each);
                if (startupServer != null) {
                    startupServer.close();
                    bundles.ungetService(each);
                }
            }
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException("invalid service filter", e);
        }
    }

    private static Map<String, Object> felix(HttpSettings settings) {
        int threads = settings.bounds().requests() + settings.bounds().streams() + RESERVED_THREADS + MORE_THREADS;
        return Map.of(
                HOST,
                InetAddress.getLoopbackAddress().getHostAddress(),
                PORT,
                0,
                "org.apache.felix.http.jetty.threadpool.max",
                threads,
                "org.apache.felix.http.jetty.acceptors",
                1,
                "org.apache.felix.http.jetty.selectors",
                1,
                "org.apache.felix.http.timeout",
                (int) Math.max(settings.bounds().timeoutMillis(), IDLE_MILLIS),
                "org.apache.felix.jetty.stopTimeout",
                0L);
    }

    /** Closes the server that {@link #open} has opened. The port is free when this returns. */
    void close() throws IOException {
        refuseRequests();
        // Felix HTTP must not be started or stopped by two threads at once. Config Admin reports the deletion of the
        // configuration on its own thread, possibly while the Felix HTTP bundle is stopping, so the server must already
        // be closed by then.
        awaitPendingUpdates();
        try {
            server.updated(null);
        } catch (ConfigurationException e) {
            throw new IllegalStateException("org.consort.http: the server can't be closed: " + e.getMessage(), e);
        }
        configurations.getConfiguration(PID, "?").delete();
    }

    private void awaitPendingUpdates() {
        try {
            pendingUpdates().get(START_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException | ExecutionException e) {
            LOG.warn("the HTTP server did not start within {} s; closing it anyway", START_SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
