package org.consort.commands;

import java.util.Collection;
import java.util.Dictionary;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.consort.Health.Problem;
import org.consort.internal.osgi.ConfigurationFile;
import org.consort.internal.osgi.ProblemCode;
import org.consort.internal.osgi.ProblemSource;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.osgi.framework.startlevel.FrameworkStartLevel;
import org.osgi.framework.wiring.BundleRevision;

/** Finds stopped bundles that have health checks or run a part of the node. They can't report anything themselves. */
final class StoppedBundles {

    private static final List<String> CHECKS = List.of(Extension.class.getName(), ProblemSource.class.getName());

    private StoppedBundles() {}

    static List<Problem> problems() {
        return Optional.ofNullable(FrameworkUtil.getBundle(StoppedBundles.class))
                .map(Bundle::getBundleContext)
                .map(StoppedBundles::problems)
                .orElse(List.of());
    }

    private static List<Problem> problems(BundleContext context) {
        int level = context.getBundle(Constants.SYSTEM_BUNDLE_LOCATION)
                .adapt(FrameworkStartLevel.class)
                .getStartLevel();
        // The deployer keeps the bundles of a feature stopped while they are not in use.
        return Stream.of(context.getBundles())
                .filter(bundle -> bundle.getState() == Bundle.RESOLVED
                        && bundle.adapt(BundleStartLevel.class).getStartLevel() <= level
                        && !bundle.getLocation().startsWith("feature:")
                        && (provides(bundle, CHECKS) || runsPart(bundle) || ConfigurationFile.isFileInstall(bundle))
                        && !isReplaced(bundle, context))
                .map(StoppedBundles::problem)
                .toList();
    }

    private static Problem problem(Bundle bundle) {
        String name = "bundle " + bundle.getSymbolicName();
        return ProblemCode.BUNDLE_INACTIVE.of(
                name,
                name + " is stopped, so "
                        + (ConfigurationFile.isFileInstall(bundle)
                                ? "changed files have no effect: start it"
                                : "its services and health checks are missing: start or uninstall it"));
    }

    /** Protocols, transports and models do not count, because a group that needs one reports it. */
    private static boolean runsPart(Bundle bundle) {
        Dictionary<String, String> headers = bundle.getHeaders("");
        return String.valueOf(bundle.getSymbolicName()).startsWith("consort-")
                && headers.get("Service-Component") != null
                && !provides(bundle, AvailableModules.SERVICES);
    }

    private static boolean isReplaced(Bundle bundle, BundleContext context) {
        return Stream.of(context.getBundles())
                .anyMatch(other -> other.getState() == Bundle.ACTIVE
                        && Objects.equals(other.getSymbolicName(), bundle.getSymbolicName()));
    }

    private static boolean provides(Bundle bundle, Collection<String> services) {
        BundleRevision revision = bundle.adapt(BundleRevision.class);
        return revision != null
                && revision.getDeclaredCapabilities("osgi.service").stream()
                        .anyMatch(service -> service.getAttributes().get(Constants.OBJECTCLASS) instanceof List<?> types
                                && services.stream().anyMatch(types::contains));
    }
}
