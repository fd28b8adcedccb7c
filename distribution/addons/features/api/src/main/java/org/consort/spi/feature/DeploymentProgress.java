package org.consort.spi.feature;

import java.time.Duration;
import java.util.HashSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.consort.PlainText;
import org.consort.feature.Deployment;
import org.consort.feature.Deployment.MemberResult;
import org.consort.feature.FeatureChange;
import org.consort.feature.Features;
import org.consort.spi.Blocking;

/**
 * Reports the progress of a deployment to an operator, line by line. Both the shell and the HTTP API use this class.
 * The lines are produced on the thread that calls {@link #follow}, so a slow client never delays the group's callbacks.
 * Must be used by one thread only.
 */
public final class DeploymentProgress {

    /**
     * The capacity of the queue of states. Dropping states for a slow client is harmless, because each state includes
     * the progress of the earlier ones.
     */
    private static final int QUEUED_STATES = 256;

    private static final int TRANSFER_STEPS = 10;
    private static final int KIB = 1 << 10;

    /** The deployment states that have not been reported yet. An empty element marks the end of the deployment. */
    private final BlockingQueue<Optional<Deployment>> states = new LinkedBlockingQueue<>(QUEUED_STATES);

    private final Set<String> reported = new HashSet<>();
    private final CompletableFuture<Deployment> result;
    private final Consumer<String> lines;

    /**
     * Submits a change.
     *
     * @param lines receives the progress, without control characters
     */
    public DeploymentProgress(Features features, FeatureChange change, Consumer<String> lines) {
        this.lines = lines;
        this.result = features.submit(change, state -> states.offer(Optional.of(state)));
        result.whenComplete((last, failure) -> states.offer(Optional.empty()));
    }

    /** Returns the future that {@link Features#submit} returned. */
    public CompletableFuture<Deployment> result() {
        return result;
    }

    /**
     * Reports the progress for at most the given time. Returns true when the {@link #result} is known and all lines
     * have been reported.
     */
    public boolean follow(Duration longest) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + longest.toNanos();
        while (!result.isDone() || !states.isEmpty()) {
            Optional<Deployment> next = states.poll(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
            if (next == null) {
                return false;
            }
            next.ifPresent(this::report);
        }
        if (!result.isCompletedExceptionally()) {
            report(Blocking.join(result));
        }
        return true;
    }

    /** Describes how a deployment has ended, in one line. */
    public static String summary(Deployment ended) {
        String what = ended.action().name().toLowerCase(Locale.ROOT) + " " + ended.feature();
        if (!ended.succeeded()) {
            return PlainText.line(
                    "cannot " + what + (ended.dryRun() ? " (dry run): " : "; rolled back: ") + ended.reason());
        }
        if (ended.dryRun()) {
            return "dry run: all members can " + what + "; nothing was changed";
        }
        return switch (ended.action()) {
                    case INSTALL -> "installed ";
                    case UPDATE -> "updated to ";
                    case REMOVE -> "removed ";
                    case RESTORE -> "restored ";
                }
                + ended.feature();
    }

    private void report(Deployment state) {
        if (state.totalBytes() > 0) {
            long steps = Math.min(TRANSFER_STEPS, 1 + state.totalBytes() / (KIB * KIB));
            long step = state.transferredBytes() * steps / state.totalBytes();
            if (step > 0) {
                reportOnce(
                        "transferred " + step * 100 / steps + " % of " + (state.totalBytes() + KIB - 1) / KIB + " KiB");
            }
        }
        boolean removes = state.action() == Deployment.Action.REMOVE;
        for (MemberResult member : state.members()) {
            // One log entry can complete a step and begin the next one, so report the completed step first.
            boolean isStarting = member.step() == Deployment.Step.STARTING;
            report(isStarting ? new MemberResult(member.member(), Deployment.Step.INSTALLED, "") : member, removes);
        }
        switch (state.phase()) {
            case STARTING -> {
                reportOnce("resolved everywhere; " + (removes ? "stopping" : "starting"));
                state.members().forEach(member -> report(member, removes));
            }
            case COMMITTING -> reportOnce((removes ? "stopped" : "healthy") + " everywhere; committing");
            case ROLLING_BACK -> reportOnce(state.dryRun() ? "cleaning up" : "rolling back");
            default -> {}
        }
    }

    private void report(MemberResult member, boolean removes) {
        String step = switch (member.step()) {
            case WAITING -> "waiting";
            case INSTALLED -> "resolved";
            case STARTING -> removes ? "stopping" : "starting";
            case HEALTHY -> removes ? "stopped" : "healthy";
            case FAILED -> "failed";
            case LEFT -> "left the group";
        };
        if (!member.problem().isEmpty()) {
            reportOnce("  " + member.member() + ": " + step + ": " + member.problem());
        } else if (member.step() != Deployment.Step.WAITING) {
            reportOnce("  " + member.member() + ": " + step);
        }
    }

    private void reportOnce(String line) {
        if (reported.add(line)) {
            lines.accept(PlainText.line(line));
        }
    }
}
