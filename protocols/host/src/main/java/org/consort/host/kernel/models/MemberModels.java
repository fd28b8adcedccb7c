package org.consort.host.kernel.models;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.consort.Group;
import org.consort.Outcome;
import org.consort.host.base.metrics.ModelConditions;
import org.consort.host.base.runtime.TimerQueue;
import org.consort.host.base.wire.ModuleVersion;
import org.consort.host.kernel.context.End;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.log.GroupSnapshot;
import org.consort.host.kernel.log.LogApplier;
import org.consort.host.kernel.log.StateMachineLookup;
import org.consort.host.kernel.ordering.LinearizableReads;
import org.consort.host.kernel.ordering.VoteAnswers;
import org.consort.host.kernel.submission.SubmissionQueue;
import org.consort.spi.model.MemoryBudget;

/**
 * Manages the models for one incarnation of the member: it creates their state machines and contexts, restores them
 * from snapshots, and runs their timers. Runs on the group's thread.
 */
public final class MemberModels {

    private final MemberContext context;
    private final Group group;
    private final GroupModels models;
    private final LogApplier applier;
    private final SubmissionQueue submissions;
    private final LinearizableReads reads;
    private final VoteAnswers votes;
    private final Map<Integer, ModelContext> contexts = new HashMap<>();
    private final Map<Integer, ModelConditions> conditions = new ConcurrentSkipListMap<>();
    private final AtomicBoolean isAnnouncementDue = new AtomicBoolean();
    private final TimerQueue timers = new TimerQueue();
    private boolean used;
    private boolean isRestoring;

    /** Restores a snapshot into state machines. It is called on the transfer executor. */
    public interface Source<T> {
        T restore(StateMachineLookup machines) throws IOException;
    }

    public MemberModels(
            MemberContext context,
            Group group,
            GroupModels models,
            LogApplier applier,
            SubmissionQueue submissions,
            LinearizableReads reads,
            VoteAnswers votes) {
        this.context = context;
        this.group = group;
        this.models = models;
        this.applier = applier;
        this.submissions = submissions;
        this.reads = reads;
        this.votes = votes;
    }

    /** Creates new, empty state machines. */
    public void start() {
        applier.replaceModels(() -> models.machines(this::newContext));
    }

    /**
     * Prepares for restoring a snapshot. If the state machines may already contain restored state, replaces them with
     * empty ones.
     */
    public void renew() {
        if (used) {
            timers.clear();
            start();
        }
        used = true;
    }

    /**
     * Restores a local snapshot into empty state machines, on the transfer executor. Nothing else may use the state
     * machines until one of the callbacks runs.
     */
    public <T> void restore(Source<T> source, Consumer<T> then, Consumer<Throwable> failed) {
        renew();
        isRestoring = true;
        StateMachineLookup machines = applier.models();
        context.executors().transfer().execute(() -> {
            try {
                T result = source.restore(machines);
                context.execute(() -> {
                    isRestoring = false;
                    then.accept(result);
                });
            } catch (OutOfMemoryError e) {
                GroupSnapshot.failOutOfMemory(context);
            } catch (IOException | RuntimeException | Error e) {
                context.execute(() -> {
                    if (models.absent().isEmpty()) {
                        failed.accept(e);
                    } else {
                        // The state is not at fault, and another version of the model gets it.
                        context.finish(End.MUST_REJOIN, "a model can't restore its state: " + e);
                    }
                });
            }
        });
    }

    public boolean isRestoring() {
        return isRestoring;
    }

    /**
     * Returns true if state may have been restored into the state machines. A new group must not be bootstrapped with
     * them.
     */
    public boolean isUsed() {
        return used;
    }

    public List<ModelSlot> slots() {
        return models.slots();
    }

    /**
     * Enables or disables each model according to the group's version levels. Only a member disables models, because a
     * node that is still joining may not have reached the end of the log.
     */
    public void followLevels() {
        for (ModelSlot slot : models.slots()) {
            // A model whose start is postponed stays disabled until it is installed.
            boolean isEnabled = applier.levels().has(slot.name())
                    && (slot.isEnabled() || slot.model().isPresent());
            if (isEnabled || context.isServing()) {
                slot.setEnabled(isEnabled);
            }
        }
        // The change is announced in a separate task, so that an added model has received its first view by then.
        context.execute(models::changed);
    }

    /** Returns the names and wire versions of the models and the host, in the form of {@link ModuleVersion}. */
    public List<String> versions() {
        return applier.models().versions().entrySet().stream()
                .map(each -> new ModuleVersion(each.getKey(), each.getValue()).toString())
                .toList();
    }

    /** Creates the context for the state machine that serves this slot from now on. */
    public ModelContext newContext(int slot, int target) {
        MemoryBudget memory = context.memory().model(slot, models.hasOwnLimit(slot));
        ModelConditions raised =
                new ModelConditions(context.name(), models.slot(slot).name(), this::announceConditions);
        Optional.ofNullable(conditions.put(slot, raised)).ifPresent(ModelConditions::close);
        ModelContext made =
                new ModelContext(context, group, submissions, reads, votes, this, memory, raised, slot, target);
        contexts.put(slot, made);
        return made;
    }

    /** Returns the conditions that all state machines have raised. May be called from any thread. */
    public List<Group.Condition> conditions() {
        return conditions.values().stream()
                .flatMap(each -> each.shown().stream())
                .toList();
    }

    /**
     * Schedules one notification of the listeners, however many conditions change in the meantime. May be called from
     * any thread.
     */
    private void announceConditions() {
        if (isAnnouncementDue.compareAndSet(false, true)) {
            context.execute(() -> {
                isAnnouncementDue.set(false);
                context.status().modelConditionsChanged();
            });
        }
    }

    /** Returns the context of the state machine that serves the given slot. */
    public ModelContext context(int slot) {
        return Objects.requireNonNull(contexts.get(slot));
    }

    /**
     * Returns the refusal if the group's version level does not allow the submission, or empty if it does. May be
     * called from any thread.
     */
    Optional<Outcome.NotExecuted<?>> levelRefusal(int slot, ByteBuffer payload) {
        if (context.isJoining()) {
            // Refuses here, because the level is not known yet, and the submission queue may open at any moment and
            // accept an unchecked entry.
            return Optional.of(
                    new Outcome.NotExecuted<>(Outcome.Reason.NOT_A_MEMBER, "this node is not in the group yet"));
        }
        ModelSlot model = models.slot(slot);
        if (context.hasEnded() || model.version().allows(applier.levels().level(model.name()), payload)) {
            return Optional.empty();
        }
        String why = applier.levels().has(model.name())
                ? "the group's version level does not allow this operation of model '" + model.name()
                        + "' yet: upgrade all nodes"
                : "the group does not have model '" + model.name() + "' yet: install it on all nodes";
        return Optional.of(
                new Outcome.NotExecuted<>(Outcome.Reason.REFUSED, why + ", then run 'consort versions raise'"));
    }

    long appliedIndex() {
        return applier.lastIndex();
    }

    public TimerQueue timers() {
        return timers;
    }

    /** Runs the timers that are due. */
    public void deadline(long nowNanos) {
        timers.fireDue(
                nowNanos,
                (slot, token) -> applier.models().alarm(models.slot(slot).target(), token));
    }
}
