package org.consort.host.direct;

import java.util.Comparator;
import java.util.concurrent.CompletableFuture;
import org.consort.MemberId;

/** A message or request that this member has sent, and that has no outcome yet. */
final class PendingCall<T> {

    static final Comparator<PendingCall<?>> BY_DEADLINE = Comparator.<PendingCall<?>>comparingLong(
                    call -> call.deadlineNanos)
            .thenComparingLong(call -> call.id)
            .thenComparing(call -> call.to);

    final MemberId to;
    final long id;
    final CompletableFuture<T> future;

    /** The offset in the outgoing stream after the last byte of this call's record. */
    final long end;

    final long deadlineNanos;

    PendingCall(MemberId to, long id, long end, CompletableFuture<T> future, long deadlineNanos) {
        this.to = to;
        this.id = id;
        this.end = end;
        this.future = future;
        this.deadlineNanos = deadlineNanos;
    }
}
