package org.consort.ring;

import org.consort.View;
import org.consort.spi.protocol.ProtocolContext;

/**
 * Handles the case in which this member is stranded: it has learned the decision that ended its view, but lacks some of
 * the blocks that it must deliver for that decision. This happens if the deciding members considered this member dead.
 * The member waits for another member that has the blocks. Under {@code last-survivor}, where any part of a view may
 * continue alone, the member continues on its own once all other members are suspected or dead.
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

    /** Returns true if this member has abandoned the decision, and must end the view with a new ballot of its own. */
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
