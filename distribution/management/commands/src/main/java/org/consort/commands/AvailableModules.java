package org.consort.commands;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.consort.internal.osgi.Provider;
import org.consort.internal.osgi.RejectedModules;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;

/** Lists the protocols, transports and models that are installed on this node. */
public final class AvailableModules {

    /** The service interface of each kind of module. */
    public static final List<String> SERVICES = List.of(
            "org.consort.spi.protocol.ProtocolFactory",
            "org.consort.spi.transport.Transport",
            "org.consort.spi.model.ModelFactory");

    private static final List<String> KINDS = List.of("protocol", "transport", "abstraction");

    private AvailableModules() {}

    /**
     * Returns the protocol and transport names that a stack change can use, and the bundle whose version of each module
     * runs.
     */
    static Map<String, Object> here() {
        List<Object> modules = new ArrayList<>();
        for (String kind : KINDS) {
            bundles(kind, "")
                    .forEach((type, bundle) -> modules.add(Map.of(
                            "kind",
                            kind,
                            "type",
                            type,
                            "bundle",
                            String.valueOf(bundle.getSymbolicName()),
                            "version",
                            bundle.getVersion())));
        }
        return Map.of(
                "protocols",
                bundles("protocol", "").keySet(),
                "transports",
                bundles("transport", ".name").keySet(),
                "modules",
                modules);
    }

    private static Map<String, Bundle> bundles(String kind, String propertySuffix) {
        Bundle own = FrameworkUtil.getBundle(AvailableModules.class);
        Map<String, Bundle> bundles = new TreeMap<>();
        try {
            // Includes services that this bundle can't call because they use another version of the API.
            ServiceReference<?>[] found = own == null
                    ? null
                    : own.getBundleContext().getAllServiceReferences(SERVICES.get(KINDS.indexOf(kind)), null);
            for (ServiceReference<?> each : own == null || found == null
                    ? List.<ServiceReference<?>>of()
                    : inOrder(own.getBundleContext(), found)) {
                bundles.computeIfAbsent(
                        String.valueOf(each.getProperty("consort." + kind + propertySuffix)), name -> each.getBundle());
            }
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException("invalid service filter", e);
        }
        return bundles;
    }

    /** Sorts the services so that the highest version that works comes first. */
    private static List<ServiceReference<?>> inOrder(BundleContext context, ServiceReference<?>[] found) {
        Set<ServiceReference<?>> rejected = new HashSet<>();
        ServiceReference<RejectedModules> service = context.getServiceReference(RejectedModules.class);
        RejectedModules node = service == null ? null : context.getService(service);
        if (node != null) {
            Stream.of(found).filter(node::isRejected).forEach(rejected::add);
            context.ungetService(service);
        }
        return Stream.of(found)
                .sorted(Comparator.<ServiceReference<?>, Boolean>comparing(rejected::contains)
                        .thenComparing(each -> Provider.of(each.getBundle()), Provider.PREFERENCE))
                .toList();
    }
}
