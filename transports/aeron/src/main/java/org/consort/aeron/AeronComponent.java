package org.consort.aeron;

import java.util.Map;
import org.consort.links.TransportService;
import org.osgi.annotation.bundle.Capability;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.metatype.annotations.Designate;

/**
 * The OSGi component that opens an Aeron transport for each configuration of the factory PID
 * {@code org.consort.transport.aeron}.
 *
 * <p>It registers the service itself, since the service properties contain the address, which is known only when the
 * port is bound.
 */
@Component(
        service = {},
        immediate = true,
        configurationPid = AeronComponent.PID,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
@Designate(ocd = AeronConfiguration.class, factory = true)
@Capability(
        namespace = "osgi.service",
        effective = "active",
        attribute = {"objectClass:List<String>=\"org.consort.spi.transport.Transport\"", "consort.transport=aeron"})
public final class AeronComponent {

    /** The factory PID under which this transport is configured in OSGi Configuration Admin. */
    public static final String PID = "org.consort.transport.aeron";

    private final TransportService service;

    /** Opens the transport and registers it as a service. */
    @Activate
    public AeronComponent(BundleContext context, Map<String, Object> properties) {
        service = new TransportService(context, new AeronTransportFactory(), properties);
    }

    /** Applies a changed configuration, if it is valid. */
    @Modified
    public void modified(Map<String, Object> properties) {
        service.update(properties);
    }

    /** Unregisters the transport and closes it gracefully, which sends goodbye messages to its peers. */
    @Deactivate
    public void close() {
        service.close();
    }
}
