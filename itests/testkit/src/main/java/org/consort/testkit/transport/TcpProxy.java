package org.consort.testkit.transport;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consort.internal.Daemons;

/**
 * An attacker on the network. It forwards TCP connections to another address, and records and optionally changes what
 * is sent over them. If a transport does not send its frames over TCP, only its handshakes are seen here: see
 * {@link UdpProxy}.
 */
public final class TcpProxy implements AutoCloseable {

    private final String host;
    private final int port;
    private final ServerSocket listener;
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final List<byte[]> there = new CopyOnWriteArrayList<>();
    private final List<byte[]> back = new CopyOnWriteArrayList<>();
    private final AtomicBoolean flip = new AtomicBoolean();

    /** Forwards connections to {@code host:port}. */
    public TcpProxy(String address) {
        this(address, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    /** The same, and listens on this address. */
    public TcpProxy(String address, InetSocketAddress at) {
        int colon = address.lastIndexOf(':');
        host = address.substring(0, colon);
        port = Integer.parseInt(address.substring(colon + 1));
        try {
            listener = new ServerSocket(at.getPort(), 50, at.getAddress());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        run(this::accept);
    }

    /** The address to dial instead. */
    public String address() {
        return listener.getInetAddress().getHostAddress() + ":" + listener.getLocalPort();
    }

    /** What was sent to the forwarded address so far, piece by piece. */
    public List<byte[]> captured() {
        return there;
    }

    /** Whether a text was sent over it, in either direction. */
    public boolean hasCaptured(String text) {
        return text(there).contains(text) || text(back).contains(text);
    }

    /** All pieces as text, each byte a character. */
    public static String text(List<byte[]> pieces) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        pieces.forEach(all::writeBytes);
        return all.toString(StandardCharsets.ISO_8859_1);
    }

    /** Changes the last bit of the next piece that is sent to the forwarded address. */
    public void corruptNext() {
        flip.set(true);
    }

    private static void run(Runnable loop) {
        Daemons.start(loop, "wiretap");
    }

    private void accept() {
        try {
            while (true) {
                Socket from = listener.accept();
                Socket to = new Socket(host, port);
                to.setTcpNoDelay(true);
                from.setTcpNoDelay(true);
                sockets.addAll(List.of(from, to));
                run(() -> forward(from, to, true));
                run(() -> forward(to, from, false));
            }
        } catch (IOException e) {
            close();
        }
    }

    private void forward(Socket from, Socket to, boolean outward) {
        byte[] bytes = new byte[64 << 10];
        try (from;
                to) {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            for (int read = in.read(bytes); read >= 0; read = in.read(bytes)) {
                if (outward && flip.getAndSet(false)) {
                    bytes[read - 1] ^= 1;
                }
                (outward ? there : back).add(Arrays.copyOf(bytes, read));
                out.write(bytes, 0, read);
            }
        } catch (IOException e) {
            // One end is closed, and so is the other: both sockets are closed here.
            return;
        }
    }

    @Override
    public void close() {
        try {
            listener.close();
            for (Socket each : sockets) {
                each.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
