package org.consort.aeron;

import io.aeron.driver.CongestionControl;
import java.net.InetSocketAddress;

/**
 * A receiver's window that is halved at each loss, and then grows slowly. Aeron repairs one gap per round trip, so a
 * sender that keeps a link's queue overflowing stalls its stream for seconds. Unlike Aeron's CUBIC, it begins with the
 * full window, and so costs nothing where nothing is lost.
 */
final class CongestionWindow implements CongestionControl {

    private static final int MIN_BYTES = 32 << 10;

    /** The window grows by one byte for so many that are received. */
    private static final int GROWTH_DIVISOR = 128;

    private final int minBytes;
    private final int maxBytes;
    private double bytes;

    /** The window stays above two datagrams, because a receiver does not acknowledge less than a quarter of it. */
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
