package org.consort.http;

import jakarta.servlet.Servlet;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.apache.felix.http.jetty.ConnectorFactory;
import org.consort.commands.NodeServices;
import org.consort.internal.PlainTextLogger;
import org.consort.internal.TokenFile;
import org.consort.internal.osgi.OpenGroup;
import org.consort.internal.osgi.ProblemSource;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.cm.ManagedService;
import org.osgi.service.servlet.whiteboard.Preprocessor;

/**
 * The HTTP API of this node, with one set of settings: a servlet that answers requests, and an access filter that
 * checks each request before it reaches this or any other servlet. Both are registered with Felix HTTP through the HTTP
 * Whiteboard.
 */
final class Server {

    private final AuditLog audit = new AuditLog();
    private final AccessFilter filter;
    private final ConnectionLimit connections;
    private final ApiServlet servlet;
    private final BundleContext bundles;
    private final HttpListener listener;
    private final ConnectorRepair repair;
    private final List<ServiceRegistration<?>> registrations = new ArrayList<>();

    /** @param felix Felix HTTP, which opens its port when it is configured. Until then, the launcher answers probes */
    Server(
            BundleContext bundles,
            NodeServices node,
            ConfigurationAdmin configurations,
            ManagedService felix,
            HttpSettings settings) {
        this.listener = new HttpListener(bundles, configurations, felix, settings);
        this.connections = new ConnectionLimit(settings.bounds().connections());
        this.repair = new ConnectorRepair(broken -> ConnectorSetup.successor(broken, connections));
        TokenFile tokens = tokens(settings, bundles);
        this.servlet = new ApiServlet(node, settings.bounds(), audit);
        this.filter = new AccessFilter(settings, tokens, audit, connections::admitted, servlet::roleFor);
        this.bundles = bundles;
    }

    /**
     * Reads the file of tokens, which is created if it does not exist.
     *
     * @throws IllegalArgumentException if the file can't be used
     */
    static TokenFile tokens(HttpSettings settings, BundleContext bundles) {
        return TokenFile.read(
                InitialToken.in(InitialToken.place(settings, bundles)),
                "org.consort.http",
                PlainTextLogger.of(Server.class)::error);
    }

    /** Passes a group whose OSGi service has been registered to the API servlet. */
    void addGroup(OpenGroup open) {
        servlet.add(open.group());
    }

    /** Removes a group whose OSGi service has been unregistered from the API servlet. */
    void removeGroup(OpenGroup open) {
        servlet.remove(open.group());
    }

    /**
     * Registers the filter and the servlet, and tells Felix HTTP to open the server, which it does shortly after this
     * method returns.
     *
     * @throws IllegalStateException if the server can't listen at its address
     */
    void open() throws IOException {
        try {
            register();
            listener.open();
            repair.start();
        } catch (IOException | RuntimeException | Error e) {
            // Nobody calls close() now, and these services would take precedence over those of the next instance.
            unregister();
            throw e;
        }
    }

    private void register() {
        registrations.add(bundles.registerService(Preprocessor.class, filter, new Hashtable<>()));
        registrations.add(bundles.registerService(
                ConnectorFactory.class,
                new ConnectorSetup(connections, listener, repair, this::jettyStops),
                new Hashtable<>()));
        registrations.add(bundles.registerService(
                LongSupplier.class, audit, new Hashtable<>(Map.of("consort.counter", "http.denied"))));
        registrations.add(bundles.registerService(
                Servlet.class,
                servlet,
                new Hashtable<>(Map.of(
                        "osgi.http.whiteboard.servlet.pattern",
                        "/",
                        "osgi.http.whiteboard.servlet.asyncSupported",
                        true))));
        registrations.add(bundles.registerService(ProblemSource.class, repair, new Hashtable<>()));
    }

    /** Felix HTTP stops Jetty as soon as the framework begins to stop, before it stops any bundle. */
    private void jettyStops() {
        if (bundles.getBundle(Constants.SYSTEM_BUNDLE_ID).getState() == Bundle.STOPPING) {
            listener.refuseRequests();
            servlet.close();
        }
    }

    /** Closes the server, and then unregisters the services that the server used. */
    void close() throws IOException {
        repair.close();
        try {
            servlet.close();
            listener.close();
        } finally {
            unregister();
        }
    }

    /** Unregisters the services in reverse order, so that the servlet never runs without its filter. */
    private void unregister() {
        while (!registrations.isEmpty()) {
            registrations.remove(registrations.size() - 1).unregister();
        }
    }
}
