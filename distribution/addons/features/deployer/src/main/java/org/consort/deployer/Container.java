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

/** The OSGi framework and its services, which the runtimes of all groups share. */
record Container(
        BundleContext context, FeatureHooks hooks, ConfigurationAdmin admin, Health health, Resolver resolver) {

    /**
     * Returns the bundles that belong to no feature, except for the temporary copies that the shell installs to check a
     * file in deploy/.
     */
    List<Bundle> bundles() {
        return Stream.of(context.getBundles())
                .filter(bundle ->
                        !FeatureHooks.isFeature(bundle) && !bundle.getLocation().startsWith("trial:"))
                .toList();
    }

    /** Returns the folder in which a group's features are stored. */
    Path folder(String group) {
        String data = context.getProperty("consort.data");
        Path root = data == null ? DeployerSettings.home(context).resolve("data") : Path.of(data);
        return root.resolve("features").resolve(group);
    }

    boolean isStopping() {
        return context.getBundle(Constants.SYSTEM_BUNDLE_LOCATION).getState() == Bundle.STOPPING;
    }

    /**
     * Starts the bundles whose start the launcher defers, and waits for them, so that all members resolve features
     * against the same bundles. When this method returns, the files in etc/ and deploy/ have also been read.
     */
    void awaitStarted(Deadline deadline) {
        try {
            for (ServiceReference<Runnable> reference :
                    context.getServiceReferences(Runnable.class, "(consort.start=late)")) {
                // Start them on a separate thread that is not interrupted when this wait ends, because an interrupt
                // could leave the container half started.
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
