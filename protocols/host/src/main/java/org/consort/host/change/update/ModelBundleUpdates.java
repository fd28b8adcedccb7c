package org.consort.host.change.update;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consort.Delivery;
import org.consort.Group.Condition.Kind;
import org.consort.Outcome;
import org.consort.host.base.metrics.Conditions;
import org.consort.host.base.runtime.Spool;
import org.consort.host.kernel.context.End;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.log.ModelStandIn;
import org.consort.host.kernel.log.ModelVersion;
import org.consort.host.kernel.log.StateMachineLookup;
import org.consort.host.kernel.models.MemberModels;
import org.consort.host.kernel.models.ModelContext;
import org.consort.host.kernel.models.ModelSlot;
import org.consort.host.kernel.state.GroupState;
import org.consort.host.kernel.submission.SubmissionQueue;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.model.Snapshot;
import org.consort.spi.model.StateMachine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Replaces a model's state machine with a new version while the member runs. It waits until this member's submissions
 * to the old state machine are answered, and saves the state at one index of the log. A stand-in buffers the model's
 * entries from there on. The state is then restored into the new state machine, which applies the buffered entries. A
 * model that the group does not use has no state, so its state machine is simply created or stopped. Runs on the
 * group's thread.
 */
public final class ModelBundleUpdates {

    private static final Logger LOG = PlainTextLogger.of(ModelBundleUpdates.class);
    private static final long DRAIN_NANOS = 2_000_000_000L;
    private static final long POLL_NANOS = 2_000_000L;
    private static final int BUFFER_BYTES = 1 << 16;

    /** The progress of the update of one model, from the start of its removal until the new version serves. */
    private final class Update {
        final ModelSlot slot;
        final CompletableFuture<Boolean> gone;
        final Spool state = new Spool(context.environment().dataDirectory().unrestricted());
        Optional<CompletableFuture<Boolean>> back = Optional.empty();
        boolean settled;
        boolean isOverdue;

        /** True during the second drain, in which the state machine's own submissions are refused too. */
        boolean refusesAll;

        long index;

        /**
         * True once the old state machine's state is completely written to the spool. Used only on the transfer
         * executor.
         */
        boolean isSaved;

        @Nullable
        StateMachine old;

        @Nullable
        ModelStandIn standIn;

        Update(ModelSlot slot, CompletableFuture<Boolean> gone) {
            this.slot = slot;
            this.gone = gone;
        }

        void copyStateTo(OutputStream out) throws IOException {
            if (!isSaved) {
                throw new IOException("the state of model '" + slot.name() + "' was not saved");
            }
            state.open().transferTo(out);
        }

        Outcome.NotExecuted<?> refusal() {
            return ModelBundleUpdates.refusal(slot.name());
        }
    }

    private final MemberContext context;
    private final GroupState state;
    private final MemberModels models;
    private final SubmissionQueue submissions;
    private final RollingUpgrade upgrade;
    private final Conditions.Source missing;
    private final Conditions.Source notStarted;

    private final Map<Integer, Update> updates = new LinkedHashMap<>();

    /** The stand-ins of the models that the group has added, but that could not start at this node, by model name. */
    private final Map<String, ModelStandIn> postponed = new LinkedHashMap<>();

    public ModelBundleUpdates(
            MemberContext context,
            GroupState state,
            MemberModels models,
            SubmissionQueue submissions,
            RollingUpgrade upgrade) {
        this.context = context;
        this.state = state;
        this.models = models;
        this.submissions = submissions;
        this.upgrade = upgrade;
        this.missing = context.conditions().source(Kind.MODEL_MISSING);
        this.notStarted = context.conditions().source(Kind.TRANSFER_FAILING);
    }

    /** Returns the outcome with which submissions to a model are refused while it is being updated. */
    static Outcome.NotExecuted<?> refusal(String name) {
        return new Outcome.NotExecuted<>(
                Outcome.Reason.BUSY, "model '" + name + "' is being replaced at this node; try again in a moment");
    }

