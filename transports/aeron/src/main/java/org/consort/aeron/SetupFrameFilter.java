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
 * Filters datagrams as they arrive. A stream that asks for a larger log than this node allows gets none, so that no
 * datagram can use up the memory. Data whose lengths do not match its datagram goes into no log.
 */
final class SetupFrameFilter extends ReceiveChannelEndpoint {

    private final int maxTermBytes;
    private final AeronCounters counters;

    /** What the filter needs from Aeron. */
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
