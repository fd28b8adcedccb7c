package org.consort.deployer;

import static org.osgi.framework.namespace.PackageNamespace.PACKAGE_NAMESPACE;

import java.util.Collection;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceEvent;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.hooks.service.EventListenerHook;
import org.osgi.framework.hooks.service.FindHook;
import org.osgi.framework.hooks.service.ListenerHook.ListenerInfo;
import org.osgi.framework.wiring.BundleCapability;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.framework.wiring.BundleWire;
import org.osgi.framework.wiring.BundleWiring;

/**
 * Hides a service from the container's bundles that would have to import a package from a feature to use the service.
 * Config Admin, for example, uses any Coordinator that it finds, and then imports its package dynamically.
 * {@link FeatureHooks} refuses that import, so every change of a configuration would fail. Whiteboards that do not
 * import the package, such as the shell's, still see the service. Thread-safe.
 */
final class ServiceHooks implements FindHook, EventListenerHook {

    @Override
    public void find(
            BundleContext finder,
            @Nullable String name,
            @Nullable String filter,
            boolean allServices,
            Collection<ServiceReference<?>> services) {
        services.removeIf(service -> isHidden(service, finder));
    }

    @Override
    public void event(ServiceEvent event, Map<BundleContext, Collection<ListenerInfo>> listeners) {
        listeners.keySet().removeIf(listener -> isHidden(event.getServiceReference(), listener));
    }

    private static boolean isHidden(ServiceReference<?> service, BundleContext from) {
        Bundle provider = service.getBundle();
        if (provider == null || !FeatureHooks.isFeature(provider)) {
            return false;
        }
        try {
            Bundle user = from.getBundle();
            return !FeatureHooks.isFeature(user)
                    && Stream.of((String[]) service.getProperty(Constants.OBJECTCLASS))
                            .map(type -> type.substring(0, Math.max(0, type.lastIndexOf('.'))))
                            .anyMatch(name -> imports(user, name) && comesFromFeature(name, provider));
        } catch (IllegalStateException userHasStopped) {
            return true;
        }
    }

    /**
     * Returns true if the bundle declares an import of the package. Optional and dynamic imports count, but imports
     * with a wildcard do not.
     */
    private static boolean imports(Bundle bundle, String packageName) {
        BundleRevision revision = bundle.adapt(BundleRevision.class);
        String term = "(" + PACKAGE_NAMESPACE + "=" + packageName + ")";
        return revision != null
                && revision.getDeclaredRequirements(PACKAGE_NAMESPACE).stream()
                        .anyMatch(each -> each.getDirectives()
                                .getOrDefault(Constants.FILTER_DIRECTIVE, "")
                                .contains(term));
    }

    private static boolean comesFromFeature(String packageName, Bundle importer) {
        BundleWiring wiring = importer.adapt(BundleWiring.class);
        if (wiring == null) {
            return false;
        }
        Stream<BundleCapability> imported =
                wiring.getRequiredWires(PACKAGE_NAMESPACE).stream().map(BundleWire::getCapability);
        return Stream.concat(imported, wiring.getCapabilities(PACKAGE_NAMESPACE).stream())
                .anyMatch(each -> packageName.equals(each.getAttributes().get(PACKAGE_NAMESPACE))
                        && FeatureHooks.isFeature(each.getRevision().getBundle()));
    }
}
