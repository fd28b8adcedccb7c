package org.consort.memory.machine;

import java.util.Optional;
import org.consort.MemberId;
import org.consort.spi.memory.BarrierParty;

/** A party that waits at a barrier. */
final class BarrierArrival {
    private final long index;
    private final MemberId member;
    private final long token;
    private Optional<BarrierCallers.Caller> caller = Optional.empty();

    /**
     * Creates the arrival of one party.
     *
     * @param index the index of the log entry with which the party arrived
     * @param token identifies the caller at its member
     */
    BarrierArrival(long index, MemberId member, long token) {
        this.index = index;
        this.member = member;
        this.token = token;
    }

    long index() {
        return index;
    }

    MemberId member() {
        return member;
    }

    long token() {
        return token;
    }

    /** Sets the caller that waits for this arrival at this node. The caller is not part of the replicated state. */
    void caller(Optional<BarrierCallers.Caller> here) {
        caller = here;
    }

    /** Returns the party of the local caller, if that caller is still waiting for the barrier to open. */
    Optional<BarrierParty> party() {
        return caller.filter(waiting -> !waiting.future().isDone()).map(BarrierCallers.Caller::party);
    }

    /** Returns true if a caller at this node is still waiting for the barrier to open. */
    boolean hasCaller() {
        return party().isPresent();
    }

    /** Returns true if the caller has stopped waiting by completing its future itself, for example with a timeout. */
    boolean isGivenUp() {
        return caller.isPresent() && !hasCaller();
    }

    /** Removes and returns the caller, so that its future is completed only once. */
    Optional<BarrierCallers.Caller> takeCaller() {
        Optional<BarrierCallers.Caller> taken = caller;
        caller = Optional.empty();
        return taken;
    }
}
