package org.consort.host.update;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consort.Delivery;
import org.consort.Outcome;
import org.consort.View;
import org.consort.host.context.MemberContext;
import org.consort.host.context.MemberContext.End;
import org.consort.host.context.MemberContext.Phase;
import org.consort.host.models.MemberModels;
import org.consort.host.models.ModelContext;
import org.consort.host.models.ModelSlot;
import org.consort.host.models.ModelStandIn;
import org.consort.host.state.GroupState;
import org.consort.host.submission.SubmissionQueue;
import org.consort.host.transfer.Spool;
import org.consort.spi.model.Snapshot;
import org.consort.spi.model.StateMachine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Updates the models' state machines while the member runs. It waits until this member's submissions to the old machine are answered, saves
 * the state at an index of the log, keeps the machine's entries from there on, restores the state into the new machine, and gives it the
 * kept entries. Group's thread.
 */
public final class ModelBundleUpdates {

    private static final Logger LOG = LoggerFactory.getLogger(ModelBundleUpdates.class);
    private static final long DRAIN_NANOS = 2_000_000_000L;
    private static final long LOOK_NANOS = 2_000_000L;
    private static final int BUFFER_BYTES = 1 << 16;

    /** A model that is being updated, or is about to be. */
    private final class Absence {
        final ModelSlot slot;
        final CompletableFuture<Boolean> gone;
        final Spool state = new Spool(context.environment().dataDirectory().unrestricted());
        Optional<CompletableFuture<Boolean>> back = Optional.empty();
        boolean settled;
        boolean hurried;
        long index;

        @Nullable
        StateMachine old;

        @Nullable
        View view;

        @Nullable
        ModelStandIn standIn;

        Absence(ModelSlot slot, CompletableFuture<Boolean> gone) {
            this.slot = slot;
            this.gone = gone;
        }

        Outcome.NotExecuted<?> refusal() {
            return ModelBundleUpdates.refusal(slot.name());
        }
    }

    private final MemberContext context;
    private final GroupState state;
    private final MemberModels models;
    private final SubmissionQueue submissions;

    private final Map<Integer, Absence> absences = new LinkedHashMap<>();

    public ModelBundleUpdates(
            MemberContext context, GroupState state, MemberModels models, SubmissionQueue submissions) {
        this.context = context;
        this.state = state;
        this.models = models;
        this.submissions = submissions;
    }

    /** The answer to submitters while a model is being updated. */
    static Outcome.NotExecuted<?> refusal(String name) {
        return new Outcome.NotExecuted<>(
                Outcome.Reason.BUSY, "model '" + name + "' is being replaced at this node; try again in a moment");
    }

    /**
     * The current version of a model is about to be removed.
     *
     * @param gone completes with true when nothing here uses it any more; with false if it can't be removed while this member runs
     */
    void goes(ModelSlot slot, CompletableFuture<Boolean> gone) {
        Absence absence = new Absence(slot, gone);
        absences.put(slot.number(), absence);
        state.updatingModel(slot.name(), true);
        if (context.phase() != Phase.MEMBER) {
            context.finish(End.RENEWED, state.missingModel().orElseThrow());
            return;
        }
        context(absence).refuse(Optional.of(absence.refusal()));
        settle(absence);
        context.environment().after(DRAIN_NANOS, () -> context.execute(() -> hurry(absence)));
    }

    private void settle(Absence absence) {
        if (context(absence).isEntered()) {
            context.environment().after(LOOK_NANOS, () -> context.execute(() -> settle(absence)));
            return;
        }
        var unused = submissions
                .settled(Delivery.ATOMIC)
                .thenRun(() -> context.execute(() -> {
                    absence.settled = true;
                    look(absence);
                }));
    }

    private void hurry(Absence absence) {
        absence.hurried = true;
        if (absence.settled) {
            look(absence);
        } else if (!absence.gone.isDone()) {
            stay(absence);
        }
    }

    /** This member's submissions are not answered in time. The old machine stays, since only it could answer the submitters. */
    private void stay(Absence absence) {
        LOG.warn(
                "CONSORT-H602 group={} model={} can't be replaced in place now: the group does not order what this node submitted",
                context.name(),
                absence.slot.name());
        context(absence).refuse(Optional.empty());
        forget(absence);
        absence.gone.complete(false);
    }

    private ModelContext context(Absence absence) {
        return models.context(absence.slot.number());
    }

    private void look(Absence absence) {
        if (absence.old != null || absence.gone.isDone() || absences.get(absence.slot.number()) != absence) {
            return;
        }
        StateMachine machine = machine(absence);
        if (machine.isAwaited() && !absence.hurried) {
            context.environment().after(LOOK_NANOS, () -> context.execute(() -> look(absence)));
        } else {
            save(absence, machine);
        }
    }

