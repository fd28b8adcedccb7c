package org.consort.aeron;

import io.aeron.driver.CongestionControl;
import java.net.InetSocketAddress;

/**
 * Congestion control for Aeron, with a receiver window that is halved at each loss and then grows slowly. Aeron repairs
 * only one gap per round trip, so a sender that keeps overflowing a link's queue stalls its stream for seconds. Unlike
 * Aeron's CUBIC, this algorithm begins with the full window, and so costs nothing on a network without loss.
 */
final class CongestionWindow implements CongestionControl {

    private static final int MIN_BYTES = 32 << 10;

    /** The window grows by one byte each time this many bytes have been received. */
    private static final int GROWTH_DIVISOR = 128;

    private final int minBytes;
    private final int maxBytes;
    private double bytes;

    /**
     * Creates a window of the maximum size. The window never shrinks below two datagrams, because a receiver does not
     * acknowledge less than a quarter of the window.
     */
    CongestionWindow(int maxBytes, int mtuBytes) {
        this.minBytes = Math.min(maxBytes, Math.max(MIN_BYTES, 2 * mtuBytes));
        this.maxBytes = maxBytes;
        this.bytes = maxBytes;
    }

    @Override
    public long onTrackRebuild(
            long nowNanos,
            long consumed,
            long lastAcknowledged,
            long highest,
            long rebuiltBefore,
            long rebuilt,
            boolean isLoss) {
        bytes = isLoss
                ? Math.max(minBytes, bytes / 2)
                : Math.min(maxBytes, bytes + (double) (rebuilt - rebuiltBefore) / GROWTH_DIVISOR);
        return CongestionControl.packOutcome((int) bytes, false);
    }

    @Override
    public int initialWindowLength() {
        return maxBytes;
    }

    @Override
    public int maxWindowLength() {
        return maxBytes;
    }

    @Override
    public boolean shouldMeasureRtt(long nowNanos) {
        return false;
    }

    @Override
    public void onRttMeasurementSent(long nowNanos) {}

    @Override
    public void onRttMeasurement(long nowNanos, long roundTripNanos, InetSocketAddress source) {}

    @Override
    public void close() {}
}
