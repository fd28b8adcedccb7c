package org.consort.services.machine;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A service for tests: a list of texts. */
interface NotesService {

    /** Adds a text and returns its position. */
    int add(String text);

    /** Like {@link #add}, but does not block. */
    CompletableFuture<Integer> addLater(String text);

    /** Returns all texts. */
    CompletableFuture<List<String>> all();

    /**
     * Always throws: an {@code OverdrawnException} if {@code how} is "declared", an {@code OutOfMemoryError} if it is
     * "memory", and otherwise an {@code IllegalStateException}.
     */
    CompletableFuture<Void> fail(String how) throws OverdrawnException;

    /** A checked exception that a method of the service interface declares. */
    final class OverdrawnException extends Exception {
        private static final long serialVersionUID = 1L;

        public OverdrawnException(String message) {
            super(message);
        }
    }
}
