package org.consort.aeron;

import io.aeron.driver.DataPacketDispatcher;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.ReceiveChannelEndpoint;
import io.aeron.driver.media.UdpChannel;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.SetupFlyweight;
import java.net.InetSocketAddress;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;

/**
 * Validates incoming datagrams before the media driver processes them. A setup message that requests a larger log than
 * this node allows is dropped, so that no datagram can exhaust the memory. A data datagram whose message lengths do not
 * match its size is also dropped.
 */
final class SetupFrameFilter extends ReceiveChannelEndpoint {

    private final int maxTermBytes;
    private final AeronCounters counters;

    /** The objects from Aeron that are needed to construct a receive channel endpoint. */
    record DriverParts(
            UdpChannel channel, DataPacketDispatcher dispatcher, AtomicCounter status, MediaDriver.Context context) {}

    SetupFrameFilter(DriverParts parts, int maxTermBytes, AeronCounters counters) {
        super(parts.channel(), parts.dispatcher(), parts.status(), parts.context());
        this.maxTermBytes = maxTermBytes;
        this.counters = counters;
    }

    @Override
    public void onSetupMessage(
            SetupFlyweight header, UnsafeBuffer buffer, int length, InetSocketAddress from, int transportIndex) {
        int term = header.termLength();
        if (length < SetupFlyweight.HEADER_LENGTH || term > maxTermBytes || term < AeronSettings.MIN_TERM_BYTES) {
            counters.badSetups.increment();
            return;
        }
        super.onSetupMessage(header, buffer, length, from, transportIndex);
    }

    @Override
    public int onDataPacket(
            DataHeaderFlyweight header, UnsafeBuffer buffer, int length, InetSocketAddress from, int transportIndex) {
        if (!DatagramSize.isWhole(buffer, length)) {
            counters.badDatagrams.increment();
            return 0;
        }
        return super.onDataPacket(header, buffer, length, from, transportIndex);
    }
}
