package org.consort.control.machine;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consort.control.Handler;

/**
 * The state of one change type at this member. It is either in a handler, or kept as an earlier state and the changes since then. Confined to the
 * group's thread.
 */
final class HandlerSlot {

    private Optional<RegisteredHandler> registered = Optional.empty();
    private Optional<CompletableFuture<byte[]>> state = Optional.empty();
    private List<CommittedChange> backlog = new ArrayList<>();

    /** A slot without a handler, state or backlog. */
    static HandlerSlot empty() {
        return new HandlerSlot();
    }

    /** A slot that another member saved, and that waits for a handler. */
    static HandlerSlot of(SavedHandlerState saved) {
        HandlerSlot slot = new HandlerSlot();
        slot.state = saved.state();
        slot.backlog = new ArrayList<>(saved.backlog());
        return slot;
    }

    Optional<Handler> handler() {
        return registered.map(RegisteredHandler::handler);
    }

    Optional<RegisteredHandler> registered() {
        return registered;
    }

    /** True if there is nothing to save. */
    boolean isBare() {
        return registered.isEmpty() && state.isEmpty() && backlog.isEmpty();
    }

    /** Attaches a handler. The caller brings it up to date with what {@link #kept} returned before. */
    void attach(RegisteredHandler handler) {
        registered = Optional.of(handler);
        state = Optional.empty();
        backlog = new ArrayList<>();
    }

    /** Detaches the handler. The future completes with the handler's state. */
    void detach(CompletableFuture<byte[]> saved) {
        registered = Optional.empty();
        state = Optional.of(saved);
        backlog = new ArrayList<>();
    }

    /** State and backlog while there is no handler. */
    SavedHandlerState kept(String type) {
        return new SavedHandlerState(type, state, backlog);
    }

    void keep(CommittedChange committed) {
        backlog.add(committed);
    }

    /**
     * Replaces the kept state and the oldest changes by a checkpoint, unless this member's state is newer.
     *
     * @param laterBytes the size of the changes that the checkpoint does not contain
     */
    void checkpoint(byte[] checkpoint, long laterBytes) {
        int first = backlog.size();
        long bytes = 0;
        while (bytes < laterBytes && first > 0) {
            bytes += backlog.get(--first).sizeBytes();
        }
        if (registered.isEmpty() && bytes == laterBytes) {
            state = Optional.of(CompletableFuture.completedFuture(checkpoint));
            backlog = new ArrayList<>(backlog.subList(first, backlog.size()));
        }
    }
}
