package org.consort.control.machine;

import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consort.control.ChangeExecution;
import org.consort.control.Handler;
import org.jspecify.annotations.Nullable;

/**
 * A handler that a user registered. Every state machine uses it until its registration is closed.
 *
 * @param used whether a state machine has given the handler changes or a state; if so, the handler must be reset before
 *     it serves another state machine
 * @param prepared the changes for which the handler has received {@code prepare}, but neither {@code commit} nor
 *     {@code rollback}, by log index
 * @param released completes when {@code close} stops waiting for the handler. The owner may then clear the handler's
 *     state, so anything that the handler returns afterwards is ignored
 */
record RegisteredHandler(
        String type,
        Handler handler,
        AtomicBoolean used,
        NavigableMap<Long, ChangeExecution> prepared,
        CompletableFuture<Boolean> released) {

    static RegisteredHandler of(String type, Handler handler) {
        return new RegisteredHandler(
                type, handler, new AtomicBoolean(), new ConcurrentSkipListMap<>(), new CompletableFuture<>());
    }

    boolean isReleased() {
        return released.isDone();
    }

    /** Compares by identity, so that two registrations of the same handler are distinct. */
    @Override
    public boolean equals(@Nullable Object other) {
        return this == other;
    }

    @Override
    public int hashCode() {
        return type.hashCode();
    }
}
