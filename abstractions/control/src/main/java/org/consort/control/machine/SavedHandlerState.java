package org.consort.control.machine;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The saved state of one change type at one log index.
 *
 * @param state the handler's snapshot, which may not be available until the handler has run its steps for the changes
 *     decided before that index; empty if the type never had a handler
 * @param backlog the changes that were committed after the snapshot, oldest first
 * @param fallback an older state with a longer backlog, for use if the handler is closed before it takes the snapshot,
 *     or fails to return it
 */
record SavedHandlerState(
        String type,
        Optional<CompletableFuture<byte[]>> state,
        List<CommittedChange> backlog,
        Optional<SavedHandlerState> fallback) {

    SavedHandlerState {
        backlog = List.copyOf(backlog);
    }

    SavedHandlerState(String type, Optional<CompletableFuture<byte[]>> state, List<CommittedChange> backlog) {
        this(type, state, backlog, Optional.empty());
    }

    /** Returns the fallback if taking the snapshot has failed and a fallback exists, otherwise this state. */
    SavedHandlerState usable() {
        return state.filter(CompletableFuture::isCompletedExceptionally)
                .flatMap(failed -> fallback)
                .orElse(this);
    }
}
