package org.consort.node;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.consort.internal.Daemons;
import org.consort.internal.PlainTextLogger;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.cm.ConfigurationEvent;
import org.osgi.service.cm.SynchronousConfigurationListener;
import org.slf4j.Logger;

/**
 * Delivers the updates of one configuration to a consumer. Config Admin delivers the updates of all components on one
 * thread, and an application's component may block that thread in its activation. If an update is overdue, this class
 * therefore reads it directly from Config Admin. Thread-safe.
 */
final class ConfigurationUpdates implements SynchronousConfigurationListener {

    private static final Logger LOG = PlainTextLogger.of(ConfigurationUpdates.class);
    private static final Executor WHEN_OVERDUE = CompletableFuture.delayedExecutor(
            2, TimeUnit.SECONDS, task -> Daemons.start(task, "consort-overdue-configuration"));

    private final BundleContext bundles;
    private final String pid;
    private final Consumer<Map<String, Object>> target;
    private final ServiceRegistration<?> registration;
    private volatile boolean isPending;
    private boolean closed;

    /**
     * Starts to listen for updates of the configuration.
     *
     * @param target receives one version of the configuration at a time. It receives an overdue version twice
     */
    ConfigurationUpdates(BundleContext bundles, String pid, Consumer<Map<String, Object>> target) {
        this.bundles = bundles;
        this.pid = pid;
        this.target = target;
        this.registration = bundles.registerService(SynchronousConfigurationListener.class, this, null);
    }

    /** Delivers a version of the configuration to the target. */
    synchronized void deliver(Map<String, Object> properties) {
        isPending = false;
        target.accept(properties);
    }

    @Override
    public void configurationEvent(ConfigurationEvent event) {
        if (event.getType() == ConfigurationEvent.CM_UPDATED && event.getPid().equals(pid)) {
            isPending = true;
            WHEN_OVERDUE.execute(() -> readIfPending(event.getReference()));
        }
    }

    private synchronized void readIfPending(ServiceReference<ConfigurationAdmin> reference) {
        ConfigurationAdmin admin = isPending && !closed ? bundles.getService(reference) : null;
        if (admin == null) {
            return;
        }
        try {
            Configuration[] found =
                    admin.listConfigurations("(service.pid=" + pid.replaceAll("[\\\\*()]", "\\\\$0") + ")");
            if (found != null) {
                LOG.info("configuration={} is read directly, because Config Admin's thread is busy or blocked", pid);
                deliver(FrameworkUtil.asMap(found[0].getProcessedProperties(reference)));
            }
        } catch (IOException | InvalidSyntaxException | IllegalStateException e) {
            // The update is still in Config Admin's queue, unless the configuration was deleted.
            LOG.info("configuration={} is overdue, and can't be read: {}", pid, e.toString());
        } finally {
            bundles.ungetService(reference);
        }
    }

    /** Stops listening. After this method returns, no overdue version is delivered any more. */
    synchronized void close() {
        closed = true;
        registration.unregister();
    }
}
