package org.consort.features.machine;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consort.MemberId;
import org.consort.feature.FeatureChange;
import org.consort.feature.FeatureDefinition;
import org.consort.feature.FeatureSet;
import org.consort.feature.MemberStatus;
import org.consort.spi.feature.FeatureRuntime;
import org.consort.spi.feature.FeatureTask;
import org.consort.spi.model.StateMachineContext;

/**
 * Makes this member's runtime follow the replicated state, and reports the results. It derives the next task from the
 * state alone, so a joiner, a member that has restarted and a member in a deployment all use the same code. Runs on the
 * group's thread.
 */
final class RuntimeDriver {

    static final Optional<String> NOT_A_MEMBER = Optional.of("this node is not in the group");

    static final String STARTING = "starting the group's features";

    private static final int RETRY_TICKS = 5;

    private final StateMachineContext context;
    private final MemberId self;
    private final LocalRegistry registry;
    private final Submitter submitter;
    private final Runnable onChange;
    private final RetriedEntry reports;
    private Optional<FeatureRuntime> runtime = Optional.empty();
    private Optional<FeatureRecovery> recovery = Optional.empty();

    /** The last task that was given to the runtime. The field {@code call} holds the task's result. */
    private Optional<Task> task = Optional.empty();

    private CompletableFuture<?> call = CompletableFuture.completedFuture(0);
    private int ticksToRetry;

    /** The held features, which the last task does not run because they have no valid signature. */
    private List<FeatureDefinition> held = List.of();

    /**
     * True from the time that a runtime is detached until this member's withdrawal is delivered from the log. A new
     * runtime must wait for the withdrawal, or it would immediately count as ready.
     */
    private boolean isWithdrawing;

    /**
     * Creates a driver that has no runtime yet.
     *
     * @param onChange must call {@link #drive}
     */
    RuntimeDriver(StateMachineContext context, LocalRegistry registry, Submitter submitter, Runnable onChange) {
        this.context = context;
        this.self = context.group().self();
        this.registry = registry;
        this.submitter = submitter;
        this.onChange = onChange;
        this.reports = new RetriedEntry(context, onChange);
    }

    /**
     * Begins the task that the state requires of this member, unless that task has already begun. This member must be
     * in the view.
     */
    void drive(FeatureState state) {
        if (!runtime.equals(registry.runtime())) {
            changeRuntime();
        }
        // Withdraw if the log lists a runtime that this member does not have. The runtime may have been detached while
        // an earlier version of this bundle was running.
        if (runtime.isEmpty() && state.status(self).isPresent()) {
            withdraw();
        }
        if (runtime.isEmpty()
                || isWithdrawing
                || recovery.filter(each -> !each.advance(state)).isPresent()) {
            return;
        }
        recovery = Optional.empty();
        due(state).filter(next -> !task.equals(Optional.of(next))).ifPresent(next -> begin(next, state));
    }

    private void changeRuntime() {
        if (runtime.isPresent()) {
            stop();
            withdraw();
        }
        held = List.of();
        runtime = registry.runtime();
        recovery = runtime.map(attached -> new FeatureRecovery(context, attached, submitter, onChange));
    }

    private void withdraw() {
        if (!isWithdrawing) {
            isWithdrawing = true;
            reports.submit(Entries.withdraw());
        }
    }

    /** Called when this member's withdrawal has been delivered from the log. */
    void withdrawn() {
        isWithdrawing = false;
    }

    private Optional<Task> due(FeatureState state) {
        long revision = state.installed().revision();
        Optional<Rollout> rollout = state.rollout().filter(each -> each.involves(self));
        if (rollout.isPresent()) {
            return rollout.get().taskOf(self, revision);
        }
        return task.filter(last -> last.operation() == Task.Operation.COMMIT && last.revision() == revision)
                .or(() -> Optional.of(new Task(Task.Operation.COMMIT, Task.NO_ROUND, revision)));
    }

    private void begin(Task next, FeatureState state) {
        stop();
        task = Optional.of(next);
        CompletableFuture<?> begun = call(next, state);
        call = begun;
        begun.whenComplete((result, failure) -> context.execute(() -> {
            if (task.equals(Optional.of(next)) && call.equals(begun)) {
                int primaries = result instanceof Integer count ? count : 0;
                finish(new Report(next, primaries, failure == null ? "" : RuntimeCalls.message(failure)));
            }
        }));
    }

