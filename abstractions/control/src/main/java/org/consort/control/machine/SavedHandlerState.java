package org.consort.control.machine;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The state of one type's handlers at one index.
 *
 * @param state the handler's snapshot; steps of the handler that were decided before that index may have to run first. Empty
 *     if there never was a handler.
 * @param backlog changes that were committed since, oldest first
 */
record SavedHandlerState(String type, Optional<CompletableFuture<byte[]>> state, List<CommittedChange> backlog) {

    SavedHandlerState {
        backlog = List.copyOf(backlog);
    }
}