    private StateMachine machine(Absence absence) {
        return state.machines().number(absence.slot.number()).machine();
    }

    private void save(Absence absence, StateMachine machine) {
        Snapshot snapshot = machine.snapshot();
        ModelStandIn standIn =
                new ModelStandIn(() -> context.execute(() -> eject(absence, "too much came for it meanwhile")));
        absence.old = machine;
        absence.view = state.view();
        absence.index = state.lastIndex();
        absence.standIn = standIn;
        state.machines().replace(absence.slot.number(), standIn);
        models.timers().clear(absence.slot.number());
        context.executors().transfer().execute(() -> {
            Optional<String> failure = write(snapshot, absence);
            context.execute(() -> saved(absence, failure));
        });
    }

    private static Optional<String> write(Snapshot snapshot, Absence absence) {
        try (snapshot) {
            snapshot.writeTo(absence.state);
            return Optional.empty();
        } catch (IOException | RuntimeException | Error e) {
            LOG.error("CONSORT-H603 model={} its state can't be saved", absence.slot.name(), e);
            return Optional.of("its state can't be saved: " + e);
        }
    }

    private void saved(Absence absence, Optional<String> failure) {
        stop(absence);
        context(absence).close();
        absence.slot.leave(absence.refusal());
        LOG.info(
                "group={} model={} index={} bytes={} saved, its bundle may go",
                context.name(),
                absence.slot.name(),
                absence.index,
                absence.state.length());
        absence.gone.complete(true);
        failure.ifPresent(why -> eject(absence, why));
    }

    private void stop(Absence absence) {
        StateMachine old = absence.old;
        if (old != null) {
            absence.old = null;
            old.stop();
        }
    }

    /**
     * Another version of a model was added.
     *
     * @param back completes with true when it serves, with false if it can't
     */
    void comes(ModelSlot slot, CompletableFuture<Boolean> back) {
        Absence absence = absences.get(slot.number());
        if (absence == null || absence.standIn == null) {
            back.complete(true);
            return;
        }
        absence.back = Optional.of(back);
        ModelContext next = models.newContext(slot.number(), slot.target());
        next.refuse(Optional.of(absence.refusal()));
        StateMachine machine = slot.model().orElseThrow().machine(next);
        context.executors().transfer().execute(() -> {
            Optional<String> failure = restore(machine, absence);
            context.execute(() -> {
                if (failure.isPresent()) {
                    eject(absence, failure.get());
                } else {
                    resume(absence, machine);
                }
            });
        });
    }

    private static Optional<String> restore(StateMachine machine, Absence absence) {
        try (InputStream in = new BufferedInputStream(absence.state.open(), BUFFER_BYTES)) {
            machine.restore(in);
            return Optional.empty();
        } catch (IOException | RuntimeException | Error e) {
            LOG.error(
                    "CONSORT-H603 model={} its new version can't restore what the old one saved",
                    absence.slot.name(),
                    e);
            return Optional.of("its new version can't restore what the old one saved: " + e);
        }
    }

    private void resume(Absence absence, StateMachine machine) {
        ModelStandIn standIn = Objects.requireNonNull(absence.standIn);
        if (standIn.isFull()) {
            return;
        }
        context(absence).refuse(Optional.empty());
        machine.viewChanged(Objects.requireNonNull(absence.view));
        standIn.replay(machine);
        state.machines().replace(absence.slot.number(), machine);
        forget(absence);
        absence.slot.serve();
        LOG.info(
                "group={} model={} index={} replaced, its state is of index {}",
                context.name(),
                absence.slot.name(),
                state.lastIndex(),
                absence.index);
        absence.back.ifPresent(back -> back.complete(true));
    }

    private void eject(Absence absence, String why) {
        context.eject(context.self(), "model '" + absence.slot.name() + "' was being replaced, and " + why);
    }

    private void forget(Absence absence) {
        absences.remove(absence.slot.number());
        state.updatingModel(absence.slot.name(), false);
        Spool saved = absence.state;
        context.executors().transfer().execute(() -> {
            try {
                saved.close();
            } catch (IOException e) {
                LOG.warn("CONSORT-H503 model={} a temporary file stays behind", absence.slot.name(), e);
            }
        });
    }

    /** The member has ended, and its machines have stopped: nothing here uses any version of a model. */
    public void close() {
        for (Absence absence : List.copyOf(absences.values())) {
            stop(absence);
            if (!absence.gone.isDone()) {
                absence.slot.leave(absence.refusal());
            }
            forget(absence);
            absence.gone.complete(true);
            absence.slot.serve();
            absence.back.ifPresent(back -> back.complete(true));
        }
    }
}
