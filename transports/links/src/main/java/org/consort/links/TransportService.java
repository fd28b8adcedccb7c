package org.consort.links;

import java.util.Dictionary;
import java.util.Hashtable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.consort.spi.Settings;
import org.consort.spi.transport.Transport;
import org.consort.spi.transport.TransportFactory;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;

/**
 * An open transport that is registered as a service of the container, from construction until it is closed. The service
 * properties contain its name and its address.
 */
public final class TransportService implements AutoCloseable {

    /** The setting for the name by which groups refer to the transport. The default is its type. */
    private static final String NAME = "name";

    private static final List<String> ZERO_IS_UNSET = List.of("loops", "handshake.ms");

    private final Transport transport;
    private final ServiceRegistration<Transport> registration;

    /**
     * Opens the transport and registers it.
     *
     * @param properties of the component that configures it
     */
    public TransportService(BundleContext context, TransportFactory factory, Map<String, Object> properties) {
        Map<String, String> settings = settings(properties);
        String named = settings.remove(NAME);
        transport = factory.open(new Settings("transport " + factory.type(), settings));
        Dictionary<String, Object> serviceProperties = new Hashtable<>();
        serviceProperties.put("consort.transport", transport.type());
        serviceProperties.put("consort.transport.name", named == null ? transport.type() : named);
        serviceProperties.put("consort.address", transport.address());
        registration = context.registerService(Transport.class, transport, serviceProperties);
    }

    /** Unregisters it and closes it, with goodbyes. */
    @Override
    public void close() {
        registration.unregister();
        transport.close();
    }

    /** The settings without the container's properties, as text. An empty value counts as not set, as does 0 where it has no meaning. */
    static Map<String, String> settings(Map<String, Object> properties) {
        Map<String, String> settings = new LinkedHashMap<>();
        properties.forEach((name, value) -> {
            String text = String.valueOf(value).trim();
            boolean unset = text.isEmpty() || ZERO_IS_UNSET.contains(name) && text.equals("0");
            if (!Settings.isContainerKey(name) && !unset) {
                settings.put(name, text);
            }
        });
        return settings;
    }
}
