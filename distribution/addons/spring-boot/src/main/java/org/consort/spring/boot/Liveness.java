package org.consort.spring.boot;

import java.lang.ref.SoftReference;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.consort.Group;
import org.consort.NotExecutedException;
import org.consort.Registration;
import org.consort.internal.Daemons;
import org.consort.internal.PlainTextLogger;
import org.slf4j.Logger;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.context.ApplicationEventPublisher;

/**
 * Marks the application's liveness as broken while only a restart can help, because a member has left its group
 * unexpectedly or is stuck. It polls, because after an {@code OutOfMemoryError}, an event may never be delivered.
 *
 * <p>That error can break any thread or library without leaving a trace. So once the heap has been full, each member
 * must prove that it still works by completing reads. A blocked member is exempt, because it may have the only copy of
 * the state. A member that has not joined its group yet is exempt too.
 */
final class Liveness implements AutoCloseable {

    private static final Logger LOG = PlainTextLogger.of(Liveness.class);
    private static final long PERIOD_MILLIS = 500;

    /**
     * The number of consecutive failed checks after which a member counts as stuck. Checks are counted instead of time,
     * so that a pause of the whole process counts only once.
     */
    private static final int STUCK_CHECKS = 30;

    private final List<Group> groups;
    private final ApplicationEventPublisher events;
    private final ObjectProvider<ApplicationAvailability> availability;
    private final Set<Group> askedToLeave = ConcurrentHashMap.newKeySet();
    private final Thread checks;
    private final Map<Group, CompletableFuture<?>> reads = new HashMap<>();

    /**
     * Detects that the heap has been full, because the JVM clears soft references before it throws an
     * {@code OutOfMemoryError}. Each check reads the reference, which keeps it from being cleared earlier.
     */
    private final SoftReference<Object> heapHasRoom = new SoftReference<>(new Object());

    private int silentChecks;
    private int checksWithoutRead;
    private boolean hasFailedLiveness;

    Liveness(
            List<Group> groups,
            ApplicationEventPublisher events,
            ObjectProvider<ApplicationAvailability> availability) {
        this.groups = groups;
        this.events = events;
        this.availability = availability;
        groups.forEach(this::watchLeave);
        checks = Daemons.start(this::watch, "consort-liveness");
    }

    /**
     * Runs the checks in a plain loop instead of on an executor. An executor allocates memory to wait for its next
     * task, and may lose its thread if the heap is full.
     */
    private void watch() {
        try {
            while (true) {
                Thread.sleep(PERIOD_MILLIS);
                check();
            }
        } catch (InterruptedException closed) {
            // The application context is closing, so stop checking.
        }
    }

    private void watchLeave(Group group) {
        CompletableFuture<Void> asked = new CompletableFuture<>();
        try {
            Registration delay = group.delayLeave(limit -> {
                askedToLeave.add(group);
                asked.complete(null);
            });
            asked.thenRun(delay::close);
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
            // Ignore the failure, because the next periodic check tries again.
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

    private String fault() {
        boolean isSilent = false;
        boolean isUnproven = false;
        for (Group group : groups) {
            Group.Status status = group.status();
            if (status.state() == Group.State.LEFT && !askedToLeave.contains(group)) {
                return "it is out of group '" + group.name() + "': " + group.stateDetail();
            }
            isSilent |= status.threadSilence().compareTo(status.suspicionTimeout()) > 0;
            isUnproven |= heapHasRoom.get() == null
                    && group.joined().isDone()
                    && status.state() != Group.State.BLOCKED
                    && !askedToLeave.contains(group)
                    && !hasRead(group);
        }
        silentChecks = isSilent ? silentChecks + 1 : 0;
        checksWithoutRead = isUnproven ? checksWithoutRead + 1 : 0;
        if (silentChecks >= STUCK_CHECKS) {
            return "the thread of a group is stuck";
        }
        return checksWithoutRead >= STUCK_CHECKS ? "its heap was full, and its member has stopped working" : "";
    }

    /** Returns true if the last read has succeeded. Starts the next read, unless the last one is still pending. */
    private boolean hasRead(Group group) {
        CompletableFuture<?> last = reads.get(group);
        if (last != null && !last.isDone()) {
            return false;
        }
        reads.put(group, group.nonBlocking().readPoint());
        return last != null && !last.isCompletedExceptionally();
    }

    @Override
    public void close() {
        checks.interrupt();
    }
}
