package org.consort.ring;

import org.consort.spi.Frame;
import org.consort.spi.protocol.ProtocolContext;

/**
 * Shortens the wait of an origin while its block is the only one in the ring. The members after the origin hold the
 * block before it reaches the sequencer. So the sequencer sends them the number directly, and they confirm it directly
 * to the origin. The number still travels around the ring, so any of these frames may be lost or ignored.
 */
final class Shortcut {

    /** The round of a {@link MessageKind#RUNNING} frame that is a confirmation. No read has this round. */
    static final long ROUND = 0;

    private final ViewLog log;
    private final RingTopology ring;
    private final ViewChangeSender sender;
    private final ProtocolContext context;

    /** By rank, the last number that the member has confirmed to cover. */
    private final long[] confirmed;

    private long considered;

    Shortcut(ViewLog log, ViewChangeSender sender, ProtocolContext context) {
        this.log = log;
        this.ring = log.ring();
        this.sender = sender;
        this.context = context;
        this.confirmed = new long[ring.size()];
    }

    /** At the sequencer, sends a new number to the members that must cover it after its origin. */
    void announce() {
        long number = log.numbers().known();
        boolean isNewAndAlone = number > considered && number == log.everywhere() + 1;
        considered = number;
        if (!ring.isSequencer() || !isNewAndAlone) {
            return;
        }
        int origin = log.numbers().originOf(number);
        for (int rank = origin + 1; origin != ring.self() && rank < ring.size(); rank++) {
            if (ring.coversStable(rank)) {
                Frame frame = ring.id().begin(context.newFrame(), MessageKind.DATA);
                context.send(ring.id(rank), DataFrame.writeNumber(frame, number, origin));
            }
        }
    }

    /** Handles a number that the sequencer has sent directly. This member must not be frozen. */
    void onNumber(long number) {
        if (number > log.numbers().forgotten() && number <= log.covered()) {
            sender.running(log.numbers().originOf(number), ROUND, log.covered());
        }
    }

    void onConfirmation(int from, long covered) {
        confirmed[from] = Math.max(confirmed[from], covered);
    }

    /** Returns the last number that is stable according to the confirmations. The ring vouches for the lower ranks. */
    long stable() {
        long stable = log.passed();
        for (int rank = ring.self() + 1; stable > log.stable() && rank < ring.size(); rank++) {
            if (ring.coversStable(rank)) {
                stable = Math.min(stable, confirmed[rank]);
            }
        }
        return stable;
    }
}