    private CompletableFuture<?> call(Task next, FeatureState state) {
        Optional<Rollout> rollout = state.rollout().filter(each -> each.round() == next.round());
        Optional<Rollout> undecided = rollout.filter(each -> next.operation() != Task.Operation.COMMIT);
        FeatureSet all = undecided.map(Rollout::proposed).orElse(state.installed());
        held = all.features().stream().filter(each -> !isTrusted(each, state)).toList();
        // Store a held feature without its submitter, so that a later restore recognizes it and does not sign it.
        FeatureSet stored = new FeatureSet(
                all.revision(),
                all.features().stream()
                        .map(each -> held.contains(each) ? each.withSubmitter("") : each)
                        .toList());
        List<FeatureDefinition> selected = all.runBy(state.member(self).orElseThrow()).stream()
                .filter(each -> !held.contains(each))
                .toList();
        Optional<String> refusal = undecided
                .flatMap(each -> LocalRegistry.operatorRefusal(context, each.submitter()))
                .or(() -> untrusted(selected))
                .or(() -> all.features().isEmpty() ? Optional.empty() : registry.securityRefusal());
        if (refusal.isPresent()) {
            return CompletableFuture.failedFuture(new SecurityException(refusal.get()));
        }
        Duration timeout = rollout.map(Rollout::timeout).orElse(FeatureChange.DEFAULT_TIMEOUT);
        FeatureTask goal = new FeatureTask(stored, selected, state.jars(), timeout);
        FeatureRuntime attached = runtime.orElseThrow();
        return switch (next.operation()) {
            case PREPARE -> RuntimeCalls.guarded(() -> attached.prepare(goal));
            case START -> RuntimeCalls.guarded(() -> attached.start(goal));
            case COMMIT -> RuntimeCalls.guarded(() -> attached.commit(goal));
        };
    }

    private boolean isTrusted(FeatureDefinition feature, FeatureState state) {
        return registry.trusts(feature, state.signatures(feature));
    }

    /**
     * Returns a refusal if one of the features was submitted by a member that is not an operator. Such a feature may
     * have been installed while this member was absent and unable to refuse it.
     */
    private Optional<String> untrusted(List<FeatureDefinition> features) {
        return features.stream()
                .filter(feature -> !context.isOperator(feature.submitter()))
                .map(
                        feature -> "feature " + feature.id() + " was submitted at '" + feature.submitter()
                                + "', which is not in security.operators: remove the feature, or add that member to the setting")
                .findFirst();
    }

    private void finish(Report report) {
        reports.submit(Entries.report(report));
        if (report.failed() && report.task().operation() == Task.Operation.COMMIT) {
            ticksToRetry = RETRY_TICKS;
            onChange.run();
        }
    }

    boolean needsTicks() {
        return ticksToRetry > 0
                || reports.hasFailed()
                || recovery.filter(FeatureRecovery::needsTicks).isPresent();
    }

    void tick(FeatureState state) {
        reports.retry();
        if (state.rollout().isEmpty() && held.stream().anyMatch(feature -> isTrusted(feature, state))) {
            task = Optional.empty();
        }
        recovery.ifPresent(FeatureRecovery::tick);
        if (ticksToRetry > 0 && --ticksToRetry == 0) {
            task = Optional.empty();
        }
    }

    /**
     * Returns the reason why this member is not ready, if any. A member becomes ready only when its successful report
     * is in the log, and from then on it takes part in every deployment.
     */
    Optional<String> whyNotReady(FeatureState state) {
        Optional<MemberStatus> status = state.status(self);
        if (status.isEmpty() || isWithdrawing) {
            return Optional.of(recovery.map(FeatureRecovery::activity).orElse(STARTING));
        }
        return status.map(MemberStatus::problem)
                .filter(problem -> !problem.isEmpty())
                .map(problem -> "this node can't run the group's features, and keeps trying: " + problem)
                .or(this::heldWarning);
    }

    private Optional<String> heldWarning() {
        return held.isEmpty()
                ? Optional.empty()
                : Optional.of("this node does not run the features " + held + ", because none of its secrets has"
                        + " signed them. A stranger may have written them while the group accepted security level none."
                        + " Deploy your own features again with 'consort feature update', and remove the others");
    }

    /**
     * Returns true if this member is not ready because its runtime has failed. A node without a runtime does not count
     * as failed.
     */
    boolean hasFailed(FeatureState state) {
        return state.status(self)
                .filter(status -> !isWithdrawing)
                .map(status -> !status.problem().isEmpty() || !held.isEmpty())
                .orElseGet(() -> recovery.filter(FeatureRecovery::hasFailed).isPresent());
    }

    /** Cancels the current task. */
    void stop() {
        task = Optional.empty();
        ticksToRetry = 0;
        call.cancel(true);
    }
}
