package org.consort.links.nio;

import java.io.IOException;
import java.net.SocketOption;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.consort.links.NetworkErrors;
import org.consort.links.handshake.CrashReportCodec;
import org.consort.links.handshake.HandshakeFraming;
import org.consort.spi.transport.SocketErrors;
import org.jspecify.annotations.Nullable;

/**
 * A non-blocking socket connection. It carries the handshake, and then the data of its link. It breaks immediately when
 * the process at the other end dies. It must be used only on the thread of the selector that it is attached to.
 */
public final class Connection {

    /**
     * The TCP keep-alive options: the idle time in seconds, the probe interval in seconds, and the number of probes.
     * With these values, a machine that has vanished is detected within about half a minute.
     */
    private static final Map<String, Integer> KEEP_ALIVE =
            Map.of("TCP_KEEPIDLE", 15, "TCP_KEEPINTERVAL", 5, "TCP_KEEPCOUNT", 3);

    /**
     * Receives the events of a connection. The listener is never called from within one of the connection's own
     * methods.
     */
    public interface Listener {
        /** Called when a dialled connection has been established. Only a handshake receives this call. */
        default void connected() {}

        /**
         * Called when bytes have been received. They range from the buffer's position to its limit, and the buffer is
         * little-endian. Bytes that the listener does not read are passed again, together with the bytes that arrive
         * next.
         */
        void onData(ByteBuffer in);

        /** Called when the socket has room again, after {@link #write} could not send all bytes. */
        default void onWritable() {}

        /**
         * Called when the connection has broken, at the other end or in the network. The connection is closed, and no
         * further call follows.
         *
         * @param refused true if the connection was never established, because nothing listens at its address
         */
        void disconnected(String why, boolean refused);
    }

    private final SocketChannel socket;
    private final ByteBuffer word = ByteBuffer.allocate(1);
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    /** The read buffer. It has room for the longest handshake message, which is a crash report. */
    private ByteBuffer in = ByteBuffer.allocate(HandshakeFraming.HEADER_BYTES + CrashReportCodec.BODY_LIMIT_BYTES)
            .order(ByteOrder.LITTLE_ENDIAN);

    private @Nullable Listener owner;
    private @Nullable SelectionKey key;
    private boolean connecting;

    /**
     * Wraps a socket that is either connected or has not started to connect yet. Closes the socket if it can't be
     * configured.
     */
    Connection(SocketChannel socket) throws IOException {
        this.socket = socket;
        try {
            socket.configureBlocking(false);
            if (socket.supportedOptions().contains(StandardSocketOptions.TCP_NODELAY)) {
                configureTcp(socket);
            }
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    private static void configureTcp(SocketChannel socket) throws IOException {
        socket.setOption(StandardSocketOptions.TCP_NODELAY, true);
        socket.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
        for (SocketOption<?> option : socket.supportedOptions()) {
            Integer value = KEEP_ALIVE.get(option.name());
            if (value != null) {
                @SuppressWarnings("unchecked")
                SocketOption<Integer> known = (SocketOption<Integer>) option;
                socket.setOption(known, value);
            }
        }
    }

    /** The socket, for its addresses and options. */
    public SocketChannel socket() {
        return socket;
    }

    /** Attaches the connection to this selector, whose thread owns it from now on. */
    void attach(Selector selector, int operations) throws IOException {
        connecting = operations == SelectionKey.OP_CONNECT;
        key = socket.register(selector, operations, this);
    }

    /** Sets or replaces the listener. */
    void passTo(Listener listener) {
        owner = listener;
    }

    /**
     * Enlarges the read buffer, so that up to this many bytes are read at once. Must not be called within
     * {@link Listener#onData}.
     */
    public void enlargeReads(int bytes) {
        in = ByteBuffer.allocate(Math.max(bytes, in.capacity()))
                .order(ByteOrder.LITTLE_ENDIAN)
                .put(in.flip());
    }

    /**
     * Detaches the connection from its selector, so that it can be handed to another thread. The selector has to select
     * once more after this, which removes the connection from it.
     */
    void detach() {
        if (key != null) {
            key.cancel();
        }
        owner = null;
    }

    /** Called when the selector reports that the connection is ready. */
    void ready(SelectionKey selected) {
        Listener listener = owner;
        if (listener == null) {
            return;
        }
        try {
            int operations = selected.readyOps();
            if (connecting) {
                socket.finishConnect();
                connecting = false;
                selected.interestOps(SelectionKey.OP_READ);
                listener.connected();
                return;
            }
            if ((operations & SelectionKey.OP_READ) != 0) {
                read(listener);
            }
            if ((operations & SelectionKey.OP_WRITE) != 0 && isOpen()) {
                listener.onWritable();
            }
        } catch (IOException e) {
            fail(NetworkErrors.describe(e), SocketErrors.isRefused(e));
        }
    }

    private void read(Listener listener) throws IOException {
        int count = socket.read(in);
        if (count < 0) {
            fail("closed by the peer", false);
            return;
        }
        in.flip();
        listener.onData(in);
        // Pass the remaining bytes to the new listener now. A goodbye may immediately follow the handshake response,
        // and no later data may arrive that would trigger another read.
        Listener next = owner;
        if (next != null && !next.equals(listener) && in.hasRemaining()) {
            next.onData(in);
        }
        in.compact();
    }

    private void fail(String why, boolean refused) {
        Listener listener = owner;
        close();
        if (listener != null) {
            listener.disconnected(why, refused);
        }
    }

    /**
     * Sends as many of the remaining bytes as the socket accepts. If some bytes are left, {@link Listener#onWritable}
     * is called later. If the connection is broken, the bytes are discarded. The listener is notified of the break only
     * after everything that the peer has sent has been read, because that data may include the peer's goodbye.
     */
    public void write(ByteBuffer bytes) {
        try {
            socket.write(bytes);
        } catch (IOException e) {
            bytes.position(bytes.limit());
        }
        if (key != null && key.isValid()) {
            key.interestOps(SelectionKey.OP_READ | (bytes.hasRemaining() ? SelectionKey.OP_WRITE : 0));
        }
    }

    /**
     * Sends a handshake message. Returns false if it could not be sent at once, which does not happen on an idle
     * connection.
     */
    boolean send(byte[] message) {
        return tryToSend(ByteBuffer.wrap(message));
    }

    /**
     * Sends a control byte. If the socket has no room, the byte is dropped. That is harmless, because the peer then
     * still has many unread control bytes.
     */
    public void send(byte one) {
        word.put(0, one).clear();
        tryToSend(word);
    }

    private boolean tryToSend(ByteBuffer message) {
        try {
            socket.write(message);
            return !message.hasRemaining();
        } catch (IOException e) {
            // Safe to ignore: the next read detects the broken connection, and reports it.
            return false;
        }
    }

    /** Returns true until the connection is closed, or its break has been reported. */
    public boolean isOpen() {
        return socket.isOpen();
    }

    /** Runs a task when the connection is closed, for any reason; at once if it is closed already. */
    public void whenClosed(Runnable task) {
        closed.thenRun(task);
    }

    /** Like {@link #close}, but discards unsent data, and notifies the peer immediately with a TCP reset. */
    public void reset() {
        try {
            socket.setOption(StandardSocketOptions.SO_LINGER, 0);
        } catch (IOException e) {
            // The socket is already closed.
            in.clear();
        }
        close();
    }

    /** Closes the connection without notifying the listener. */
    public void close() {
        owner = null;
        try {
            socket.close();
        } catch (IOException e) {
            // The connection counts as closed even if closing the socket fails.
            in.clear();
        }
        closed.complete(null);
    }
}
