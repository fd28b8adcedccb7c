package org.consort.shell;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.consort.Health.Problem;
import org.consort.commands.AvailableModules;
import org.consort.internal.osgi.ActivationFailure;
import org.consort.internal.osgi.ProblemCode;
import org.osgi.framework.Constants;
import org.osgi.service.component.runtime.dto.ComponentConfigurationDTO;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;
import org.osgi.service.component.runtime.dto.ReferenceDTO;
import org.osgi.service.component.runtime.dto.UnsatisfiedReferenceDTO;

/** Finds components that have failed to start, or that lack a service. */
final class ComponentProblems {

    private static final String CONDITION = "osgi.ds.satisfying.condition.target";
    private static final String MEMBER_CONDITION = "(?s)(?!.*=consort/[^/]+/leader/).*=consort/.*";
    private static final String NODE_COMPONENT = "org.consort.node.NodeComponent";

    private ComponentProblems() {}

    /** Returns true if the component is part of Consort, or provides a protocol, transport or model. */
    static boolean isOurs(ComponentDescriptionDTO description) {
        return description.name.startsWith("org.consort.")
                || Stream.of(description.serviceInterfaces).anyMatch(AvailableModules.SERVICES::contains);
    }

    /**
     * Returns the problem of a component. An application's component counts only if it depends on a member condition,
     * and has failed. The bundle that runs the elections reports the singletons.
     */
    static Optional<Problem> of(ComponentConfigurationDTO component) {
        boolean isOurs = isOurs(component.description);
        String name =
                String.valueOf(component.properties.getOrDefault(Constants.SERVICE_PID, component.description.name));
        if (component.state == ComponentConfigurationDTO.FAILED_ACTIVATION
                && (isOurs
                        || String.valueOf(component.properties.get(CONDITION)).matches(MEMBER_CONDITION))) {
            String reason = ActivationFailure.reason(component.failure);
            // Skip a component that failed only because a service that it needs has failed. That service is reported
            // separately, with the actual reason.
            return reason.startsWith("Unable to get service for reference")
                    ? Optional.empty()
                    : Optional.of(ProblemCode.COMPONENT_FAILED.of(
                            name, reason.startsWith(name + ": ") ? reason : name + ": " + reason));
        }
        // Skip the node component. It waits only for its configuration, whose problems are reported separately.
        if (isOurs
                && component.state == ComponentConfigurationDTO.UNSATISFIED_REFERENCE
                && !name.equals(NODE_COMPONENT)) {
            return Optional.of(ProblemCode.COMPONENT_WAITING.of(name, name + ": waits for " + waitsFor(component)));
        }
        return Optional.empty();
    }

    private static String waitsFor(ComponentConfigurationDTO component) {
        List<String> missing = new ArrayList<>();
        for (UnsatisfiedReferenceDTO unsatisfied : component.unsatisfiedReferences) {
            for (ReferenceDTO reference : component.description.references) {
                if (reference.name.equals(unsatisfied.name)) {
                    String target = unsatisfied.target == null ? "" : " " + unsatisfied.target;
                    missing.add(
                            reference.interfaceName.equals(NODE_COMPONENT)
                                    ? "the node"
                                    : reference.interfaceName + target);
                }
            }
        }
        return String.join(", ", missing);
    }
}