    /** Returns the name of a model that is being updated or has not started yet, or empty if there is none. */
    public Optional<String> updating() {
        if (updates.isEmpty() && postponed.isEmpty()) {
            return Optional.empty();
        }
        return updates.values().stream()
                .map(update -> update.slot)
                .filter(ModelSlot::isEnabled)
                .findFirst()
                .map(ModelSlot::name)
                .or(() -> postponed.keySet().stream().findFirst());
    }

    /**
     * Raises or clears the condition that a model's bundle is missing. Called at every tick while this node is a
     * member.
     */
    public void tick() {
        missing.setIfLasting(updating()
                .filter(name -> !postponed.containsKey(name))
                .map(name -> "model '" + name + "' refuses requests until its bundle is started again")
                .orElse(""));
    }

    private void reportPostponed() {
        notStarted.set(postponed.keySet().stream()
                .findFirst()
                .map(
                        name -> "model '" + name
                                + "' has not started, so this member can't admit nodes or take backups: install a working version, and don't restart the node")
                .orElse(""));
    }

    /**
     * Replaces a newly added model that has failed to start with a stand-in, so that the member continues without it.
     * Such a model may fail at all members at once, and an in-memory group would lose its state if they all ended.
     * Returns false if this node is not serving or the group is durable.
     */
    public boolean postpone(String model, Throwable failure) {
        if (!context.isServing() || state.isDurable()) {
            return false;
        }
        logIgnored(context.name(), model, failure);
        models.slots().stream().filter(slot -> slot.name().equals(model)).forEach(slot -> {
            reject(slot, "it has thrown " + failure);
            postpone(slot);
        });
        return true;
    }

    /**
     * Installs stand-ins for the group's models that have no state machine here. The group may add a model after this
     * member has stopped waiting for the model's withdrawal to be ordered, and has removed it.
     */
    public void postponeRemoved() {
        for (ModelSlot slot : models.slots()) {
            if (context.isServing()
                    && state.levels().has(slot.name())
                    && state.machines().at(slot.target()) == null) {
                postpone(slot);
            }
        }
    }

    private void postpone(ModelSlot slot) {
        String why = "too many entries arrived for model '" + slot.name() + "', which has not started";
        postponed.put(
                slot.name(),
                new ModelStandIn(Optional.empty(), () -> context.execute(() -> context.eject(context.self(), why))));
        discard(slot);
        context.execute(this::reportPostponed);
    }

    private void startPostponed(ModelSlot slot, StateMachine machine, ModelStandIn standIn) {
        state.levels().refusal(state.machines().versions()).ifPresent(why -> {
            throw new IllegalStateException(why);
        });
        standIn.replay(machine, slot.version());
        postponed.remove(slot.name());
        models.followLevels();
        reportPostponed();
    }

    /**
     * Makes the state machines of the models that the group does not use yet match the installed models. A faulty new
     * model is discarded, because it must not end the member.
     */
    void followInstalled() {
        for (ModelSlot slot : models.slots()) {
            ModelStandIn standIn = postponed.get(slot.name());
            boolean hasMachine = standIn == null && state.machines().versions().containsKey(slot.name());
            if ((standIn == null ? slot.isEnabled() : standIn.isFull())
                    || hasMachine == slot.model().isPresent()) {
                continue;
            }
            if (hasMachine) {
                context.finish(End.MUST_REJOIN, "model '" + slot.name() + "' went away");
                return;
            }
            try {
                ModelContext made = models.newContext(slot.number(), slot.target());
                StateMachine machine = slot.model().orElseThrow().machine(made);
                state.machines().put(slot.with(machine));
                if (standIn != null) {
                    startPostponed(slot, machine, standIn);
                }
            } catch (RuntimeException | LinkageError e) {
                logIgnored(context.name(), slot.name(), e);
                reject(slot, "it has thrown " + e);
                discard(slot);
            }
        }
        if (context.isServing()) {
            upgrade.tick();
        }
    }

