package org.consort.host.direct;

import java.util.function.Consumer;
import org.consort.host.base.network.CongestionWindow;
import org.consort.host.base.wire.FrameKind;
import org.consort.spi.ByteReader;
import org.consort.spi.Frame;

/**
 * A reliable byte stream in each direction between two members, on top of links that lose frames when they break or are
 * replaced. The protocol is go-back-N with negative acknowledgements: bytes are retransmitted only if the other side
 * has seen a gap, so a slow link gets no duplicates. A sender that waits for an acknowledgement sends an empty frame at
 * each tick, which reveals the loss of the last frames. Runs on the group's thread.
 *
 * <p>A frame is {@code [byte acknowledge now][long received][int attempt with a gap][int attempt][long offset][bytes]}.
 * The attempt is incremented at each retransmission, so that all frames after one gap trigger only one retransmission.
 */
final class ReliableLink {

    /** Sends this link's frames to the other member. */
    interface Output {

        /** Offers a frame for sending. Returns false if the frame was not accepted. */
        boolean offer(Frame frame);
    }

    private static final long IN_FLIGHT_LIMIT_BYTES = 1 << 20;

    /**
     * The number of bytes in flight at which a sender requests an acknowledgement. It must not exceed the smallest
     * congestion window.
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

    /** @param input consumes the bytes that arrive, in order and exactly once */
    ReliableLink(SendBuffer buffer, Consumer<ByteReader> input, Output output) {
        this.buffer = buffer;
        this.input = input;
        this.output = output;
    }

    /** Returns the offset up to which the other member has acknowledged the stream. May be called from any thread. */
    long acknowledged() {
        return acknowledged;
    }

    /** Returns the highest offset that was ever sent. The other member can't have any bytes from this offset on. */
    long highestSent() {
        return highestSent;
    }

    /**
     * Requests a retransmission without waiting for the sender's next probe, because its first frames were dropped
     * before this link was created.
     */
    void missedStart() {
        attemptWithGap = FIRST_ATTEMPT;
        acknowledgementDue = true;
    }

    /** Handles the body of a received frame: its acknowledgement, any gap that it reports, and its bytes. */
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
     * Does the periodic work, and returns true if the other member has shown since the last tick that it receives this
     * member's frames.
     *
     * @param isAwaited whether to probe the other member even if everything is acknowledged
     */
    boolean tick(boolean isAwaited, long nowNanos) {
        boolean isComplete = acknowledged == buffer.end();
        boolean hasProgress = acknowledged != acknowledgedAtTick;
        boolean isReachable = hasProgress || isComplete && isHeard;
        probeDue = !hasProgress && (acknowledged < sent || isAwaited);
        acknowledgedAtTick = acknowledged;
        isHeard = false;
        // Restarts with slow start after an idle period, as in TCP (RFC 5681), because an old window no longer reflects
        // the network path.
        boolean isIdle = window.bytes() > 4 * ACKNOWLEDGED_BYTES
                && 2 * (sent - acknowledged) < window.bytes()
                && nowNanos - timedNanos > IDLE_NANOS;
        if (isIdle || window.isOverdue(nowNanos)) {
            window = new CongestionWindow(IN_FLIGHT_LIMIT_BYTES);
        }
        return isReachable;
    }

    /**
     * Sends as many bytes as the congestion window and the link allow, and any acknowledgement or probe that is due.
     */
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
            // Only well-filled windows are timed. Small bursts must not enlarge the window, because a traffic shaper
            // lets them pass at any speed (RFC 7661).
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
