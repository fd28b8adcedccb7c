package org.consort.aeron;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.SendChannelEndpoint;
import io.aeron.driver.media.UdpChannel;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.status.AtomicCounter;
import org.jspecify.annotations.Nullable;

/**
 * The socket from which the driver sends to one peer, and on which that peer's status messages and NAKs arrive. Aeron
 * reads every such socket in each duty cycle that sends nothing, which is one system call for each peer. This class
 * skips the reads for a short time after one has found nothing.
 */
final class SendEndpoint extends SendChannelEndpoint {

    /** A link of 10 Gbit/s sends an eighth of the default window in this time. */
    static final long PAUSE_NANOS = 100_000;

    private final NanoClock clock;
    private long readAtNanos;

    SendEndpoint(UdpChannel channel, AtomicCounter status, MediaDriver.Context context) {
        super(channel, status, context);
        this.clock = context.nanoClock();
        this.readAtNanos = clock.nanoTime();
    }

    @Override
    public @Nullable InetSocketAddress receive(ByteBuffer into) {
        long nowNanos = clock.nanoTime();
        if (nowNanos - readAtNanos < 0) {
            return null;
        }
        InetSocketAddress from = super.receive(into);
        if (from == null) {
            readAtNanos = nowNanos + PAUSE_NANOS;
        }
        return from;
    }
}
