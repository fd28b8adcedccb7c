package org.consort.deployer;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.felix.hc.api.HealthCheck;
import org.apache.felix.hc.api.Result;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.component.runtime.dto.ComponentConfigurationDTO;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;

/** Checks whether started bundles work, by examining their state, their components and their Felix health checks. */
final class Health {

    private static final String HEALTH_CHECK = "org.apache.felix.hc.api.HealthCheck";

    private final BundleContext context;
    private final ServiceComponentRuntime components;

    Health(BundleContext context, ServiceComponentRuntime components) {
        this.context = context;
        this.components = components;
    }

    static List<ServiceReference<?>> services(Bundle bundle) {
        ServiceReference<?>[] registered = bundle.getRegisteredServices();
        return registered == null ? List.of() : List.of(registered);
    }

    /**
     * Returns the first problem that is found in the given bundles. Throws if a health check is still running at the
     * deadline.
     */
    Optional<String> problem(Collection<Bundle> bundles, Deadline deadline) {
        return bundles.stream()
                .filter(bundle -> !FeatureBundles.isFragment(bundle))
                .map(bundle -> problem(bundle, deadline))
                .flatMap(Optional::stream)
                .findFirst();
    }

    private Optional<String> problem(Bundle bundle, Deadline deadline) {
        String name = BundleCalls.name(bundle);
        if (bundle.getState() != Bundle.ACTIVE) {
            return Optional.of(name + " is not active");
        }
        return BundleCalls.call(
                        "a health check of " + name,
                        deadline,
                        () -> componentProblem(bundle).or(() -> checkProblem(bundle)))
                .map(problem -> name + " is not healthy: " + problem);
    }

    private Optional<String> componentProblem(Bundle bundle) {
        return components.getComponentDescriptionDTOs(bundle).stream()
                .filter(components::isComponentEnabled)
                .flatMap(component -> problem(component).stream())
                .findFirst();
    }

    /**
     * Returns a problem if the component has failed to activate, or if it is a health check with an unsatisfied
     * reference. Other components may lack a reference on purpose, but such a health check would never be executed. A
     * health check that only lacks its configuration counts as unused; Felix's own bundles contain many of them.
     */
    private Optional<String> problem(ComponentDescriptionDTO component) {
        boolean isCheck = List.of(component.serviceInterfaces).contains(HEALTH_CHECK);
        for (ComponentConfigurationDTO instance : components.getComponentConfigurationDTOs(component)) {
            if (instance.state == ComponentConfigurationDTO.FAILED_ACTIVATION) {
                return Optional.of("component " + component.name + " failed to activate: "
                        + String.valueOf(instance.failure).lines().findFirst().orElse(""));
            } else if (isCheck && instance.state == ComponentConfigurationDTO.UNSATISFIED_REFERENCE) {
                return Optional.of("health check " + component.name + " waits for its references "
                        + Stream.of(instance.unsatisfiedReferences)
                                .map(each -> each.name)
                                .toList());
            }
        }
        return Optional.empty();
    }

    private Optional<String> checkProblem(Bundle bundle) {
        return services(bundle).stream()
                .filter(service -> List.of((String[]) service.getProperty(Constants.OBJECTCLASS))
                        .contains(HEALTH_CHECK))
                .flatMap(check -> execute(check).map(problem -> "health check " + name(check) + " " + problem).stream())
                .findFirst();
    }

    private Optional<String> execute(ServiceReference<?> reference) {
        Object service = context.getService(reference);
        if (service == null) {
            return Optional.of("can't be created: see the log");
        }
        try {
            if (!(service instanceof HealthCheck check)) {
                return Optional.of("uses its own copy of the health check API: import the container's");
            }
            Result result = check.execute();
            if (result.getStatus() == Result.Status.OK || result.getStatus() == Result.Status.WARN) {
                return Optional.empty();
            }
            List<String> messages = new ArrayList<>();
            result.forEach(entry -> messages.add(entry.getMessage()));
            return Optional.of("reports " + result.getStatus() + ": " + String.join("; ", messages));
        } catch (RuntimeException | LinkageError e) {
            return Optional.of("threw " + e);
        } finally {
            context.ungetService(reference);
        }
    }

    private static Object name(ServiceReference<?> check) {
        return Stream.of(HealthCheck.NAME, "component.name", Constants.SERVICE_ID)
                .map(check::getProperty)
                .filter(Objects::nonNull)
                .findFirst()
                .orElseThrow();
    }
}
