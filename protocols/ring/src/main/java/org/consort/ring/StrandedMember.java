package org.consort.ring;

import org.consort.View;
import org.consort.spi.protocol.ProtocolContext;

/**
 * Handles a member that knows how its view ended but can't carry that out, since it lacks blocks that were delivered
 * there: the members that decided it took this one for dead. It waits for a member that has the blocks. Under
 * {@code last-survivor}, where a part of a view may always continue alone, it continues on its own once all others are
 * suspected or dead.
 */
final class StrandedMember {

    private static final long TIMEOUT_NANOS = 1_000_000_000L;

    private final ViewChangeAcceptor acceptor;
    private final RingTopology ring;
    private final MemberStatus status;
    private final ProtocolContext context;
    private long sinceNanos = Long.MAX_VALUE;

    StrandedMember(ViewChangeAcceptor acceptor, RingTopology ring, MemberStatus status, ProtocolContext context) {
        this.acceptor = acceptor;
        this.ring = ring;
        this.status = status;
        this.context = context;
    }

    /** True if this member has given up the decision, and must end the view in another way. */
    boolean isGivenUp(long nowNanos) {
        if (!acceptor.isStranded()) {
            sinceNanos = Long.MAX_VALUE;
            return false;
        }
        sinceNanos = Math.min(sinceNanos, nowNanos);
        if (ring.view().policy() == View.Policy.LAST_SURVIVOR && areAllOthersGone()) {
            acceptor.dropDecision();
            return true;
        }
        if (nowNanos - sinceNanos > TIMEOUT_NANOS) {
            context.stalled("view " + ring.view().number()
                    + " has ended, but this member lacks blocks that were delivered in that view; waiting for a member"
                    + " that has them");
        }
        return false;
    }

    private boolean areAllOthersGone() {
        return ring.view().members().stream()
                .allMatch(member -> member.id().equals(ring.id(ring.self())) || status.isGone(member.id()));
    }
}
