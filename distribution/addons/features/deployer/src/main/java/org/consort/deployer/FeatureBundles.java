package org.consort.deployer;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consort.internal.PlainTextLogger;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkEvent;
import org.osgi.framework.namespace.HostNamespace;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.framework.wiring.FrameworkWiring;
import org.slf4j.Logger;

/**
 * Manages the bundles of one group's features in the OSGi framework. Must be used on the thread of the group's tasks.
 */
final class FeatureBundles {

    private static final Logger LOG = PlainTextLogger.of(FeatureBundles.class);
    private static final Duration REFRESH_TIMEOUT = Duration.ofSeconds(5);

    /**
     * The maximum number of installed copies of one bundle. If a bundle blocks forever, each retry uses up another
     * thread and another copy.
     */
    private static final int MAX_COPIES = 4;

    private final BundleContext context;
    private final FrameworkWiring wiring;
    private final FeatureHooks hooks;
    private final String group;
    private final BundleCalls calls;

    /**
     * The usable bundles, by the digest of their jar. Any other bundle of the group is uninstalled as soon as no
     * quarantined bundle depends on it.
     */
    private final Map<String, Bundle> installed = new HashMap<>();

    /** The bundles that are visible to the resolver, in the order in which they start. */
    private List<Bundle> visible = List.of();

    private final DataAreas data;

    FeatureBundles(BundleContext context, FeatureHooks hooks, String group, BundleCalls calls) {
        this.context = context;
        this.wiring = context.getBundle(Constants.SYSTEM_BUNDLE_LOCATION).adapt(FrameworkWiring.class);
        this.hooks = hooks;
        this.group = group;
        this.calls = calls;
        this.data = new DataAreas(wiring.getBundle(), group);
    }

    static boolean isFragment(Bundle bundle) {
        return (bundle.adapt(BundleRevision.class).getTypes() & BundleRevision.TYPE_FRAGMENT) != 0;
    }

    /**
     * Installs the jars that are not installed yet, as bundles that are hidden from the resolver. Returns the bundles
     * of all given jars.
     */
    List<Bundle> install(Collection<BundleJar> jars) {
        Set<Bundle> quarantined = calls.quarantined();
        installed.values().removeIf(each -> each.getState() == Bundle.UNINSTALLED || quarantined.contains(each));
        return jars.stream()
                .map(jar -> installed.computeIfAbsent(jar.artifact().sha256(), digest -> install(jar)))
                .toList();
    }

    private Bundle install(BundleJar jar) {
        for (int copy = 1; copy <= MAX_COPIES; copy++) {
            String location =
                    FeatureHooks.locationPrefix(group) + jar.artifact().sha256() + (copy == 1 ? "" : "#" + copy);
            if (context.getBundle(location) == null) {
                try (InputStream in = Files.newInputStream(jar.file())) {
                    return context.installBundle(location, in);
                } catch (IOException | BundleException e) {
                    throw new DeploymentException(jar + " can't be installed", e);
                }
            }
        }
        throw new DeploymentException(jar + " can't be installed again, because blocked threads still use " + MAX_COPIES
                + " copies of it: restart this node");
    }

    /**
     * Returns the bundles that must be stopped and refreshed before the target bundles can run: the bundles that are
     * being removed, the hosts of new fragments, and all bundles that depend on either.
     */
    Set<Bundle> affectedBy(List<Bundle> target) {
        Set<Bundle> roots = new HashSet<>();
        for (Bundle bundle : all()) {
            // A hidden bundle can be in the resolved state if all its requirements are optional. It then has no wires
            // for them, so it needs a refresh, too.
            boolean stays = target.contains(bundle) && visible.contains(bundle);
            if (bundle.getState() != Bundle.INSTALLED && !stays) {
                roots.add(bundle);
            } else if (bundle.getState() == Bundle.INSTALLED && target.contains(bundle)) {
                roots.addAll(resolvedHosts(bundle, target));
            }
        }
        return roots.isEmpty() ? Set.of() : new HashSet<>(wiring.getDependencyClosure(roots));
    }

    private static List<Bundle> resolvedHosts(Bundle fragment, List<Bundle> target) {
        return fragment.adapt(BundleRevision.class).getDeclaredRequirements(HostNamespace.HOST_NAMESPACE).stream()
                .flatMap(wanted -> target.stream()
                        .filter(host -> host.getState() != Bundle.INSTALLED)
                        .filter(
                                host -> host
                                        .adapt(BundleRevision.class)
                                        .getDeclaredCapabilities(HostNamespace.HOST_NAMESPACE)
                                        .stream()
                                        .anyMatch(wanted::matches)))
                .toList();
    }

