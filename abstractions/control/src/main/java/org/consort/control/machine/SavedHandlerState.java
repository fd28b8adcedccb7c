package org.consort.control.machine;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The state of one type's handlers at one index.
 *
 * @param state the handler's snapshot; steps of the handler that were decided before that index may have to run first.
 *     Empty if there never was a handler.
 * @param backlog changes that were committed since, oldest first
 * @param fallback an older state with a longer backlog, in case the handler is closed first, or can't return its
 *     snapshot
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

    /** The fallback if the snapshot has failed, else this. */
    SavedHandlerState usable() {
        return state.filter(CompletableFuture::isCompletedExceptionally)
                .flatMap(failed -> fallback)
                .orElse(this);
    }
}
