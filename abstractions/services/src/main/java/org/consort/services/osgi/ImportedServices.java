package org.consort.services.osgi;

import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.consort.Registration;
import org.consort.internal.osgi.ExtenderFactory;
import org.consort.service.ServiceInfo;
import org.consort.service.ServiceSpec;
import org.consort.service.Services;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceFactory;
import org.osgi.framework.ServiceRegistration;

/**
 * Registers proxies of a group's services as OSGi services, while any member's object serves. Each bundle gets a proxy
 * for the interface that it has loaded itself. This class therefore needs neither a local object nor access to the
 * interface.
 */
final class ImportedServices {

    /**
     * The proxies of a service.
     *
     * @param properties the properties of the longest-serving object
     */
    private record ServiceProxies(
            List<String> interfaces, Map<String, Object> properties, ServiceRegistration<?> registration) {}

    private final BundleContext bundles;
    private final String framework;
    private final String group;
    private final Services services;
    private final Map<String, ServiceProxies> offered = new ConcurrentHashMap<>();
    private final Registration watch;

    ImportedServices(BundleContext bundles, String group, Services services) {
        this.bundles = bundles;
        this.framework = bundles.getProperty(Constants.FRAMEWORK_UUID);
        this.group = group;
        this.services = services;
        this.watch = services.watch(this::changed);
    }

    private void changed(Map<String, ServiceInfo> list) {
        offered.forEach((name, proxies) -> {
            ServiceInfo info = list.get(name);
            if (info == null || !keepsProxy(info) || !info.interfaces().equals(proxies.interfaces())) {
                withdraw(name);
            }
        });
        list.values().forEach(info -> served(info).ifPresent(replica -> offer(info, replica.properties())));
    }

    /**
     * Returns true if the service's proxy should stay registered. It stays while another release takes over, so that
     * its consumers are not deactivated.
     */
    private static boolean keepsProxy(ServiceInfo info) {
        List<ServiceInfo.Role> roles =
                info.replicas().stream().map(ServiceInfo.Replica::role).toList();
        return roles.contains(ServiceInfo.Role.READY)
                || roles.contains(ServiceInfo.Role.LOADING)
                || roles.containsAll(List.of(ServiceInfo.Role.SAVING, ServiceInfo.Role.STANDBY));
    }

    /** Returns the longest-serving replica, or empty if no replica serves. */
    private static Optional<ServiceInfo.Replica> served(ServiceInfo info) {
        return info.replicas().stream()
                .filter(replica -> replica.role() == ServiceInfo.Role.READY)
                .findFirst();
    }

    private void offer(ServiceInfo info, Map<String, Object> own) {
        // Register no proxy for an endpoint that this framework exports, because local bundles use the original object.
        if (info.name().startsWith(ServiceSpec.ENDPOINT_PREFIX)
                && framework.equals(own.get(ExportedService.FRAMEWORK))) {
            return;
        }
        ServiceProxies last = offered.get(info.name());
        if (last != null && last.properties().equals(own)) {
            return;
        }
        Map<String, Object> all = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        all.putAll(own);
        all.put("service.imported", "true");
        all.put("service.imported.configs", new String[] {ExportedService.CONFIG + info.algorithm()});
        all.put("endpoint.id", "consort:" + group + "/" + info.name());
        all.put(ExportedService.GROUP, group);
        all.put(ExportedService.NAME, info.name());
        Hashtable<String, Object> properties = new Hashtable<>(all);
        ServiceRegistration<?> registration;
        if (last == null) {
            registration = bundles.registerService(
                    info.interfaces().toArray(String[]::new),
                    new ExtenderFactory(new Factory(services, info)),
                    properties);
        } else {
            registration = last.registration();
            registration.setProperties(properties);
        }
        offered.put(info.name(), new ServiceProxies(info.interfaces(), own, registration));
    }

    private void withdraw(String name) {
        ServiceProxies proxies = offered.remove(name);
        if (proxies != null) {
            try {
                proxies.registration().unregister();
            } catch (IllegalStateException e) {
                // The registering bundle has stopped, so the framework has already unregistered its services.
                return;
            }
        }
    }

    void close() {
        watch.close();
        List.copyOf(offered.keySet()).forEach(this::withdraw);
    }

    /** Creates a proxy for each bundle that gets the service. */
    private record Factory(Services services, ServiceInfo info) implements ServiceFactory<Object> {

        @Override
        public @Nullable Object getService(Bundle bundle, ServiceRegistration<Object> registration) {
            try {
                return RemoteProxy.of(
                        services,
                        bundle.loadClass(info.interfaces().get(0)),
                        info.name(),
                        Intents.timeout(registration.getReference()::getProperty));
            } catch (ClassNotFoundException e) {
                // A bundle that does not see the interface can't use the proxy. The framework reports that there is no
                // service object.
                return null;
            }
        }

        @Override
        public void ungetService(Bundle bundle, ServiceRegistration<Object> registration, Object proxy) {}
    }
}
