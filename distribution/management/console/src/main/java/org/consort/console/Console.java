package org.consort.console;

import jakarta.servlet.Servlet;
import java.util.Hashtable;
import java.util.Map;
import org.consort.commands.NodeServices;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

/** Serves the console page from the server of the HTTP API. Anyone who may use the API may use the page. */
@Component(service = Console.class, immediate = true)
public final class Console {

    private static final String[] PATHS = {"", "/console/*"};

    private final ServiceRegistration<Servlet> registration;

    /** Called by Declarative Services. The page becomes available as soon as an HTTP server is running. */
    @Activate
    public Console(BundleContext bundles, @Reference NodeServices node) {
        registration = bundles.registerService(
                Servlet.class, new Pages(node), new Hashtable<>(Map.of("osgi.http.whiteboard.servlet.pattern", PATHS)));
    }

    /** Unregisters the console's web page. */
    @Deactivate
    public void close() {
        registration.unregister();
    }
}
