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
import org.consort.MemberId;
import org.consort.control.ChangeExecution;
import org.consort.control.ChangeHandler;
import org.consort.control.Decision;
import org.consort.control.Handler;
import org.consort.control.InlineHandler;
import org.consort.spi.Blocking;
import org.consort.spi.ByteWriter;
import org.consort.spi.model.StateMachineContext;
import org.jspecify.annotations.Nullable;

/**
 * Gives each handler all its changes from the log, once and in order, whenever the handler is registered. Each state machine
 * has its own {@code HandlerRegistry}; the registrations themselves are in the {@link LocalRegistry}. Runs on the group's
 * thread, unless a method says otherwise. Voted handlers are called through the {@link HandlerExecutor}, inline handlers
 * directly.
 */
final class HandlerRegistry {

    private final StateMachineContext context;
    private final LocalRegistry registry;
    private final ControlCounters counters;
    private final MemberId self;
    private final Set<String> missed = ConcurrentHashMap.newKeySet();
    private final Map<String, HandlerSlot> slots = new TreeMap<>();

    /** The keys of the slots, for other threads. */
    private final Set<String> types = ConcurrentHashMap.newKeySet();

    /** The changes whose {@code prepare} was discarded, by index. They need no rollback. */
    private final Set<Long> unprepared = ConcurrentHashMap.newKeySet();

    /** The handlers that are ahead of this state machine while it replays the log. They get no calls until it has caught up. */
    private List<RegisteredHandler> ahead = List.of();
    /** The history that they have seen. */
    private HashChain.Tip seen = new HashChain.Tip(0, new byte[0]);

    private volatile boolean superseded;
    private volatile boolean distrusted;
    private int backlogBytes;

    HandlerRegistry(StateMachineContext context, LocalRegistry registry) {
        this.context = context;
        this.registry = registry;
        this.counters = registry.counters();
        this.self = context.group().self();
    }

    /** True if any type can't be used at this member any more. */
    boolean hasMissedAny() {
        return !missed.isEmpty();
    }

    /** True if the type can't be used at this member any more. Any thread. */
    boolean hasMissed(String type) {
        return missed.contains(type);
    }

    /**
     * Any thread.
     *
     * @throws IllegalStateException if the type can't be used at this member any more
     */
    void checkNothingMissed(String type) {
        if (hasMissed(type)) {
            throw new IllegalStateException(whyMissed(type));
        }
    }

    /** The types that count towards the limit. Any thread. */
    Set<String> types() {
        return types;
    }

    /** False if the type is new and the limit is reached. Any thread. */
    boolean hasRoomFor(String type) {
        return types.size() < Limits.TYPES || types.contains(type);
    }

    static String whyNoRoom(String type) {
        return "change type '" + type + "': the group already has the maximum of " + Limits.TYPES
                + " types: use fewer types, and distinguish changes by their arguments";
    }

    static String whyMissed(String type) {
        return "change type '" + type
                + "': this member missed changes, because no handler was registered when they arrived; register before joining completes,"
                + " and restart this node";
    }

    /** Another state machine serves the handlers from now on. They prepare nothing more for this one, but still get its decisions. Any thread. */
    void supersede() {
        superseded = true;
    }

    /** This member is being ejected. The next state machine discards the handlers' state, and their queued calls. Any thread. */
    void distrust() {
        distrusted = true;
    }

    private boolean isDiscarded() {
        return superseded && distrusted;
    }

