package org.consort.spring.boot;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.consort.Group;
import org.consort.Health;
import org.consort.internal.PlainTextLogger;
import org.consort.internal.Timers;
import org.slf4j.Logger;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.context.ApplicationEventPublisher;

/**
 * Publishes {@link Health#isLive} as the application's liveness. It polls, because after an {@code OutOfMemoryError},
 * an event may never be delivered.
 */
final class Liveness implements AutoCloseable {

    private static final Logger LOG = PlainTextLogger.of(Liveness.class);

    private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final List<Group> groups;
    private final ApplicationEventPublisher events;
    private final ObjectProvider<ApplicationAvailability> availability;
    private final Timers timers = new Timers("consort-liveness");

    private boolean hasFailedLiveness;

    Liveness(
            List<Group> groups,
            ApplicationEventPublisher events,
            ObjectProvider<ApplicationAvailability> availability) {
        this.groups = groups;
        this.events = events;
        this.availability = availability;
        timers.every(PERIOD_NANOS, this::check);
    }

    private void check() {
        Health health = Health.of(groups);
        if (!health.isLive() && !isBroken()) {
            AvailabilityChangeEvent.publish(events, this, LivenessState.BROKEN);
            hasFailedLiveness = true;
            Health.Problem worst = health.problems().get(0);
            LOG.error(
                    "CONSORT-B101 group={} this instance fails its liveness probe: {}",
                    worst.subject(),
                    worst.message());
        } else if (health.isLive() && hasFailedLiveness) {
            AvailabilityChangeEvent.publish(events, this, LivenessState.CORRECT);
            hasFailedLiveness = false;
        }
    }

    /**
     * Returns true if the liveness is currently reported as broken. It queries Spring Boot, because Boot resets the
     * state to CORRECT when the application has started, which may be after the failure.
     */
    private boolean isBroken() {
        ApplicationAvailability present = availability.getIfUnique();
        return present == null ? hasFailedLiveness : present.getLivenessState() == LivenessState.BROKEN;
    }

    @Override
    public void close() {
        timers.close();
    }
}
