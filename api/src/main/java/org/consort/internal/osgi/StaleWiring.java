package org.consort.internal.osgi;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.wiring.BundleWire;
import org.osgi.framework.wiring.BundleWiring;

/**
 * Finds bundles that still use the classes of a Consort bundle that was updated or uninstalled. Until a refresh, they
 * can't see the services of the bundles that use the new classes.
 */
public final class StaleWiring {

    private static final int NAMES_LIMIT = 3;

    private StaleWiring() {}

    /**
     * Returns a message that lists the bundles that need a refresh and the command to run, or empty if no bundle needs
     * a refresh. Does not wait for a refresh that is in progress.
     */
    public static Optional<String> find(BundleContext context) {
        Set<String> replaced = new TreeSet<>();
        Set<String> stale = new TreeSet<>();
        // The bundle IDs for the shell's refresh command. The command fails without IDs, and does not accept the IDs of
        // uninstalled bundles.
        Set<Long> ids = new TreeSet<>();
        // Do not use FrameworkWiring.getRemovalPendingBundles here. It waits for a running refresh, which may itself be
        // waiting for the caller.
        for (Bundle bundle : context.getBundles()) {
            for (BundleWire wire : requiredWires(bundle)) {
                Bundle provider = wire.getProvider().getBundle();
                String name = String.valueOf(wire.getProvider().getSymbolicName());
                if (name.startsWith("consort-") && !bundle.equals(provider) && isReplaced(wire.getProviderWiring())) {
                    ids.add((provider.getState() == Bundle.UNINSTALLED ? bundle : provider).getBundleId());
                    replaced.add(name);
                    stale.add(String.valueOf(bundle.getSymbolicName()));
                }
            }
        }
        return stale.isEmpty()
                ? Optional.empty()
                : Optional.of("the bundles need a refresh, because old classes of " + names(replaced)
                        + " are still in use by " + names(stale)
                        + ". Run 'refresh " + ids.stream().map(String::valueOf).collect(Collectors.joining(" "))
                        + "' in the container's shell, at one node at a time");
    }

    private static List<BundleWire> requiredWires(Bundle bundle) {
        BundleWiring wiring = bundle.adapt(BundleWiring.class);
        // getRequiredWires returns null for a wiring that has just gone out of use.
        return wiring == null ? List.of() : Objects.requireNonNullElse(wiring.getRequiredWires(null), List.of());
    }

    private static boolean isReplaced(@Nullable BundleWiring wiring) {
        return wiring != null && !wiring.isCurrent();
    }

    private static String names(Set<String> all) {
        return all.stream().limit(NAMES_LIMIT).collect(Collectors.joining(", "))
                + (all.size() > NAMES_LIMIT ? " and " + (all.size() - NAMES_LIMIT) + " more" : "");
    }
}
