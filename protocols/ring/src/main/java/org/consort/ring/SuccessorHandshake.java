package org.consort.ring;

import org.consort.spi.protocol.ProtocolContext;

/**
 * Runs the handshake in which this member asks its successor from which blocks to resume sending, and repeats the
 * request until the successor responds. Reports the successor to the host if it does not enter the view, or if it
 * responds to the handshake but receives no data.
 */
final class SuccessorHandshake {

    /** After this time, this member complains about a successor that has not entered the view. */
    static final long ENTRY_TIMEOUT_NANOS = 3_000_000_000L;

    /**
     * How long links to the successor must have been up without transferring any block before this member complains.
     * Some networks drop only large packets. The successor then responds on each new link, and so is never silent, but
     * no block gets through.
     */
    private static final long NO_PROGRESS_TIMEOUT_NANOS = 1_000_000_000L;

    /**
     * How long a complaint is repeated. A complaint about the coordinator reaches the coordinator through another
     * member, and both wait for a timeout before they act, so the complaint must not expire in the meantime.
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

    /** Starts the handshake when this member enters the ring. */
    void begin(long nowNanos) {
        waitingSinceNanos = nowNanos;
        if (ring.hasNeighbours()) {
            sendHello(nowNanos);
        }
    }

    /** Starts a new handshake, for example on a new link. */
    void sendHello(long nowNanos) {
        if (hasEntered) {
            waitingSinceNanos = nowNanos;
        }
        successor.hello();
        dueNanos = nowNanos + RETRANSMIT_NANOS;
    }

    /** Records that the link to the successor has broken. */
    void interrupted(long nowNanos) {
        if (successor.isReady() && resends) {
            noProgressNanos += nowNanos - answeredNanos;
        }
        successor.interrupted();
    }

    /** Handles the successor's response, which reports the blocks that the successor holds. */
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

    /** Repeats the handshake request and any complaint when they are due. */
    void tick(long nowNanos) {
        if (nowNanos < complainUntilNanos && nowNanos >= nextComplaintNanos) {
            reportStalledLinks(nowNanos);
        }
        if (successor.isReady()) {
            // The successor has entered the view, so from now on a missing response is attributed to a broken link,
            // whatever its cause.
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
