package org.consort.services.osgi;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.consort.Registration;
import org.consort.internal.PlainTextLogger;
import org.consort.service.Services;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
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
import org.slf4j.Logger;

/**
 * The distribution provider of the Remote Services specification: replicates OSGi services whose properties ask for it,
 * and registers proxies of the services of each group.
 *
 * <p>{@code service.exported.interfaces} and {@code service.exported.configs=consort.ALGORITHM} export a service,
 * {@code consort.group} names the group, and {@code consort.service} the service. A proxy has the service's own
 * properties, {@code service.imported=true}, {@code consort.group} and {@code consort.service}. A service without
 * {@code service.exported.configs} is exported as an endpoint, which has one object.
 */
@Component(
        service = Whiteboard.class,
        immediate = true,
        property = {
            "remote.configs.supported=consort.active",
            "remote.configs.supported=consort.hot-standby",
            "remote.intents.supported=" + Intents.BASIC,
            "remote.intents.supported=" + Intents.ASYNC
        })
public final class Whiteboard implements ServiceTrackerCustomizer<Object, Object> {

    private static final Logger LOG = PlainTextLogger.of(Whiteboard.class);
    private static final String FILTER = "(&(" + ExportedService.INTERFACES + "=*)(|(" + ExportedService.CONFIGS
            + "=consort.*)(!(" + ExportedService.CONFIGS + "=*))))";

    /** The framework property that names the group for endpoints that do not specify one. */
    private static final String DEFAULT_GROUP = "consort.remote.group";

    /**
     * Identifies an exported object in a group. The object is registered with the group while both the OSGi service and
     * the group are present.
     */
    private record ExportedObject(ServiceReference<?> reference, String group, String name) {

        ExportedObject(ServiceReference<?> reference, ExportedService exported) {
            this(reference, exported.group(), exported.name());
        }
    }

    private final BundleContext bundles;
    private final ServiceTracker<Object, Object> tracker;
    private final Map<ServiceReference<?>, List<ExportedService>> exports = new ConcurrentHashMap<>();
    private final Map<String, Services> groups = new ConcurrentHashMap<>();
    private final Map<ExportedObject, Registration> registered = new ConcurrentHashMap<>();
    private final Map<String, ImportedServices> imports = new ConcurrentHashMap<>();

    /** Starts to track the OSGi services that are to be exported. */
    @Activate
    public Whiteboard(BundleContext bundles) throws InvalidSyntaxException {
        this.bundles = bundles;
        this.tracker = new ServiceTracker<>(bundles, bundles.createFilter(FILTER), this);
        tracker.open();
    }

    /** Withdraws all exported objects, and the proxies of all imported services. */
    @Deactivate
    public void close() {
        tracker.close();
        imports.values().forEach(ImportedServices::close);
    }

    /**
     * Called when the services of a group become available. Imports them, and exports the objects that belong to that
     * group.
     */
    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    public void addServices(Services services, Map<String, Object> properties) {
        String group = String.valueOf(properties.get(ExportedService.GROUP));
        groups.put(group, services);
        imports.put(group, new ImportedServices(bundles, group, services));
        exports.forEach((reference, exported) -> {
            try {
                exported.stream()
                        .filter(each -> each.group().equals(group))
                        .forEach(each -> replicate(reference, each));
            } catch (RuntimeException e) {
                logNotExported(reference, e);
            }
        });
    }

    /** Called when the services of a group are no longer available. Withdraws the group's proxies and objects. */
    public void removeServices(Services services, Map<String, Object> properties) {
        String group = String.valueOf(properties.get(ExportedService.GROUP));
        if (groups.remove(group, services)) {
            ImportedServices gone = imports.remove(group);
            if (gone != null) {
                gone.close();
            }
            registered.keySet().stream()
                    .filter(object -> object.group().equals(group))
                    .forEach(this::leave);
        }
    }

    /** Registers an object with a group, or updates its properties if it is already registered. */
    private void replicate(ServiceReference<?> reference, ExportedService exported) {
        ExportedObject object = new ExportedObject(reference, exported);
        Services services = groups.get(object.group());
        if (services == null) {
            return;
        }
        registered.compute(object, (o, last) -> {
            Registration next = exported.register(
                    services, ExportedService.properties(reference, bundles.getProperty(Constants.FRAMEWORK_UUID)));
            if (last != null) {
                last.close();
            }
            return next;
        });
        if (exports.getOrDefault(reference, List.of()).stream()
                        .noneMatch(each -> new ExportedObject(reference, each).equals(object))
                || groups.get(object.group()) != services) {
            leave(object);
        }
    }

    private void leave(ExportedObject object) {
        Registration registration = registered.remove(object);
        if (registration != null) {
            registration.close();
        }
    }

    /** Exports an OSGi service that the tracker has found, by registering it as a replicated service. */
    @Override
    public Object addingService(ServiceReference<Object> reference) {
        Object object = bundles.getService(reference);
        if (object != null) {
            modifiedService(reference, object);
        }
        return object;
    }

    /**
     * Exports a service again after its properties have changed. If the properties are invalid, the service is
     * withdrawn and an error is logged, because throwing an exception here would stop the tracker.
     */
    @Override
    public void modifiedService(ServiceReference<Object> reference, Object object) {
        try {
            List<ExportedService> exported = read(reference, object);
            Objects.requireNonNullElse(exports.put(reference, exported), exported).stream()
                    .filter(last -> !exported.contains(last))
                    .forEach(last -> leave(new ExportedObject(reference, last)));
            exported.forEach(each -> replicate(reference, each));
        } catch (RuntimeException e) {
            withdraw(reference);
            logNotExported(reference, e);
        }
    }

    private static void logNotExported(ServiceReference<?> reference, RuntimeException why) {
        LOG.error(
                "CONSORT-S101 service {} of bundle {} can't be exported: {}",
                reference,
                reference.getBundle(),
                why.toString());
    }

    private List<ExportedService> read(ServiceReference<?> reference, Object object) {
        if (reference.getProperty(ExportedService.CONFIGS) != null) {
            return List.of(ExportedService.of(object, reference::getProperty));
        }
        return ExportedService.endpoints(
                object,
                reference::getProperty,
                Objects.requireNonNullElse(bundles.getProperty(DEFAULT_GROUP), "main"),
                bundles.getProperty(Constants.FRAMEWORK_UUID).replace("-", "") + "."
                        + reference.getProperty(Constants.SERVICE_ID));
    }

    /** Withdraws an exported service that was unregistered. The state of a replicated service stays in the group. */
    @Override
    public void removedService(ServiceReference<Object> reference, Object object) {
        withdraw(reference);
        bundles.ungetService(reference);
    }

    private void withdraw(ServiceReference<?> reference) {
        Optional.ofNullable(exports.remove(reference))
                .ifPresent(all -> all.forEach(each -> leave(new ExportedObject(reference, each))));
    }
}
