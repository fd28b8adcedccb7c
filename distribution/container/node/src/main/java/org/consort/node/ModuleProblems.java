package org.consort.node;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.consort.Group;
import org.consort.Health.Problem;
import org.consort.host.ConsortNode;
import org.consort.host.kernel.modules.WorkingModules.Rejection;
import org.consort.internal.osgi.ProblemCode;
import org.consort.internal.osgi.Provider;
import org.consort.internal.osgi.RejectedModules;
import org.consort.node.ServiceModuleRegistry.Installed;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.transport.Transport;
import org.osgi.framework.ServiceReference;

/** Names the bundles whose modules the node's groups have rejected. Thread-safe. */
final class ModuleProblems implements RejectedModules {

    private final ConsortNode node;
    private final ServiceModuleRegistry modules;
    private final Collection<String> configuredGroups;

    /** @param configuredGroups a live view of the names */
    ModuleProblems(ConsortNode node, ServiceModuleRegistry modules, Collection<String> configuredGroups) {
        this.node = node;
        this.modules = modules;
        this.configuredGroups = configuredGroups;
    }

    @Override
    public List<Problem> problems() {
        List<Problem> found = new ArrayList<>(modules.unusable().values());
        for (String group : new TreeSet<>(configuredGroups)) {
            for (Installed each : modules.installed()) {
                rejection(group, each)
                        .ifPresent(rejection -> found.add(certificateProblem(each)
                                .orElseGet(() -> each.provider()
                                        .rejected(
                                                "in group '" + group + "', " + each.what(),
                                                rejection.why(),
                                                substitute(group, each)))));
            }
        }
        return found;
    }

    /** A transport with an unusable certificate would fail in any version, so its bundle is not to blame. */
    private static Optional<Problem> certificateProblem(Installed module) {
        return module.module() instanceof Transport transport
                ? transport.conditions().stream()
                        .filter(condition -> condition.kind() == Group.Condition.Kind.CERTIFICATE_UNUSABLE)
                        .findFirst()
                        .map(condition -> ProblemCode.CERTIFICATE_UNUSABLE.of(module.what(), condition.message()))
                : Optional.empty();
    }

    @Override
    public boolean isRejected(ServiceReference<?> module) {
        Set<String> groups = Set.copyOf(configuredGroups);
        return modules.unusable().containsKey(module)
                || !groups.isEmpty()
                        && modules.installed().stream()
                                .filter(each -> each.service().equals(module))
                                .anyMatch(each -> groups.stream()
                                        .allMatch(
                                                group -> rejection(group, each).isPresent()));
    }

    /** A protocol or transport without a substitute is tried again, and no longer counts if the group then serves. */
    private Optional<Rejection> rejection(String group, Installed module) {
        boolean serves = node.group(group)
                .filter(open -> open.state() == Group.State.ACTIVE)
                .isPresent();
        return node.rejectedModules(group).stream()
                .filter(each -> each.module() == module.module())
                .filter(each -> each.isReplaced() || !serves || each.module() instanceof ModelFactory)
                .findFirst();
    }

    private Optional<Provider> substitute(String group, Installed rejected) {
        return modules.installed().stream()
                .filter(other -> other.what().equals(rejected.what())
                        && rejection(group, other).isEmpty())
                .map(Installed::provider)
                .findFirst();
    }
}
