package org.consort.ring;

import org.consort.ring.Probe.Contact;
import org.consort.spi.protocol.ProtocolContext;

/**
 * Fetches what a bypassed member has missed from the {@link Backlog} of another member, one frame at a time. It receives only blocks that
 * the other member has delivered, so it can deliver them too, even during a view change.
 */
final class CatchUp {

    private static final long LONGEST_WAIT_NANOS = 2_000_000_000L;

    /** A member that gets no answer for this long reports it. */
    private static final long REPORT_NANOS = 3_000_000_000L;

    private final RingTopology ring;
    private final ViewLog log;
    private final ViewChangeAcceptor acceptor;
    private final ResponseMonitor monitor;
    private final ProtocolContext context;
    private int donor;
    private boolean isAsking;
    private long askedNanos;

    /** On a slow link, a full frame takes much longer than a probe. */
    private long patienceNanos;

    /** How long the last answer took. The donor's probes queue behind an answer, so the donor may seem silent for that long. */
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

    /** Called in each period of the monitor. Asks the next member, unless an answer is still expected. */
    void tick(long nowNanos) {
        if (isAsking) {
            long waitNanos = Math.max(patienceNanos, monitor.timeoutNanos(donor));
            boolean isSilent = monitor.contact(ring.self(), donor) == Contact.SILENT;
            if (nowNanos - askedNanos < (isSilent ? Math.min(2 * answerNanos, waitNanos) : waitNanos)) {
                return;
            }
            if (nowNanos - askedNanos >= waitNanos) {
                patienceNanos = Math.min(2 * waitNanos, LONGEST_WAIT_NANOS);
                unanswered(waitNanos);
            }
        }
        isAsking = false;
        for (int step = 1; step <= ring.size() && !isAsking; step++) {
            int rank = (donor + step) % ring.size();
            if (rank != ring.self() && !monitor.isLate(rank)) {
                donor = rank;
                ask(nowNanos);
            }
        }
    }

    /** An answer has arrived. It is a copy of an earlier one if it neither has news nor comes from the current donor. */
    void answered(int from, boolean hasNews, long nowNanos) {
        if (!hasNews) {
            isAsking &= from != donor;
        } else {
            answerNanos = nowNanos - askedNanos;
            patienceNanos = Math.min(Math.max(patienceNanos / 2, 2 * answerNanos), LONGEST_WAIT_NANOS);
            donor = from;
            ask(nowNanos);
        }
        if (unansweredNanos > REPORT_NANOS && !acceptor.isFrozen()) {
            context.stalled("");
        }
        unansweredNanos = 0;
    }

    private void unanswered(long waitedNanos) {
        unansweredNanos += waitedNanos;
        if (unansweredNanos > REPORT_NANOS && !acceptor.isFrozen()) {
            context.stalled(
                    "the ring bypasses this member. It hears the others, but does not receive the blocks that it has"
                            + " missed; the network may drop large packets (check the MTU)");
        }
    }

    private void ask(long nowNanos) {
        isAsking = true;
        askedNanos = nowNanos;
        context.send(
                ring.id(donor),
                ring.id()
                        .begin(context.frame(), MessageKind.CATCH_UP)
                        .putLong(log.numbers().known() + 1));
    }
}
