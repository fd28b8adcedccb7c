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
 * An attacker on the network who sees datagrams. It forwards them to another address, and returns the answers. It
 * records and optionally changes what it forwards, and can send datagrams of its own.
 */
public final class UdpProxy implements AutoCloseable {

    private static final int DATAGRAM_BYTES = 64 << 10;

    private final SocketAddress to;
    private final DatagramSocket front;
    private final DatagramSocket back;
    private final List<byte[]> there = new CopyOnWriteArrayList<>();
    private volatile UnaryOperator<byte[]> change = UnaryOperator.identity();
    private volatile @Nullable SocketAddress from;

    /** Forwards what is sent to the address {@code at} to the address {@code to}. */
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

    /** The datagrams that were to be forwarded so far, as they were sent. */
    public List<byte[]> captured() {
        return there;
    }

    /**
     * Changes all further datagrams in this way before they are forwarded. One that has no bytes after the change is
     * dropped.
     */
    public void change(UnaryOperator<byte[]> by) {
        change = by;
    }

    /** Sends a datagram to the forwarded address, from the same address as the forwarded ones. */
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
