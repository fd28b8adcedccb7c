package org.consort.simulation;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.consort.Group;
import org.consort.Registration;
import org.consort.service.ServiceInfo.Role;
import org.consort.service.Services;
import org.consort.spi.ThreadRole;
import org.consort.testkit.sim.SimMachine;

/** A node of a {@link RolloutRun}, as its operator knows it. */
final class RolloutNode {

    /** One start of the application. It makes all its calls on one thread. */
    static final class Application {
        final Group group;
        final int release;
        final long startedNanos;
        final Function<Journal.Line, CompletableFuture<Journal.End>> appender;
        final Journal.Queries queries;
        Optional<Registration> object = Optional.empty();
        boolean hangs;
        boolean wasStoppedOnPurpose;
        int openCalls;
        long nextCallNanos;

        Application(Group group, int release, long startedNanos) {
            this.group = group;
            this.release = release;
            this.startedNanos = startedNanos;
            this.appender = Journal.appender(group.get(Services.class), release);
            this.queries = Journal.queries(group.get(Services.class));
        }

        Services services() {
            return group.get(Services.class);
        }
    }

    final SimMachine machine;

    /** False if the node only calls the service. */
    final boolean hasReplica;

    /** The release that is installed, and runs from the next start. */
    int release;

    /** Empty while the node is down or stopping. */
    Optional<Application> application = Optional.empty();

    RolloutNode(SimMachine machine, boolean hasReplica, int release) {
        this.machine = machine;
        this.hasReplica = hasReplica;
        this.release = release;
    }

    /**
     * Runs a task that calls the service. A simulated thread can't block to wait for room, so the task runs as a
     * callback, whose calls have to wait without blocking it.
     */
    void call(Runnable task) {
        machine.execute(() -> ThreadRole.CALLBACK.run(task));
    }

    boolean replicates(int wanted) {
        return hasReplica && release == wanted;
    }

    boolean hangs() {
        return application.filter(running -> running.hangs).isPresent();
    }

    /**
     * Returns true if the node is ready or waits for the operator, and its replica, if it has one, serves or stands by.
     */
    boolean isReady() {
        return application
                .filter(running -> (running.group.status().isReady() || asksForConfirmation())
                        && (!hasReplica || hasLoaded(running)))
                .isPresent();
    }

    private static boolean hasLoaded(Application running) {
        return running.object.isPresent()
                && Optional.ofNullable(running.services().list().get(Journal.SERVICE)).stream()
                        .flatMap(service -> service.replicas().stream())
                        .filter(replica -> replica.member().equals(running.group.self()))
                        .filter(replica -> replica.release().isEmpty()
                                || replica.release().equals(String.valueOf(running.release)))
                        .anyMatch(replica -> replica.role() == Role.READY || replica.role() == Role.STANDBY);
    }

    /** Returns true if the node tells the operator to start the release that has served last. */
    boolean asksForAnotherRelease() {
        return says(Group.Condition.Kind.MODEL_FAILED, "the replay")
                || says(Group.Condition.Kind.MODEL_FAILED, "no replica serves. Start release")
                || says(Group.Condition.Kind.MODEL_DEGRADED, "no replica serves. Start release");
    }

    /** Returns true if the node has an earlier release, and offers the operator to promote it. */
    boolean asksForConfirmation() {
        return says(Group.Condition.Kind.MODEL_FAILED, "Services.promote");
    }

    boolean says(Group.Condition.Kind kind, String text) {
        return ReleaseRules.says(machine, kind, text);
    }

    @Override
    public String toString() {
        return machine.name() + (hasReplica ? " (release " : " (caller, release ") + release + ")";
    }
}