    static void logIgnored(String group, String model, Throwable failure) {
        LOG.error(
                "CONSORT-H609 group={} model={} has failed, and is not used: correct its bundle",
                group,
                model,
                failure);
    }

    /** Rejects the version in this slot. Returns true if another version is going to replace it. */
    private boolean reject(ModelSlot slot, String why) {
        return slot.factory()
                .filter(factory -> context.modules().reject(factory, why))
                .isPresent();
    }

    /** Removes a model that has not started. */
    private void discard(ModelSlot slot) {
        StateMachineLookup.Model old = state.machines().at(slot.target());
        ModelStandIn standIn = postponed.get(slot.name());
        if (standIn == null) {
            state.machines().remove(slot.name());
        } else {
            ModelVersion level = ModelVersion.absent(
                    Objects.requireNonNull(state.levels().all().get(slot.name())));
            state.machines().put(new StateMachineLookup.Model(slot.name(), slot.target(), standIn, level));
            slot.setEnabled(false);
            models.context(slot.number()).refuse(Optional.of(refusal(slot.name())), false);
        }
        models.timers().clear(slot.number());
        models.context(slot.number()).close();
        try {
            slot.leave(new Outcome.NotExecuted<>(
                    Outcome.Reason.REFUSED, "model '" + slot.name() + "' is not installed at this node"));
            if (old != null) {
                old.machine().stop();
            }
        } catch (RuntimeException | LinkageError e) {
            logIgnored(context.name(), slot.name(), e);
        }
    }

    /**
     * Starts releasing the current version of a model, whose bundle is about to be removed.
     *
     * @param gone completes with true when this member no longer uses that version
     */
    void removing(ModelSlot slot, CompletableFuture<Boolean> gone) {
        removing(slot, gone, context.now() + DRAIN_NANOS);
    }

    /**
     * Starts the release, but first waits until {@code dueNanos} for the first snapshot of a new durable log. That
     * snapshot needs all models, and without it a member that ends would lose the state.
     */
    private void removing(ModelSlot slot, CompletableFuture<Boolean> gone, long dueNanos) {
        boolean isNeeded = context.isServing() && slot.isEnabled() && state.awaitsFirstSnapshot();
        if (isNeeded && context.now() < dueNanos) {
            context.environment().after(POLL_NANOS, () -> context.execute(() -> removing(slot, gone, dueNanos)));
            return;
        }
        Update update = new Update(slot, gone);
        updates.put(slot.number(), update);
        if (!context.isServing() || isNeeded && !state.isDurable()) {
            models.followLevels();
            context.finish(End.MUST_REJOIN, "model '" + slot.name() + "' is being replaced at " + context.self());
            return;
        }
        // The state machine may still submit its own entries, which it may need to answer the requests that are already
        // in the log.
        context(update).refuse(Optional.of(update.refusal()), true);
        // The drain also waits for this announcement. So a raise of the version levels that is ordered before it still
        // finds the state machine.
        upgrade.withdraw(slot.name());
        beginDrain(update);
    }

    private void beginDrain(Update update) {
        boolean isLast = update.refusesAll;
        update.settled = false;
        drain(update);
        context.environment()
                .after(
                        DRAIN_NANOS,
                        () -> context.execute(() -> {
                            if (isLast == update.refusesAll) {
                                drainTimedOut(update);
                            }
                        }));
    }

    private void drain(Update update) {
        if (context(update).isEntered()) {
            context.environment().after(POLL_NANOS, () -> context.execute(() -> drain(update)));
            return;
        }
        submissions
                .settled(Delivery.ATOMIC)
                .thenRun(() -> context.execute(() -> {
                    update.settled = true;
                    if (isDraining(update) && update.slot.isEnabled() && !update.refusesAll) {
                        machine(update).prepareToUpdate();
                    }
                    saveWhenIdle(update);
                }));
    }

