package com.example.unix;

import java.util.Map;
import org.consort.links.TransportService;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;

/** In OSGi, opens a transport for each file {@code com.example.unix-NAME.cfg}, and registers it. */
@Component(configurationPid = "com.example.unix", configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class UnixComponent {

    private final TransportService service;

    @Activate
    public UnixComponent(BundleContext context, Map<String, Object> properties) {
        service = new TransportService(context, new UnixTransportFactory(), properties);
    }

    @Modified
    public void modified(Map<String, Object> properties) {
        service.update(properties);
    }

    @Deactivate
    public void close() {
        service.close();
    }
}
