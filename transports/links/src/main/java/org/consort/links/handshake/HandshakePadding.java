package org.consort.links.handshake;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Creates the padding message, which is as long as the MTU and precedes the request for a link. With the padding, the
 * handshake fails on a path that drops only large packets (an MTU black hole). Without it, each new link would carry a
 * few heartbeats and then stall at the first large frame, so the peer would never stay suspected. IS-IS pads its hello
 * packets for the same reason (RFC 3719, section 6). Thread-safe.
 */
public final class HandshakePadding {

    /** The maximum size of the padding, which is the size of a jumbo frame. */
    static final int BODY_LIMIT_BYTES = 9216;

    private static final int ETHERNET_MTU = 1500;

    /** A cache of the MTU of each local address. The lookup is expensive, because it lists all network interfaces. */
    private static final Map<InetAddress, Integer> MTUS = new ConcurrentHashMap<>();

    private HandshakePadding() {}

    /**
     * Returns the body of the padding message for a connection from this local address. Returns empty on the loopback
     * interface, or if the limit leaves no room for padding.
     */
    static Optional<byte[]> from(InetAddress local, int limitBytes) {
        return local.isLoopbackAddress() || limitBytes < 1
                ? Optional.empty()
                : Optional.of(of(Math.min(limitBytes, mtu(local))));
    }

    /** Returns the body of a padding message for the given MTU. */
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
            // This can happen if no file descriptor is left, for example. The default is not cached, so the next
            // connection repeats the lookup.
            return ETHERNET_MTU;
        }
    }
}
