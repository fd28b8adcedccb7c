package org.consort.aeron;

import io.aeron.protocol.HeaderFlyweight;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.ByteOrder;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;

/**
 * Chooses the size of datagrams. They are large on loopback, so that few are needed. On a real network, they are small
 * enough to avoid IP fragmentation.
 */
final class DatagramSize {

    static final int MIN_BYTES = 1408;
    static final int MAX_BYTES = 65_504;
    /** The length of Aeron's header before each message. */
    static final int HEADER_BYTES = 32;

    private static final int LOOPBACK_BYTES = 32 * 1024;

    private DatagramSize() {}

    /** The size of datagrams to this address. */
    static int bytesTo(InetAddress peer, AeronSettings.Driver media) {
        int most = Math.min(MAX_BYTES, media.termBytes() / 2) / HEADER_BYTES * HEADER_BYTES;
        int wanted = media.mtuBytes() > 0 ? media.mtuBytes() : fitting(peer);
        return Math.min(most, wanted);
    }

    private static int fitting(InetAddress peer) {
        try {
            if (peer.isLoopbackAddress() || NetworkInterface.getByInetAddress(peer) != null) {
                return LOOPBACK_BYTES;
            }
        } catch (SocketException e) {
            // Assume that the address belongs to another machine. That is safe, because small datagrams work on every
            // path.
            return MIN_BYTES;
        }
        return MIN_BYTES;
    }

    /**
     * Returns true if the lengths in the headers of a data datagram's messages add up to exactly the datagram's length.
     * Padding is always the last message, and only its header is sent. A single header with length 0 is a heartbeat.
     */
    static boolean isWhole(DirectBuffer datagram, int length) {
        int at = 0;
        while (length - at >= HEADER_BYTES) {
            int claimed = datagram.getInt(at + HeaderFlyweight.FRAME_LENGTH_FIELD_OFFSET, ByteOrder.LITTLE_ENDIAN);
            int type = datagram.getShort(at + HeaderFlyweight.TYPE_FIELD_OFFSET, ByteOrder.LITTLE_ENDIAN) & 0xffff;
            if (claimed == 0) {
                return length == HEADER_BYTES;
            }
            int most = type == HeaderFlyweight.HDR_TYPE_PAD ? AeronSettings.MAX_TERM_BYTES : length - at;
            if (claimed < HEADER_BYTES || claimed > most) {
                return false;
            }
            at += type == HeaderFlyweight.HDR_TYPE_PAD ? HEADER_BYTES : BitUtil.align(claimed, HEADER_BYTES);
        }
        return at == length;
    }
}
