package org.consort.ring;

import org.consort.spi.protocol.ProtocolContext;

/**
 * Asks the successor from where to send, and repeats that until it answers. Complains about a successor that does not
 * enter the view, or that answers but receives nothing else.
 */
final class SuccessorHandshake {

    /** After this time, this member complains about a successor that has not entered the view. */
    static final long ENTRY_TIMEOUT_NANOS = 3_000_000_000L;

    /**
     * For how long links to the successor must have been up without delivering anything. Some networks drop only large
     * packets. The successor then answers on each new link, and is never silent, but no block gets through.
     */
    private static final long NO_PROGRESS_TIMEOUT_NANOS = 1_000_000_000L;

    /**
     * A complaint of the coordinator reaches it through another member, and both wait before they act. It must not
     * lapse meanwhile.
     */
    private static final long COMPLAINT_NANOS = 2 * MemberStatus.TIMEOUT_NANOS;

    private static final long RETRANSMIT_NANOS = 50_000_000L;

    private final SuccessorSender successor;
    private final RingTopology ring;
    private final ProtocolContext context;
    private boolean hasEntered;
    private long waitingSinceNanos;
    private long dueNanos;
    private long answeredNanos;
    private boolean resends;
    private long noProgressNanos;
    private long complainUntilNanos = Long.MIN_VALUE;
    private long nextComplaintNanos;

    SuccessorHandshake(SuccessorSender successor, RingTopology ring, ProtocolContext context) {
        this.successor = successor;
        this.ring = ring;
        this.context = context;
    }

    /** This member has entered the view. */
    void begin(long nowNanos) {
        waitingSinceNanos = nowNanos;
        if (ring.hasNeighbours()) {
            sendHello(nowNanos);
        }
    }

    /** Asks again on a new link. */
    void sendHello(long nowNanos) {
        if (hasEntered) {
            waitingSinceNanos = nowNanos;
        }
        successor.hello();
        dueNanos = nowNanos + RETRANSMIT_NANOS;
    }

    /** The link broke. */
    void interrupted(long nowNanos) {
        if (successor.isReady() && resends) {
            noProgressNanos += nowNanos - answeredNanos;
        }
        successor.interrupted();
    }

    /** The successor has reported which blocks it holds. */
    void answered(long number, long[] seqs, long nowNanos) {
        SuccessorSender.Arrived arrived = successor.begin(number, seqs);
        resends = arrived != SuccessorSender.Arrived.ALL;
        if (arrived != SuccessorSender.Arrived.NOTHING) {
            noProgressNanos = 0;
            complainUntilNanos = Long.MIN_VALUE;
        } else if (noProgressNanos > NO_PROGRESS_TIMEOUT_NANOS) {
            complainUntilNanos = nowNanos + COMPLAINT_NANOS;
            reportStalledLinks(nowNanos);
        }
        answeredNanos = nowNanos;
    }

    private void reportStalledLinks(long nowNanos) {
        nextComplaintNanos = nowNanos + RETRANSMIT_NANOS;
        context.complain(
                ring.successorId(),
                "it answers, but receives no data; the network between the two may drop large packets (check the MTU)");
    }

    /** Asks again when that is due. */
    void tick(long nowNanos) {
        if (nowNanos < complainUntilNanos && nowNanos >= nextComplaintNanos) {
            reportStalledLinks(nowNanos);
        }
        if (successor.isReady()) {
            // From here on, a missing answer is due to a broken link, whatever the reason for that is.
            hasEntered = true;
            waitingSinceNanos = nowNanos;
            return;
        }
        if (nowNanos < dueNanos) {
            return;
        }
        dueNanos = nowNanos + RETRANSMIT_NANOS;
        successor.resendHello();
        if (nowNanos - waitingSinceNanos > ENTRY_TIMEOUT_NANOS) {
            waitingSinceNanos = nowNanos;
            context.complain(
                    ring.successorId(), "it has not entered view " + ring.view().number());
        }
    }
}
