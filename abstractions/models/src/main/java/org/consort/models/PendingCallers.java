package org.consort.models;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Callers at this node whose request is on its way to the log. The entry carries a token, with which the state machine
 * takes over the caller. If the entry is not applied, the API object takes the caller instead. Exactly one of them gets
 * it. Thread-safe.
 *
 * @param <T> what represents a caller, usually its future
 */
public final class PendingCallers<T> {

    private final Map<Long, T> callers = new ConcurrentHashMap<>();
    private final AtomicLong tokens = new AtomicLong();

    /** Creates an empty table. */
    public PendingCallers() {}

    /** Adds a caller, and returns its token. */
    public long add(T caller) {
        long token = nextToken();
        callers.put(token, caller);
        return token;
    }

    /** Removes and returns a caller; empty if it was taken already. */
    public Optional<T> take(long token) {
        return Optional.ofNullable(callers.remove(token));
    }

    /** A number that differs from all other tokens of this table. */
    public long nextToken() {
        return tokens.incrementAndGet();
    }
}
