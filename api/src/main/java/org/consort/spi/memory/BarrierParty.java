package org.consort.spi.memory;

import java.util.concurrent.CompletableFuture;
import org.consort.MemberId;
import org.consort.Outcome;
import org.jspecify.annotations.Nullable;

/**
 * One caller of barriers, such as a session. It remembers the last departure of a member that was reported to it.
 * Thread-safe.
 */
public final class BarrierParty {

    private volatile @Nullable MemberId acknowledged;

    /** The caller is about to be told that this member, the latest to do so, has left the view. */
    public void acknowledge(MemberId departed) {
        acknowledged = departed;
    }

    /**
     * Completes the caller's future. If the caller has given up, and so misses a rejection, the acknowledgment is
     * withdrawn.
     */
    public <T> void reply(CompletableFuture<Outcome<T>> future, Outcome<T> outcome) {
        if (!future.complete(outcome) && outcome instanceof Outcome.Rejected) {
            acknowledged = null;
        }
    }

    /** Whether this is the departure that the caller was told of last. */
    public boolean hasAcknowledged(MemberId departed) {
        return departed.equals(acknowledged);
    }
}