    private void drainTimedOut(Update update) {
        update.isOverdue = true;
        if (update.settled || !update.slot.isEnabled()) {
            saveWhenIdle(update);
        } else if (!update.gone.isDone()) {
            rejoin(update);
        }
    }

    /**
     * Ends the member so that it rejoins with its retained state, because its submissions were not answered in time and
     * only the old state machine could answer them.
     */
    private void rejoin(Update update) {
        LOG.warn(
                "CONSORT-H602 group={} model={} can't be replaced in place now: the group is not ordering this"
                        + " node's submissions",
                context.name(),
                update.slot.name());
        context.finish(End.MUST_REJOIN, "model '" + update.slot.name() + "' is being replaced at " + context.self());
    }

    private ModelContext context(Update update) {
        return models.context(update.slot.number());
    }

    private boolean isDraining(Update update) {
        return update.old == null && !update.gone.isDone() && updates.get(update.slot.number()) == update;
    }

    private void saveWhenIdle(Update update) {
        if (!isDraining(update)) {
            return;
        }
        if (!update.slot.isEnabled()) {
            discard(update.slot);
            forget(update);
            update.gone.complete(true);
            return;
        } else if (!update.settled) {
            return;
        }
        StateMachine machine = machine(update);
        if (update.refusesAll) {
            save(update, machine);
        } else if (machine.isAwaited() && !update.isOverdue) {
            context.environment().after(POLL_NANOS, () -> context.execute(() -> saveWhenIdle(update)));
        } else {
            update.refusesAll = true;
            context(update).refuse(Optional.of(update.refusal()), false);
            beginDrain(update);
        }
    }

    private StateMachine machine(Update update) {
        return Objects.requireNonNull(state.machines().at(update.slot.target())).machine();
    }

    private void save(Update update, StateMachine machine) {
        Snapshot snapshot = machine.snapshot();
        ModelStandIn standIn = new ModelStandIn(
                Optional.of(update::copyStateTo),
                () -> context.execute(() -> eject(update, "too many entries arrived for it in the meantime")));
        update.old = machine;
        standIn.levelChanged(state.levels().level(update.slot.name()));
        standIn.viewChanged(state.view());
        update.index = state.lastIndex();
        update.standIn = standIn;
        standIn(update);
        context.executors().transfer().execute(() -> {
            Optional<String> failure = write(snapshot, update);
            context.execute(() -> saved(update, failure));
        });
    }

    /** Routes the model's entries to the stand-in from now on, and cancels the model's timers. */
    private void standIn(Update update) {
        state.machines()
                .put(new StateMachineLookup.Model(
                        update.slot.name(),
                        update.slot.target(),
                        Objects.requireNonNull(update.standIn),
                        ModelVersion.absent(update.slot.wireVersion())));
        models.timers().clear(update.slot.number());
    }

    private static Optional<String> write(Snapshot snapshot, Update update) {
        try (snapshot) {
            snapshot.writeTo(update.state.output());
            update.isSaved = true;
            return Optional.empty();
        } catch (IOException | RuntimeException | Error e) {
            LOG.error("CONSORT-H603 model={} its state can't be saved", update.slot.name(), e);
            return Optional.of("its state can't be saved: " + e);
        }
    }

    private void saved(Update update, Optional<String> failure) {
        if (!context(update).group().status().areModelsReady()) {
            // The state machine's conditions end with it, but stopping a bundle must not make this node ready.
            missing.skipDelay();
            tick();
        }
        stop(update);
        context(update).close();
        update.slot.leave(update.refusal());
        LOG.info(
                "group={} model={} index={} bytes={} saved, its bundle can be stopped",
                context.name(),
                update.slot.name(),
                update.index,
                update.state.length());
        update.gone.complete(true);
        failure.ifPresent(why -> eject(update, why));
    }

    private void stop(Update update) {
        StateMachine old = update.old;
        if (old != null) {
            update.old = null;
            old.stop();
        }
    }

