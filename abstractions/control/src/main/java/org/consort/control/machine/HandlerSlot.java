package org.consort.control.machine;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consort.control.Handler;

/** The state of one change type at this member, and its handler if it has one. Confined to the group's thread. */
final class HandlerSlot {

    private Optional<RegisteredHandler> registered = Optional.empty();

    /**
     * The last checkpoint, or the state that this member received when it joined. It is kept even while a handler is
     * attached, because the handler may fail to return its snapshot.
     */
    private Optional<CompletableFuture<byte[]>> state = Optional.empty();

    private final List<CommittedChange> backlog = new ArrayList<>();

    /**
     * The last snapshot of a closed handler. The next handler starts from this snapshot and skips the first
     * {@link #handedOver} changes of the backlog.
     */
    private Optional<CompletableFuture<byte[]>> handover = Optional.empty();

    private int handedOver;

    /** Returns a slot without a handler, state or backlog. */
    static HandlerSlot empty() {
        return new HandlerSlot();
    }

    /** Returns a slot with the state and backlog that another member saved. It has no handler yet. */
    static HandlerSlot of(SavedHandlerState saved) {
        HandlerSlot slot = new HandlerSlot();
        slot.state = saved.state();
        slot.backlog.addAll(saved.backlog());
        return slot;
    }

    Optional<Handler> handler() {
        return registered.filter(open -> !open.isReleased()).map(RegisteredHandler::handler);
    }

    Optional<RegisteredHandler> registered() {
        return registered;
    }

    /** True if the slot has no handler, state, backlog or handover, so that there is nothing to save. */
    boolean isBare() {
        return registered.isEmpty() && state.isEmpty() && backlog.isEmpty() && handover.isEmpty();
    }

    /**
     * Attaches a handler. The caller must first call {@link #kept}, and bring the handler up to date with the returned
     * state and backlog.
     */
    void attach(RegisteredHandler handler) {
        registered = Optional.of(handler);
        handover = Optional.empty();
    }

    /** Detaches the handler, and keeps {@code saved}, the future of its final snapshot, for the next handler. */
    void detach(CompletableFuture<byte[]> saved) {
        registered = Optional.empty();
        handover = Optional.of(saved);
        handedOver = backlog.size();
    }

    /**
     * Returns the stored state and the backlog of changes since that state, without asking the current handler for a
     * snapshot.
     */
    SavedHandlerState kept(String type) {
        SavedHandlerState logged = new SavedHandlerState(type, state, backlog);
        return handover.isEmpty()
                ? logged
                : new SavedHandlerState(
                        type, handover, backlog.subList(handedOver, backlog.size()), Optional.of(logged));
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
        if (bytes == laterBytes) {
            state = Optional.of(CompletableFuture.completedFuture(checkpoint));
            backlog.subList(0, first).clear();
            handedOver = Math.max(0, handedOver - first);
            handover = handover.filter(newer -> handedOver > 0);
        }
    }
}
