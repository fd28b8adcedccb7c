package org.consort.deployer;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.service.ServiceInfo;
import org.consort.service.ServiceSpec;
import org.consort.service.Services;
import org.consort.spi.Blocking;
import org.osgi.framework.Bundle;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceReference;

/**
 * Inspects this member's replicas of the services that bundles export to a group through their Remote Services
 * properties.
 */
final class Replicas {

    private final Group group;

    /**
     * The readiness request for each service. A request stays pending until the replica is ready, so it is reused
     * instead of being repeated at each poll.
     */
    private final Map<ServiceReference<?>, CompletableFuture<ServiceInfo>> requests = new HashMap<>();

    Replicas(Group group) {
        this.group = group;
    }

    /** Returns the number of services of the given bundles whose primary is at this member. */
    int primaries(Collection<Bundle> bundles) {
        Map<String, ServiceInfo> known = services().map(Services::list).orElse(Map.of());
        return (int) exported(bundles)
                .map(Replicas::name)
                .distinct()
                .flatMap(name -> Stream.ofNullable(known.get(name)))
                .filter(service -> !service.algorithm().equals(ServiceSpec.ACTIVE))
                .flatMap(service -> service.replicas().stream()
                        .filter(each -> each.role() == ServiceInfo.Role.READY)
                        .limit(1))
                .filter(primary -> primary.member().equals(group.self()))
                .count();
    }

    /** Describes the first service of the given bundles whose replica is not ready yet. */
    Optional<String> problem(Collection<Bundle> bundles) {
        return exported(bundles)
                .flatMap(service ->
                        problem(service)
                                .map(why -> "replicated service " + name(service) + " is not ready: " + why)
                                .stream())
                .findFirst();
    }

    /**
     * Returns the reason why a service is not ready, if any. It checks the readiness of the currently registered
     * object, because the list of replicas could still describe the object of the previous version.
     */
    private Optional<String> problem(ServiceReference<?> service) {
        Optional<Services> services = services();
        if (services.isEmpty()) {
            return Optional.of("the group does not have the model 'services'");
        }
        CompletableFuture<ServiceInfo> ready =
                requests.computeIfAbsent(service, each -> services.get().ready(name(each)));
        if (!ready.isDone()) {
            return Optional.of(Optional.ofNullable(services.get().list().get(name(service)))
                    .map(ServiceInfo::detail)
                    .filter(detail -> !detail.isEmpty())
                    .orElse("it is waiting for the service's state"));
        }
        try {
            Blocking.join(ready);
            return Optional.empty();
        } catch (CompletionException e) {
            requests.remove(service);
            return Optional.of(
                    String.valueOf(Objects.requireNonNullElse(e.getCause(), e).getMessage()));
        }
    }

    private Optional<Services> services() {
        try {
            return Optional.of(group.nonBlocking().get(Services.class));
        } catch (IllegalArgumentException noSuchModel) {
            return Optional.empty();
        }
    }

    private Stream<ServiceReference<?>> exported(Collection<Bundle> bundles) {
        return bundles.stream()
                .filter(bundle -> bundle.getState() == Bundle.ACTIVE)
                .flatMap(bundle -> Health.services(bundle).stream())
                .filter(service -> group.name().equals(service.getProperty("consort.group"))
                        && service.getProperty(Constants.SERVICE_EXPORTED_INTERFACES) != null
                        && strings(service, Constants.SERVICE_EXPORTED_CONFIGS).stream()
                                .anyMatch(each -> each.startsWith("consort.")));
    }

    /**
     * Returns the name under which the services model registers a service. By default, this is the name of the exported
     * interface.
     */
    private static String name(ServiceReference<?> service) {
        List<String> exported = strings(service, Constants.SERVICE_EXPORTED_INTERFACES);
        Stream<String> interfaces = strings(service, Constants.OBJECTCLASS).stream()
                .filter(type -> exported.contains("*") || exported.contains(type))
                .map(type -> type.replace('$', '.'));
        return Stream.concat(strings(service, "consort.service").stream(), interfaces)
                .findFirst()
                .orElse(exported.toString());
    }

    private static List<String> strings(ServiceReference<?> service, String key) {
        Object value = service.getProperty(key);
        if (value instanceof String[] several) {
            return List.of(several);
        }
        Stream<?> values = value instanceof Collection<?> several ? several.stream() : Stream.ofNullable(value);
        return values.map(String::valueOf).toList();
    }
}
