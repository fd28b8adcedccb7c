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
 * A TCP proxy that acts as a man-in-the-middle attacker. It forwards connections to another address, records their
 * traffic, and can corrupt it. If a transport does not send its frames over TCP, this proxy sees only its handshakes;
 * see {@link UdpProxy}.
 */
public final class TcpProxy implements AutoCloseable {

    private final String host;
    private final int port;
    private final ServerSocket listener;
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final List<byte[]> there = new CopyOnWriteArrayList<>();
    private final List<byte[]> back = new CopyOnWriteArrayList<>();
    private final AtomicBoolean flip = new AtomicBoolean();

    /** Creates a proxy on a free loopback port that forwards connections to the given {@code host:port}. */
    public TcpProxy(String address) {
        this(address, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    /** Creates a proxy that listens at {@code at}, and forwards connections to the given {@code host:port}. */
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

    /** Returns the proxy's own address, to which clients connect instead of the target address. */
    public String address() {
        return listener.getInetAddress().getHostAddress() + ":" + listener.getLocalPort();
    }

    /** Returns the bytes that have been sent to the target so far, with one array for each read from the socket. */
    public List<byte[]> captured() {
        return there;
    }

    /** Returns true if the text has passed through the proxy in either direction. */
    public boolean hasCaptured(String text) {
        return text(there).contains(text) || text(back).contains(text);
    }

    /** Concatenates the arrays, and decodes them as text with one character per byte. */
    public static String text(List<byte[]> pieces) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        pieces.forEach(all::writeBytes);
        return all.toString(StandardCharsets.ISO_8859_1);
    }

    /** Flips one bit in the last byte of the next chunk of data that is forwarded to the target. */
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
            // One end has closed the connection. The try-with-resources statement closes both sockets.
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
