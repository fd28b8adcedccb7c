package org.consort.shell;

import java.io.IOException;
import java.util.Dictionary;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.consort.Health.Problem;
import org.consort.internal.Daemons;
import org.consort.internal.FullHeap;
import org.consort.internal.HeapSensor;
import org.consort.internal.PlainTextLogger;
import org.consort.internal.osgi.ActivationFailure;
import org.consort.internal.osgi.ProblemSource;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.component.runtime.dto.ComponentConfigurationDTO;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;
import org.slf4j.Logger;

/**
 * Restarts configured components that have failed to start, such as an HTTP server whose port was in use. Declarative
 * Services tries only once, but the cause may disappear without any change of the configuration. The retries back off
 * exponentially. After a full heap, it also looks after {@linkplain FelixThreads the threads of Felix}.
 */
@Component(
        service = {FailedParts.class, ProblemSource.class},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.IGNORE)
public final class FailedParts implements ProblemSource {

    private static final Logger LOG = PlainTextLogger.of(FailedParts.class);
    private static final long POLL_MILLIS = 5_000;

    private static final int MAX_RETRY_INTERVAL = 64;

    private final ServiceComponentRuntime components;
    private final ConfigurationAdmin configurations;
    private final Thread thread = Daemons.create(FullHeap.retrying(this::run), "consort-retry");
    private final HeapSensor heap = new HeapSensor();
    private final FelixThreads felix;
    /** For each configuration PID, the number of consecutive checks that found its component failed. */
    private final Map<String, Integer> failedChecks = new HashMap<>();

    private volatile boolean stopped;

    /** Starts a thread that periodically looks for failed components and restarts them. */
    @Activate
    public FailedParts(
            BundleContext context,
            @Reference ServiceComponentRuntime components,
            @Reference ConfigurationAdmin configurations) {
        this.components = components;
        this.configurations = configurations;
        this.felix = new FelixThreads(context);
        thread.start();
    }

    /** Stops the thread that looks for failed components. */
    @Deactivate
    public void stop() {
        stopped = true;
        thread.interrupt();
    }

    @Override
    public List<Problem> problems() {
        return heap.hasBeenFull() ? felix.problems() : List.of();
    }

    private void run() {
        try {
            while (!stopped) {
                heap.awaitRecovery(POLL_MILLIS);
                if (heap.hasBeenFull() && !stopped) {
                    felix.repair();
                }
                if (!stopped) {
                    check();
                }
            }
        } catch (InterruptedException e) {
            // The component is stopping.
        }
    }

    private void check() {
        Map<String, String> failed = new HashMap<>();
        for (ComponentDescriptionDTO description : components.getComponentDescriptionDTOs()) {
            if (description.name.startsWith("org.consort.")) {
                for (ComponentConfigurationDTO each : components.getComponentConfigurationDTOs(description)) {
                    if (each.state == ComponentConfigurationDTO.FAILED_ACTIVATION
                            && each.properties.get(Constants.SERVICE_PID) instanceof String pid) {
                        failed.put(pid, ActivationFailure.reason(each.failure));
                    }
                }
            }
        }
        failedChecks.keySet().retainAll(failed.keySet());
        failed.forEach((pid, why) -> {
            // Restart at the 2nd, 4th, 8th check and so on, and then at every 64th check.
            int count = failedChecks.merge(pid, 1, Integer::sum);
            if (count > 1 && (Integer.bitCount(count) == 1 || count % MAX_RETRY_INTERVAL == 0)) {
                LOG.info("restarting {} after it failed: {}", pid, why);
                restart(pid);
            }
        });
    }

    private void restart(String pid) {
        try {
            Configuration configuration = configurations.getConfiguration(pid, "?");
            Dictionary<String, Object> same = configuration.getProperties();
            if (same != null) {
                configuration.update(same);
            }
        } catch (IOException | IllegalStateException e) {
            LOG.warn("cannot restart {}: {}", pid, e.toString());
        }
    }
}
