package org.consort.links.handshake;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A message as long as the MTU, which precedes the request for a link. A path that drops only large packets (an MTU
 * black hole) then fails the handshake. Otherwise each new link would carry a few heartbeats and stall at the first
 * large frame, so its member would never stay suspected. IS-IS pads its hello packets for the same reason (RFC 3719,
 * section 6). Thread-safe.
 */
public final class HandshakePadding {

    /** The longest body: a jumbo frame. */
    static final int BODY_LIMIT_BYTES = 9216;

    private static final int ETHERNET_MTU = 1500;

    /** By local address. Looking it up lists all interfaces. */
    private static final Map<InetAddress, Integer> MTUS = new ConcurrentHashMap<>();

    private HandshakePadding() {}

    /**
     * The body of the message for a connection from this local address; none on the loopback, or if the limit leaves no
     * room.
     */
    static Optional<byte[]> from(InetAddress local, int limitBytes) {
        return local.isLoopbackAddress() || limitBytes < 1
                ? Optional.empty()
                : Optional.of(of(Math.min(limitBytes, mtu(local))));
    }

    /** The body of the message for this MTU. */
    public static byte[] of(int mtu) {
        return HandshakeFraming.body(MessageType.PADDING, new byte[Math.min(mtu, BODY_LIMIT_BYTES) - 1]);
    }

    private static int mtu(InetAddress local) {
        Integer known = MTUS.get(local);
        if (known != null) {
            return known;
        }
        try {
            NetworkInterface device = NetworkInterface.getByInetAddress(local);
            int mtu = device == null || device.getMTU() <= 0 ? ETHERNET_MTU : device.getMTU();
            MTUS.put(local, mtu);
            return mtu;
        } catch (SocketException e) {
            // For example, no file descriptor is left. The next connection asks again.
            return ETHERNET_MTU;
        }
    }
}
