package org.consort.objects.osgi;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consort.internal.osgi.ActivationFailure;
import org.consort.objects.osgi.Singleton.State;
import org.osgi.framework.Constants;
import org.osgi.service.component.ComponentConstants;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.component.runtime.dto.ComponentConfigurationDTO;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;
import org.osgi.service.component.runtime.dto.UnsatisfiedReferenceDTO;

/** Asks Declarative Services which components depend on leader conditions, and whether they could start. */
final class Singletons {

    private final ServiceComponentRuntime runtime;

    Singletons(ServiceComponentRuntime runtime) {
        this.runtime = runtime;
    }

    /**
     * Returns the singletons of each leader condition, by its ID.
     *
     * @param listeners the leader conditions for which each bundle listens, by the bundle's ID
     */
    Map<String, List<Singleton>> find(Map<Long, Set<String>> listeners) {
        Map<String, List<Singleton>> found = new TreeMap<>();
        Set<String> withComponent = new HashSet<>();
        for (ComponentDescriptionDTO description : runtime.getComponentDescriptionDTOs()) {
            Set<String> declared = ids(Stream.concat(
                    targets(description.properties),
                    Stream.of(description.references).map(each -> each.target)));
            // A configuration may add the condition, but then the component's bundle listens for it.
            if (declared.isEmpty() && !listeners.containsKey(description.bundle.id)) {
                continue;
            }
            boolean isEnabled = runtime.isComponentEnabled(description);
            Collection<ComponentConfigurationDTO> components =
                    isEnabled ? runtime.getComponentConfigurationDTOs(description) : List.of();
            if (components.isEmpty()) {
                declared.forEach(id -> add(found, id, absent(description, isEnabled)));
            }
            for (ComponentConfigurationDTO component : components) {
                for (String id : ids(targets(component))) {
                    add(found, id, of(component));
                    withComponent.add(description.bundle.id + id);
                }
            }
        }
        listeners.forEach((bundle, ids) -> ids.stream()
                .filter(id -> !withComponent.contains(bundle + id))
                .forEach(id -> add(found, id, Singleton.listener(bundle))));
        return found;
    }

    private static void add(Map<String, List<Singleton>> found, String id, Singleton singleton) {
        found.computeIfAbsent(id, any -> new ArrayList<>()).add(singleton);
    }

    private static Stream<Object> targets(Map<String, Object> properties) {
        return properties.entrySet().stream()
                .filter(property -> property.getKey().endsWith(ComponentConstants.REFERENCE_TARGET_SUFFIX))
                .map(Map.Entry::getValue);
    }

    private static Stream<Object> targets(ComponentConfigurationDTO component) {
        return Stream.concat(
                Stream.of(component.satisfiedReferences).map(each -> each.target),
                Stream.of(component.unsatisfiedReferences).map(each -> each.target));
    }

    private static Set<String> ids(Stream<?> filters) {
        return filters.flatMap(filter -> Conditions.idsIn(Objects.toString(filter, "")).stream())
                .filter(Conditions::isLeaderCondition)
                .collect(Collectors.toSet());
    }

    private static Singleton absent(ComponentDescriptionDTO description, boolean isEnabled) {
        return new Singleton(
                description.name,
                description.bundle.id + " " + description.name,
                isEnabled ? State.WAITING : State.DISABLED,
                isEnabled
                        ? "waits for its configuration " + String.join(", ", description.configurationPid)
                        : "is disabled",
                () -> {});
    }

    private Singleton of(ComponentConfigurationDTO component) {
        ComponentDescriptionDTO description = component.description;
        String missing = Stream.of(component.unsatisfiedReferences)
                .filter(reference ->
                        ids(Stream.of(Objects.toString(reference.target, ""))).isEmpty())
                .map(reference -> describe(reference, description))
                .collect(Collectors.joining(", "));
        State state = switch (component.state) {
            case ComponentConfigurationDTO.FAILED_ACTIVATION -> State.FAILED;
            case ComponentConfigurationDTO.ACTIVE -> State.ACTIVE;
            case ComponentConfigurationDTO.SATISFIED -> description.immediate ? State.SATISFIED : State.OFFERED;
            default -> missing.isEmpty() ? State.STARTABLE : State.WAITING;
        };
        return new Singleton(
                component.properties.get(Constants.SERVICE_PID) instanceof String pid ? pid : description.name,
                identity(component),
                state,
                state == State.FAILED
                        ? ActivationFailure.reason(component.failure)
                        : state == State.WAITING ? "waits for " + missing : "",
                () -> runtime.disableComponent(description).onResolve(() -> runtime.enableComponent(description)));
    }

    private static String identity(ComponentConfigurationDTO component) {
        Map<String, Object> properties = new TreeMap<>(component.properties);
        properties.remove(ComponentConstants.COMPONENT_ID);
        ComponentDescriptionDTO description = component.description;
        return description.bundle.id + " " + description.bundle.lastModified + " " + description.name + " "
                + Arrays.deepHashCode(properties.values().toArray());
    }

    private static String describe(UnsatisfiedReferenceDTO unsatisfied, ComponentDescriptionDTO description) {
        String type = Stream.of(description.references)
                .filter(reference -> reference.name.equals(unsatisfied.name))
                .map(reference -> reference.interfaceName)
                .findFirst()
                .orElse(unsatisfied.name);
        return unsatisfied.target == null ? type : type + " " + unsatisfied.target;
    }
}
