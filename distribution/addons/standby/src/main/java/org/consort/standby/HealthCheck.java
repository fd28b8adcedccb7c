package org.consort.standby;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Runs the {@code --check} command repeatedly during one run of the daemon. If the network device loses its link
 * (carrier), that is tolerated for as long as a failing check.
 */
final class HealthCheck implements AutoCloseable {

    private final StandbySettings settings;
    private final Map<String, String> environment;
    private @Nullable ShellCommand running;
    private long toleratedUntilMillis;
    private long carrierSeenMillis = Uptime.millis();
    private boolean hasPassed;

    HealthCheck(StandbySettings settings, Map<String, String> environment) {
        this.settings = settings;
        this.environment = environment;
        this.toleratedUntilMillis = Uptime.millis() + settings.startTimeoutMillis();
        this.hasPassed = settings.check().isEmpty();
    }

    /**
     * Starts the next check, or collects the result of the current one. Returns a reason if the checks have failed, or
     * the link has been down, for too long.
     */
    Optional<String> poll(boolean hasCarrier) throws IOException {
        if (hasCarrier) {
            carrierSeenMillis = Uptime.millis();
        } else if (Uptime.millis() - carrierSeenMillis > settings.checkTimeoutMillis()) {
            return Optional.of("the device " + settings.device() + " is down");
        }
        if (running == null && settings.check().isPresent()) {
            running = new ShellCommand(settings.check().get(), environment, settings.checkTimeoutMillis());
        } else if (running != null && !running.isPending()) {
            try (ShellCommand finished = running) {
                running = null;
                if (finished.hasSucceeded()) {
                    hasPassed = true;
                    toleratedUntilMillis = Uptime.millis() + settings.checkTimeoutMillis();
                } else if (Uptime.millis() >= toleratedUntilMillis) {
                    return Optional.of("the check " + finished.result());
                }
            }
        }
        return Optional.empty();
    }

    /**
     * Returns true if the daemon has finished starting, which means that a check has succeeded or no check is
     * configured.
     */
    boolean hasPassed() {
        return hasPassed;
    }

    @Override
    public void close() throws IOException {
        if (running != null) {
            running.close();
        }
    }
}
