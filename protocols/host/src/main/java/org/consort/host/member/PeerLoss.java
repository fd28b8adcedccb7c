package org.consort.host.member;

import org.consort.host.kernel.context.RejoinBackoff;

/**
 * The ways to lose a peer, and what follows from each. This code often runs for the first time when a member dies. So
 * it has no lambda: linking one would delay the survivors.
 */
public enum PeerLoss {
    LINK,
    INBOUND,
    PORT,
    INCARNATION;

    /** Loads in advance the classes that are needed after a loss. */
    public static void load() {
        new RejoinBackoff(1, 1).recordFailure("nobody", 0);
    }
}
