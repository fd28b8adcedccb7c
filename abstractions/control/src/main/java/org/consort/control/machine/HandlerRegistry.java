package org.consort.control.machine;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.consort.Group.Condition;
import org.consort.MemberId;
import org.consort.control.ChangeExecution;
import org.consort.control.ChangeHandler;
import org.consort.control.Decision;
import org.consort.control.Handler;
import org.consort.control.InlineHandler;
import org.consort.spi.Blocking;
import org.consort.spi.model.StateMachineContext;
import org.jspecify.annotations.Nullable;

/**
 * Delivers to each handler all changes of its type from the log, exactly once and in order, no matter when the handler
 * is registered. Each state machine has its own {@code HandlerRegistry}; the registrations themselves are in the
 * {@link LocalRegistry}. Runs on the group's thread unless a method is documented otherwise. The handlers of voted
 * changes are called through the {@link HandlerExecutor}, and inline handlers are called directly.
 */
final class HandlerRegistry {

    private static final String BACKLOG_KEY = "steps";

    private final StateMachineContext context;
    private final LocalRegistry registry;
    private final ControlCounters counters;
    private final MemberId self;
    private final Map<String, HandlerSlot> slots = new TreeMap<>();

    /** A thread-safe copy of the keys of {@code slots}, which other threads may read. */
    private final Set<String> types = ConcurrentHashMap.newKeySet();

    /**
     * The handlers that have already seen more changes than this state machine has applied while it replays the log.
     * They are not called until the replay has caught up with them.
     */
    private List<RegisteredHandler> ahead = List.of();
    /** The tip of the history that the handlers in {@code ahead} have already seen. */
    private HashChain.Tip seen = new HashChain.Tip(0, new byte[0]);

    private volatile boolean superseded;
    private volatile boolean distrusted;
    private volatile boolean stopped;
    /** Completes when this state machine has stopped, and has posted its last steps. */
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    HandlerRegistry(StateMachineContext context, LocalRegistry registry) {
        this.context = context;
        this.registry = registry;
        this.counters = registry.counters();
        this.self = context.group().self();
    }

    /** Returns the change types that count towards the limit on the number of types. May be called on any thread. */
    Set<String> types() {
        return types;
    }

    static String whyNoRoom(String type) {
        return "change type '" + type + "': the group already has the maximum of " + Limits.TYPES
                + " types: use fewer types, and distinguish changes by their arguments";
    }

    /**
     * Records that another state machine serves the handlers from now on. The handlers prepare no further changes for
     * this state machine, but still receive its decisions. May be called on any thread.
     */
    void supersede() {
        superseded = true;
    }

    /**
     * Marks the handlers' state as untrustworthy because this member is being ejected. The next state machine discards
     * the handlers' state and their queued calls. May be called on any thread.
     */
    void distrust() {
        distrusted = true;
    }

    private boolean isDiscarded() {
        return superseded && distrusted;
    }

    /**
     * Records which handlers of the previous state machine have seen a longer history than this state machine has. Must
     * be called before {@link #begin}.
     */
    void succeed(HandlerRegistry previous, HashChain.Tip itsTip, HashChain.Tip tip) {
        boolean wasReplaying = !previous.ahead.isEmpty();
        seen = wasReplaying ? previous.seen : itsTip;
        if (previous.distrusted || tip.count() >= seen.count()) {
            ahead = List.of();
        } else {
            ahead = wasReplaying
                    ? previous.ahead
                    : registry.handlers().stream().filter(previous::isAttached).toList();
        }
    }

    private boolean isAttached(RegisteredHandler registered) {
        HandlerSlot slot = slots.get(registered.type());
        return slot != null && slot.registered().equals(Optional.of(registered));
    }

    /**
     * Called whenever the history has grown. If it now equals the history that the handlers in {@code ahead} have seen,
     * those handlers are attached again and keep their own state.
     */
    void reached(HashChain.Tip tip) {
        if (!ahead.isEmpty() && tip.count() >= seen.count()) {
            if (!distrusted && Arrays.equals(tip.hash(), seen.hash())) {
                ahead.stream().filter(registry::has).forEach(this::keepOwnState);
            }
            endReplay();
        }
    }

    /**
     * Takes a snapshot of the handler, so that the handler restores its own state rather than the group's when it is
     * attached.
     */
    private void keepOwnState(RegisteredHandler registered) {
        slot(registered.type()).detach(capture(registered));
    }

