package org.consort.deployer;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.consort.internal.Daemons;
import org.consort.spi.Blocking;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.resolver.Resolver;

/** What the runtimes of all groups share: the framework, and its services. */
record Container(
        BundleContext context, FeatureHooks hooks, ConfigurationAdmin admin, Health health, Resolver resolver) {

    /**
     * The bundles that belong to no feature. Excludes the copies that the shell installs for a moment to check a file
     * in deploy/.
     */
    List<Bundle> bundles() {
        return Stream.of(context.getBundles())
                .filter(bundle ->
                        !FeatureHooks.isFeature(bundle) && !bundle.getLocation().startsWith("trial:"))
                .toList();
    }

    /** The folder of a group's features. */
    Path folder(String group) {
        String data = context.getProperty("consort.data");
        Path root = data == null ? DeployerSettings.home(context).resolve("data") : Path.of(data);
        return root.resolve("features").resolve(group);
    }

    boolean isStopping() {
        return context.getBundle(Constants.SYSTEM_BUNDLE_LOCATION).getState() == Bundle.STOPPING;
    }

    /**
     * Starts the bundles that the launcher defers, so that all members resolve against the same bundles. Afterwards,
     * the files in etc/ and deploy/ have been read, too.
     */
    void awaitStarted(Deadline deadline) {
        try {
            for (ServiceReference<Runnable> reference :
                    context.getServiceReferences(Runnable.class, "(consort.start=late)")) {
                // This wait is not passed on as an interrupt, which could leave the container half started.
                Runnable start = context.getService(reference);
                CompletableFuture<Void> started = CompletableFuture.runAsync(start, Container::spawn);
                context.ungetService(reference);
                if (!deadline.await(started, "the container to start")) {
                    throw new DeploymentException(
                            "the container is still starting: try again, or use a longer timeout");
                }
                Blocking.join(started);
            }
        } catch (InvalidSyntaxException | CompletionException e) {
            throw new DeploymentException("the container's remaining bundles can't be started", e);
        }
    }

    private static void spawn(Runnable code) {
        Daemons.start(code, "consort-late-start");
    }
}
