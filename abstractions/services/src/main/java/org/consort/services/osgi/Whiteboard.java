package org.consort.services.osgi;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.consort.Health.Problem;
import org.consort.Registration;
import org.consort.internal.PlainTextLogger;
import org.consort.internal.osgi.ProblemCode;
import org.consort.internal.osgi.Provider;
import org.consort.service.Services;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.util.tracker.ServiceTracker;
import org.osgi.util.tracker.ServiceTrackerCustomizer;
import org.slf4j.Logger;

/**
 * Replicates OSGi services whose properties ask for it, and registers proxies of the services of each group.
 *
 * <p>{@code service.exported.interfaces} and {@code service.exported.configs=consort.ALGORITHM} export a service,
 * {@code consort.group} names the group, and {@code consort.service} the service. A proxy has the service's own
 * properties, {@code service.imported=true}, {@code consort.group} and {@code consort.service}. A service without
 * {@code service.exported.configs} is exported as an endpoint, which has one object.
 */
final class Whiteboard implements ServiceTrackerCustomizer<Object, Object> {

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
    private final ServiceTracker<Services, Services> groupTracker;
    private final Map<ServiceReference<?>, Problem> failures = new ConcurrentHashMap<>();
    private final Map<ServiceReference<?>, List<ExportedService>> exports = new ConcurrentHashMap<>();
    private final Map<ServiceReference<?>, Prototypes> prototypes = new ConcurrentHashMap<>();
    private final Map<String, Services> groups = new ConcurrentHashMap<>();
    private final Map<ExportedObject, Registration> registered = new ConcurrentHashMap<>();
    private final Map<String, ImportedServices> imports = new ConcurrentHashMap<>();

    Whiteboard(BundleContext bundles) {
        this.bundles = bundles;
        try {
            this.tracker = new ServiceTracker<>(bundles, bundles.createFilter(FILTER), this);
        } catch (InvalidSyntaxException e) {
            throw new AssertionError(e);
        }
        this.groupTracker = new ServiceTracker<>(bundles, Services.class, null) {
            @Override
            public @Nullable Services addingService(ServiceReference<Services> reference) {
                Services services = super.addingService(reference);
                if (services != null) {
                    addServices(services, String.valueOf(reference.getProperty(ExportedService.GROUP)));
                }
                return services;
            }

            @Override
            public void removedService(ServiceReference<Services> reference, Services services) {
                removeServices(services, String.valueOf(reference.getProperty(ExportedService.GROUP)));
                super.removedService(reference, services);
            }
        };
    }

    /** Starts to track the groups, and the OSGi services that are to be exported. */
    void open() {
        tracker.open();
        groupTracker.open();
    }

    /** Withdraws all exported objects, and the proxies of all imported services. */
    void close() {
        tracker.close();
        groupTracker.close();
    }

    /** Returns a problem for each service that could not be exported. */
    List<Problem> problems() {
        return failures.values().stream()
                .sorted(Comparator.comparing(Problem::message))
                .toList();
    }

    /**
     * Called when the services of a group become available. Imports them, and exports the objects that belong to that
     * group.
     */
    private void addServices(Services services, String group) {
        groups.put(group, services);
        imports.put(group, new ImportedServices(bundles, group, services));
        exports.forEach((reference, exported) -> {
            try {
                if (exported.stream().anyMatch(each -> each.group().equals(group))) {
                    exported.forEach(each -> replicate(reference, each));
                    failures.remove(reference);
                }
            } catch (RuntimeException | LinkageError e) {
                notExported(reference, e);
            }
        });
    }

    /** Called when the services of a group are no longer available. Withdraws the group's proxies and objects. */
    private void removeServices(Services services, String group) {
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
                    services,
                    ExportedService.properties(reference, bundles.getProperty(Constants.FRAMEWORK_UUID)),
                    Optional.ofNullable(prototypes.get(reference)));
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
            if (Constants.SCOPE_PROTOTYPE.equals(reference.getProperty(Constants.SERVICE_SCOPE))) {
                Optional.ofNullable(bundles.getServiceObjects(reference))
                        .ifPresent(objects -> prototypes.put(reference, new Prototypes(objects)));
            }
            modifiedService(reference, object);
        }
        return object;
    }

    /**
     * Exports a service again after its properties have changed. If the properties are invalid, the service is
     * withdrawn and reported, because throwing an exception here would stop the tracker.
     */
    @Override
    public void modifiedService(ServiceReference<Object> reference, Object object) {
        try {
            List<ExportedService> exported = read(reference, object);
            Objects.requireNonNullElse(exports.put(reference, exported), exported).stream()
                    .filter(last -> !exported.contains(last))
                    .forEach(last -> leave(new ExportedObject(reference, last)));
            exported.forEach(each -> replicate(reference, each));
            failures.remove(reference);
        } catch (RuntimeException | LinkageError e) {
            withdraw(reference);
            notExported(reference, e);
        }
    }

    private void notExported(ServiceReference<?> reference, Throwable why) {
        Provider provider = Provider.of(reference.getBundle());
        String service =
                "service " + String.join(", ", ExportedService.strings(reference.getProperty(Constants.OBJECTCLASS)));
        String message = service + " of " + provider + " can't be exported: " + why;
        LOG.error("CONSORT-S101 {}", message);
        // A service that names no configuration type may be meant for another provider, which has the intents it needs.
        boolean isForAnother = reference.getProperty(ExportedService.CONFIGS) == null
                && !Intents.missing(reference::getProperty).isEmpty()
                && hasOtherProvider();
        failures.put(
                reference,
                (isForAnother ? ProblemCode.COMPONENT_LIMITED : ProblemCode.COMPONENT_FAILED).of(service, message));
        if (reference.getBundle() == null) {
            // The service was unregistered meanwhile.
            failures.remove(reference);
        }
    }

    private boolean hasOtherProvider() {
        try {
            return bundles.getAllServiceReferences(
                            null, "(&(remote.configs.supported=*)(!(remote.configs.supported=consort.*)))")
                    != null;
        } catch (InvalidSyntaxException e) {
            throw new AssertionError(e);
        }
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
        failures.remove(reference);
        Optional.ofNullable(prototypes.remove(reference)).ifPresent(Prototypes::release);
        bundles.ungetService(reference);
    }

    private void withdraw(ServiceReference<?> reference) {
        Optional.ofNullable(exports.remove(reference))
                .ifPresent(all -> all.forEach(each -> leave(new ExportedObject(reference, each))));
    }
}
