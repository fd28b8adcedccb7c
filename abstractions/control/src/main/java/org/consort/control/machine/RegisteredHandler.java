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
 * @param used whether a state machine has given it changes or a state, which it has to forget before it serves another
 * @param prepared the changes for which it got {@code prepare}, but neither {@code commit} nor {@code rollback}, by
 *     index
 * @param released completes when {@code close} stops waiting. The owner may then clear the state, so nothing that the
 *     handler returns counts any more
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

    /** Each registration is distinct, even if its handler is not. */
    @Override
    public boolean equals(@Nullable Object other) {
        return this == other;
    }

    @Override
    public int hashCode() {
        return type.hashCode();
    }
}
