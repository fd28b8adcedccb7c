package org.consort.features.machine;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.consort.Outcome;
import org.consort.feature.Deployment;
import org.consort.feature.FeatureError;
import org.consort.spi.feature.FeatureRuntime;
import org.consort.spi.feature.StoredFeatures;
import org.consort.spi.model.StateMachineContext;

/**
 * Restores the group's features from this node's disk, if the group has lost its latest state and the features on the
 * disk are newer. This is the first step that a member takes. A restore is submitted by the bootstrap node, and by any
 * joiner that has stored a deployment that the bootstrap node missed. Until the restore succeeds, the node leaves its
 * disk unchanged and is not ready. Runs on the group's thread.
 */
final class FeatureRecovery {

    /**
     * The maximum pause between two attempts. The pause grows with each failure, because each attempt may restart
     * bundles at all members.
     */
    private static final int MAX_PAUSE_TICKS = 300;

    private final StateMachineContext context;
    private final FeatureRuntime runtime;
    private final Submitter submitter;
    private final Runnable onChange;
    private Optional<StoredFeatures> stored = Optional.empty();
    private boolean hasRead;
    private boolean isBusy;
    private boolean hasFailed;
    private int pauseTicks = 1;
    private int ticksLeft;
    private String activity = "reading the features on this node's disk";

    /**
     * Creates the recovery for a newly attached runtime.
     *
     * @param onChange must call {@link #advance}
     */
    FeatureRecovery(StateMachineContext context, FeatureRuntime runtime, Submitter submitter, Runnable onChange) {
        this.context = context;
        this.runtime = runtime;
        this.submitter = submitter;
        this.onChange = onChange;
    }

    /**
     * Takes the next step of the recovery. Returns true once nothing is left to restore, so that this member should run
     * the group's features.
     */
    boolean advance(FeatureState state) {
        if (!state.isRestorable() || state.status(context.group().self()).isPresent()) {
            return true;
        }
        Optional<StoredFeatures> newer = stored.filter(each -> state.wouldRestore(each.features()));
        Optional<Rollout> rollout = state.rollout();
        if (hasRead && newer.isEmpty()) {
            hasFailed = false;
            activity = "waiting while another member restores the group's features";
            return rollout.filter(each -> each.action() == Deployment.Action.RESTORE)
                    .isEmpty();
        }
        if (!isBusy && ticksLeft == 0) {
            if (!hasRead) {
                read(state.installed().revision());
            } else if (rollout.isEmpty()) {
                restore(newer.orElseThrow());
            }
        }
        return false;
    }

    private void read(long revision) {
        await(RuntimeCalls.guarded(() -> runtime.storedAfter(revision)), read -> {
            stored = read;
            hasRead = true;
            hasFailed = false;
            activity = "restoring the features on this node's disk";
        });
    }

    private void restore(StoredFeatures newer) {
        var result = submitter.submit(
                Proposal.restore(newer),
                sha256 -> Optional.ofNullable(newer.jars().get(sha256)),
                progress -> {});
        await(result, outcome -> {
            if (outcome instanceof Outcome.Done<Deployment> done) {
                if (!done.value().succeeded()) {
                    pause(done.value().reason());
                }
            } else if (!outcome.isRejected(FeatureError.IN_PROGRESS)) {
                pause(outcome.toString());
            }
        });
    }

    private <T> void await(CompletableFuture<T> step, Consumer<T> then) {
        isBusy = true;
        step.whenComplete((result, failure) -> context.execute(() -> {
            isBusy = false;
            if (failure == null) {
                then.accept(result);
            } else {
                pause(RuntimeCalls.message(failure));
            }
            onChange.run();
        }));
    }

    private void pause(String problem) {
        hasFailed = true;
        ticksLeft = pauseTicks;
        pauseTicks = Math.min(2 * pauseTicks, MAX_PAUSE_TICKS);
        activity = hasRead
                ? "this node has newer features on disk than the group, and keeps trying to restore them: " + problem
                        + ". If you install, update or remove a feature now, this node deletes them"
                : "this node can't read the features on its disk, and keeps trying: " + problem;
    }

    /** Returns true if {@link #activity} describes a failure. */
    boolean hasFailed() {
        return hasFailed;
    }

    boolean needsTicks() {
        return ticksLeft > 0;
    }

    void tick() {
        ticksLeft = Math.max(0, ticksLeft - 1);
    }

    /** Returns what this member is waiting for, as a message for operators. */
    String activity() {
        return activity;
    }
}
