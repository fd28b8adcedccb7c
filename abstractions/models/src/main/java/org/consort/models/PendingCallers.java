package org.consort.models;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.consort.Outcome;
import org.consort.View;

/**
 * Callers at this node whose request is on its way to the log. The log entry carries a token, which the state machine
 * uses to take the caller from this table. If the entry is not applied, the API object takes the caller instead.
 * Exactly one of the two obtains the caller. Thread-safe.
 *
 * @param <T> what represents a caller, usually its future
 */
public final class PendingCallers<T> {

    private final Map<Long, T> callers = new ConcurrentHashMap<>();
    private final AtomicLong tokens = new AtomicLong();
    private volatile Optional<View> view = Optional.empty();

    /**
     * The token that was current when the group may last have split. Requests with smaller tokens were submitted before
     * the split, so both sides of the partition may have received them.
     */
    private volatile long splitToken;

    /** Creates an empty table. */
    public PendingCallers() {}

    /** Adds a waiting caller, and returns the new token that identifies it. */
    public long add(T caller) {
        long token = nextToken();
        callers.put(token, caller);
        return token;
    }

    /** Removes and returns a caller; empty if it was taken already. */
    public Optional<T> take(long token) {
        return Optional.ofNullable(callers.remove(token));
    }

    /**
     * Records a new view, so that {@link #refused} can detect a possible split of the group. Must be called on the
     * group's thread.
     */
    public void viewChanged(View next) {
        if (view.filter(last -> mayHaveSplit(last, next)).isPresent()) {
            splitToken = nextToken();
        }
        view = Optional.of(next);
    }

    private static boolean mayHaveSplit(View last, View next) {
        return last.timeline() != next.timeline()
                || next.policy() == View.Policy.LAST_SURVIVOR
                        && !last.members().stream().allMatch(member -> next.contains(member.id()));
    }

    /**
     * Returns the outcome of a request that the state machine has refused. The outcome is unknown if the group may have
     * split since the request was submitted: the other side may have executed the request, and may win the merge.
     */
    public <R> Outcome.Failure<R> refused(long token, Outcome.NotExecuted<R> refusal) {
        return token > splitToken
                ? refusal
                : new Outcome.Unknown<>("the group may have split while the request was on its way. The other side may"
                        + " have executed the request; this side has refused it: " + refusal.detail());
    }

    /** Returns a new token, which differs from all other tokens of this table. */
    public long nextToken() {
        return tokens.incrementAndGet();
    }
}
