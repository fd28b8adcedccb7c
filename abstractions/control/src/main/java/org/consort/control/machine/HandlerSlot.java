package org.consort.control.machine;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consort.control.Handler;

/**
 * The handler of one change type at this member, or the backlog for a handler that is registered later. Confined to the
 * group's thread.
 */
final class HandlerSlot {

    private Optional<Handler> handler = Optional.empty();
    private Optional<CompletableFuture<byte[]>> state = Optional.empty();
    private List<CommittedChange> backlog = new ArrayList<>();
    private boolean missed;

    /** A slot without a handler, state or backlog. */
    static HandlerSlot empty() {
        return new HandlerSlot();
    }

    /** A slot that another member saved, and that waits for a handler. */
    static HandlerSlot of(SavedHandlerState saved) {
        HandlerSlot slot = new HandlerSlot();
        slot.state = saved.state();
        slot.backlog = new ArrayList<>(saved.backlog());
        slot.missed = saved.missed();
        return slot;
    }

    Optional<Handler> handler() {
        return handler;
    }

    /** True if changes were dropped because no handler was registered: the type can't be used at this member any more. */
    boolean missed() {
        return missed;
    }

    /** True if there is nothing to save. */
    boolean isBare() {
        return handler.isEmpty() && state.isEmpty() && backlog.isEmpty() && !missed;
    }

    /** Attaches a handler. The caller brings it up to date with what {@link #kept} returned before. */
    void attach(Handler newHandler) {
        handler = Optional.of(newHandler);
        state = Optional.empty();
        backlog = new ArrayList<>();
    }

    /** Detaches the handler. The future completes with the handler's state. */
    void detach(CompletableFuture<byte[]> saved) {
        handler = Optional.empty();
        state = Optional.of(saved);
    }

    /** State and backlog while there is no handler. */
    SavedHandlerState kept(String type) {
        return new SavedHandlerState(type, state, backlog, missed);
    }

    void keep(CommittedChange committed) {
        backlog.add(committed);
    }

    /** Gives up on this type. Returns the number of bytes that this frees. */
    int miss() {
        int freed = backlog.stream().mapToInt(CommittedChange::sizeBytes).sum();
        missed = true;
        state = Optional.empty();
        backlog = new ArrayList<>();
        handler = Optional.empty();
        return freed;
    }
}
