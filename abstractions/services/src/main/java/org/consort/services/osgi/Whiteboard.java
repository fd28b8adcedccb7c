package org.consort.services.osgi;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.consort.Registration;
import org.consort.service.Services;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.util.tracker.ServiceTracker;
import org.osgi.util.tracker.ServiceTrackerCustomizer;

/**
 * The distribution provider of the Remote Services specification: replicates OSGi services whose properties ask for it, and registers proxies of the
 * services of each group.
 *
 * <p>{@code service.exported.interfaces} and {@code service.exported.configs=consort.ALGORITHM} export a service, {@code consort.group} names the
 * group, and {@code consort.service} the service. A proxy has the service's own properties, {@code service.imported=true}, {@code consort.group} and
 * {@code consort.service}.
 */
@Component(
        service = Whiteboard.class,
        immediate = true,
        property = {
            "remote.configs.supported=consort.active",
            "remote.configs.supported=consort.hot-standby",
            "remote.intents.supported="
        })
public final class Whiteboard implements ServiceTrackerCustomizer<Object, ExportedService> {

    private static final String FILTER =
            "(&(" + ExportedService.INTERFACES + "=*)(" + ExportedService.CONFIGS + "=consort.*))";

    /** An exported object in a group. It is registered while both are present. */
    private record ExportedObject(ServiceReference<?> reference, String group) {}

    private final BundleContext bundles;
    private final ServiceTracker<Object, ExportedService> tracker;
    private final Map<ServiceReference<?>, ExportedService> exports = new ConcurrentHashMap<>();
    private final Map<String, Services> groups = new ConcurrentHashMap<>();
    private final Map<ExportedObject, Registration> registered = new ConcurrentHashMap<>();
    private final Map<String, ImportedServices> imports = new ConcurrentHashMap<>();

    /** Starts to track services. */
    @Activate
    public Whiteboard(BundleContext bundles) throws InvalidSyntaxException {
        this.bundles = bundles;
        this.tracker = new ServiceTracker<>(bundles, bundles.createFilter(FILTER), this);
        tracker.open();
    }

    /** Withdraws all objects and proxies. */
    @Deactivate
    public void close() {
        tracker.close();
        imports.values().forEach(ImportedServices::close);
    }

    /** The services of a group are available. */
    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    public void addServices(Services services, Map<String, Object> properties) {
        String group = String.valueOf(properties.get(ExportedService.GROUP));
        groups.put(group, services);
        imports.put(group, new ImportedServices(bundles, group, services));
        IllegalArgumentException wrong = new IllegalArgumentException(
                "some services are not replicated in group " + group + "; see the suppressed exceptions");
        exports.forEach((reference, exported) -> {
            try {
                replicate(new ExportedObject(reference, group), exported);
            } catch (RuntimeException e) {
                wrong.addSuppressed(e);
            }
        });
        if (wrong.getSuppressed().length > 0) {
            throw wrong;
        }
    }

    /** The services of a group are no longer available. */
    public void removeServices(Services services, Map<String, Object> properties) {
        String group = String.valueOf(properties.get(ExportedService.GROUP));
        if (groups.remove(group, services)) {
            ImportedServices gone = imports.remove(group);
            if (gone != null) {
                gone.close();
            }
            exports.keySet().forEach(reference -> leave(new ExportedObject(reference, group)));
        }
    }

    /** Registers an object with a group, or gives it its present properties if it is registered already. */
    private void replicate(ExportedObject object, ExportedService exported) {
        Services services = groups.get(object.group());
        if (services == null || !exported.group().equals(object.group())) {
            return;
        }
        registered.compute(object, (o, last) -> {
            Registration next = exported.register(services, ExportedService.properties(object.reference()));
            if (last != null) {
                last.close();
            }
            return next;
        });
        if (!exports.containsKey(object.reference()) || groups.get(object.group()) != services) {
            leave(object);
        }
    }

    private void leave(ExportedObject object) {
        Registration registration = registered.remove(object);
        if (registration != null) {
            registration.close();
        }
    }

    /** Registers an exported service. If its properties are wrong, this throws, and the framework logs the exception. */
    @Override
    public ExportedService addingService(ServiceReference<Object> reference) {
        try {
            ExportedService exported = ExportedService.of(bundles.getService(reference), reference::getProperty);
            exports.put(reference, exported);
            replicate(new ExportedObject(reference, exported.group()), exported);
            return exported;
        } catch (RuntimeException e) {
            exports.remove(reference);
            bundles.ungetService(reference);
            throw e;
        }
    }

    /** The properties of an exported service have changed. */
    @Override
    public void modifiedService(ServiceReference<Object> reference, ExportedService old) {
        ExportedService exported = ExportedService.of(old.object(), reference::getProperty);
        ExportedService last = exports.put(reference, exported);
        if (last != null && !last.equals(exported)) {
            leave(new ExportedObject(reference, last.group()));
        }
        replicate(new ExportedObject(reference, exported.group()), exported);
    }

    /** An exported service is gone. Its state stays in the group. */
    @Override
    public void removedService(ServiceReference<Object> reference, ExportedService old) {
        ExportedService exported = exports.remove(reference);
        leave(new ExportedObject(reference, exported == null ? old.group() : exported.group()));
        bundles.ungetService(reference);
    }
}