    /**
     * Restores the saved state into a newly installed version of a model, and resumes the model.
     *
     * @param back completes with true when the new version serves, or has failed and is no longer used
     */
    void added(ModelSlot slot, CompletableFuture<Boolean> back) {
        Update update = updates.get(slot.number());
        if (update == null || update.standIn == null) {
            back.complete(true);
            return;
        }
        update.back = Optional.of(back);
        ModelContext next = models.newContext(slot.number(), slot.target());
        next.refuse(Optional.of(update.refusal()), false);
        StateMachine machine;
        try {
            machine = slot.model().orElseThrow().machine(next);
        } catch (RuntimeException | Error e) {
            reject(update, e);
            return;
        }
        context.executors().transfer().execute(() -> {
            Optional<Throwable> failure = restore(machine, update);
            context.execute(
                    () -> failure.ifPresentOrElse(e -> reject(update, machine, e), () -> resume(update, machine)));
        });
    }

    private static Optional<Throwable> restore(StateMachine machine, Update update) {
        try (InputStream in = new BufferedInputStream(update.state.open(), BUFFER_BYTES)) {
            machine.restore(in);
            return Optional.empty();
        } catch (IOException | RuntimeException | Error e) {
            return Optional.of(e);
        }
    }

    private void reject(Update update, StateMachine machine, Throwable failure) {
        try {
            machine.stop();
        } catch (RuntimeException | Error e) {
            logIgnored(context.name(), update.slot.name(), e);
        }
        reject(update, failure);
    }

    /**
     * Rejects a new version that has failed before it could serve. The saved state is kept for the next version,
     * because it may be the group's last copy.
     */
    private void reject(Update update, Throwable failure) {
        LOG.error(
                "CONSORT-H603 model={} its new version can't restore what the old one saved: install a working version",
                update.slot.name(),
                failure);
        standIn(update);
        context(update).refuse(Optional.of(update.refusal()), false);
        context(update).close();
        String why = "can't restore what the old one saved: " + failure;
        boolean hasFallback = reject(update.slot, "the new version " + why);
        update.slot.leave(update.refusal());
        update.back.ifPresent(back -> back.complete(true));
        if (!hasFallback) {
            eject(update, "its new version " + why);
        }
    }

    private void resume(Update update, StateMachine machine) {
        ModelStandIn standIn = Objects.requireNonNull(update.standIn);
        if (standIn.isFull()) {
            return;
        }
        state.machines().put(update.slot.with(machine));
        // The group's version level may have been raised since the new bundle was accepted.
        Optional<String> tooOld = state.levels().refusal(state.machines().versions());
        if (tooOld.isPresent()) {
            LOG.error("CONSORT-H605 group={} {}", context.name(), tooOld.get());
            context.finish(End.FAILED, tooOld.get());
            return;
        }
        context(update).refuse(Optional.empty(), false);
        try {
            standIn.replay(machine, update.slot.version());
        } catch (RuntimeException | Error e) {
            reject(update, machine, e);
            return;
        }
        forget(update);
        update.slot.serve();
        LOG.info(
                "group={} model={} index={} replaced, its state is from index {}",
                context.name(),
                update.slot.name(),
                state.lastIndex(),
                update.index);
        update.back.ifPresent(back -> back.complete(true));
    }

    private void eject(Update update, String why) {
        context.eject(context.self(), "model '" + update.slot.name() + "' was being replaced, and " + why);
    }

    private void forget(Update update) {
        updates.remove(update.slot.number());
        tick();
        upgrade.endWithdrawal(update.slot.name());
        context.executors().transfer().execute(update.state::discard);
    }

    /**
     * Finishes all updates in progress. Called when the member has ended and its state machines have stopped, so that
     * it no longer uses any version of a model.
     */
    public void close() {
        for (Update update : List.copyOf(updates.values())) {
            stop(update);
            if (!update.gone.isDone()) {
                update.slot.leave(update.refusal());
            }
            forget(update);
            update.gone.complete(true);
            update.slot.serve();
            update.back.ifPresent(back -> back.complete(true));
        }
    }
}
