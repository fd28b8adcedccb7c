package org.consort.shell;

import java.util.ArrayList;
import java.util.Dictionary;
import java.util.List;
import java.util.Optional;
import org.consort.Health.Problem;
import org.consort.commands.AvailableModules;
import org.consort.internal.osgi.ProblemCode;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.osgi.framework.startlevel.FrameworkStartLevel;

/**
 * Finds problems with third-party bundles: a bundle does not resolve, or uses an SPI of Consort but registers no
 * service for it.
 */
final class ForeignBundles {

    private static final String OURS = "consort-";
    private static final String COMPONENTS = "Service-Component";

    private final BundleContext context;

    ForeignBundles(BundleContext context) {
        this.context = context;
    }

    List<Problem> problems() {
        List<Problem> found = new ArrayList<>();
        for (Bundle bundle : context.getBundles()) {
            String name = "bundle " + bundle.getSymbolicName();
            if (bundle.getState() == Bundle.INSTALLED && isDue(bundle) && !isOfFeature(bundle)) {
                found.add(ProblemCode.BUNDLE_INACTIVE.of(name, unresolved(bundle)));
            } else if (bundle.getState() == Bundle.ACTIVE) {
                missingService(bundle).ifPresent(text -> found.add(ProblemCode.BUNDLE_INACTIVE.of(name, text)));
            }
        }
        return found;
    }

    /**
     * Returns true if the bundle belongs to a feature. The deployer keeps such a bundle unresolved while it is not in
     * use, and reports its problems itself. The bundle provides nothing to other bundles.
     */
    static boolean isOfFeature(Bundle bundle) {
        return bundle.getLocation().startsWith("feature:");
    }

    /**
     * Returns true if the framework has reached the bundle's start level. Bundles of higher levels have not been
     * started yet, and may never be.
     */
    private boolean isDue(Bundle bundle) {
        int now = context.getBundle(Constants.SYSTEM_BUNDLE_LOCATION)
                .adapt(FrameworkStartLevel.class)
                .getStartLevel();
        return bundle.adapt(BundleStartLevel.class).getStartLevel() <= now;
    }

    private String unresolved(Bundle bundle) {
        return "bundle " + bundle.getSymbolicName() + " " + bundle.getVersion() + " is not resolved: "
                + new MissingPackages(context).of(bundle).orElse("see the log");
    }

    /**
     * Describes the problem if a bundle imports an SPI of Consort but has neither components nor an activator, and so
     * cannot register a service.
     */
    private static Optional<String> missingService(Bundle bundle) {
        Dictionary<String, String> headers = bundle.getHeaders("");
        String imports = String.valueOf(headers.get(Constants.IMPORT_PACKAGE));
        boolean runs = headers.get(COMPONENTS) != null || headers.get(Constants.BUNDLE_ACTIVATOR) != null;
        boolean isOurs = String.valueOf(bundle.getSymbolicName()).startsWith(OURS);
        if (runs || isOurs) {
            return Optional.empty();
        }
        return AvailableModules.SERVICES.stream()
                .filter(service -> imports.contains(service.substring(0, service.lastIndexOf('.'))))
                .findFirst()
                .map(service -> "bundle " + bundle.getSymbolicName() + " " + bundle.getVersion() + " uses "
                        + service.substring(0, service.lastIndexOf('.'))
                        + " but provides no service: annotate its class with @Component(service = "
                        + service.substring(service.lastIndexOf('.') + 1) + ".class), and build the jar with bnd");
    }
}
