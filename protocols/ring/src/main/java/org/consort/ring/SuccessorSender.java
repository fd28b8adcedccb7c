package org.consort.ring;

import java.util.Arrays;
import org.consort.spi.Frame;
import org.consort.spi.protocol.ProtocolContext;
import org.consort.spi.transport.Channel;

/**
 * Sends blocks, their order and the watermarks to this member's successor in the ring. It tracks how far the order and
 * each origin's blocks have been sent, and sends new blocks round-robin by origin. After a broken link, it resumes from
 * the blocks that the successor reports holding.
 */
final class SuccessorSender {

    /** The maximum number of block numbers that one frame may carry. */
    static final int NUMBERS_LIMIT = 1 << 16;

    /**
     * The value that a READY message contains in place of a session number if the successor has detected a gap, and
     * requests a new handshake.
     */
    static final int LOST = -1;

    /**
     * The frame size at which no more blocks are added. Frames are kept small, because the successor can't forward any
     * block of a frame until the whole frame has arrived.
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

    /**
     * Returns true if the successor has entered the view and has reported where sending should resume, or if there is
     * no successor.
     */
    boolean isReady() {
        return ready || !ring.hasNeighbours();
    }

    /** Starts a new handshake session, which asks the successor where sending should resume. */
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
     * Stops sending because the link has broken, so that frames in flight may be lost. A handshake response that is
     * still in transit describes what the successor held before the break, so a new session is started to ignore it.
     */
    void interrupted() {
        ready = false;
        session++;
    }

    /**
     * Returns true if a handshake response is expected, and this response does not belong to an earlier link.
     *
     * @param answered the session of the HELLO message that is being answered; 0 if the successor sends the response
     *     unsolicited when it enters the view
     */
    boolean awaits(int answered) {
        return !ready && (answered == session || answered == 0 && session <= 1);
    }

    /** How much of the data that was sent on the previous link has arrived at the successor. */
    enum Arrived {
        ALL,
        SOME,
        NOTHING
    }

    /**
     * Resumes sending after the block number and the blocks that the successor reports holding. Returns how much of the
     * data on the previous link has arrived.
     */
    Arrived begin(long number, long[] seqs) {
        long lost = 0;
        boolean more = false;
        for (int rank = 0; rank < seqs.length; rank++) {
            lost += Math.max(0, sentSeq[rank] - seqs[rank]);
            // The successor's own blocks do not count as progress, because they did not arrive over this link.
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
            // The loop condition sends frames until nothing is left or the link is full.
        }
    }

    private boolean hasUnsent() {
        if (!ring.successorIsSequencer() && sentNumber < log.passed()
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
        long last = ring.successorIsSequencer() ? sentNumber : Math.min(log.passed(), sentNumber + NUMBERS_LIMIT);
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
