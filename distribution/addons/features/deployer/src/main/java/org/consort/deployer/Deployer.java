package org.consort.deployer;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.consort.Group;
import org.consort.Registration;
import org.consort.feature.Features;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.feature.FeatureBackend;
import org.osgi.framework.BundleContext;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.resolver.Resolver;
import org.slf4j.Logger;

/** Attaches a runtime to each group of this node that has the model {@code features}. */
@Component(
        service = {},
        immediate = true,
        configurationPid = DeployerSettings.PID)
public final class Deployer {

    private static final Logger LOG = PlainTextLogger.of(Deployer.class);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(15);

    private final Container container;

    /**
     * The runtimes by group name. A runtime is kept after its group is gone, because it may still have quarantined
     * bundles.
     */
    private final Map<String, FrameworkRuntime> runtimes = new ConcurrentHashMap<>();

    private final Map<Group, Registration> attached = new ConcurrentHashMap<>();

    /** Creates the deployer, and registers its OSGi framework hooks. */
    @Activate
    public Deployer(
            BundleContext context,
            @Reference ConfigurationAdmin admin,
            @Reference ServiceComponentRuntime components,
            @Reference Resolver resolver) {
        this.container =
                new Container(context, new FeatureHooks(context), admin, new Health(context, components), resolver);
    }

    /**
     * Does nothing, so that the component and its features are not restarted when the settings change. Each task reads
     * the current settings.
     */
    @Modified
    public void modified() {}

    /** Lets a group deploy features at this node. */
    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    public void addGroup(Group group) {
        FeatureBackend backend;
        try {
            backend = (FeatureBackend) group.nonBlocking().get(Features.class);
        } catch (IllegalArgumentException e) {
            LOG.debug("group={} has no features: {}", group.name(), e.getMessage());
            return;
        }
        FrameworkRuntime runtime =
                runtimes.computeIfAbsent(group.name(), name -> new FrameworkRuntime(container, group));
        runtime.use(group);
        attached.put(group, backend.attach(runtime));
    }

    /** Stops a group's features, without waiting until they have stopped. */
    public void removeGroup(Group group) {
        Registration registration = attached.remove(group);
        FrameworkRuntime runtime = runtimes.get(group.name());
        if (registration != null && runtime != null) {
            registration.close();
            runtime.stop();
        }
    }

    /**
     * Stops all features, and waits until they have stopped, because the framework hooks must stay registered while any
     * feature runs.
     */
    @Deactivate
    public void close() {
        attached.values().forEach(Registration::close);
        attached.clear();
        CompletableFuture<?>[] stopped =
                runtimes.values().stream().map(FrameworkRuntime::stop).toArray(CompletableFuture<?>[]::new);
        Deadline.after(STOP_TIMEOUT).await(CompletableFuture.allOf(stopped), "the features to stop");
        container.hooks().close();
    }
}
