package org.consort.ring;

import java.util.Arrays;
import org.consort.spi.Frame;
import org.consort.spi.protocol.ProtocolContext;
import org.consort.spi.transport.Channel;

/**
 * Sends to the successor. It remembers how far the blocks of each origin and the order were sent, and sends what is
 * new, one origin after the other. After a broken link, it starts again from what the successor says it holds.
 */
final class SuccessorSender {

    /** Limit for the numbers in one frame. */
    static final int NUMBERS_LIMIT = 1 << 16;

    /** Sent instead of a session: the successor missed something, and wants to be asked again. */
    static final int LOST = -1;

    /**
     * No more blocks are added to a frame of this size. The successor forwards none of them before all have arrived.
     */
    private static final int FRAME_BYTES = 8 << 10;

    private final ViewLog log;
    private final RingTopology ring;
    private final ProtocolContext context;
    private final RingId wire;
    private final long[] begunSeq;
    private final long[] sentSeq;
    private final long[] nextSeq;
    private int turn;
    private long sentNumber;
    private long sentStable;
    private long sentEverywhere;
    private boolean ready;
    private int session;
    private long resentBlocks;

    SuccessorSender(ViewLog log, ProtocolContext context) {
        this.log = log;
        this.ring = log.ring();
        this.context = context;
        this.wire = ring.id();
        begunSeq = new long[ring.size()];
        sentSeq = new long[ring.size()];
        nextSeq = new long[ring.size()];
    }

    /** True if the successor is in the view and has said from where to send. */
    boolean isReady() {
        return ready || !ring.hasNeighbours();
    }

    /** Asks the successor from where to send, on a new link or again. */
    void hello() {
        if (ring.hasNeighbours()) {
            ready = false;
            session++;
            resendHello();
        }
    }

    void resendHello() {
        context.send(
                ring.successorId(),
                wire.begin(context.newFrame(), MessageKind.HELLO).putInt(session));
    }

    /**
     * The link broke, so frames in flight may be lost. An answer that is still on its way back says what the successor
     * held before that, and must be ignored.
     */
    void interrupted() {
        ready = false;
        session++;
    }

    /**
     * True if an answer is expected, and does not belong to an earlier link.
     *
     * @param answered session of the hello; 0 if the successor sends the answer unasked, when it enters the view
     */
    boolean awaits(int answered) {
        return !ready && (answered == session || answered == 0 && session <= 1);
    }

    /** How much of what was sent on the last link has arrived. */
    enum Arrived {
        ALL,
        SOME,
        NOTHING
    }

    /** Continues from what the successor says it holds. */
    Arrived begin(long number, long[] seqs) {
        long lost = 0;
        boolean more = false;
        for (int rank = 0; rank < seqs.length; rank++) {
            lost += Math.max(0, sentSeq[rank] - seqs[rank]);
            // Its own blocks did not come over this link.
            more |= rank != ring.successor() && seqs[rank] > begunSeq[rank];
        }
        resentBlocks += lost;
        sentNumber = number;
        System.arraycopy(seqs, 0, begunSeq, 0, begunSeq.length);
        System.arraycopy(seqs, 0, sentSeq, 0, sentSeq.length);
        sentStable = 0;
        sentEverywhere = 0;
        ready = true;
        if (lost == 0) {
            return Arrived.ALL;
        }
        return more ? Arrived.SOME : Arrived.NOTHING;
    }

    /** How many blocks had to be sent again in this view. */
    long resentBlocks() {
        return resentBlocks;
    }

    /** Sends everything that is new, in as few frames as possible. */
    void flush() {
        while (ready && hasUnsent() && sendOne()) {
            // until nothing is left, or the link is full
        }
    }

    private boolean hasUnsent() {
        if (!ring.successorIsSequencer() && sentNumber < log.covered()
                || !ring.successorIsStabilizer() && sentStable < log.stable()
                || !ring.successorIsLast() && sentEverywhere < log.everywhere()) {
            return true;
        }
        for (int rank = 0; rank < sentSeq.length; rank++) {
            if (hasBlocks(rank, sentSeq)) {
                return true;
            }
        }
        return false;
    }

    private boolean hasBlocks(int rank, long[] sent) {
        return rank != ring.successor() && sent[rank] < log.origin(rank).held();
    }

    private boolean sendOne() {
        Frame frame = wire.begin(context.newFrame(), MessageKind.DATA);
        frame.putLong(log.stable()).putLong(log.everywhere());
        long lastNumber = putRanges(frame);
        int nextTurn = putBlocks(frame);
        if (context.send(ring.successorId(), frame) != Channel.Offer.ACCEPTED) {
            return false;
        }
        sentStable = log.stable();
        sentEverywhere = log.everywhere();
        sentNumber = lastNumber;
        System.arraycopy(nextSeq, 0, sentSeq, 0, sentSeq.length);
        turn = nextTurn;
        return true;
    }

    private long putRanges(Frame frame) {
        long first = sentNumber + 1;
        long last = ring.successorIsSequencer() ? sentNumber : Math.min(log.covered(), sentNumber + NUMBERS_LIMIT);
        frame.putLong(first);
        int countAt = frame.fieldPosition();
        frame.putInt(0);
        int runs = 0;
        for (long number = first; number <= last; runs++) {
            int length = NumberRange.lengthFrom(log.numbers(), number, last);
            frame.putByte(log.numbers().originOf(number)).putInt(length);
            number += length;
        }
        frame.setInt(countAt, runs);
        return last;
    }

    /** Adds one block of each origin in turn, until all are sent or the frame is full. */
    private int putBlocks(Frame frame) {
        System.arraycopy(sentSeq, 0, nextSeq, 0, nextSeq.length);
        int countAt = frame.fieldPosition();
        frame.putInt(0);
        int blocks = 0;
        int rank = turn;
        for (int idle = 0; idle < nextSeq.length && frame.length() < FRAME_BYTES; rank = (rank + 1) % nextSeq.length) {
            if (hasBlocks(rank, nextSeq)) {
                long seq = ++nextSeq[rank];
                DataFrame.writeBlock(frame, rank, seq, log.origin(rank).at(seq));
                blocks++;
                idle = 0;
            } else {
                idle++;
            }
        }
        frame.setInt(countAt, blocks);
        return rank;
    }

    @Override
    public String toString() {
        return "ready=" + ready + " number=" + sentNumber + " blocks=" + Arrays.toString(sentSeq);
    }
}
