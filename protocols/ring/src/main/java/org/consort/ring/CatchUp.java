package org.consort.ring;

import org.consort.MemberId;
import org.consort.ring.Probe.Contact;
import org.consort.spi.Frame;
import org.consort.spi.protocol.ProtocolContext;
import org.consort.spi.transport.Channel;

/**
 * Runs at a bypassed member, and fetches the blocks that it has missed from the {@link Backlog} of another member (the
 * donor), one frame at a time. The donor sends only blocks that it has already delivered, so this member can deliver
 * them too, even during a view change.
 */
final class CatchUp {

    private static final long MAX_WAIT_NANOS = 2_000_000_000L;

    /** If requests remain unanswered for this long, this member reports that it is stalled. */
    private static final long REPORT_NANOS = 3_000_000_000L;

    private final RingTopology ring;
    private final ViewLog log;
    private final ViewChangeAcceptor acceptor;
    private final ResponseMonitor monitor;
    private final ProtocolContext context;
    private int donor;
    private boolean isRequestPending;
    private long requestedNanos;

    /**
     * The adaptive timeout for a request. On a slow link, a response with a full frame takes much longer than a probe.
     */
    private long timeoutNanos;

    /**
     * How long the last response took. The donor's probes queue behind a response, so the donor may appear silent for
     * that long.
     */
    private long answerNanos;

    private long unansweredNanos;

    CatchUp(ViewLog log, ViewChangeAcceptor acceptor, ResponseMonitor monitor, ProtocolContext context) {
        this.ring = log.ring();
        this.log = log;
        this.acceptor = acceptor;
        this.monitor = monitor;
        this.context = context;
        this.donor = ring.self();
    }

    /**
     * Sends a request to the next donor, unless a response is still expected. Called once in each period of the
     * response monitor.
     */
    void tick(long nowNanos) {
        if (isRequestPending) {
            long waitNanos = Math.max(timeoutNanos, monitor.timeoutNanos(donor));
            boolean isSilent = monitor.contact(ring.self(), donor) == Contact.SILENT;
            if (nowNanos - requestedNanos < (isSilent ? Math.min(2 * answerNanos, waitNanos) : waitNanos)) {
                return;
            }
            if (nowNanos - requestedNanos >= waitNanos) {
                timeoutNanos = Math.min(2 * waitNanos, MAX_WAIT_NANOS);
                unanswered(waitNanos);
            }
        }
        isRequestPending = false;
        int previous = donor;
        for (int step = 1; step <= ring.size() && !isRequestPending; step++) {
            int rank = (previous + step) % ring.size();
            if (rank != ring.self() && !monitor.isLate(rank)) {
                donor = rank;
                sendRequest(nowNanos);
            }
        }
    }

    /**
     * Handles a response, and requests more if the response contained new blocks. A response without new blocks is
     * ignored as a duplicate unless it is from the current donor.
     */
    void onResponse(int from, boolean hasNews, long nowNanos) {
        if (!hasNews) {
            isRequestPending &= from != donor;
        } else {
            answerNanos = nowNanos - requestedNanos;
            timeoutNanos = Math.min(Math.max(timeoutNanos / 2, 2 * answerNanos), MAX_WAIT_NANOS);
            donor = from;
            sendRequest(nowNanos);
        }
        if (unansweredNanos > REPORT_NANOS && !acceptor.isFrozen()) {
            context.stalled("");
        }
        unansweredNanos = 0;
    }

    /**
     * Abandons the pending request if the link to the donor is down, because the request may be lost. The next request
     * must not wait for the timeout, because the ring may soon be waiting for this member.
     */
    void linkDown(MemberId peer) {
        isRequestPending &= !peer.equals(ring.id(donor));
    }

    private void unanswered(long waitedNanos) {
        unansweredNanos += waitedNanos;
        if (unansweredNanos > REPORT_NANOS && !acceptor.isFrozen()) {
            context.stalled(
                    "the ring bypasses this member. It is in contact with the others, but does not receive the blocks"
                            + " that it has missed; the network may drop large packets (check the MTU)");
        }
    }

    private void sendRequest(long nowNanos) {
        Frame request = ring.id()
                .begin(context.newFrame(), MessageKind.CATCH_UP)
                .putLong(log.numbers().known() + 1);
        isRequestPending = context.send(ring.id(donor), request) == Channel.Offer.ACCEPTED;
        requestedNanos = nowNanos;
    }
}