    /** Notes which handlers of the previous state machine have seen more than this one's history. Called before {@link #begin}. */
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
        return slot != null && registered.used().get() && slot.handler().equals(Optional.of(registered.handler()));
    }

    /** The history has grown. If it is now what the handlers have seen, they continue with their own state. */
    void reached(HashChain.Tip tip) {
        if (!ahead.isEmpty() && tip.count() >= seen.count()) {
            if (!distrusted && Arrays.equals(tip.hash(), seen.hash())) {
                ahead.stream().filter(registry::has).forEach(this::keepOwnState);
            }
            endReplay();
        }
    }

    /** The handler restores its own snapshot, which discards the changes that it has only prepared. */
    private void keepOwnState(RegisteredHandler registered) {
        String type = registered.type();
        backlogBytes -= slot(type).miss();
        missed.remove(type);
        HandlerSlot slot = HandlerSlot.empty();
        slot.detach(capture(type, registered.handler()));
        slots.put(type, slot);
    }

    /** Attaches the handlers that were ahead. If the group's history does not contain theirs, they get the group's state. */
    void endReplay() {
        List<RegisteredHandler> waiting = ahead;
        ahead = List.of();
        waiting.forEach(this::attach);
    }

    /** A handler was registered. Any thread. */
    void handlerAdded(RegisteredHandler registered) {
        context.execute(() -> attach(registered));
    }

    /** A handler's registration was closed. Any thread. */
    void handlerRemoved(RegisteredHandler registered) {
        context.execute(() -> detach(registered));
    }

    /** Attaches all registered handlers, each with the state that is kept for it. */
    void begin() {
        registry.handlers().forEach(this::attach);
    }

    /** Executes an inline change. The submitter gets the result, or the reason for the failure. */
    InlineChangeCodec.Done inline(ChangeExecution execution) {
        HandlerSlot slot = slot(execution.type());
        if (slot.handler().orElse(null) instanceof InlineHandler handler) {
            return run(handler, execution);
        }
        keep(execution.type(), new CommittedChange(copy(execution), Optional.empty()));
        return new InlineChangeCodec.Done(
                false, InlineChangeCodec.text("no inline handler for type '" + execution.type() + "' yet"));
    }

    /**
     * Lets the handler prepare a change.
     *
     * @param answer receives the answer on another thread, or at once if there is no handler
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
            answer.accept(TargetAnswer.failed("member " + self.name() + " is " + unfinished
                    + " steps behind: its handlers are too slow, or one never returns"));
            return;
        }
        change.preparer(handler);
        ChangeExecution execution = change.execution();
        post(change.proposal().scope(), () -> {
            if (superseded) {
                unprepared.add(change.index());
            } else {
                answer.accept(prepared(handler, execution));
            }
        });
    }

    /** Lets the handler commit a decided change, or roll it back if it was prepared here. */
    void settle(PendingChange change, Decision decision) {
        String type = change.proposal().type();
        ChangeExecution execution = change.execution();
        Optional<Handler> present = slot(type).handler();
        if (!(present.orElse(null) instanceof ChangeHandler handler)) {
            if (decision.committed()) {
                keep(type, new CommittedChange(execution, Optional.of(decision)));
            }
        } else if (decision.committed()) {
            post(change.proposal().scope(), type, () -> handler.commit(execution, decision));
        } else if (change.preparer().equals(present)) {
            post(change.proposal().scope(), type, () -> {
                if (!unprepared.remove(change.index())) {
                    handler.rollback(execution, decision);
                }
            });
        }
    }

    /** The current state of all types; see {@link SavedHandlerState}. */
    List<SavedHandlerState> save() {
        List<SavedHandlerState> saved = new ArrayList<>();
        slots.forEach((type, slot) -> {
            if (slot.handler().isPresent()) {
                Handler handler = slot.handler().get();
                saved.add(new SavedHandlerState(type, Optional.of(capture(type, handler)), List.of(), false));
            } else if (!slot.isBare()) {
                // An empty slot only means that this member has looked the type up, so it is not part of the state.
                saved.add(slot.kept(type));
            }
        });
        return saved;
    }

    /** Replaces the local state with another member's saved state. The caller must call {@link #begin} next. */
    void adopt(List<SavedHandlerState> saved) {
        slots.clear();
        types.clear();
        missed.clear();
        saved.forEach(s -> {
            slots.put(s.type(), HandlerSlot.of(s));
            types.add(s.type());
            if (s.missed()) {
                missed.add(s.type());
            }
        });
        backlogBytes = saved.stream()
                .flatMap(s -> s.backlog().stream())
                .mapToInt(CommittedChange::sizeBytes)
                .sum();
    }

    /** Runs steps of user code that are ready on the calling thread, until the future is done or no step is ready. */
    void helpUntilDone(CompletableFuture<?> future) {
        registry.executor().helpUntil(future::isDone);
    }

    private void attach(RegisteredHandler registered) {
        String type = registered.type();
        Handler handler = registered.handler();
        HandlerSlot slot = slot(type);
        if (slot.missed() || slot.handler().isPresent() || !registry.has(registered) || ahead.contains(registered)) {
            return;
        }
        SavedHandlerState kept = slot.kept(type);
        if (handler instanceof InlineHandler
                && !kept.state().map(CompletableFuture::isDone).orElse(true)) {
            kept.state().orElseThrow().whenComplete((s, e) -> context.execute(() -> attach(registered)));
            return;
        }
        slot.attach(handler);
        backlogBytes -=
                kept.backlog().stream().mapToInt(CommittedChange::sizeBytes).sum();
        // A handler that has served before has to forget its state, even if the group has none for it.
        boolean again = registered.used().getAndSet(true);
        Optional<CompletableFuture<byte[]>> state = kept.state()
                .or(() -> again ? Optional.of(CompletableFuture.completedFuture(new byte[0])) : kept.state());
        if (handler instanceof InlineHandler inline) {
            guard(type, () -> restore(handler, state));
            kept.backlog().stream().filter(c -> c.decision().isEmpty()).forEach(c -> run(inline, c.execution()));
        } else if (handler instanceof ChangeHandler voted) {
            post(ChangeScope.whole(type), type, () -> restore(handler, state));
            kept.backlog()
                    .forEach(c -> c.decision()
                            .ifPresent(d -> post(ChangeScope.whole(type), type, () -> voted.commit(c.execution(), d))));
        }
    }

    private void detach(RegisteredHandler registered) {
        HandlerSlot slot = slot(registered.type());
        if (slot.handler().equals(Optional.of(registered.handler()))) {
            slot.detach(capture(registered.type(), registered.handler()));
        }
    }

    private CompletableFuture<byte[]> capture(String type, Handler handler) {
        CompletableFuture<byte[]> state = new CompletableFuture<>();
        Runnable take = () -> {
            try {
                ByteBuffer bytes = resultOf(handler.snapshot());
                state.complete(new ByteWriter(bytes.remaining()).putRaw(bytes).toBytes());
            } catch (Throwable e) {
                counters.handlerFailures.increment();
                state.completeExceptionally(e);
            }
        };
        if (handler instanceof InlineHandler) {
            take.run();
        } else {
            Runnable refuse = () -> state.completeExceptionally(new IllegalStateException(
                    "the handler of '" + type + "' now serves a later incarnation of this member"));
            registry.executor()
                    .post(ChangeScope.whole(type), () -> (isDiscarded() ? refuse : take).run(), context::work);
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
            counters.handlerFailures.increment();
            return new InlineChangeCodec.Done(false, InlineChangeCodec.text(e.toString()));
        } catch (Throwable e) {
            // Other members may not have had this error, so this member's state may lack the change.
            counters.handlerFailures.increment();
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

    /** Many handlers have no result, and no state. They may return null instead of an empty buffer. */
    private static ByteBuffer resultOf(@Nullable ByteBuffer returned) {
        return returned == null ? Handler.EMPTY : returned;
    }

    private void post(ChangeScope scope, String type, Runnable step) {
        int unfinished = registry.executor().unfinished();
        if (unfinished > 2 * Limits.STEPS) {
            eject("its handlers are " + unfinished + " steps behind the group");
        }
        post(scope, () -> guard(type, step));
    }

    private void post(ChangeScope scope, Runnable step) {
        Runnable unlessVoid = () -> {
            if (!isDiscarded()) {
                step.run();
            }
        };
        registry.executor().post(scope, unlessVoid, context::work);
    }

    /** A handler that fails where it must not has lost the group's state. The member asks to be ejected and fetches the state again. */
    private void guard(String type, Runnable step) {
        try {
            step.run();
        } catch (Throwable e) {
            counters.handlerFailures.increment();
            eject("handler of change type '" + type + "' failed in a step that must not "
                    + "fail, so this member's state can't be trusted: " + e);
        }
    }

    /** Ejects the present incarnation, which may have taken over the handlers' state from this one. Any thread. */
    private void eject(String why) {
        if (!isDiscarded()) {
            distrust();
            HandlerRegistry present =
                    registry.serving().map(ControlStateMachine::handlers).orElse(this);
            present.distrust();
            present.context.eject(present.self, why);
        }
    }

    private void keep(String type, CommittedChange committed) {
        HandlerSlot slot = slot(type);
        if (slot.missed() || slot.handler().isPresent()) {
            // For the other kind of handler than the one here, or too late: no handler could ever use it.
            counters.missed.increment();
            return;
        }
        slot.keep(committed);
        backlogBytes += committed.sizeBytes();
        if (backlogBytes > (ahead.isEmpty() ? Limits.BACKLOG_BYTES : Limits.REPLAY_BYTES) || !slots.containsKey(type)) {
            backlogBytes -= slot.miss();
            missed.add(type);
            counters.missed.increment();
        }
    }

    private HandlerSlot slot(String type) {
        HandlerSlot slot = slots.get(type);
        if (slot == null) {
            slot = HandlerSlot.empty();
            // Beyond the limit, the slot is not kept: registering a handler and submitting a change fail.
            if (slots.size() < Limits.TYPES) {
                slots.put(type, slot);
                types.add(type);
            }
        }
        return slot;
    }

    private static ChangeExecution copy(ChangeExecution e) {
        return new ChangeExecution(e.type(), TargetAnswer.copy(e.argument()), e.receipt(), e.origin());
    }
}
