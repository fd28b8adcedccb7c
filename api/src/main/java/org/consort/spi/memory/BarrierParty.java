package org.consort.spi.memory;

import java.util.concurrent.CompletableFuture;
import org.consort.MemberId;
import org.consort.Outcome;
import org.jspecify.annotations.Nullable;

/**
 * Represents one user of barriers, such as a session. It records the last departure of a member that was reported to
 * this user, so that the same departure is not reported twice. Thread-safe.
 */
public final class BarrierParty {

    private volatile @Nullable MemberId acknowledged;

    /**
     * Records the member that has most recently left the view, when its departure is about to be reported to the
     * caller.
     */
    public void acknowledge(MemberId departed) {
        acknowledged = departed;
    }

    /**
     * Completes the caller's future. If the outcome is a rejection, but the caller has already stopped waiting and so
     * does not see it, the recorded departure is cleared, so that it is reported again.
     */
    public <T> void reply(CompletableFuture<Outcome<T>> future, Outcome<T> outcome) {
        if (!future.complete(outcome) && outcome instanceof Outcome.Rejected) {
            acknowledged = null;
        }
    }

    /** Returns true if the departure of this member is the last departure that was reported to the caller. */
    public boolean hasAcknowledged(MemberId departed) {
        return departed.equals(acknowledged);
    }
}