    /**
     * Stops the bundles that are being removed or must be rewired, and makes exactly the bundles of the given jars
     * visible. The previously visible bundles stay installed.
     *
     * @param restart additional bundles to stop
     * @return the visible bundles
     */
    List<Bundle> replace(Collection<BundleJar> jars, Collection<Bundle> restart, Deadline deadline) {
        stop(restart, deadline);
        List<Bundle> target = install(jars);
        Set<Bundle> affected = affectedBy(target);
        stop(affected, deadline);
        // A bundle that cannot be refreshed because of a quarantine keeps its old wires, so install a new copy in its
        // place. Repeat, because the new copy can affect further bundles.
        while (installed.values().removeAll(pinned(affected))) {
            target = install(jars);
            affected = affectedBy(target);
            stop(affected, deadline);
        }
        data.inherit(target);
        visible = target;
        hooks.setVisible(group, target);
        Set<Bundle> stale = new HashSet<>(affected);
        stale.removeAll(pinned(affected));
        refresh(stale);
        return target;
    }

    /**
     * Saves the data areas of the bundles that are no longer visible, so that the data is available when this node runs
     * those bundles again.
     */
    void saveData() throws IOException {
        data.save();
    }

    /**
     * Stops bundles in the reverse of their start order. A failure to stop is only logged, so that it does not prevent
     * the bundle from being replaced.
     */
    private void stop(Collection<Bundle> bundles, Deadline deadline) {
        List<Bundle> ordered = new ArrayList<>(bundles);
        ordered.sort(Comparator.<Bundle>comparingInt(visible::indexOf).reversed());
        for (Bundle bundle : ordered) {
            if (bundle.getState() > Bundle.RESOLVED && !calls.quarantined().contains(bundle)) {
                deadline.check("stop " + BundleCalls.name(bundle));
                try {
                    calls.stop(bundle, deadline.half());
                } catch (DeploymentException e) {
                    LOG.warn("group={} {}", group, e.getMessage(), e);
                }
            }
        }
    }

    /**
     * Returns the given bundles that are pinned, which means that they are quarantined or that a quarantined bundle
     * depends on them.
     */
    private Set<Bundle> pinned(Collection<Bundle> bundles) {
        Set<Bundle> quarantined = calls.quarantined();
        return quarantined.isEmpty()
                ? Set.of()
                : bundles.stream()
                        .filter(each -> !Collections.disjoint(wiring.getDependencyClosure(List.of(each)), quarantined))
                        .collect(Collectors.toSet());
    }

    /**
     * Refreshes the bundles and waits for the framework to finish. The wait cannot be cancelled, because the next task
     * must not overlap with the refresh.
     */
    private void refresh(Set<Bundle> bundles) {
        if (bundles.isEmpty()) {
            return;
        }
        CompletableFuture<FrameworkEvent> done = new CompletableFuture<>();
        wiring.refreshBundles(bundles, done::complete);
        if (!Deadline.after(REFRESH_TIMEOUT).await(done, "the framework to refresh bundles")) {
            throw new DeploymentException(
                    "the framework did not refresh the bundles in time: if this persists, restart this node");
        }
    }

    /**
     * Resolves the visible bundles together, so that all fragments attach to their hosts. Returns the bundles that have
     * to be started.
     */
    List<Bundle> resolve() {
        if (!visible.isEmpty() && !wiring.resolveBundles(visible)) {
            // Only fragments are checked here. For any other bundle, the later attempt to start it reports why it is
            // not resolved.
            for (Bundle bundle : visible) {
                if (isFragment(bundle) && bundle.getState() == Bundle.INSTALLED) {
                    throw new DeploymentException(BundleCalls.name(bundle)
                            + " is a fragment, and can't be attached: check its requirements and those of its host");
                }
            }
        }
        return visible.stream()
                .filter(each -> !isFragment(each) && each.getState() != Bundle.ACTIVE)
                .toList();
    }

    /**
     * Keeps only the bundles that are visible to the resolver, and uninstalls the hidden bundles, including those of
     * the previous version.
     */
    void retainVisible(Deadline deadline) throws IOException {
        installed.values().retainAll(visible);
        data.retain(visible);
        uninstallUnusable(deadline);
    }

    /**
     * Uninstalls the bundles that were replaced because of a quarantine, unless they are still quarantined or a
     * quarantined bundle depends on them.
     */
    void uninstallUnusable(Deadline deadline) {
        List<Bundle> unusable = all().stream()
                .filter(each -> !installed.containsValue(each) && !visible.contains(each))
                .collect(Collectors.toCollection(ArrayList::new));
        stop(unusable, deadline);
        unusable.removeAll(pinned(unusable));
        refresh(unusable.stream()
                .filter(each -> each.getState() != Bundle.INSTALLED)
                .collect(Collectors.toSet()));
        for (Bundle bundle : unusable) {
            try {
                bundle.uninstall();
            } catch (BundleException e) {
                throw new DeploymentException(BundleCalls.name(bundle) + " can't be uninstalled", e);
            }
        }
    }

    private List<Bundle> all() {
        String prefix = FeatureHooks.locationPrefix(group);
        return Stream.of(context.getBundles())
                .filter(each -> each.getLocation().startsWith(prefix))
                .toList();
    }
}
