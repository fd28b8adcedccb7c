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
     * @param index of the entry with which it arrived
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

    /** The caller that waits at this node; not replicated. */
    void caller(Optional<BarrierCallers.Caller> here) {
        caller = here;
    }

    /** The party of the caller that still waits for it. */
    Optional<BarrierParty> party() {
        return caller.filter(waiting -> !waiting.future().isDone()).map(BarrierCallers.Caller::party);
    }

    /** Whether a caller still waits for it. */
    boolean hasCaller() {
        return party().isPresent();
    }

    /** Whether the caller has completed its future itself, for example by a timeout. */
    boolean isGivenUp() {
        return caller.isPresent() && !hasCaller();
    }

    /** Removes and returns the caller, to complete it once. */
    Optional<BarrierCallers.Caller> takeCaller() {
        Optional<BarrierCallers.Caller> taken = caller;
        caller = Optional.empty();
        return taken;
    }
}