    /**
     * Attaches the handlers that were ahead of the replay. If the group's history does not contain the history that
     * they have seen, they receive the group's state.
     */
    void endReplay() {
        List<RegisteredHandler> waiting = ahead;
        ahead = List.of();
        waiting.forEach(registered -> follow(registered.type()));
    }

    /**
     * Detaches the handler whose registration was closed. The future completes after the last call of that handler. May
     * be called on any thread.
     */
    CompletableFuture<?> closed(String type) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        context.execute(() -> {
            follow(type);
            registry.executor().post(ChangeScope.whole(type), () -> done.complete(true), this::work);
        });
        return CompletableFuture.anyOf(done, ended).thenCompose(either -> registry.rolledBack(type));
    }

    /**
     * Schedules an update of the handler that serves the type. Called when a handler was registered, or when the state
     * that it must restore has become available. May be called on any thread.
     */
    void registrationChanged(String type) {
        context.execute(() -> follow(type));
    }

    /** Attaches all registered handlers, each with the state that is kept for it. */
    void begin() {
        registry.handlers().forEach(registered -> follow(registered.type()));
    }

    /**
     * Stops delivering this state machine's decisions to the handlers, and rolls back the changes that are still
     * undecided.
     */
    void stop() {
        stopped = true;
        rollBackUndecided();
        ended.complete(true);
    }

    /** Executes an inline change. Returns the result for the submitter, or the reason for the failure. */
    InlineChangeCodec.Done inline(ChangeExecution execution) {
        HandlerSlot slot = slot(execution.type());
        CommittedChange change = new CommittedChange(copy(execution), Optional.empty());
        if (slot.handler().orElse(null) instanceof InlineHandler handler) {
            slot.keep(change);
            return run(handler, execution);
        }
        commit(ChangeScope.whole(execution.type()), change);
        return new InlineChangeCodec.Done(
                false, InlineChangeCodec.text("no inline handler for type '" + execution.type() + "' yet"));
    }

    /**
     * Lets the handler prepare a change.
     *
     * @param answer receives the answer on another thread. It receives a failure immediately if there is no handler, or
     *     if the handlers are too far behind. It may never be called once this registry is stopped or superseded
     */
    void prepare(PendingChange change, Consumer<ByteBuffer> answer) {
        String type = change.proposal().type();
        if (!(slot(type).handler().orElse(null) instanceof ChangeHandler handler)) {
            answer.accept(TargetAnswer.failed(
                    "no handler for change type '" + type + "' on member " + self.name() + ": register one there"));
            return;
        }
        int unfinished = registry.executor().unfinished();
        if (unfinished > Limits.STEPS) {
            reportBacklog();
            answer.accept(TargetAnswer.failed("member " + self.name() + " is " + unfinished
                    + " steps behind: its handlers are too slow, or one never returns"));
            return;
        }
        RegisteredHandler registered = slot(type).registered().orElseThrow();
        change.preparer(registered);
        ChangeExecution execution = change.execution();
        post(change.proposal().scope(), () -> {
            if (registered.isReleased()) {
                answer.accept(TargetAnswer.failed("the handler on member " + self.name() + " was closed"));
            } else if (!superseded && !stopped) {
                registered.prepared().put(change.index(), execution);
                answer.accept(prepared(handler, execution));
            }
        });
    }

    /**
     * Lets the current handler commit a change, and adds the change to the backlog for any handler that is registered
     * later.
     */
    void commit(ChangeScope scope, CommittedChange change) {
        HandlerSlot slot = slot(scope.type());
        RegisteredHandler registered = slot.registered().orElse(null);
        slot.keep(change);
        if (registered == null) {
            return;
        }
        if (registered.handler() instanceof InlineHandler) {
            deliver(registered, change);
        } else {
            post(scope, registered, () -> deliver(registered, change));
        }
    }

    /**
     * Delivers a committed change to a handler. The submitter may have had the other kind of handler (inline or voted),
     * but the change is delivered anyway because it is part of the replicated state.
     */
    private void deliver(RegisteredHandler registered, CommittedChange change) {
        ChangeExecution execution = change.execution();
        boolean wasPrepared = registered.prepared().remove(execution.receipt().index()) != null;
        if (registered.isReleased() && !wasPrepared) {
            // The handler is closed. The next handler receives this change from the backlog.
            return;
        }
        if (registered.handler() instanceof InlineHandler inline) {
            run(inline, execution);
        } else if (registered.handler() instanceof ChangeHandler voted) {
            voted.commit(
                    execution, change.decision().orElseGet(() -> withoutVote(execution, Decision.Status.COMMITTED)));
        }
    }

    /** Lets the handler that prepared a change roll it back, unless the handler has already rolled it back. */
    void rollback(PendingChange change, Decision decision) {
        ChangeScope scope = change.proposal().scope();
        change.preparer().ifPresent(preparer -> post(scope, preparer, () -> undo(preparer, decision)));
    }

    private static void undo(RegisteredHandler preparer, Decision decision) {
        ChangeExecution execution =
                preparer.prepared().remove(decision.receipt().index());
        if (execution != null) {
            ((ChangeHandler) preparer.handler()).rollback(execution, decision);
        }
    }

    private void rollBackUndecided() {
        slots.values().forEach(slot -> slot.registered().ifPresent(this::rollBackUndecided));
    }

    /**
     * Rolls back every change that the handler has prepared, after the handler's queued steps have run. The rollback
     * runs even if an ejection discards the queued steps.
     */
    private void rollBackUndecided(RegisteredHandler registered) {
        if (registered.handler() instanceof InlineHandler
                || (registry.executor().unfinished() == 0
                        && registered.prepared().isEmpty())) {
            return;
        }
        String type = registered.type();
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        registry.rollsBack(type, done);
        Runnable step = () -> {
            for (ChangeExecution execution :
                    registered.prepared().descendingMap().values()) {
                guard(registered, () -> undo(registered, withoutVote(execution, Decision.Status.ROLLED_BACK)));
            }
            done.complete(true);
        };
        registry.executor().post(ChangeScope.whole(type), step, this::work);
    }

    private static Decision withoutVote(ChangeExecution execution, Decision.Status status) {
        return new Decision(execution.receipt(), execution.receipt().index(), status, List.of());
    }

    /**
     * Stores a completed checkpoint of a type, and clears any reported checkpoint failure. See
     * {@link HandlerSlot#checkpoint}.
     */
    void checkpoint(String type, byte[] state, long laterBytes) {
        counters.checkpoints.increment();
        context.clear(checkpointKey(type));
        slot(type).checkpoint(state, laterBytes);
    }

    /** Returns the handler that currently serves the type, if any. */
    Optional<RegisteredHandler> attached(String type) {
        return slot(type).registered();
    }

    /**
     * Raises a condition to report that this member's handler could not write a checkpoint. The condition lasts until
     * the handler is replaced or some member writes a checkpoint of the type.
     */
    void checkpointFailed(RegisteredHandler registered, String why) {
        String type = registered.type();
        if (isAttached(registered)) {
            context.raise(
                    checkpointKey(type),
                    new Condition(
                            Condition.Kind.MODEL_DEGRADED,
                            "change type '" + type + "' could not write a checkpoint, because " + why
                                    + ". Without a checkpoint, its changes will be refused: fix the handler"));
        }
    }

    private static String checkpointKey(String type) {
        return "checkpoint of " + type;
    }

    /** Returns the current state of all change types; see {@link SavedHandlerState}. */
    List<SavedHandlerState> save() {
        List<SavedHandlerState> saved = new ArrayList<>();
        slots.forEach((type, slot) -> {
            if (slot.registered().isPresent()) {
                saved.add(new SavedHandlerState(
                        type, Optional.of(capture(type, Long.MAX_VALUE)), List.of(), Optional.of(slot.kept(type))));
            } else if (!slot.isBare()) {
                // An empty slot only means that this member has looked the type up, so it is not part of the state.
                saved.add(slot.kept(type));
            }
        });
        return saved;
    }

    /** Replaces the local state with another member's saved state. The caller must call {@link #begin} next. */
    void adopt(List<SavedHandlerState> saved) {
        rollBackUndecided();
        slots.clear();
        types.clear();
        saved.forEach(s -> {
            slots.put(s.type(), HandlerSlot.of(s));
            types.add(s.type());
        });
    }

    /** Runs ready steps of user code on the calling thread, until the future is done or no step is ready. */
    void helpUntilDone(CompletableFuture<?> future) {
        registry.executor().helpUntil(future::isDone);
    }

    /**
     * Brings the type's slot in line with the current registration: detaches a handler that was closed, and attaches
     * the handler that is registered now.
     */
    private void follow(String type) {
        HandlerSlot slot = slot(type);
        Optional<RegisteredHandler> wanted = registry.registered(type);
        if (stopped || slot.registered().equals(wanted)) {
            return;
        }
        slot.registered().ifPresent(closed -> {
            context.clear(checkpointKey(type));
            rollBackUndecided(closed);
            slot.detach(capture(closed));
        });
        wanted.filter(registered -> !ahead.contains(registered)).ifPresent(registered -> attach(slot, registered));
    }

    private void attach(HandlerSlot slot, RegisteredHandler registered) {
        String type = registered.type();
        Handler handler = registered.handler();
        SavedHandlerState kept = slot.kept(type);
        if (handler instanceof InlineHandler
                && !kept.state().map(CompletableFuture::isDone).orElse(true)) {
            kept.state().orElseThrow().whenComplete((s, e) -> registrationChanged(type));
            return;
        }
        slot.attach(registered);
        // A handler that was attached before must be reset to an empty state if the group has no state for it.
        boolean again = registered.used().getAndSet(true);
        Optional<CompletableFuture<byte[]>> empty = again || kept.fallback().isPresent()
                ? Optional.of(CompletableFuture.completedFuture(new byte[0]))
                : Optional.empty();
        // Catch up in a single step, because the backlog may hold far more changes than the limit on waiting steps.
        Runnable catchUp = () -> {
            SavedHandlerState usable = kept.usable();
            guard(registered, () -> restore(handler, usable.state().or(() -> empty)));
            usable.backlog().stream()
                    .takeWhile(change -> !isDiscarded())
                    .forEach(change -> guard(registered, () -> deliver(registered, change)));
        };
        if (handler instanceof InlineHandler) {
            catchUp.run();
        } else {
            registry.executor()
                    .postAfter(
                            registry.rolledBack(type), ChangeScope.whole(type), unlessDiscarded(catchUp), this::work);
        }
    }

    /**
     * Captures the state of a type, including all changes committed so far. The future fails if this member has no
     * handler for the type, or if the state exceeds the limit.
     */
    CompletableFuture<byte[]> capture(String type, long limitBytes) {
        return slot(type)
                .registered()
                .map(registered -> capture(registered, limitBytes))
                .orElseGet(() -> CompletableFuture.failedFuture(new IllegalStateException("it was closed")));
    }

    /** A handler's state was not copied, because it is too large. */
    static final class StateTooLargeException extends Exception {

        private static final long serialVersionUID = 1L;

        final int bytes;

        StateTooLargeException(int bytes) {
            this.bytes = bytes;
        }
    }

    private CompletableFuture<byte[]> capture(RegisteredHandler registered) {
        return capture(registered, Long.MAX_VALUE);
    }

    private CompletableFuture<byte[]> capture(RegisteredHandler registered, long limitBytes) {
        String type = registered.type();
        Handler handler = registered.handler();
        CompletableFuture<byte[]> state = new CompletableFuture<>();
        Runnable take = () -> {
            try {
                ByteBuffer bytes = resultOf(handler.snapshot());
                if (bytes.remaining() > limitBytes) {
                    state.completeExceptionally(new StateTooLargeException(bytes.remaining()));
                    return;
                }
                byte[] copy = new byte[bytes.remaining()];
                bytes.duplicate().get(copy);
                if (registered.isReleased()) {
                    state.completeExceptionally(new IllegalStateException("it was closed"));
                } else {
                    state.complete(copy);
                }
            } catch (Throwable e) {
                failed(type, "failed to return its snapshot, so the last checkpoint is used", e);
                state.completeExceptionally(e);
            }
        };
        if (handler instanceof InlineHandler) {
            take.run();
        } else {
            Runnable refuse = () -> state.completeExceptionally(new IllegalStateException(
                    "the handler of '" + type + "' now serves a later incarnation of this member"));
            registry.executor().post(ChangeScope.whole(type), () -> (isDiscarded() ? refuse : take).run(), this::work);
        }
        return state;
    }

    private static void restore(Handler handler, Optional<CompletableFuture<byte[]>> state) {
        // Steps of one type run in order, so the step that captures the state has run before this one.
        state.ifPresent(s -> handler.restore(ByteBuffer.wrap(Blocking.join(s)).asReadOnlyBuffer()));
    }

    private InlineChangeCodec.Done run(InlineHandler handler, ChangeExecution execution) {
        try {
            return new InlineChangeCodec.Done(true, resultOf(handler.apply(execution)));
        } catch (Exception | AssertionError e) {
            failed(execution.type(), "failed to apply an inline change", e);
            return new InlineChangeCodec.Done(false, InlineChangeCodec.text(e.toString()));
        } catch (Throwable e) {
            // Other members may not have had this error, so this member's state may lack the change.
            failed(execution.type(), "failed with an error, so this member has to rejoin", e);
            eject("an inline handler failed with " + e
                    + ": a class or resource is missing in its bundle or in this JVM");
            return new InlineChangeCodec.Done(false, InlineChangeCodec.text(e.toString()));
        }
    }

    private ByteBuffer prepared(ChangeHandler handler, ChangeExecution execution) {
        try {
            return TargetAnswer.succeeded(resultOf(handler.prepare(execution)));
        } catch (Throwable e) {
            String message = e.getMessage();
            return TargetAnswer.failed(message == null ? e.toString() : message);
        }
    }

    /**
     * Replaces null with an empty buffer. Many handlers have no result and no state, so they are allowed to return
     * null.
     */
    private static ByteBuffer resultOf(@Nullable ByteBuffer returned) {
        return returned == null ? Handler.EMPTY : returned;
    }

    private void post(ChangeScope scope, RegisteredHandler registered, Runnable step) {
        int unfinished = registry.executor().unfinished();
        if (unfinished > 2 * Limits.STEPS) {
            eject("its handlers are " + unfinished + " steps behind the group");
        }
        post(scope, () -> guard(registered, step));
    }

    private void post(ChangeScope scope, Runnable step) {
        registry.executor().post(scope, unlessDiscarded(step), this::work);
    }

    private Runnable unlessDiscarded(Runnable step) {
        return () -> {
            if (!isDiscarded()) {
                step.run();
            }
        };
    }

    private void reportBacklog() {
        context.raise(
                BACKLOG_KEY,
                new Condition(
                        Condition.Kind.MODEL_DEGRADED,
                        "this node prepares no changes, because its control handlers are more than " + Limits.STEPS
                                + " steps behind: look for a handler that is slow or never returns"));
        // The last step may have finished before the condition was raised.
        clearBacklogIfShort();
    }

    /**
     * Clears the backlog condition if the number of unfinished steps is at most half the limit. The margin prevents a
     * backlog near the limit from flooding the log with raised and cleared conditions. May be called on any thread.
     */
    private void clearBacklogIfShort() {
        if (registry.executor().unfinished() <= Limits.STEPS / 2) {
            context.clear(BACKLOG_KEY);
        }
    }

    private void work(Runnable task) {
        context.work(() -> {
            task.run();
            present().clearBacklogIfShort();
            // After the node has left the group, the worker pool accepts no new tasks, so this worker runs the
            // remaining steps.
            registry.executor().helpUntil(() -> !present().stopped);
        });
    }

    /**
     * Runs a step that must not fail (commit, rollback or restore). If the step throws, the handler's state no longer
     * matches the group's, so this member asks to be ejected and fetches the state again.
     */
    private void guard(RegisteredHandler registered, Runnable step) {
        try {
            step.run();
        } catch (Throwable e) {
            failed(registered.type(), "failed in commit, rollback or restore", e);
            if (!registered.isReleased()) {
                eject("handler of change type '" + registered.type() + "' failed in a step that must not "
                        + "fail, so this member's state can't be trusted: " + e);
            }
        }
    }

    /** Counts and logs a failure of a handler. May be called on any thread. */
    private void failed(String type, String how, Throwable cause) {
        counters.handlerFailures.increment();
        context.logFailure("the handler of change type '" + type + "' " + how, cause);
    }

    /**
     * Ejects the current incarnation of this member, which may be a later one that has taken over the handlers' state
     * from this registry. May be called on any thread.
     */
    private void eject(String why) {
        if (!isDiscarded()) {
            distrust();
            HandlerRegistry present = present();
            present.distrust();
            present.context.eject(present.self, why);
        }
    }

    private HandlerRegistry present() {
        return registry.serving().map(ControlStateMachine::handlers).orElse(this);
    }

    private HandlerSlot slot(String type) {
        HandlerSlot slot = slots.get(type);
        if (slot == null) {
            slot = HandlerSlot.empty();
            slots.put(type, slot);
            types.add(type);
        }
        return slot;
    }

    private static ChangeExecution copy(ChangeExecution e) {
        return new ChangeExecution(e.type(), TargetAnswer.copy(e.argument()), e.receipt(), e.origin());
    }
}
