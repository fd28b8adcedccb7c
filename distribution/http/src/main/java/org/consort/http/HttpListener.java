package org.consort.http;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.Dictionary;
import java.util.Hashtable;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.servlet.runtime.HttpServiceRuntime;

/**
 * Has Felix HTTP listen at an address. Felix HTTP opens its port when it gets a configuration ({@code org.apache.felix.http.require.config} is set in
 * {@code container.properties}), and closes it when that is deleted.
 */
final class HttpListener {

    private static final String PID = "org.apache.felix.http";
    private static final String HOST = "org.apache.felix.http.host";
    private static final String PORT = "org.osgi.service.http.port";
    private static final long CLOSE_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** Event streams send something at least every ten seconds. */
    private static final long IDLE_MILLIS = 30_000;

    /** Threads for operators, who need the server most when all others are busy. */
    static final int RESERVED_THREADS = 8;

    /** Threads in addition to these and those for requests and streams: for connections, and for requests that are answered at once. */
    private static final int MORE_THREADS = 16;

    private final BundleContext bundles;
    private final ConfigurationAdmin configurations;

    HttpListener(BundleContext bundles, ConfigurationAdmin configurations) {
        this.bundles = bundles;
        this.configurations = configurations;
    }

    /**
     * Has the server opened, which happens soon after this returns.
     *
     * @throws IllegalStateException if the port is taken
     */
    void open(HttpSettings settings) throws IOException {
        closeStartupServer();
        refuseIfTaken(settings);
        configurations.getConfiguration(PID, "?").update(new Hashtable<>(felix(settings)));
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
            throw new IllegalStateException("a filter of this class does not read", e);
        }
    }

    /** Fails if the port is taken. Felix HTTP would only log that. */
    private static void refuseIfTaken(HttpSettings settings) {
        try {
            bind(settings.host(), settings.port());
        } catch (IOException e) {
            throw new IllegalStateException(
                    "org.consort.http: can't listen at " + settings.address() + ": " + e.getMessage()
                            + ". Set another 'port' in etc/org.consort.http.cfg",
                    e);
        }
    }

    private static void bind(String host, int port) throws IOException {
        try (ServerSocket free = new ServerSocket()) {
            free.setReuseAddress(true);
            free.bind(new InetSocketAddress(host, port));
        }
    }

    private static boolean isFree(Dictionary<String, Object> felix) {
        try {
            bind(String.valueOf(felix.get(HOST)), (int) felix.get(PORT));
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private static Map<String, Object> felix(HttpSettings settings) {
        int threads = settings.bounds().requests() + settings.bounds().streams() + RESERVED_THREADS + MORE_THREADS;
        return Map.of(
                HOST,
                settings.host(),
                PORT,
                settings.port(),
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

    /** Closes the server if it is open, and deletes a configuration that a killed process has left behind. */
    void close() throws IOException {
        Configuration configuration = configurations.getConfiguration(PID, "?");
        Dictionary<String, Object> felix = configuration.getProperties();
        if (felix == null) {
            return;
        }
        // While the framework stops, no other server needs the port, and it may stay open until this call returns.
        boolean waits = bundles.getBundle(0).getState() != Bundle.STOPPING
                && bundles.getServiceReference(HttpServiceRuntime.class) != null;
        configuration.delete();
        long deadline = System.nanoTime() + CLOSE_NANOS;
        // Felix HTTP unregisters its services first, and closes the port when nobody uses them any more.
        while (waits && !isFree(felix) && System.nanoTime() < deadline) {
            LockSupport.parkNanos(LOOK_NANOS);
        }
    }
}
