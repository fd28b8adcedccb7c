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
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkEvent;
import org.osgi.framework.namespace.HostNamespace;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.framework.wiring.FrameworkWiring;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The bundles that one group's features have in the framework. Used on the thread of the group's tasks. */
final class FeatureBundles {

    private static final Logger LOG = LoggerFactory.getLogger(FeatureBundles.class);
    private static final Duration REFRESH_TIMEOUT = Duration.ofSeconds(5);

    /** Each retry of a bundle that blocks forever costs a thread and a copy of the bundle. */
    private static final int MAX_COPIES = 4;

    private final BundleContext context;
    private final FrameworkWiring wiring;
    private final FeatureHooks hooks;
    private final String group;
    private final BundleCalls calls;

    /**
     * The usable bundles by digest. Any other bundle of the group is uninstalled as soon as no quarantined bundle
     * depends on it.
     */
    private final Map<String, Bundle> installed = new HashMap<>();

    /** The shown bundles, in the order in which they start. */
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

    /** Installs the jars that are not installed yet, as hidden bundles. Returns the bundles of all of them. */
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
     * The bundles that must be stopped and refreshed before the target can run: those that leave, hosts of new
     * fragments, and their dependents.
     */
    Set<Bundle> affectedBy(List<Bundle> target) {
        Set<Bundle> roots = new HashSet<>();
        for (Bundle bundle : all()) {
            // A hidden bundle can be resolved if all its requirements are optional, but then lacks their wires.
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
     * Stops the bundles that leave or need other wires, and shows exactly the bundles of these jars. The previous ones
     * stay installed.
     *
     * @param restart further bundles to stop
     * @return the shown bundles
     */
    List<Bundle> replace(Collection<BundleJar> jars, Collection<Bundle> restart, Deadline deadline) {
        stop(restart, deadline);
        List<Bundle> target = install(jars);
        Set<Bundle> affected = affectedBy(target);
        stop(affected, deadline);
        // A bundle that can't be refreshed keeps its wires, so a new copy takes its place. That can affect further
        // bundles.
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

    /** Keeps the data areas of the hidden bundles until this node runs them again. */
    void saveData() throws IOException {
        data.save();
    }

    /**
     * Stops bundles in the reverse order of their start. A bundle that fails to stop must not prevent its own
     * replacement.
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

    /** Those of the bundles that are quarantined, or that a quarantined bundle depends on. */
    private Set<Bundle> pinned(Collection<Bundle> bundles) {
        Set<Bundle> quarantined = calls.quarantined();
        return quarantined.isEmpty()
                ? Set.of()
                : bundles.stream()
                        .filter(each -> !Collections.disjoint(wiring.getDependencyClosure(List.of(each)), quarantined))
                        .collect(Collectors.toSet());
    }

    /** Not cancellable, because the next task must not overlap with the refresh. */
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

    /** Resolves the shown bundles together, so that all fragments attach. Returns those that have to be started. */
    List<Bundle> resolve() {
        if (!visible.isEmpty() && !wiring.resolveBundles(visible)) {
            // The attempt to start any other bundle reports why it is not resolved.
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

    /** Uninstalls the hidden bundles, including the previous version. */
    void retainVisible(Deadline deadline) throws IOException {
        installed.values().retainAll(visible);
        data.retain(visible);
        uninstallUnusable(deadline);
    }

    /** Uninstalls the bundles that were replaced because of a quarantine, unless they are still pinned. */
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
