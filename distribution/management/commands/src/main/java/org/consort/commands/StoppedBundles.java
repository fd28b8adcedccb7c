package org.consort.commands;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.consort.Health.Problem;
import org.consort.internal.osgi.ProblemCode;
import org.consort.internal.osgi.ProblemSource;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.osgi.framework.startlevel.FrameworkStartLevel;
import org.osgi.framework.wiring.BundleRevision;

/** Finds stopped bundles that have health checks. They can't report anything themselves. */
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
                        && hasChecks(bundle))
                .map(bundle -> "bundle " + bundle.getSymbolicName())
                .map(name -> ProblemCode.BUNDLE_INACTIVE.of(
                        name,
                        name + " is stopped, so its services and health checks are missing: start or uninstall it"))
                .toList();
    }

    private static boolean hasChecks(Bundle bundle) {
        BundleRevision revision = bundle.adapt(BundleRevision.class);
        return revision != null
                && revision.getDeclaredCapabilities("osgi.service").stream()
                        .anyMatch(service -> service.getAttributes().get(Constants.OBJECTCLASS) instanceof List<?> types
                                && CHECKS.stream().anyMatch(types::contains));
    }
}
