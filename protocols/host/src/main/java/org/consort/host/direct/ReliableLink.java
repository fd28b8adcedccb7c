package org.consort.host.direct;

import java.util.function.Consumer;
import org.consort.host.base.network.CongestionWindow;
import org.consort.host.base.wire.FrameKind;
import org.consort.spi.ByteReader;
import org.consort.spi.Frame;

/**
 * A byte stream in each direction between two members, over links that lose frames when they break or are replaced. The
 * protocol is go-back-N with negative acknowledgements: bytes are sent again only if the other side has seen a gap, so
 * a slow link gets no duplicates. A sender that waits for an acknowledgement sends an empty frame at each tick, which
 * reveals a lost tail. Group's thread.
 *
 * <p>A frame is {@code [byte acknowledge now][long received][int attempt with a gap][int attempt][long offset][bytes]}.
 * The attempt is incremented at each retransmission, so that all frames behind one gap cause only one.
 */
final class ReliableLink {

    /** Where frames go. */
    interface Output {

        /** Returns false if the frame was not accepted. */
        boolean offer(Frame frame);
    }

    private static final long IN_FLIGHT_LIMIT_BYTES = 1 << 20;

    /**
     * A sender asks for an acknowledgement when this much is in flight. It must not exceed the smallest congestion
     * window.
     */
    static final long ACKNOWLEDGED_BYTES = 8 << 10;

    private static final long IDLE_NANOS = 200_000_000;
    private static final int FIRST_ATTEMPT = 1;

    private final SendBuffer buffer;
    private final Consumer<ByteReader> input;
    private final Output output;
    private CongestionWindow window = new CongestionWindow(IN_FLIGHT_LIMIT_BYTES);

    private long sent;
    private long highestSent;
    private volatile long acknowledged;
    private long acknowledgedAtTick = -1;
    private int attempt = FIRST_ATTEMPT;
    private boolean probeDue;
    private long timedNanos;
    private boolean isHeard;

    private long received;
    private int attemptWithGap;
    private boolean acknowledgementDue;

    /** @param input consumes the bytes that arrive, in order and once */
    ReliableLink(SendBuffer buffer, Consumer<ByteReader> input, Output output) {
        this.buffer = buffer;
        this.input = input;
        this.output = output;
    }

    /** The other member has everything before this offset. Any thread. */
    long acknowledged() {
        return acknowledged;
    }

    /** The other member has nothing from this offset on. */
    long highestSent() {
        return highestSent;
    }

    /** Frames were dropped before this link was created. Asks for them without waiting for the sender's next probe. */
    void missedStart() {
        attemptWithGap = FIRST_ATTEMPT;
        acknowledgementDue = true;
    }

    /** Handles the body of a frame. */
    void receive(ByteReader in, long nowNanos) {
        boolean acknowledgeNow = in.getFlag();
        long theirReceived = in.getLong(0, highestSent);
        int gap = in.getInt(0, attempt);
        int theirAttempt = in.getInt(FIRST_ATTEMPT, Integer.MAX_VALUE);
        long offset = in.getCounter();
        isHeard = true;
        if (theirReceived > acknowledged) {
            acknowledged = theirReceived;
            sent = Math.max(sent, theirReceived);
            buffer.discard(theirReceived);
            window.received(theirReceived, 0, nowNanos);
        }
        if (gap == attempt) {
            attempt++;
            sent = acknowledged;
            window.lost();
        }
        acknowledgementDue |= acknowledgeNow;
        if (offset > received) {
            acknowledgementDue |= theirAttempt > attemptWithGap;
            attemptWithGap = Math.max(attemptWithGap, theirAttempt);
        } else if (offset + in.remaining() > received) {
            in.skip((int) (received - offset));
            received += in.remaining();
            input.accept(in);
        }
    }

    /**
     * Returns whether the other member has shown since the last tick that it gets this member's frames.
     *
     * @param isAwaited whether to ask for such a sign even if everything is acknowledged
     */
    boolean tick(boolean isAwaited, long nowNanos) {
        boolean isComplete = acknowledged == buffer.end();
        boolean hasProgress = acknowledged != acknowledgedAtTick;
        boolean isReachable = hasProgress || isComplete && isHeard;
        probeDue = !hasProgress && (acknowledged < sent || isAwaited);
        acknowledgedAtTick = acknowledged;
        isHeard = false;
        // Slow start, as in TCP (RFC 5681): an old window says nothing about the path.
        boolean isIdle = window.bytes() > 4 * ACKNOWLEDGED_BYTES
                && 2 * (sent - acknowledged) < window.bytes()
                && nowNanos - timedNanos > IDLE_NANOS;
        if (isIdle || window.isOverdue(nowNanos)) {
            window = new CongestionWindow(IN_FLIGHT_LIMIT_BYTES);
        }
        return isReachable;
    }

    /** Sends what the window and the link have room for. */
    void flush(Frame frame, long nowNanos) {
        while (sent < buffer.end() && sent - acknowledged < window.bytes()) {
            header(frame, false);
            int length = buffer.read(sent, window.chunkBytes(), frame);
            long inFlight = sent + length - acknowledged;
            boolean acknowledgeNow = inFlight >= ACKNOWLEDGED_BYTES || probeDue;
            frame.fields().put(FrameKind.HEADER, (byte) (acknowledgeNow ? 1 : 0));
            if (!offer(frame)) {
                return;
            }
            sent += length;
            highestSent = Math.max(highestSent, sent);
            // Small bursts must not open the window: a traffic shaper lets them pass at any speed (RFC 7661).
            if (acknowledgeNow && 2 * inFlight >= window.bytes()) {
                timedNanos = nowNanos;
                window.sent(sent, inFlight, 0, nowNanos);
            }
        }
        if (acknowledgementDue || probeDue) {
            offer(header(frame, probeDue));
        }
    }

    private Frame header(Frame frame, boolean acknowledgeNow) {
        return frame.clear()
                .putByte(FrameKind.DIRECT)
                .putInt(0)
                .putByte(acknowledgeNow ? 1 : 0)
                .putLong(received)
                .putInt(attemptWithGap)
                .putInt(attempt)
                .putLong(sent);
    }

    private boolean offer(Frame frame) {
        boolean isAccepted = output.offer(frame);
        frame.clear();
        acknowledgementDue &= !isAccepted;
        probeDue &= !isAccepted;
        return isAccepted;
    }
}
