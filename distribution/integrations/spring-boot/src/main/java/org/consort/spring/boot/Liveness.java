package org.consort.spring.boot;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.consort.Group;
import org.consort.NotExecutedException;
import org.consort.Registration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.context.ApplicationEventPublisher;

/**
 * Fails the application's liveness while only a restart can help: a member has ended unasked, or its thread is stuck. It polls, because after an
 * {@code OutOfMemoryError} an event may never arrive.
 */
final class Liveness implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Liveness.class);
    private static final Duration PERIOD = Duration.ofMillis(500);

    /** Counted in checks, so that a pause of the whole process counts once. */
    private static final int STUCK_CHECKS = 30;

    private final List<Group> groups;
    private final ApplicationEventPublisher events;
    private final ObjectProvider<ApplicationAvailability> availability;
    private final Set<Group> askedToLeave = ConcurrentHashMap.newKeySet();
    private final Thread checks;
    private int silentChecks;
    private boolean hasFailedLiveness;

    Liveness(
            List<Group> groups,
            ApplicationEventPublisher events,
            ObjectProvider<ApplicationAvailability> availability) {
        this.groups = groups;
        this.events = events;
        this.availability = availability;
        groups.forEach(this::watchLeave);
        checks = new Thread(this::watch, "consort-liveness");
        checks.setDaemon(true);
        checks.start();
    }

    /** An executor needs memory to wait for its next task, and may lose its thread without that. */
    private void watch() {
        try {
            while (true) {
                Thread.sleep(PERIOD.toMillis());
                check();
            }
        } catch (InterruptedException closed) {
            // The context is closing.
        }
    }

    private void watchLeave(Group group) {
        CompletableFuture<Void> asked = new CompletableFuture<>();
        try {
            Registration delay = group.delayLeave(limit -> {
                askedToLeave.add(group);
                asked.complete(null);
            });
            var unused = asked.thenRun(delay::close);
        } catch (NotExecutedException isLeaving) {
            askedToLeave.add(group);
        }
    }

    private void check() {
        try {
            String fault = fault();
            if (!fault.isEmpty() && !isBroken()) {
                AvailabilityChangeEvent.publish(events, this, LivenessState.BROKEN);
                hasFailedLiveness = true;
                LOG.error("CONSORT-B101 this instance needs a restart, and fails its liveness probe: {}", fault);
            } else if (fault.isEmpty() && hasFailedLiveness) {
                hasFailedLiveness = false;
                AvailabilityChangeEvent.publish(events, this, LivenessState.CORRECT);
            }
        } catch (RuntimeException | OutOfMemoryError e) {
            // The next check tries again.
        }
    }

    /** Boot reports CORRECT when the application has started, which may be after the failure. */
    private boolean isBroken() {
        ApplicationAvailability present = availability.getIfUnique();
        return present == null ? hasFailedLiveness : present.getLivenessState() == LivenessState.BROKEN;
    }

    private String fault() {
        boolean isSilent = false;
        for (Group group : groups) {
            Group.Status status = group.status();
            if (status.state() == Group.State.LEFT && !askedToLeave.contains(group)) {
                return "it is out of group '" + group.name() + "': " + group.stateDetail();
            }
            isSilent |= status.threadSilence().compareTo(status.suspicionTimeout()) > 0;
        }
        silentChecks = isSilent ? silentChecks + 1 : 0;
        return silentChecks >= STUCK_CHECKS ? "the thread of a group is stuck" : "";
    }

    @Override
    public void close() {
        checks.interrupt();
    }
}
