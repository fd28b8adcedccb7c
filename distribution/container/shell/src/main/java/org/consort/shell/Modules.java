package org.consort.shell;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;

/** The modules of this container: all protocols, transports and abstractions that its bundles register. */
final class Modules {

    /** The SPIs: the service interface of each kind of module, and the property with its type. */
    static final Map<String, String> SPIS = seams();

    private final BundleContext context;

    Modules(BundleContext context) {
        this.context = context;
    }

    /** Whether one of these services is a module. */
    static boolean isModule(String[] services) {
        return Stream.of(services).anyMatch(SPIS::containsKey);
    }

    /** A table with a row for each module. */
    TextTable table() {
        TextTable table = new TextTable("kind", "type", "bundle", "version");
        SPIS.forEach((service, property) -> {
            Map<String, Bundle> sorted = new TreeMap<>();
            for (ServiceReference<?> each : offered(service)) {
                Bundle bundle = each.getBundle();
                if (bundle != null) {
                    sorted.put(String.valueOf(each.getProperty(property)), bundle);
                }
            }
            sorted.forEach((type, bundle) -> table.row(
                    property.substring(property.indexOf('.') + 1),
                    type,
                    bundle.getSymbolicName(),
                    bundle.getVersion()));
        });
        return table;
    }

    private ServiceReference<?>[] offered(String service) {
        try {
            // Includes services that this bundle can't call because they use another version of the API.
            ServiceReference<?>[] found = context.getAllServiceReferences(service, null);
            return found == null ? new ServiceReference<?>[0] : found;
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException("invalid service filter", e);
        }
    }

    private static Map<String, String> seams() {
        Map<String, String> seams = new LinkedHashMap<>();
        seams.put("org.consort.spi.protocol.ProtocolFactory", "consort.protocol");
        seams.put("org.consort.spi.transport.Transport", "consort.transport");
        seams.put("org.consort.spi.model.ModelFactory", "consort.abstraction");
        return seams;
    }
}
