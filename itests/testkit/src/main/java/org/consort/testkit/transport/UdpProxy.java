package org.consort.testkit.transport;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import org.consort.internal.Daemons;
import org.jspecify.annotations.Nullable;

/**
 * A UDP proxy that acts as a man-in-the-middle attacker. It forwards datagrams to another address, and relays the
 * responses back. It records the forwarded datagrams, can modify them, and can inject its own datagrams.
 */
public final class UdpProxy implements AutoCloseable {

    private static final int DATAGRAM_BYTES = 64 << 10;

    private final SocketAddress to;
    private final DatagramSocket front;
    private final DatagramSocket back;
    private final List<byte[]> there = new CopyOnWriteArrayList<>();
    private volatile UnaryOperator<byte[]> change = UnaryOperator.identity();
    private volatile @Nullable SocketAddress from;

    /**
     * Creates a proxy that receives datagrams at the address {@code at}, and forwards them to the address {@code to}.
     */
    public UdpProxy(InetSocketAddress at, InetSocketAddress to) {
        this.to = to;
        try {
            front = new DatagramSocket(at);
            back = new DatagramSocket(new InetSocketAddress(to.getAddress(), 0));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        run(this::forwardRequests);
        run(this::forwardResponses);
    }

    private static void run(Runnable loop) {
        Daemons.start(loop, "datagram-tap");
    }

    /** Returns the datagrams that the proxy has received for forwarding so far, before any modification. */
    public List<byte[]> captured() {
        return there;
    }

    /**
     * Applies the function to all further datagrams before they are forwarded. A datagram is dropped if the function
     * returns an empty array.
     */
    public void change(UnaryOperator<byte[]> by) {
        change = by;
    }

    /** Sends a datagram to the target, from the same source address as the forwarded datagrams. */
    public void send(byte[] datagram) {
        try {
            back.send(new DatagramPacket(datagram, datagram.length, to));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void forwardRequests() {
        try {
            while (true) {
                DatagramPacket packet = receive(front);
                from = packet.getSocketAddress();
                byte[] bytes = Arrays.copyOf(packet.getData(), packet.getLength());
                there.add(bytes);
                byte[] changed = change.apply(bytes.clone());
                if (changed.length > 0) {
                    send(changed);
                }
            }
        } catch (IOException | UncheckedIOException e) {
            close();
        }
    }

    private void forwardResponses() {
        try {
            while (true) {
                DatagramPacket packet = receive(back);
                SocketAddress sender = from;
                if (sender != null) {
                    packet.setSocketAddress(sender);
                    front.send(packet);
                }
            }
        } catch (IOException e) {
            close();
        }
    }

    private static DatagramPacket receive(DatagramSocket socket) throws IOException {
        DatagramPacket packet = new DatagramPacket(new byte[DATAGRAM_BYTES], DATAGRAM_BYTES);
        socket.receive(packet);
        return packet;
    }

    @Override
    public void close() {
        front.close();
        back.close();
    }
}
