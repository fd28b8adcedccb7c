package org.consort.deployer;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.framework.hooks.bundle.CollisionHook;
import org.osgi.framework.hooks.resolver.ResolverHook;
import org.osgi.framework.hooks.resolver.ResolverHookFactory;
import org.osgi.framework.hooks.service.EventListenerHook;
import org.osgi.framework.hooks.service.FindHook;
import org.osgi.framework.namespace.HostNamespace;
import org.osgi.framework.wiring.BundleCapability;
import org.osgi.framework.wiring.BundleRequirement;
import org.osgi.framework.wiring.BundleRevision;

/**
 * Isolates the bundles of features from other bundles. A feature's bundle is hidden until its group's runtime makes it
 * visible. A hidden bundle is neither wired to other bundles nor offered to them. A visible bundle provides
 * capabilities only to the visible bundles of its own group. As a result, no other bundle ever depends on a feature,
 * and refreshing a feature never restarts such a bundle. Thread-safe.
 */
final class FeatureHooks implements ResolverHook, CollisionHook {

    /**
     * The prefix of the locations of feature bundles, which have the form {@code feature:GROUP/SHA256}. The launcher
     * and the shell also rely on this prefix.
     */
    private static final String SCHEME = "feature:";

    private final Map<String, Set<Bundle>> visible = new ConcurrentHashMap<>();
    private final Bundle deployer;
    private final List<ServiceRegistration<?>> registrations;

    /** Creates the hooks, and registers them with the OSGi framework. */
    FeatureHooks(BundleContext context) {
        this.deployer = context.getBundle();
        this.registrations = List.of(
                context.registerService(ResolverHookFactory.class, (ResolverHookFactory) triggers -> this, null),
                context.registerService(CollisionHook.class, this, null),
                context.registerService(FindHook.class, new ServiceHooks(), null),
                context.registerService(EventListenerHook.class, new ServiceHooks(), null));
    }

    void close() {
        registrations.forEach(ServiceRegistration::unregister);
    }

    static String locationPrefix(String group) {
        return SCHEME + group + "/";
    }

    static boolean isFeature(Bundle bundle) {
        return bundle.getLocation().startsWith(SCHEME);
    }

    /** Makes exactly the given bundles of a group visible, and hides the group's other bundles. */
    void setVisible(String group, Collection<Bundle> bundles) {
        visible.put(group, Set.copyOf(bundles));
    }

    /**
     * Deliberately removes no candidates. If it removed any, Felix 7.0.5 would also ignore the capabilities of all
     * resolved bundles.
     */
    @Override
    public void filterResolvable(Collection<BundleRevision> candidates) {}

    @Override
    public void filterMatches(BundleRequirement requirement, Collection<BundleCapability> candidates) {
        Bundle requirer = requirement.getRevision().getBundle();
        boolean hidden = !isVisible(requirer, requirer);
        candidates.removeIf(each -> hidden
                || !isVisible(each.getRevision().getBundle(), requirer)
                || attachesToContainer(requirement, each));
    }

    /**
     * Returns true if this wire would attach a feature's fragment to a host bundle that does not belong to a feature.
     */
    static boolean attachesToContainer(BundleRequirement requirement, BundleCapability capability) {
        return requirement.getNamespace().equals(HostNamespace.HOST_NAMESPACE)
                && isFeature(requirement.getRevision().getBundle())
                && !isFeature(capability.getRevision().getBundle());
    }

    @Override
    public void filterSingletonCollisions(BundleCapability singleton, Collection<BundleCapability> candidates) {
        Bundle one = singleton.getRevision().getBundle();
        candidates.removeIf(each -> {
            Bundle other = each.getRevision().getBundle();
            return !isVisible(one, other) || !isVisible(other, one);
        });
    }

    @Override
    public void end() {}

    /**
     * Lets the deployer install a bundle with the same name and version as a feature's bundle. Two builds of a snapshot
     * have the same name and version, and both are installed during an update.
     */
    @Override
    public void filterCollisions(int operation, Bundle installer, Collection<Bundle> candidates) {
        if (operation == INSTALLING && installer.equals(deployer)) {
            candidates.removeIf(FeatureHooks::isFeature);
        }
    }

    private boolean isVisible(Bundle provider, Bundle requirer) {
        return !isFeature(provider)
                || visible.values().stream().anyMatch(group -> group.contains(provider) && group.contains(requirer));
    }
}
