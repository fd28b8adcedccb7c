package org.consort.shell;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consort.Health.Problem;
import org.consort.internal.NameSuggestions;
import org.consort.internal.osgi.ProblemCode;
import org.consort.internal.osgi.ProblemSource;
import org.consort.spi.Settings;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.service.cm.Configuration;
import org.osgi.service.component.runtime.dto.ComponentConfigurationDTO;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;

/** Finds the configurations of Consort that are missing, or that no component has received. */
final class ConfigurationProblems {

    private static final String GROUP_PID = "org.consort.group";
    private static final String NODE_PID = "org.consort.node";

    /** Matches the factory PIDs of Consort's core, each of which may have several configurations. */
    private static final Pattern MANY = Pattern.compile("org\\.consort\\.(group|transport\\.\\w+)");

    private final BundleContext context;
    private final List<Configuration> all;
    private final Set<String> known = new TreeSet<>();
    private final Set<String> factories = new HashSet<>();
    private final Set<String> singles = new HashSet<>();
    private final Set<Object> delivered = new HashSet<>();

    /** Compares Consort's configurations with the components that should receive them. */
    ConfigurationProblems(
            BundleContext context,
            List<Configuration> all,
            Collection<ComponentDescriptionDTO> descriptions,
            List<ComponentConfigurationDTO> components) {
        this.context = context;
        this.all = all;
        for (ComponentDescriptionDTO description : descriptions) {
            List<String> pids = List.of(description.configurationPid);
            if (ComponentProblems.isOurs(description) && !description.configurationPolicy.equals("ignore")) {
                known.addAll(pids);
            }
            if (has(description, ProblemSource.FACTORY_CONFIGURATION)) {
                factories.addAll(pids);
            } else if (has(description, ProblemSource.SINGLE_CONFIGURATION)) {
                singles.addAll(pids);
            }
        }
        components.stream()
                .filter(each ->
                        ComponentProblems.isOurs(each.description) && each.state != ComponentConfigurationDTO.SATISFIED)
                .forEach(each -> delivered.add(each.properties.get(Constants.SERVICE_PID)));
    }

    /** Returns true if the component has this {@code NAME=VALUE} property. */
    private static boolean has(ComponentDescriptionDTO description, String property) {
        String[] parts = property.split("=", 2);
        return parts[1].equals(description.properties.get(parts[0]));
    }

    List<Problem> found() {
        List<Problem> found = new ArrayList<>();
        for (Configuration each : all) {
            unused(each).or(() -> undelivered(each)).ifPresent(found::add);
            misnamed(each).ifPresent(found::add);
        }
        missingNode().ifPresent(found::add);
        return found;
    }

    private boolean isFactory(String pid) {
        return MANY.matcher(pid).matches() || factories.contains(pid);
    }

    /** Reports a configuration whose component has not been activated yet, and so cannot report anything itself. */
    private Optional<Problem> undelivered(Configuration configuration) {
        String pid = configuration.getPid();
        String factory = configuration.getFactoryPid();
        return (factory == null ? singles.contains(pid) : isFactory(factory)) && !delivered.contains(pid)
                ? Optional.of(
                        ProblemCode.CONFIGURATION_PENDING.of(
                                pid,
                                pid
                                        + ": has not been applied yet: if this persists, see the log, check the disk, and look for a component that blocks Config Admin"))
                : Optional.empty();
    }

    /**
     * Reports a file with a wrong name, which has no effect: a factory configuration needs a dash and a name, and a
     * single configuration must not have them.
     */
    private Optional<Problem> misnamed(Configuration configuration) {
        String factory = configuration.getFactoryPid();
        String file = "etc/" + configuration.getPid().replace('~', '-') + ".cfg";
        String mistake;
        if (factory == null && isFactory(configuration.getPid())) {
            mistake = " is ignored: its name must be " + configuration.getPid() + "-NAME.cfg";
        } else if (singles.contains(factory)) {
            mistake = " must be named " + factory + ".cfg: a container has only one such configuration";
        } else if (NODE_PID.equals(factory)) {
            mistake = " is ignored: a container has only one node, which is configured in " + NODE_PID + ".cfg";
        } else {
            return Optional.empty();
        }
        return Optional.of(ProblemCode.CONFIGURATION_REJECTED.of(file, file + mistake));
    }

    private Optional<Problem> unused(Configuration configuration) {
        String pid = configuration.getFactoryPid() == null ? configuration.getPid() : configuration.getFactoryPid();
        if (known.contains(pid)) {
            return Optional.empty();
        }
        String name = "configuration '" + pid + "'";
        return Optional.of(Stream.of(context.getBundles())
                .filter(bundle -> bundle.getState() != Bundle.ACTIVE && declares(bundle, pid))
                .map(bundle -> "bundle " + bundle.getSymbolicName())
                .map(bundle -> ProblemCode.BUNDLE_INACTIVE.of(
                        bundle, bundle + " is stopped, so " + name + " has no effect: start the bundle"))
                .findFirst()
                .orElseGet(() -> ProblemCode.CONFIGURATION_REJECTED.of(
                        name,
                        name + " is not used by any component; closest match: "
                                + String.join(", ", NameSuggestions.to(pid, known)))));
    }

    /** Reads a bundle's component descriptions, because Declarative Services knows only those of active bundles. */
    private static boolean declares(Bundle bundle, String pid) {
        try {
            for (String path :
                    Settings.items(Objects.toString(bundle.getHeaders("").get("Service-Component"), ""))) {
                URL description = bundle.getEntry(path);
                if (description != null) {
                    try (InputStream in = description.openStream()) {
                        if (new String(in.readAllBytes(), StandardCharsets.UTF_8)
                                .contains("configuration-pid=\"" + pid + "\"")) {
                            return true;
                        }
                    }
                }
            }
            return false;
        } catch (IOException | IllegalStateException e) {
            // The bundle is being updated or uninstalled.
            return false;
        }
    }

    /**
     * Reports a missing node configuration. A running node keeps running without it, so the operator would otherwise
     * notice only at the next start.
     */
    private Optional<Problem> missingNode() {
        return all.stream().noneMatch(each -> each.getPid().equals(NODE_PID))
                        && all.stream().anyMatch(each -> GROUP_PID.equals(each.getFactoryPid()))
                ? Optional.of(ProblemCode.CONFIGURATION_PENDING.of(
                        NODE_PID,
                        NODE_PID + ": this configuration is missing, and the node can't start without it: create "
                                + NODE_PID + ".cfg"))
                : Optional.empty();
    }
}
