package org.consort.host.retained;

import org.consort.spi.protocol.UndeliveredTail;

/**
 * The facts by which a retained copy is compared with other states of its group.
 *
 * @param rank the index by which the copy is ranked; see {@link RetainedState#deferTo}
 * @param tail the undelivered entries that the protocol held after the copy. They are kept because a member that has
 *     died may have acknowledged them
 * @param digest the digest of the group's history at the copy's view
 * @param origin see {@link org.consort.host.kernel.log.Lineage#origin}
 * @param nextTimeline the timeline of the group that the node expects to join next
 * @param isEmpty true if the group had not ordered any user entry
 */
record Claim(
        long rank,
        UndeliveredTail tail,
        long digest,
        long origin,
        long nextTimeline,
        boolean isEmpty,
        SavedCopy.Parting parting) {

    Claim atMost(long lower) {
        return new Claim(Math.min(rank, lower), tail, digest, origin, nextTimeline, isEmpty, parting);
    }

    Claim with(UndeliveredTail next) {
        return new Claim(rank, next, digest, origin, nextTimeline, isEmpty, parting);
    }

    Claim with(SavedCopy.Parting next) {
        return new Claim(rank, tail, digest, origin, nextTimeline, isEmpty, next);
    }
}
